#include "hosting/silence_history.h"

#include <algorithm>

#include "live/message_batch.h"

namespace varpulis::hosting {
namespace {

constexpr std::string_view silence_change_mark = "(silences)";

void save_period(std::uint64_t serial, std::uint64_t position, const SilenceHistory::Selectors& selectors,
                 state::SnapshotWriter& to) {
  to.put(serial);
  to.put(position);
  to.put(std::uint64_t{selectors.size()});
  for (const SilenceHistory::Selector& each : selectors) {
    to.put(each.rule);
    to.put(each.key);
  }
}

/// None: the entry is something else.
std::optional<std::string_view> period_in(const journal::Entry& entry) {
  state::SnapshotReader from(entry.bytes);
  std::string_view mark, place, period;
  if (entry.kind != live::receipt_entry || !from.get(mark) || mark != silence_change_mark) return std::nullopt;
  return from.get(place) && from.get(period) ? period : std::string_view();
}

}  // namespace

std::string SilenceHistory::save() const {
  state::SnapshotWriter to;
  for (const auto& [position, selectors] : periods_) save_period(serial_, position, selectors, to);
  return to.take();
}

Result<void> SilenceHistory::load(std::string_view bytes) {
  periods_.clear();
  is_current_recorded_ = false;
  for (state::SnapshotReader from(bytes); !from.at_end();) VARPULIS_CHECK(load_period(from, 0));
  return {};
}

Result<void> SilenceHistory::load_period(state::SnapshotReader& from, std::uint64_t known) {
  std::uint64_t serial = 0, position = 0, count = 0;
  VARPULIS_CHECK(from.get_numbers(serial, position, count));
  Selectors selectors;
  for (; count > 0; --count) {
    Selector& each = selectors.emplace_back();
    VARPULIS_CHECK(from.get(each.rule));
    VARPULIS_CHECK(from.get(each.key));
  }
  if (serial <= known) return {};
  serial_ = serial;
  begin_period(position, std::move(selectors));
  return {};
}

Result<void> SilenceHistory::recover(std::uint64_t first_entry) {
  if (journal_ == nullptr) return {};
  const std::uint64_t known = serial_;
  VARPULIS_TRY(const auto reader, journal_->read_from(first_entry));
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader->next());
    if (!entry) return {};
    const std::optional<std::string_view> period = period_in(*entry);
    if (!period) continue;
    state::SnapshotReader from(*period);
    VARPULIS_CHECK(load_period(from, known));
  }
}

void SilenceHistory::begin_period(std::uint64_t position, Selectors selectors) {
  periods_.erase(periods_.lower_bound(position), periods_.end());
  periods_.emplace(position, std::move(selectors));
}

void SilenceHistory::set_current(Selectors current) {
  current_ = std::move(current);
  is_current_recorded_ = false;
}

Result<void> SilenceHistory::advance(std::uint64_t position) {
  if (periods_.empty() || is_current_recorded_) return {};
  const auto& [begin, latest] = *periods_.rbegin();
  is_current_recorded_ = begin <= position && latest == current_;
  if (!is_current_recorded_) VARPULIS_CHECK(record(position));
  // Any later checkpoint is at least at this position.
  if (is_current_recorded_) periods_.erase(periods_.begin(), std::prev(periods_.end()));
  return {};
}

Result<void> SilenceHistory::begin_recording() { return periods_.empty() ? record(0) : Result<void>(); }

Result<void> SilenceHistory::record(std::uint64_t position) {
  if (journal_ == nullptr) return {};
  state::SnapshotWriter period, change;
  save_period(serial_ + 1, position, current_, period);
  change.put(silence_change_mark);
  change.put(std::string_view());
  change.put(period.bytes());
  VARPULIS_TRY(const std::optional<std::uint64_t> entry, journal_->append(live::receipt_entry, change.bytes()));
  if (!entry) return {};
  ++serial_;
  unsynced_entry_ = *entry;
  is_current_recorded_ = true;
  begin_period(position, current_);
  return journal_->write();
}

Result<void> SilenceHistory::sync() {
  const std::uint64_t entry = std::exchange(unsynced_entry_, 0);
  return entry == 0 || journal_->durable_up_to() >= entry ? Result<void>() : journal_->sync();
}

bool SilenceHistory::has_silences() const {
  if (periods_.empty()) return !current_.empty();
  return std::ranges::any_of(periods_, [](const auto& each) { return !each.second.empty(); });
}

bool SilenceHistory::is_silenced(std::uint64_t position, std::string_view rule, std::string_view key) const {
  auto period = periods_.upper_bound(position);
  if (period != periods_.begin()) --period;
  return std::ranges::any_of(period == periods_.end() ? current_ : period->second, [&](const Selector& each) {
    return each.rule == rule && (each.key.empty() || each.key == key);
  });
}

}  // namespace varpulis::hosting
