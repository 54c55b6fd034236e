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

std::string stored_setting(const Value& value) {
  return value.kind() == Kind::duration ? format_duration(value.as_duration()) : display(value);
}

}  // namespace varpulis::data
