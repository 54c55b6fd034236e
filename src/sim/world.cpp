#include "sim/world.h"

#include <bit>

namespace varpulis::sim {

std::int64_t World::about(std::int64_t least, std::int64_t most) {
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>((most - 1) / least)));
  const std::int64_t from = least << below(std::max<std::uint64_t>(doublings, 1));
  return from + static_cast<std::int64_t>(below(static_cast<std::uint64_t>(std::min(from, most - from) + 1)));
}

void World::count(std::string_view what, std::uint64_t times) {
  const auto found = counts_.find(what);
  if (found == counts_.end()) counts_.emplace(what, times);
  else found->second += times;
}

void World::violate(std::string what) {
  constexpr std::size_t violations_max = 8;
  trace("VIOLATION", "{}", what);
  if (violations_.size() < violations_max) violations_.push_back(std::move(what));
}

void World::add_to_trace(std::string_view who, std::string_view what) {
  trace_ += fmt::format("{:11.6f} {:<14} {}\n", static_cast<double>(timeline_.now()) / 1e9, who, what);
}

}  // namespace varpulis::sim
