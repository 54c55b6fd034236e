#include "data/duration_text.h"

#include "data/text.h"

namespace varpulis::data {
namespace {

struct Unit {
  std::uint64_t ns;
  std::string_view name;
};

/// `ns` in a unit that is a power of ten, with as many decimals as it takes.
void append_decimal(std::string& out, std::uint64_t ns, const Unit& unit) {
  out += std::to_string(ns / unit.ns);
  std::uint64_t rest = ns % unit.ns;
  if (rest != 0) out += '.';
  for (std::uint64_t place = unit.ns / 10; rest != 0; place /= 10) {
    out += static_cast<char>('0' + rest / place);
    rest %= place;
  }
  out += unit.name;
}

/// `1m` of `1m30s`, `1s` of `1.5s`; any other word as it is.
std::string cut_to_largest_unit(std::string_view word) {
  const std::size_t digits = word.find_first_not_of("0123456789");
  const std::size_t unit = word.find_first_not_of("0123456789.");
  if (digits == 0 || unit == std::string_view::npos ||
      word.find_first_not_of("0123456789.dhmsun") != std::string_view::npos)
    return std::string(word);
  return std::string(word.substr(0, digits)).append(word.substr(unit, word.find_first_of("0123456789", unit) - unit));
}

}  // namespace

std::string whole_duration(std::uint64_t ns) {
  static constexpr Unit second{ns_per_s, "s"};
  static constexpr Unit large[] = {{ns_per_day, "d"}, {ns_per_hour, "h"}, {ns_per_minute, "m"}};
  static constexpr Unit small[] = {{ns_per_ms, "ms"}, {ns_per_us, "us"}, {1, "ns"}};
  std::string text;
  for (const Unit& unit : small) {
    if (ns >= second.ns || ns < unit.ns) continue;
    append_decimal(text, ns, unit);
    return text;
  }
  for (const Unit& unit : large) {
    if (ns >= unit.ns) text += fmt::format("{}{}", ns / unit.ns, unit.name);
    ns %= unit.ns;
  }
  if (ns != 0 || text.empty()) append_decimal(text, ns, second);
  return text;
}

std::string duration_literal(std::uint64_t ns) {
  static constexpr Unit units[] = {{ns_per_day, "d"}, {ns_per_hour, "h"}, {ns_per_minute, "m"},
                                   {ns_per_s, "s"},   {ns_per_ms, "ms"},  {ns_per_us, "us"}};
  if (ns == 0) return "0s";
  for (const Unit& unit : units) {
    if (ns % unit.ns == 0) return fmt::format("{}{}", ns / unit.ns, unit.name);
  }
  return fmt::format("{}ns", ns);
}

std::string described_duration(std::uint64_t ns) { return ns == 0 ? "0ns" : whole_duration(ns); }

std::string with_durations_cut(std::string_view description) {
  std::string text;
  bool is_quoted = false;
  while (!description.empty()) {
    std::size_t size = std::min(description.find_first_of(" \"\\(),;"), description.size());
    if (size == 0) size = description.front() == '\\' ? 2 : 1;
    const std::string_view word = description.substr(0, size);
    is_quoted = is_quoted != (word == "\"");
    text += is_quoted ? std::string(word) : cut_to_largest_unit(word);
    description.remove_prefix(word.size());
  }
  return text;
}

std::string stored_setting(const Value& value) {
  return value.kind() == Kind::duration ? format_duration(value.as_duration()) : display(value);
}

}  // namespace varpulis::data
