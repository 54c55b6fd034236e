// `influx`: InfluxDB line protocol, `measurement,tag=a field=1.5,count=2i 1772442000000000000`.
#include <algorithm>
#include <cmath>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

template <typename T>
bool parse_whole(std::string_view text, T& number) {
  const char* const end = std::to_address(text.end());
  const auto result = std::from_chars(std::to_address(text.begin()), end, number);
  return result.ec == std::errc() && result.ptr == end;
}

/// `1i` and `1u` are ints, and a number without a suffix is a float. So is a `u` above the range of int.
std::optional<codec::Number> point_number(std::string_view text) {
  using codec::Number;
  const std::string_view digits = text.substr(0, text.size() - 1);
  if (std::int64_t value = 0; text.ends_with('i') && parse_whole(digits, value)) return Number::integer(value);
  if (std::uint64_t value = 0; text.ends_with('u') && parse_whole(digits, value))
    return value > INT64_MAX ? Number::real(static_cast<double>(value))
                             : Number::integer(static_cast<std::int64_t>(value));
  if (double value = 0; parse_whole(text, value) && std::isfinite(value)) return Number::real(value);
  return std::nullopt;
}

std::optional<bool> point_boolean(std::string_view text) {
  if (text == "t" || text == "T" || text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "f" || text == "F" || text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

/// Parses one line.
class PointReader {
 public:
  PointReader(std::string_view line, codec::LogRecord& record) : rest_(line), record_(record) {}

  bool read() {
    skip_spaces();
    record_.type = take_until(", ", ", ");
    if (record_.type.empty()) return fail("the measurement is missing");
    while (take(',')) {
      if (!read_tag()) return fail("a tag is not of the form key=value");
    }
    tags_ = record_.fields().size();
    skip_spaces();
    do {
      if (!read_field()) return false;
    } while (take(','));
    if (rest_.empty()) return true;
    if (!take(' ')) return fail("unexpected text after a string");
    skip_spaces();
    record_.time = rest_;
    std::int64_t time = 0;
    return parse_whole(rest_, time) || fail("the timestamp is not a 64-bit integer");
  }

 private:
  bool read_tag() {
    const std::string_view key = take_until(key_ends, key_ends);
    if (key.empty() || !take('=')) return false;
    const std::string_view value = take_until(", ", key_ends);
    record_.add({.name = key, .text = value, .in_line = false});
    return !value.empty();
  }

  bool read_field() {
    std::string_view key = take_until(key_ends, key_ends);
    if (key.empty() || !take('=')) return fail("a field is not of the form key=value");
    const auto tags = std::span(record_.fields()).first(std::min(tags_, codec::EventLimits().fields_max));
    if (std::ranges::count(tags, key, &codec::LogRecord::Field::name) > 0) key = record_.keep(std::string(key) + "_1");
    if (take('"')) {
      record_.add({.name = key, .text = take_until("\"", "\"\\"), .in_line = false});
      return take('"') || fail("a string has no closing quote");
    }
    const std::string_view text = take_until(", ", {});
    if (const std::optional<bool> truth = point_boolean(text)) {
      record_.add_value(key, *truth ? "true" : "false");
      return true;
    }
    const std::optional<codec::Number> number = point_number(text);
    if (!number) return fail("a field value is not a valid number, boolean or quoted string");
    record_.add({.name = key,
                 .kind = number->is_integer ? data::Kind::integer : data::Kind::real,
                 .text = text.substr(0, text.find_first_of("iu")),
                 .number = *number});
    return true;
  }

  /// Takes the text before the first unescaped character of `ends`. A backslash is literal unless one of `escaped` follows.
  std::string_view take_until(std::string_view ends, std::string_view escaped) {
    std::string unescaped;
    std::size_t size = 0, copied = 0;
    for (; size < rest_.size() && std::ranges::count(ends, rest_[size]) == 0; ++size) {
      if (rest_[size] != '\\' || size + 1 == rest_.size() || std::ranges::count(escaped, rest_[size + 1]) == 0)
        continue;
      unescaped += rest_.substr(copied, size - copied);
      copied = ++size;
    }
    const std::string_view tail = rest_.substr(copied, size - copied);
    rest_.remove_prefix(size);
    return copied == 0 ? tail : record_.keep(unescaped.append(tail));
  }

  bool take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t"), rest_.size())); }
  bool fail(std::string_view cause) {
    record_.error = cause;
    return false;
  }

  static constexpr std::string_view key_ends = ",= ";
  std::string_view rest_;  // of the caller's line
  codec::LogRecord& record_;
  std::size_t tags_ = 0;
};

class LineProtocolParser final : public codec::LogFormat {
 public:
  [[nodiscard]] std::string_view name() const override { return "influx"; }
  bool read_directive(std::string_view /*comment*/, codec::ParserState& /*state*/) override { return true; }
  bool read(std::string_view line, codec::LogRecord& record) override { return PointReader(line, record).read(); }
};

/// Most lines must be points, and one must be more than `ERROR code=5`, which is a plain log.
bool is_line_protocol(std::string_view front) {
  static constexpr std::size_t time_digits_min = 10;
  std::size_t points = 0, others = 0;
  bool is_distinctive = false;
  while (!front.empty()) {
    const std::string_view line = codec::next_log_line(front);
    if (line.empty() || line.starts_with('#')) continue;
    codec::LogRecord record;
    const bool is_point = PointReader(line, record).read() &&
                          record.type.find_first_of("={") == std::string_view::npos &&
                          codec::time_in_front_of(line).empty();
    ++(is_point ? points : others);
    is_distinctive |= is_point && (record.fields().size() > 1 || record.time.size() >= time_digits_min);
  }
  return is_distinctive && points > others;
}

}  // namespace

codec::FormatDescriptor influx_format() {
  return {.name = "influx",
          .summary = "InfluxDB line protocol. The measurement is the event type; tags and fields are fields.",
          .detection = {.matches = &is_line_protocol},
          .make_parser = &codec::make_parser<LineProtocolParser>};
}

}  // namespace varpulis::formats
