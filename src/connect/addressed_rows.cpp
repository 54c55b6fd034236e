#include "connect/addressed_rows.h"

#include <algorithm>

#include "client/packed_members.h"
#include "connect/loaded_lookup.h"
#include "connect/row_format.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

constexpr char separator = '\x1f', escape = '\\';
// A header is a mark, its name, a separator, its value and a separator. No escaped topic starts with these marks.
constexpr std::string_view header_mark = "\\h", null_header_mark = "\\z";

void append_escaped(std::string& to, std::string_view text) {
  if (std::ranges::none_of(text, [](char c) { return c == '\n' || c == separator || c == escape; })) {
    to += text;
    return;
  }
  for (const char c : text) {
    if (c == '\n') to += "\\n";
    else if (c == separator) to += "\\s";
    else if (c == escape) to += "\\\\";
    else to += c;
  }
}

std::string_view read_escaped(std::string_view text, std::deque<std::string>& unescaped) {
  if (text.find(escape) == std::string_view::npos) return text;
  std::string& plain = unescaped.emplace_back();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != escape || i + 1 == text.size()) plain += text[i];
    else if (const char c = text[++i]; c == 'n') plain += '\n';
    else plain += c == 's' ? separator : escape;
  }
  return plain;
}

void append_header(std::string& lines, std::string_view name, std::optional<std::string_view> value) {
  lines += value ? header_mark : null_header_mark;
  for (const std::string_view text : {name, value.value_or("")}) {
    append_escaped(lines, text);
    lines += separator;
  }
}

/// 0 if the line does not start with a header.
std::size_t header_size(std::string_view line) {
  if (!line.starts_with(header_mark) && !line.starts_with(null_header_mark)) return 0;
  const std::size_t name_end = line.find(separator);
  const std::size_t end = name_end == std::string_view::npos ? name_end : line.find(separator, name_end + 1);
  return end == std::string_view::npos ? 0 : end + 1;
}

}  // namespace

AddressedRows::AddressedRows(const catalog::ConnectorSettings& settings, std::unique_ptr<codec::OutputWriter> writer)
    : key_field_(text_of(settings, "key")), headers_(settings), writer_(std::move(writer)) {
  append_escaped(topic_, text_of(settings, "topic"));
}

void AddressedRows::write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) {
  texts_.clear();
  if (headers_.empty()) writer_->write(rows, begin, count, texts_);
  else writer_->write(headers_.payload_of(rows), begin, count, texts_);
  const HeaderFields::Take add_header = [&](auto name, auto value) { append_header(lines, name, value); };
  const data::Column* const topics = rows.batch->find(catalog::topic_column);
  const data::Column* const keys = key_field_.empty() ? nullptr : rows.batch->find(key_field_);
  std::string_view rest = texts_;
  for (std::size_t i = begin; i < begin + count; ++i) {
    if (!headers_.empty()) headers_.for_each_header(*rows.batch, rows.row(i), add_header);
    if (topics == nullptr) lines += topic_;
    else append_escaped(lines, topics->texts[rows.row(i)].view());
    lines += separator;
    if (key_field_.empty()) append_escaped(lines, rows.type_of(i));
    else if (keys != nullptr && !keys->is_missing(rows.row(i))) append_escaped(lines, data::display(keys->value(rows.row(i))));
    lines += separator;
    const std::size_t end = rest.find('\n') + 1;
    lines += rest.substr(0, end);
    rest.remove_prefix(end);
  }
}

void AddressedRows::append(const Record& record, std::string& lines) {
  lines += record.headers;
  for (const std::string_view text : {record.topic, record.key}) {
    append_escaped(lines, text);
    lines += separator;
  }
  append_payload(lines, record.text);
}

AddressedRows::Record AddressedRows::read(std::string_view line, std::deque<std::string>& unescaped) const {
  std::size_t headers_end = 0;
  for (std::size_t size = header_size(line); size > 0; size = header_size(line.substr(headers_end)))
    headers_end += size;
  const std::string_view headers = line.substr(0, headers_end);
  line.remove_prefix(headers_end);
  const std::size_t topic_end = line.find(separator);
  const std::size_t key_end = topic_end == std::string_view::npos ? topic_end : line.find(separator, topic_end + 1);
  if (key_end == std::string_view::npos)
    return {
        .topic = read_escaped(topic_, unescaped), .key = {}, .text = payload_of(line, unescaped), .headers = headers};
  return {.topic = read_escaped(line.substr(0, topic_end), unescaped),
          .key = read_escaped(line.substr(topic_end + 1, key_end - topic_end - 1), unescaped),
          .text = payload_of(line.substr(key_end + 1), unescaped),
          .headers = headers};
}

std::string_view AddressedRows::packed_headers(const Record& record, std::deque<std::string>& storage) {
  if (record.headers.empty()) return {};
  std::string& packed = storage.emplace_back();
  for (std::string_view rest = record.headers; !rest.empty();) {
    const std::size_t size = header_size(rest), name_end = rest.find(separator);
    const std::string_view name = read_escaped(rest.substr(header_mark.size(), name_end - header_mark.size()), storage);
    const std::string_view value = read_escaped(rest.substr(name_end + 1, size - name_end - 2), storage);
    client::pack_text(packed, name.data(), name.size());
    client::pack_text(packed, rest.starts_with(header_mark) ? value.data() : nullptr, value.size());
    rest.remove_prefix(size);
  }
  return packed;
}

std::string AddressedRows::dead_letter(const Record& record) const {
  if (headers_.empty()) return std::string(record.text);
  std::string line;
  append(record, line);
  line.pop_back();
  return line;
}

AddressedRows::Record AddressedRows::from_dead_letter(std::string_view letter,
                                                      std::deque<std::string>& unescaped) const {
  return headers_.empty() ? Record{.topic = {}, .key = {}, .text = letter} : read(letter, unescaped);
}

}  // namespace varpulis::connect
