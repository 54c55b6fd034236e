#include "ops/windows/window_history.h"

#include "ops/rows/saturated_time.h"
#include "ops/windows/local_grid.h"

namespace varpulis::ops {
namespace {

/// Closed windows are gone, so the state has the rows from the start of the first open one.
std::optional<LengthChange> grid_change(const catalog::WindowGrid& grid, bool slides, std::int64_t before) {
  if (!grid.is_from_epoch() || before >= grid.size) return std::nullopt;
  // Each open window must become part of one new window, and overlapping ones must keep their ends.
  if (slides ? before <= grid.slide || (grid.size - before) % grid.slide != 0 : grid.size % before != 0)
    return std::nullopt;
  const LocalGrid saved({.size = before, .slide = slides ? grid.slide : before});
  return LengthChange{.added = static_cast<std::uint64_t>(grid.size - before),
                      .missing_until = [saved](EventTime clock) {
                        return EventTime{earlier_by(saved.start_of(saved.end_after(clock.ns)), 1)};
                      }};
}

}  // namespace

EventTime last_instant_with(const catalog::WindowGrid& grid, EventTime time) {
  // The windows of a tumbling grid with the same slide begin where these do.
  catalog::WindowGrid starts = grid;
  starts.size = grid.slide;
  const LocalGrid windows(grid), steps(starts);
  const std::int64_t last_start = steps.start_of(steps.end_after(time.ns));
  if (grid.is_from_epoch()) return {later_by(last_start, static_cast<std::uint64_t>(grid.size) - 1)};
  std::int64_t end = windows.end_after(time.ns);
  for (std::int64_t next = 0; (next = windows.end_after(end)) > end && windows.start_of(next) <= last_start;)
    end = next;
  return {end - 1};
}

catalog::HistoryUse window_history_use(const EventTimeWindow& window, bool is_on_grid, bool slides) {
  const catalog::WindowGrid grid = window.windows.grid;
  const bool is_session = window.gap > 0;
  catalog::HistoryUse use{.marks = true, .looks_back = is_session || is_on_grid || slides};
  if (is_session) {
    use.reach = [gap = window.gap](EventTime time) { return EventTime{later_by(time.ns, gap)}; };
    use.summaries = {{"window_start", catalog::Drift::down}};
  } else if (is_on_grid) {
    use.reach = [grid](EventTime time) { return last_instant_with(grid, time); };
  } else {
    use.reach = [grid](EventTime time) { return EventTime{later_by(time.ns, static_cast<std::uint64_t>(grid.size))}; };
  }
  return use;
}

std::optional<LengthChange> length_change(const EventTimeWindow& window, bool is_on_grid, bool slides,
                                          std::string_view saved_key, std::string_view key) {
  const std::string_view label = window.gap > 0 ? "window(session: " : "window(";
  const auto saved = catalog::split_duration(saved_key, label), own = catalog::split_duration(key, label);
  if (!saved || !own || saved->rest != own->rest || saved->ns == 0) return std::nullopt;
  const catalog::WindowGrid& grid = window.windows.grid;
  if (window.gap == 0 && is_on_grid) return grid_change(grid, slides, static_cast<std::int64_t>(saved->ns));
  if (own->ns <= saved->ns) return slides ? std::optional(LengthChange()) : std::nullopt;
  LengthChange change{.added = own->ns - saved->ns};
  // A sliding window drops a row as soon as its last window has been emitted.
  const auto kept = slides ? saved->ns - std::min(saved->ns, static_cast<std::uint64_t>(grid.slide)) : saved->ns;
  if (slides || window.gap > 0)
    change.missing_until = [kept](EventTime clock) { return EventTime{earlier_by(clock.ns, kept)}; };
  return change;
}

}  // namespace varpulis::ops
