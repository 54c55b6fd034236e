#include "formats/csv/zeek_values.h"

#include <charconv>
#include <optional>

#include "base/split.h"
#include "codec/utf8.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t zeek_escape_bytes = 4;

/// The byte of a `\xNN` at the front of the text.
std::optional<char> zeek_escaped_byte(std::string_view text) {
  if (text.size() < zeek_escape_bytes || !text.starts_with("\\x")) return std::nullopt;
  unsigned char code = 0;
  const char* const end = text.data() + zeek_escape_bytes;
  if (std::from_chars(text.data() + 2, end, code, 16).ptr != end) return std::nullopt;
  return static_cast<char>(code);
}

/// Zeek's JSON also escapes these.
bool is_unprintable_control(char c) {
  return c == '\x7f' || (c >= '\0' && c < ' ' && !std::string_view("\b\f\n\r\t").contains(c));
}

/// The bytes in `kept` stay escaped.
std::string zeek_bytes(std::string_view text, std::string_view kept, bool only_ascii) {
  std::string bytes;
  bytes.reserve(text.size());
  while (!text.empty()) {
    const std::optional<char> byte = zeek_escaped_byte(text);
    if (byte && !is_unprintable_control(*byte) && !kept.contains(*byte) &&
        (!only_ascii || static_cast<unsigned char>(*byte) < 0x80)) {
      bytes += *byte;
      text.remove_prefix(zeek_escape_bytes);
    } else {
      bytes += text.front();
      text.remove_prefix(text.starts_with("\\\\") ? 2 : 1);
    }
  }
  return bytes;
}

std::string zeek_text(std::string_view text, std::string_view kept) {
  std::string bytes = zeek_bytes(text, kept, false);
  if (!is_utf8(bytes)) return zeek_bytes(text, kept, true);
  return bytes;
}

}  // namespace

bool is_zeek_container(std::string_view type) {
  return type.starts_with("set[") || type.starts_with("vector[") || type.starts_with("table[");
}

ZeekValues::ZeekValues(std::string_view sample, const CsvLayout& layout, bool has_arrays)
    : unset_(layout.no_value), has_arrays_(has_arrays) {
  // The first line is `#separator`.
  for (std::size_t at = sample.find('\n'); at != std::string_view::npos && sample.substr(at).starts_with("\n#");
       at = sample.find('\n', at + 1)) {
    const std::string_view line = sample.substr(at + 1, sample.find_first_of("\r\n", at + 1) - at - 1);
    const std::vector<std::string_view> words = split_at(line, layout.delimiter);
    if (words.size() < 2) continue;
    if (words[0] == "#empty_field") empty_ = words[1];
    if (words[0] == "#set_separator" && !words[1].empty()) separator_ = words[1];
    if (words[0] != "#types") continue;
    is_container_.resize(words.size() - 1);
    for (std::size_t i = 1; i < words.size(); ++i) is_container_[i - 1] = is_zeek_container(words[i]);
  }
}

bool ZeekValues::write(std::string_view cell, std::size_t index, data::ColumnBuilder& values, std::size_t row) const {
  if (cell.empty()) return false;
  const bool is_container = index < is_container_.size() && is_container_[index];
  if (is_container && has_arrays_) values.value(row, elements(cell));
  else if (cell == empty_) values.text(row, "");
  else if (cell.contains('\\')) values.text(row, zeek_text(cell, is_container ? std::string_view(separator_) : ""));
  else return false;
  return true;
}

data::Value ZeekValues::element(std::string_view text) const {
  if (!unset_.empty() && text == unset_) return data::Value::null();
  return data::Value::text(text == empty_ ? std::string() : zeek_text(text, {}));
}

data::Value ZeekValues::elements(std::string_view cell) const {
  data::Array all;
  if (cell == empty_) return data::Value::array(std::move(all));
  // Beyond the limit of arrays, the last element holds the rest.
  for (std::size_t end = cell.find(separator_);
       end != std::string_view::npos && all.size() + 1 < data::array_elements_max; end = cell.find(separator_)) {
    all.push_back(element(cell.substr(0, end)));
    cell.remove_prefix(end + separator_.size());
  }
  all.push_back(element(cell));
  return data::Value::array(std::move(all));
}

}  // namespace varpulis::codec
