#include "formats/xlsx/xml_part.h"

#define XML_DTD  // as in xml.cpp, which can share this translation unit
#include <expat.h>

#include <array>
#include <cerrno>
#include <charconv>

#include "base/out_of_memory.h"
#include "codec/utf8.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::xlsx {
namespace {

std::string_view without_prefix(std::string_view name) { return name.substr(name.find(':') + 1); }

/// Excel writes control characters as `_x000D_`.
std::string without_escapes(std::string_view text) {
  std::string result;
  for (std::size_t at = text.find("_x"); at != std::string_view::npos && at + 7 <= text.size(); at = text.find("_x")) {
    unsigned code = 0;
    const char* const end = &text[at + 6];
    const bool is_escape =
        *end == '_' && std::from_chars(end - 4, end, code, 16).ptr == end && (code < 0xd800 || code >= 0xe000);
    result += text.substr(0, is_escape ? at : at + 2);
    if (is_escape) codec::append_utf8(result, code);
    text.remove_prefix(at + (is_escape ? 7 : 2));
  }
  result += text;
  return result;
}

}  // namespace

std::size_t index_of(std::string_view text) {
  std::size_t index = SIZE_MAX;
  std::from_chars(text.data(), text.data() + text.size(), index);
  return index;
}

std::string_view XmlTag::operator[](std::string_view attribute) const {
  for (const char** pair = attributes; *pair != nullptr; pair += 2) {
    if (without_prefix(pair[0]) == attribute) return pair[1];
  }
  return "";
}

XmlPart::XmlPart(std::unique_ptr<codec::ByteSource> bytes, Handlers handlers)
    : bytes_(std::move(bytes)), handlers_(std::move(handlers)), parser_(XML_ParserCreate(nullptr)) {
  if (parser_ == nullptr) allocation_failed();
  XML_SetUserData(parser_, this);
  XML_SetStartElementHandler(parser_, [](void* self, const char* name, const char** attributes) {
    static_cast<XmlPart*>(self)->start({without_prefix(name), attributes});
  });
  XML_SetEndElementHandler(
      parser_, [](void* self, const char* name) { static_cast<XmlPart*>(self)->end(without_prefix(name)); });
  XML_SetCharacterDataHandler(parser_, [](void* self, const char* text, int size) {
    if (auto& part = *static_cast<XmlPart*>(self); part.is_in_text_)
      part.text_.append(text, static_cast<std::size_t>(size));
  });
  XML_SetStartDoctypeDeclHandler(parser_, [](void* self, const char*, const char*, const char*, int) {
    static_cast<XmlPart*>(self)->check(codec::corrupt_file("a workbook cannot have a DOCTYPE"));
  });
}

XmlPart::~XmlPart() { XML_ParserFree(parser_); }

void XmlPart::check(Result<void> outcome) {
  if (outcome || error_) return;
  error_ = std::move(outcome).error();
  XML_StopParser(parser_, XML_FALSE);
}

void XmlPart::start(const XmlTag& tag) {
  constexpr std::size_t part_depth_max = 64;
  if (++depth_ > part_depth_max)
    check(codec::corrupt_file(fmt::format("its XML is nested more than {} levels deep", part_depth_max)));
  bytes_since_tag_ = 0;
  is_in_guide_ = is_in_guide_ || tag.name == "rPh";
  is_in_text_ = !is_in_guide_ && (tag.name == "t" || tag.name == "v");
  if (handlers_.start && !error_) check(handlers_.start(tag));
}

void XmlPart::end(std::string_view name) {
  --depth_;
  is_in_text_ = false;
  if (name == "rPh") is_in_guide_ = false;
  if (name != "c" && name != "si") return;
  if (handlers_.value && !error_) check(handlers_.value(without_escapes(text_)));
  text_.clear();
}

Result<void> XmlPart::parse_piece() {
  constexpr std::size_t element_bytes_max = 512U << 10U;  // Excel allows 32,767 characters in a cell
  std::array<char, 4096> piece{};                         // small, because each cell may expand to a long shared string
  VARPULIS_TRY(const std::size_t size, bytes_->read(piece.data(), piece.size()));
  is_at_end_ = size == 0;
  bytes_since_tag_ += size;
  if (std::max(bytes_since_tag_, text_.size()) > element_bytes_max)
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("a cell or XML element exceeds the limit of {} bytes. Hint: save the sheet as CSV",
                             element_bytes_max));
  errno = 0;
  if (XML_Parse(parser_, piece.data(), static_cast<int>(size), is_at_end_ ? 1 : 0) == XML_STATUS_OK) return {};
  // Expat reports its own amplification limit with the same code.
  if (errno == ENOMEM && XML_GetErrorCode(parser_) == XML_ERROR_NO_MEMORY) allocation_failed();
  return error_.value_or(
      codec::corrupt_file(fmt::format("invalid XML: {}", XML_ErrorString(XML_GetErrorCode(parser_)))));
}

}  // namespace varpulis::formats::xlsx
