#include "ops/trends/trend_kinds.h"

#include <algorithm>

#include "trend/trends.h"

namespace varpulis::ops {

using data::Quantity;

namespace {
constexpr std::string_view kinds_follow = "kinds";
}  // namespace

TrendKinds::TrendKinds(const TrendPlan& plan) : by_output_(plan.outputs.size(), Quantity::other) {
  if (!plan.window()) within_ = plan.program.within;
  const std::vector<catalog::TrendValue>& values = plan.description().trends->values;
  for (std::uint32_t v = 0; v < values.size(); ++v) {
    if (values[v].field.empty()) continue;
    measures_.push_back(
        {.output = v,
         .column = static_cast<std::uint32_t>(std::ranges::find(plan.columns, values[v].field) - plan.columns.begin()),
         .steps = values[v].step ? std::uint64_t{1} << *values[v].step : plan.program.step_items()});
  }
}

TrendKinds::Seen& TrendKinds::seen(std::uint32_t partition, std::size_t measure) {
  const std::size_t end = (partition + std::size_t{1}) * measures_.size();
  if (seen_.size() < end) seen_.resize(end);
  return seen_[end - measures_.size() + measure];
}

bool TrendKinds::is_live(std::int64_t time, std::int64_t now) const {
  return !within_ || time >= trend::live_since(now, *within_);
}

bool TrendKinds::take(std::uint32_t partition, std::size_t measure, Quantity kind, std::int64_t time,
                      std::int64_t now) {
  if (kind == Quantity::other || !is_live(time, now)) return true;
  Seen& own = seen(partition, measure);
  if (kind == Quantity::text) {
    own.text_at = std::exchange(own.has_text, true) ? std::max(own.text_at, time) : time;
    return true;
  }
  if (own.kind == Quantity::other || !is_live(own.counted_at, now)) {
    own.kind = kind;
    own.counted_at = time;
  }
  if (own.kind == kind) own.counted_at = std::max(own.counted_at, time);
  return own.kind == kind;
}

std::span<const Quantity> TrendKinds::of(std::uint32_t partition, std::int64_t now) {
  for (std::size_t m = 0; m < measures_.size(); ++m) {
    const Seen& own = seen(partition, m);
    const bool counts = own.kind != Quantity::other && is_live(own.counted_at, now);
    by_output_[measures_[m].output] = counts                                      ? own.kind
                                      : own.has_text && is_live(own.text_at, now) ? Quantity::text
                                                                                  : Quantity::other;
  }
  return by_output_;
}

void TrendKinds::forget(std::uint32_t partition) {
  for (std::size_t m = 0; m < measures_.size(); ++m) seen(partition, m) = {};
}

void TrendKinds::save(std::uint32_t partition, state::SnapshotWriter& to) const {
  if (!measures_.empty()) to.section(kinds_follow);
  for (std::size_t m = 0; m < measures_.size(); ++m) {
    const std::size_t at = partition * measures_.size() + m;
    const Seen own = at < seen_.size() ? seen_[at] : Seen();
    to.put(static_cast<std::uint64_t>(own.kind));
    to.put(own.counted_at);
    to.put(own.has_text);
    to.put(own.text_at);
  }
}

Result<void> TrendKinds::load(std::uint32_t partition, std::int64_t now, state::SnapshotReader& from) {
  state::SnapshotReader after = from;
  const bool has_kinds = after.section(kinds_follow).ok();
  if (has_kinds) from = after;
  for (std::size_t m = 0; m < measures_.size(); ++m) {
    Seen& own = seen(partition, m);
    if (!has_kinds) {
      own = {.kind = Quantity::number, .counted_at = now};
      continue;
    }
    std::uint64_t kind = 0;
    VARPULIS_CHECK(from.get(kind));
    if (kind > static_cast<std::uint64_t>(Quantity::duration))
      return Error(ErrorCode::invalid_data, "corrupt snapshot: unknown value type in the state of a trend aggregate");
    own.kind = static_cast<Quantity>(kind);
    VARPULIS_CHECK(from.get(own.counted_at));
    VARPULIS_CHECK(from.get(own.has_text));
    VARPULIS_CHECK(from.get(own.text_at));
  }
  return {};
}

}  // namespace varpulis::ops
