// `w3c`: the W3C Extended Log File Format, including the variants of IIS and CloudFront.
#include <algorithm>

#include "codec/decoder.h"
#include "codec/utf8.h"
#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

constexpr std::string_view fields_directive = "#Fields:", date_directive = "#Date:";

struct W3cHeader {
  std::vector<std::string> names;
  std::string date;  // of `#Date:`, if entries have none
  bool operator==(const W3cHeader&) const = default;
};

/// Commas and quotes occur in `columns`.
std::vector<std::string> w3c_names(std::string_view list) {
  std::vector<std::string> names;
  if (!codec::is_utf8(list)) return names;
  while (!list.empty()) {
    const std::string_view name = list.substr(0, list.find_first_of(" \t,\""));
    list.remove_prefix(std::min(list.size(), name.size() + 1));
    if (!name.empty()) names.emplace_back(name);
  }
  return names;
}

/// The date of a directive as `1996-01-12`. It may also be written `12-Jan-1996`.
std::string w3c_date(std::string_view text) {
  static constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  const std::string_view date = codec::next_log_word(text);
  if (!codec::is_ascii(date)) return {};
  const std::size_t month = date.size() == 11 ? months.find(date.substr(3, 3)) : std::string_view::npos;
  if (month == std::string_view::npos) return std::string(date);
  return fmt::format("{}-{:02}-{}", date.substr(7), month / 3 + 1, date.substr(0, 2));
}

/// HTTP headers, URIs and user names are strings even if they consist of digits.
bool is_w3c_string(std::string_view name) {
  return name.ends_with(')') || name.ends_with("-uri") || name.ends_with("-stem") || name.ends_with("-query") ||
         name.ends_with("-username");
}

/// The size of the quoted string at the front, in which `""` is a quote; 0 if there is none.
std::size_t w3c_quoted_size(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size() && text[size] == '"') {
    const std::size_t closing = text.find('"', size + 1);
    if (closing == std::string_view::npos) return 0;
    size = closing + 1;
  }
  return size;
}

class W3cParser final : public codec::LogFormat {
 public:
  explicit W3cParser(const codec::DecodeOptions& options) : adds_uri_(options.detects_layouts) {}

  [[nodiscard]] std::string_view name() const override { return "w3c"; }

  [[nodiscard]] std::shared_ptr<const void> header_of(std::string_view columns) const override {
    return std::make_shared<W3cHeader>(W3cHeader{.names = w3c_names(columns)});
  }

  /// ParserState::text is the latest `#Date:`.
  bool read_directive(std::string_view line, codec::ParserState& state) override {
    const auto* const current = static_cast<const W3cHeader*>(state.header.get());
    W3cHeader next;
    if (line.starts_with(fields_directive)) {
      next.names = w3c_names(line.substr(fields_directive.size()));
    } else if (line.starts_with(date_directive)) {
      state.text = w3c_date(line.substr(date_directive.size()));
      if (current == nullptr) return true;
      next.names = current->names;
    } else {
      return true;
    }
    if (std::ranges::count(next.names, "date") == 0) next.date = state.text;
    if (current == nullptr || next != *current) state.header = std::make_shared<W3cHeader>(std::move(next));
    return true;
  }

  bool read(std::string_view line, codec::LogRecord& record) override {
    const auto* const header = static_cast<const W3cHeader*>(record.header);
    if (header == nullptr) {
      record.error = "no `#Fields:` directive precedes the entry. Hint: on a connector, list the fields in `columns`";
      return false;
    }
    if (!split(line, header->names.size())) {
      record.error = record.keep(fmt::format("expected {} values, found {}", header->names.size(), values_.size()));
      return false;
    }
    for (std::size_t i = 0; i < values_.size(); ++i) add(header->names[i], values_[i], record);
    if (adds_uri_) add_uri(record);
    const codec::LogRecord::Field* const date = record.find("date");
    const codec::LogRecord::Field* const time = record.find("time");
    const std::string_view day = date != nullptr ? date->text : std::string_view(header->date);
    if (time != nullptr && !day.empty()) record.time = record.keep(fmt::format("{} {}", day, time->text));
    return true;
  }

 private:
  /// CloudFront separates by tabs, the standard by any blanks outside quotes, and IIS does not escape quotes.
  bool split(std::string_view line, std::size_t count) {
    if (static_cast<std::size_t>(std::ranges::count(line, '\t')) + 1 == count) split_at_tabs(line, count);
    else split_at_blanks(line, true);
    if (values_.size() != count) split_at_blanks(line, false);
    return values_.size() == count;
  }

  void split_at_tabs(std::string_view rest, std::size_t count) {
    values_.resize(count);
    for (std::string_view& value : values_) {
      value = rest.substr(0, rest.find('\t'));
      rest.remove_prefix(std::min(rest.size(), value.size() + 1));
    }
  }

  void split_at_blanks(std::string_view rest, bool has_quotes) {
    values_.clear();
    for (;;) {
      rest.remove_prefix(std::min(rest.find_first_not_of(" \t"), rest.size()));
      if (rest.empty()) return;
      values_.push_back(rest.substr(0, rest.find_first_of(" \t", has_quotes ? w3c_quoted_size(rest) : 0)));
      rest.remove_prefix(values_.back().size());
    }
  }

  static void add(std::string_view field, std::string_view value, codec::LogRecord& record) {
    if (value.empty() || value == "-") return record.add_json(field, {}, data::Value::null());
    if (w3c_quoted_size(value) != value.size())
      return is_w3c_string(field) ? record.add_text(field, value) : record.add_value(field, value);
    std::string text;
    for (std::size_t i = 1; i + 1 < value.size(); i += value[i] == '"' ? 2U : 1U) text += value[i];
    record.add_decoded(field, std::move(text));
  }

  /// Sigma rules test the path and the query together.
  static void add_uri(codec::LogRecord& record) {
    const codec::LogRecord::Field* const stem = record.find("cs-uri-stem");
    const codec::LogRecord::Field* const query = record.find("cs-uri-query");
    if (stem == nullptr || stem->text.empty() || record.find("cs-uri") != nullptr) return;
    std::string uri(stem->text);
    if (query != nullptr && !query->text.empty()) uri.append("?").append(query->text);
    record.add_decoded("cs-uri", std::move(uri));
  }

  bool adds_uri_;
  std::vector<std::string_view> values_;  // of the current line
};

/// With commas between the names it is a CSV, as Exchange writes it. In an `.evt` file the line is a comment.
bool is_w3c_log(std::string_view front) {
  bool has_fields = false, has_version = false;
  while (!front.empty()) {
    const std::string_view line = codec::next_log_line(front);
    if (!line.empty() && !line.starts_with('#'))
      return has_fields && (has_version || line.find_first_of("{@") == std::string_view::npos);
    has_fields |= line.starts_with(fields_directive) && line.find(',') == std::string_view::npos;
    has_version |= line.starts_with("#Software:") || line.starts_with("#Version:");
  }
  return has_fields && has_version;
}

}  // namespace

codec::FormatDescriptor w3c_format() {
  return {.name = "w3c",
          .summary = "W3C extended logs (IIS, CloudFront). The latest `#Fields:` directive names the fields.",
          .detection = {.matches = &is_w3c_log},
          .make_parser = &codec::make_parser<W3cParser>};
}

}  // namespace varpulis::formats
