#include "os/encoding.h"

#include <charconv>
#include <map>

#include "os/windows/sdk.h"

namespace varpulis::os {
namespace {

constexpr UINT utf16_little = 1200, utf16_big = 1201;
constexpr UINT utf16_marked = UINT_MAX;  // not a code page

/// 0: unknown.
UINT code_page_of(std::string name) {
  static const std::map<std::string_view, UINT> named = {
      {"utf8", CP_UTF8},  {"utf16le", utf16_little}, {"utf16be", utf16_big}, {"ascii", 20127},
      {"usascii", 20127}, {"shiftjis", 932},         {"sjis", 932},          {"gbk", 936},
      {"gb2312", 936},    {"gb18030", 54936},        {"euckr", 949},         {"big5", 950},
      {"eucjp", 20932},   {"koi8r", 20866},          {"koi8u", 21866},       {"latin2", 28592},
      {"latin9", 28605},  {"macintosh", 10000},      {"utf16", utf16_marked}};
  std::erase_if(name, [](char c) { return c == '-' || c == '_'; });
  for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (const auto found = named.find(name); found != named.end()) return found->second;
  for (const std::string_view prefix : {"cp", "windows", "ibm", "iso8859"}) {
    const char* const end = name.data() + name.size();
    UINT number = 0;
    if (name.starts_with(prefix) && std::from_chars(name.data() + prefix.size(), end, number).ptr == end)
      return prefix == "iso8859" ? 28590 + number : number;
  }
  return 0;
}

bool append_utf16(bool is_big_endian, std::string_view bytes, std::string& text) {
  if (bytes.size() % 2 != 0) return false;
  std::wstring wide(bytes.size() / 2, L'\0');
  std::memcpy(wide.data(), bytes.data(), bytes.size());
  for (wchar_t& unit : wide) unit = is_big_endian ? ::_byteswap_ushort(unit) : unit;
  const bool is_valid = ::WideCharToMultiByte(CP_UTF8, WC_ERR_INVALID_CHARS, wide.data(), static_cast<int>(wide.size()),
                                              nullptr, 0, nullptr, nullptr) > 0;
  if (is_valid) text += to_utf8(wide);
  return is_valid;
}

/// False: the bytes are not a sequence of complete, valid characters.
bool append_decoded(UINT page, std::string_view bytes, std::string& text) {
  if (page == utf16_little || page == utf16_big) return append_utf16(page == utf16_big, bytes, text);
  std::wstring wide(bytes.size(), L'\0');
  const int size = static_cast<int>(bytes.size());
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is the next argument
  const int count = ::MultiByteToWideChar(page, MB_ERR_INVALID_CHARS, bytes.data(), size, wide.data(), size);
  text += to_utf8({wide.data(), static_cast<std::size_t>(count)});
  return count > 0;
}

/// A leading byte order mark selects the order, and is dropped.
Utf8Converter marked_utf16_converter(char replacement) {
  return [replacement, ordered = Utf8Converter()](const std::string& bytes, std::string& text) mutable -> std::size_t {
    if (ordered) return ordered(bytes, text);
    if (bytes.size() < 2) return 0;
    const bool is_big_endian = bytes.starts_with("\xfe\xff");
    const std::size_t mark = is_big_endian || bytes.starts_with("\xff\xfe") ? 2 : 0;
    ordered = utf8_converter(is_big_endian ? "utf16be" : "utf16le", replacement);
    return mark + ordered(bytes.substr(mark), text);
  };
}

}  // namespace

Utf8Converter utf8_converter(const std::string& encoding, char replacement) {
  const UINT page = code_page_of(encoding);
  if (page == utf16_marked) return marked_utf16_converter(replacement);
  // Stateful code pages fail this probe, because they cannot report invalid bytes.
  if (std::string probe; page <= CP_THREAD_ACP || !append_decoded(page, "00", probe)) return nullptr;
  CPINFO info{};
  const std::size_t length_max = ::GetCPInfo(page, &info) ? info.MaxCharSize : 4;
  return [page, length_max, replacement](const std::string& bytes, std::string& text) {
    if (append_decoded(page, bytes, text)) return bytes.size();
    std::string_view rest = bytes;
    for (std::size_t length = 1; length <= rest.size(); ++length) {
      const bool is_character = append_decoded(page, rest.substr(0, length), text);
      if (!is_character && length < length_max) continue;
      if (!is_character) text += replacement;
      rest.remove_prefix(is_character ? length : 1);
      length = 0;
    }
    return bytes.size() - rest.size();
  };
}

}  // namespace varpulis::os
