#include "runtime/chain/progress.h"

#include <algorithm>

namespace varpulis::runtime {
namespace {

constexpr std::string_view progress_section = "progress";

}  // namespace

void OperatorProgress::unblock(EventTime bound, catalog::DueTime due) {
  while (unblocked_.size() > first_ && unblocked_.back().bound >= bound) unblocked_.pop_back();
  unblocked_.push_back({.bound = bound, .due = due});
  while (first_ + 1 < unblocked_.size() && unblocked_[first_ + 1].bound < time) ++first_;
  if (2 * first_ < unblocked_.size()) return;
  unblocked_.erase(unblocked_.begin(), unblocked_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
}

catalog::DueTime OperatorProgress::unblocked_at(const catalog::Deadline& deadline) const {
  const auto entries = std::span(unblocked_).subspan(first_);
  const auto later = std::ranges::partition_point(
      entries, [&](const Unblocked& each) { return !deadline.reached(each.bound, false); });
  return later == entries.begin() ? catalog::DueTime() : std::prev(later)->due;
}

void OperatorProgress::save(state::SnapshotWriter& to) const {
  to.put(time);
  to.put(std::uint64_t{unblocked_.size() - first_});
  for (const Unblocked& each : std::span(unblocked_).subspan(first_)) {
    to.put(each.bound);
    to.put(each.due.time);
    to.put(each.due.sequence);
  }
}

Result<void> OperatorProgress::load(state::SnapshotReader& from) {
  *this = {};
  VARPULIS_CHECK(from.get(time));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) {
    Unblocked& each = unblocked_.emplace_back();
    VARPULIS_CHECK(from.get(each.bound));
    VARPULIS_CHECK(from.get(each.due.time));
    VARPULIS_CHECK(from.get(each.due.sequence));
  }
  return {};
}

void save_progress(std::span<const OperatorProgress> progress, state::SnapshotWriter& to) {
  to.section(progress_section);
  to.put(std::uint64_t{progress.size()});
  for (const OperatorProgress& each : progress) each.save(to);
}

Result<void> load_progress(std::span<OperatorProgress> progress, state::SnapshotReader& from) {
  if (from.at_end()) return {};
  VARPULIS_CHECK(from.section(progress_section));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  if (count != progress.size()) return {};
  for (OperatorProgress& each : progress) VARPULIS_CHECK(each.load(from));
  return {};
}

}  // namespace varpulis::runtime
