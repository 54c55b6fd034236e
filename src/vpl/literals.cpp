#include "vpl/literals.h"

#include <cctype>
#include <charconv>

#include "base/time.h"

namespace varpulis::vpl {

std::optional<std::int64_t> integer_value(std::string_view digits) {
  std::int64_t value = 0;
  const auto result = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (result.ec != std::errc() || result.ptr != digits.data() + digits.size()) return std::nullopt;
  return value;
}

std::optional<double> float_value(std::string_view text) {
  double value = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), value);
  if (result.ec == std::errc::result_out_of_range) {
    // Too large or too small: a negative exponent (or a leading zero without one) tells.
    const std::size_t exponent = text.find_first_of("eE");
    const bool small = exponent != std::string_view::npos ? text.substr(exponent + 1, 1) == "-" : text.front() == '0';
    if (small) return 0.0;
    return std::nullopt;
  }
  if (result.ec != std::errc() || result.ptr != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::uint64_t> unit_ns(std::string_view unit) {
  const auto ns = [](std::int64_t value) { return static_cast<std::uint64_t>(value); };
  if (unit == "ns") return 1;
  if (unit == "us") return ns(ns_per_us);
  if (unit == "ms") return ns(ns_per_ms);
  if (unit == "s") return ns(ns_per_s);
  if (unit == "m") return ns(ns_per_minute);
  if (unit == "h") return ns(ns_per_hour);
  if (unit == "d") return ns(ns_per_day);
  if (unit == "w") return ns(7 * ns_per_day);
  return std::nullopt;
}

std::optional<std::uint32_t> unit_months(std::string_view unit) {
  if (unit == "mo") return 1;
  if (unit == "y") return 12;
  return std::nullopt;
}

std::optional<std::uint32_t> months_value(std::string_view text) {
  std::uint32_t count = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), count);
  if (result.ec != std::errc()) return std::nullopt;
  const auto unit = unit_months(text.substr(static_cast<std::size_t>(result.ptr - text.data())));
  if (!unit || count > months_max / *unit) return std::nullopt;
  return count * *unit;
}

std::string_view unit_meant(std::string_view word) {
  struct Spelling {
    std::string_view word, unit;
  };
  static constexpr Spelling spellings[] = {{"nanosecond", "ns"},
                                           {"nanoseconds", "ns"},
                                           {"nanos", "ns"},
                                           {"microsecond", "us"},
                                           {"microseconds", "us"},
                                           {"micros", "us"},
                                           {"millisecond", "ms"},
                                           {"milliseconds", "ms"},
                                           {"millis", "ms"},
                                           {"msec", "ms"},
                                           {"msecs", "ms"},
                                           {"sec", "s"},
                                           {"secs", "s"},
                                           {"second", "s"},
                                           {"seconds", "s"},
                                           {"S", "s"},
                                           {"min", "m"},
                                           {"mins", "m"},
                                           {"minute", "m"},
                                           {"minutes", "m"},
                                           {"hr", "h"},
                                           {"hrs", "h"},
                                           {"hour", "h"},
                                           {"hours", "h"},
                                           {"H", "h"},
                                           {"day", "d"},
                                           {"days", "d"},
                                           {"D", "d"},
                                           {"week", "w"},
                                           {"weeks", "w"},
                                           {"month", "mo"},
                                           {"months", "mo"},
                                           {"year", "y"},
                                           {"years", "y"},
                                           {"Ms", "ms"},
                                           {"MS", "ms"}};
  if (unit_ns(word) || unit_months(word)) return word;
  for (const Spelling& spelling : spellings) {
    if (spelling.word == word) return spelling.unit;
  }
  return {};
}

std::optional<std::uint64_t> duration_value(std::string_view text) {
  std::uint64_t count = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), count);
  if (result.ec != std::errc()) return std::nullopt;
  const auto unit = unit_ns(text.substr(static_cast<std::size_t>(result.ptr - text.data())));
  std::uint64_t ns = 0;
  if (!unit || __builtin_mul_overflow(count, *unit, &ns)) return std::nullopt;
  return ns;
}

