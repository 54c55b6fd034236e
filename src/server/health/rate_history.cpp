#include "server/health/rate_history.h"

#include <algorithm>
#include <utility>

namespace varpulis::server {

void RateHistory::observe(const Sample& sample) {
  if (last_ && last_->date == sample.date) return;
  const std::optional<Sample> last = std::exchange(last_, sample);
  // The clock may have been set back.
  std::erase_if(points_,
                [&](const Point& each) { return each.until <= sample.date - retention || each.until > sample.date; });
  if (!last || sample.date < last->date || sample.events < last->events || sample.results < last->results) return;
  const bool extends =
      !points_.empty() && points_.back().until == last->date && points_.back().until - points_.back().from < interval;
  Point& point = extends ? points_.back() : points_.emplace_back(Point{.from = last->date, .lag = {}});
  point.until = sample.date;
  point.events += sample.events - last->events;
  point.results += sample.results - last->results;
  point.lag = {std::max(point.lag.input, sample.lag.input), std::max(point.lag.sinks, sample.lag.sinks)};
}

std::vector<RateHistory::Point> RateHistory::points(std::int64_t date) const {
  const auto first = std::ranges::upper_bound(points_, date - retention, {}, &Point::until);
  return {first, points_.end()};
}

}  // namespace varpulis::server
