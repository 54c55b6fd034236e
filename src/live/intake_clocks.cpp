// Applies the ClockGuard of each input to the merge, and ends probations.
#include <algorithm>

#include "live/intake_merge.h"
#include "live/time_scanner.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t probation_max = 3 * ns_per_s;

/// Calls use(arrival, index) for each line. The first one has the index `first`.
template <typename Batch, typename Use>
void for_each_line(const Batch& batch, std::size_t first, Use use) {
  for (const auto& lines : batch) {
    for (std::size_t end = lines.text.find('\n'); end != std::string_view::npos; end = lines.text.find('\n', end + 1))
      use(ClockGuard::Arrival{.at = lines.arrival, .written = lines.time}, first++);
  }
}

}  // namespace

ClockGuard& Intake::guard_of(const Lines& lines) {
  return lines.origin == nullptr ? stray_guard_ : lines.origin->guard;
}

std::vector<std::string> Intake::protected_inputs() const {
  std::vector<std::string> names;
  for (const std::unique_ptr<Origin>& origin : origins_) {
    if (origin->guard.is_protecting()) names.push_back(origin->connector);
  }
  return names;
}

void Intake::preview_clocks(Origin& origin, const std::deque<Lines>& lines, std::span<const std::int64_t> times) {
  for_each_line(lines, 0, [&](const ClockGuard::Arrival& arrival, std::size_t i) {
    if (times[i] != TimeScanner::no_event) origin.guard.preview({times[i]}, arrival);
  });
  // A client waits for its results, and input that is not merged never waits.
  if (!origin.is_merged) origin.guard.end_probation();
  follow_probations();
}

/// An outlier or an undated message must not hold up the events behind it.
void Intake::set_merge_times(QueuedBatch& batch, std::int64_t previous) {
  if (batch.lines.empty() || !batch.lines.front().is_guarded) return;
  const ClockGuard& guard = guard_of(batch.lines.front());
  for_each_line(batch.lines, batch.next, [&](const ClockGuard::Arrival& arrival, std::size_t i) {
    batch.times[i] = guard.merge_time(batch.times[i], arrival, previous);
    if (batch.times[i] != TimeScanner::no_event) previous = batch.times[i];
  });
}

bool Intake::has_probation() const {
  return std::ranges::any_of(origins_,
                             [](const std::unique_ptr<Origin>& each) { return each->guard.is_on_probation(); });
}

/// Suspends the merge while there is a probation. Afterwards, the queued outliers are known.
void Intake::follow_probations() {
  const bool is_running = has_probation();
  if (is_running == probation_ends_at_.has_value()) return;
  merge_->suspend(is_running);
  probation_ends_at_ = is_running ? std::optional(clock_.now() + probation_max) : std::nullopt;
  if (is_running) return;
  const SplitMerge::Batch* before = nullptr;
  merge_->retime([&](SplitMerge::Batch& batch) {
    const bool follows = before != nullptr && before->split == batch.split;
    set_merge_times(static_cast<QueuedBatch&>(batch), follows ? before->times.back() : TimeScanner::no_event);
    before = &batch;
  });
}

void Intake::end_probations() {
  for (const std::unique_ptr<Origin>& origin : origins_) origin->guard.end_probation();
  follow_probations();
}

/// Any tick ends the probations. This one does not move the clock, so earlier releases ignore it.
Result<void> Intake::expire_probations(bool has_ended) {
  if (probation_ends_at_.value_or(INT64_MAX) == INT64_MAX || (!has_ended && clock_.now() < *probation_ends_at_))
    return {};
  if (!batches_.empty() || !kept_.empty()) return {};
  VARPULIS_TRY(const bool is_effective, enter_tick(EventTime::min()));
  if (is_effective) end_probations();
  else if (!kept_.empty()) probation_ends_at_ = INT64_MAX;
  return {};
}

std::string Intake::save_guards() const {
  std::string lines;
  for (const std::unique_ptr<Origin>& origin : origins_)
    lines += fmt::format("{}{}\t{}\n", guard_line, origin->guard.save(), origin->connector);
  return lines;
}

Result<void> Intake::load_guard(std::string_view line) {
  line.remove_prefix(guard_line.size());
  const std::size_t end = line.find('\t');
  Origin* const origin = end == std::string_view::npos ? nullptr : origin_named(line.substr(end + 1));
  if (end != std::string_view::npos && (origin == nullptr || origin->guard.load(line.substr(0, end)))) return {};
  return Error(ErrorCode::invalid_data,
               "the clock statistics in the checkpoint are corrupt. Hint: restore the state from a backup");
}

}  // namespace varpulis::live
