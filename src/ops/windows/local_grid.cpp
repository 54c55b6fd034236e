#include "ops/windows/local_grid.h"

#include <algorithm>

#include "ops/windows/calendar_months.h"

namespace varpulis::ops {
namespace {

/// Times beyond this are none that clocks show, and leave room for any offset and size.
constexpr std::int64_t border = EventTime::max().ns - 2 * ns_per_day;

std::int64_t within(__int128 time) { return static_cast<std::int64_t>(std::clamp<__int128>(time, -border, border)); }

}  // namespace

std::int64_t LocalGrid::local(std::int64_t time) const {
  const std::int64_t inside = within(time);
  return grid_.zone == nullptr ? inside : inside + grid_.zone->offset_ns({inside});
}

std::int64_t LocalGrid::moment(__int128 local) const {
  const std::int64_t shown = within(local);
  if (grid_.zone == nullptr) return shown;
  std::int64_t time = grid_.zone->to_utc({shown}).ns;
  if (grid_.origin_ns == 0) return time;
  // An offset may put the boundary inside a skipped hour. It is then the moment of the change, so that boundaries stay in the order of local times.
  for (std::int64_t before = time - (this->local(time) - shown); before + 1 < time;) {
    const std::int64_t middle = before + (time - before) / 2;
    (this->local(middle) < shown ? before : time) = middle;
  }
  return time;
}

__int128 LocalGrid::boundary(__int128 units) const {
  return (grid_.in_months ? month_start(static_cast<std::int64_t>(units) + grid_.origin_months) : units) +
         grid_.origin_ns;
}

__int128 LocalGrid::first_ending_after(std::int64_t local) const {
  const __int128 since = static_cast<__int128>(local) - grid_.origin_ns;
  const __int128 units = grid_.in_months ? month_number(within(since)) - grid_.origin_months : since;
  const __int128 earliest = units + 1 - grid_.size;
  const __int128 over = (earliest % grid_.slide + grid_.slide) % grid_.slide;
  return over == 0 ? earliest : earliest + grid_.slide - over;
}

std::int64_t LocalGrid::end_after(std::int64_t time) const {
  if (time >= known_from_ && time < known_end_) return known_end_;
  __int128 end = first_ending_after(local(time)) + grid_.size;
  // The clocks may have gone back since they first showed it: then it is the first end that they had not shown by then.
  __int128 step = grid_.slide;
  for (; moment(boundary(end)) <= time && boundary(end) < border; step *= 2) end += step;
  for (step /= 2; step >= grid_.slide; step /= 2) {
    if (moment(boundary(end - step)) > time) end -= step;
  }
  const std::int64_t found = moment(boundary(end));
  if (found <= time) return EventTime::max().ns - 1;
  known_from_ = time;
  known_end_ = found;
  return known_end_;
}

std::int64_t LocalGrid::start_of(std::int64_t end) const {
  // What clocks show just before it: where they go forward over several ends, these are all at this moment.
  return moment(boundary(first_ending_after(local(end - 1))));
}

}  // namespace varpulis::ops
