#include "ops/correlations/timeline.h"

#include "data/state_size.h"

namespace varpulis::ops::correlations {

void Timeline::absorb(const Timeline& other) {
  for (const auto& [stamp, entry] : other.events.entries()) events.insert(stamp, entry);
  evidence.absorb(other.evidence);
  satisfied.insert(other.satisfied.begin(), other.satisfied.end());
}

void Timeline::erase_before(std::int64_t time) {
  while (events.entries().size() > 1 && events.entries().begin()->first.time < time) events.erase_first();
  while (!satisfied.empty() && *satisfied.begin() < time) satisfied.erase(satisfied.begin());
  evidence.erase_before(time);
}

bool Timeline::was_satisfied_near(std::int64_t time, std::uint64_t distance) const {
  const auto nearest = satisfied.lower_bound(earlier_by(time, distance));
  return nearest != satisfied.end() && *nearest <= later_by(time, distance);
}

std::uint64_t Timeline::bytes() const {
  constexpr std::uint64_t fixed_bytes = 512, node_bytes = 48;
  return fixed_bytes + events.bytes() + evidence.bytes() + satisfied.size() * node_bytes + data::state_size(kept);
}

void Timeline::save(state::SnapshotWriter& to) const {
  put_items(to, kept, last_root, is_inherited, is_open, due, anchor, id, used, usual_time);
  events.save(to);
  evidence.save(to);
  to.put(std::uint64_t{satisfied.size()});
  for (const std::int64_t time : satisfied) to.put(time);
}

Result<void> Timeline::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(get_items(from, kept, last_root, is_inherited, is_open, due, anchor, id, used, usual_time));
  if (kept.kind() != data::Kind::array) return corrupt_state();
  VARPULIS_CHECK(events.load(from));
  VARPULIS_CHECK(evidence.load(from));
  return get_each(from, [&]() -> Result<void> {
    std::int64_t time = 0;
    VARPULIS_CHECK(from.get(time));
    satisfied.insert(time);
    return {};
  });
}

}  // namespace varpulis::ops::correlations
