#include "table/history.h"

#include <algorithm>

#include "data/resident_bytes.h"

namespace varpulis::table {
namespace {

bool has_arrived(const Point& change, const Reading& reading) {
  if (change.position != reading.point.position) return change.position < reading.point.position;
  return change.due < reading.point.due || (change.due == reading.point.due && reading.sees_own_changes);
}

}  // namespace

void History::reset(const Row& row) {
  versions_.assign(1, {.row = row, .point = {.as_of = {.time = row.exists() ? row.time : INT64_MIN}}});
  by_time_.assign(1, 0);
}

void History::add(Version version, std::optional<std::int64_t> watermark) {
  const auto index = static_cast<std::uint32_t>(versions_.size());
  versions_.push_back(version);
  if (!watermark) return;
  if (version.point.as_of.time < *watermark) return add_late(index, *watermark);
  const auto time_of = [this](std::uint32_t each) { return versions_[each].point.as_of.time; };
  const auto place = std::ranges::upper_bound(by_time_.begin() + 1, by_time_.end(), time_of(index), {}, time_of);
  // Of equal times the last to arrive counts, even if it is the result of a deadline and follows an event.
  Instant& as_of = versions_[index].point.as_of;
  if (place != by_time_.begin() + 1) as_of = std::max(as_of, versions_[*(place - 1)].point.as_of);
  by_time_.insert(place, index);
}

/// Versions behind the watermark may be gone, so only what is sure to be left decides: the latest row, or a delete
/// that is not behind it.
void History::add_late(std::uint32_t index, std::int64_t watermark) {
  Version& late = versions_[index];
  const Version& latest = versions_[by_time_.back()];
  if (latest.row.exists() ? late.row.time < latest.row.time : latest.point.as_of.time >= watermark) return;
  late.point.as_of = std::max(late.point.as_of, latest.point.as_of);
  by_time_.push_back(index);
}

const Row& History::select(const Reading& reading) const {
  if (!reading.is_by_time) {
    auto end = std::ranges::upper_bound(versions_.begin() + 1, versions_.end(), reading.point.position, {},
                                        [](const Version& each) { return each.point.position; });
    while (end - 1 != versions_.begin() && !has_arrived((end - 1)->point, reading)) --end;
    return (end - 1)->row;
  }
  auto end = std::partition_point(by_time_.begin() + 1, by_time_.end(), [&](std::uint32_t each) {
    const Instant& as_of = versions_[each].point.as_of;
    return as_of < reading.point.as_of || (as_of == reading.point.as_of && reading.sees_own_changes);
  });
  while (end - 1 != by_time_.begin() && !has_arrived(versions_[*(end - 1)].point, reading)) --end;
  return versions_[*(end - 1)].row;
}

void History::prune(std::optional<std::int64_t> horizon, RowStore& rows) {
  if (!horizon) {
    for (std::size_t i = 0; i + 1 < versions_.size(); ++i) rows.remove(versions_[i].row);
    return reset(Row(versions_.back().row));
  }
  const auto is_past = [&](std::uint32_t each) { return versions_[each].point.as_of.time < *horizon; };
  by_time_.erase(by_time_.begin(), std::partition_point(by_time_.begin() + 1, by_time_.end(), is_past) - 1);
  std::vector<std::uint32_t> new_index(versions_.size(), Row::none);
  for (const std::uint32_t each : by_time_) new_index[each] = 0;
  new_index.back() = 0;
  std::uint32_t kept = 0;
  for (std::size_t i = 0; i < versions_.size(); ++i) {
    if (new_index[i] == Row::none) {
      rows.remove(versions_[i].row);
      continue;
    }
    new_index[i] = kept;
    versions_[kept++] = versions_[i];
  }
  versions_.resize(kept);
  for (std::uint32_t& each : by_time_) each = new_index[each];
}

bool History::is_trivial() const {
  return versions_.size() == 1 ||
         std::ranges::none_of(versions_, [](const Version& each) { return each.row.exists(); });
}

std::uint64_t History::resident_bytes() const { return data::array_bytes(versions_) + data::array_bytes(by_time_); }

void History::save_order(state::SnapshotWriter& to) const {
  for (const Version& version : versions_) {
    to.put(version.point.as_of.time);
    to.put(version.point.as_of.sequence);
  }
  to.put(std::uint64_t{by_time_.size()});
  for (const std::uint32_t index : by_time_) to.put(std::uint64_t{index});
}

Result<void> History::load_order(std::span<const Row> rows, state::SnapshotReader& from) {
  versions_.clear();
  by_time_.clear();
  for (const Row& row : rows) {
    Instant& as_of = versions_.emplace_back(Version{.row = row, .point = {}}).point.as_of;
    VARPULIS_CHECK(from.get_numbers(as_of.time, as_of.sequence));
  }
  std::uint64_t count = 0, index = 0;
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) {
    VARPULIS_CHECK(from.get(index));
    if (index >= versions_.size()) break;
    by_time_.push_back(static_cast<std::uint32_t>(index));
  }
  if (count > 0 || by_time_.empty())
    return Error(ErrorCode::invalid_data, "corrupt snapshot: the order of a table's versions does not match them");
  return {};
}

}  // namespace varpulis::table
