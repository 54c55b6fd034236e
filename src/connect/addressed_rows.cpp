#include "connect/addressed_rows.h"

#include <algorithm>

#include "connect/loaded_lookup.h"
#include "connect/row_format.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

constexpr char separator = '\x1f', escape = '\\';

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

}  // namespace

AddressedRows::AddressedRows(const catalog::ConnectorSettings& settings, std::unique_ptr<codec::OutputWriter> writer)
    : key_field_(text_of(settings, "key")), writer_(std::move(writer)) {
  append_escaped(topic_, text_of(settings, "topic"));
}

void AddressedRows::write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) {
  texts_.clear();
  writer_->write(rows, begin, count, texts_);
  const data::Column* const topics = rows.batch->find(catalog::topic_column);
  const data::Column* const keys = key_field_.empty() ? nullptr : rows.batch->find(key_field_);
  std::string_view rest = texts_;
  for (std::size_t i = begin; i < begin + count; ++i) {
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
  for (const std::string_view text : {record.topic, record.key}) {
    append_escaped(lines, text);
    lines += separator;
  }
  append_payload(lines, record.text);
}

AddressedRows::Record AddressedRows::read(std::string_view line, std::deque<std::string>& unescaped) const {
  const std::size_t topic_end = line.find(separator);
  const std::size_t key_end = topic_end == std::string_view::npos ? topic_end : line.find(separator, topic_end + 1);
  if (key_end == std::string_view::npos)
    return {.topic = read_escaped(topic_, unescaped), .key = {}, .text = payload_of(line, unescaped)};
  return {.topic = read_escaped(line.substr(0, topic_end), unescaped),
          .key = read_escaped(line.substr(topic_end + 1, key_end - topic_end - 1), unescaped),
          .text = payload_of(line.substr(key_end + 1), unescaped)};
}

}  // namespace varpulis::connect
