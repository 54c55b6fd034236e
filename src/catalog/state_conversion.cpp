#include "catalog/state_conversion.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace varpulis::catalog {
namespace {

/// As data::whole_duration() and data::duration_literal() write it: `1d12h`, `1.5s`.
std::optional<std::uint64_t> parse_key_duration(std::string_view text) {
  using Unit = std::pair<std::string_view, std::uint64_t>;
  constexpr std::array<Unit, 7> units{{{"ns", 1},
                                       {"us", 1'000},
                                       {"ms", ns_per_ms},
                                       {"s", ns_per_s},
                                       {"m", ns_per_minute},
                                       {"h", 60 * ns_per_minute},
                                       {"d", ns_per_day}}};
  if (text.empty()) return std::nullopt;
  std::uint64_t total = 0;
  while (!text.empty()) {
    const std::string_view number = text.substr(0, text.find_first_not_of("0123456789."));
    text.remove_prefix(number.size());
    const std::string_view name = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(name.size());
    const auto* const unit = std::ranges::find(units, name, &Unit::first);
    std::uint64_t whole = 0;
    const auto [fraction, error] = std::from_chars(number.data(), number.data() + number.size(), whole);
    if (unit == units.end() || error != std::errc()) return std::nullopt;
    total += whole * unit->second;
    std::uint64_t place = unit->second;
    for (const char digit : std::string_view(fraction, number.data() + number.size())) {
      if (digit != '.') total += static_cast<std::uint64_t>(digit - '0') * (place /= 10);
    }
  }
  return total;
}

}  // namespace

std::optional<KeyDuration> split_duration(std::string_view state_key, std::string_view label) {
  const std::size_t at = state_key.find(label);
  if (at == std::string_view::npos) return std::nullopt;
  const std::size_t begin = at + label.size(), end = state_key.find_first_of(",)", begin);
  if (end == std::string_view::npos) return std::nullopt;
  const std::optional<std::uint64_t> ns = parse_key_duration(state_key.substr(begin, end - begin));
  if (!ns) return std::nullopt;
  return KeyDuration{.rest = fmt::format("{}{}", state_key.substr(0, begin), state_key.substr(end)), .ns = *ns};
}

}  // namespace varpulis::catalog