std::optional<std::int64_t> timestamp_value(std::string_view text) {
  const auto time = parse_time(text.substr(1));
  if (!time) return std::nullopt;
  return time->ns;
}

std::string text_value(std::string_view text) {
  std::string value;
  value.reserve(text.size());
  const bool raw = text.starts_with('r');
  if (raw) text.remove_prefix(1);
  const std::string_view content = text.substr(1, text.size() < 2 ? 0 : text.size() - 2);
  for (std::size_t i = 0; i < content.size();) {
    const std::size_t length = utf8_length(content.substr(i));
    if (length == 0) {
      value += "\xEF\xBF\xBD";
      ++i;
      continue;
    }
    if (!raw && content[i] == '\\' && i + 1 < content.size()) {
      static constexpr std::string_view escapes = "\"\\ntr", decoded = "\"\\\n\t\r";
      const std::size_t which = escapes.find(content[i + 1]);
      if (which != std::string_view::npos) {
        value += decoded[which];
        i += 2;
        continue;
      }
    }
    value += content.substr(i, length);
    i += length;
  }
  return value;
}

std::size_t raw_text_end(std::string_view text, std::size_t begin) {
  if (text[begin] != 'r' || text.substr(begin + 1, 1) != "\"") return std::string_view::npos;
  const auto before = static_cast<unsigned char>(begin == 0 ? ' ' : text[begin - 1]);
  if (std::isalnum(before) != 0 || before == '_') return std::string_view::npos;  // the last letter of a name
  const std::size_t close = text.find_first_of("\"\n", begin + 2);
  return close != std::string_view::npos && text[close] == '"' ? close + 1 : std::string_view::npos;
}

std::size_t formatted_text_end(std::string_view text, std::size_t begin) {
  std::size_t depth = 0;
  bool in_string = false;  // of an expression
  for (std::size_t i = begin + 2; i < text.size() && text[i] != '\n'; ++i) {
    const char c = text[i];
    const std::size_t raw_end = depth > 0 && !in_string ? raw_text_end(text, i) : std::string_view::npos;
    if (raw_end != std::string_view::npos) {
      i = raw_end - 1;
    } else if (c == '\\' || (depth == 0 && (c == '{' || c == '}') && i + 1 < text.size() && text[i + 1] == c)) {
      ++i;  // an escape, or a doubled brace
    } else if (c == '"') {
      if (depth == 0) return i + 1;
      in_string = !in_string;
    } else if (!in_string && c == '{') {
      ++depth;
    } else if (!in_string && c == '}' && depth > 0) {
      --depth;
    }
  }
  return std::string_view::npos;
}

std::string quoted(std::string_view value) {
  std::string text = "\"";
  for (const char c : value) {
    switch (c) {
      case '"': text += "\\\""; break;
      case '\\': text += "\\\\"; break;
      case '\n': text += "\\n"; break;
      case '\t': text += "\\t"; break;
      case '\r': text += "\\r"; break;
      default: text += c;
    }
  }
  return text + "\"";
}

std::string string_literal(std::string_view value, bool raw) {
  return raw ? "r\"" + std::string(value) + '"' : vpl::quoted(value);
}

std::size_t utf8_length(std::string_view text) {
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const auto continuation = [&](std::size_t i, unsigned low = 0x80, unsigned high = 0xBF) {
    return byte(i) >= low && byte(i) <= high;
  };
  const unsigned first = byte(0);
  if (text.empty()) return 0;
  if (first < 0x80) return 1;
  if (first >= 0xC2 && first <= 0xDF) return continuation(1) ? 2 : 0;
  if (first >= 0xE0 && first <= 0xEF) {
    const unsigned low = first == 0xE0 ? 0xA0 : 0x80,
                   high = first == 0xED ? 0x9F : 0xBF;  // no overlong forms, no surrogates
    return continuation(1, low, high) && continuation(2) ? 3 : 0;
  }
  if (first >= 0xF0 && first <= 0xF4) {
    const unsigned low = first == 0xF0 ? 0x90 : 0x80, high = first == 0xF4 ? 0x8F : 0xBF;
    return continuation(1, low, high) && continuation(2) && continuation(3) ? 4 : 0;
  }
  return 0;
}

}  // namespace varpulis::vpl
