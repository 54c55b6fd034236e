#include "live/backfill.h"

#include <algorithm>

#include <fmt/format.h>

namespace varpulis::live {
namespace {

/// Returns the index of a new type without rows.
std::uint32_t add_unread_type(data::Epoch& epoch) {
  auto batch = std::make_shared<data::Batch>();
  batch->schema = std::make_shared<const data::Schema>();
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = epoch.first_position;
  epoch.types.push_back({.batch = std::move(batch),
                         .keys = std::move(keys),
                         .type = std::make_shared<const std::string>(Backfill::covered_type)});
  return static_cast<std::uint32_t>(epoch.types.size() - 1);
}

}  // namespace

Result<bool> Backfill::read(data::EpochBuilder& builder, std::size_t positions_max) {
  is_history_ = phase_ == Phase::files;
  if (!is_history_) return ForwardingReader::read(builder, positions_max);
  if (!history_) VARPULIS_CHECK(open_files());
  // Opens the journal, which stores the results of lookups.
  if (files_.has_intake) VARPULIS_CHECK(ForwardingReader::read(builder, 0));
  VARPULIS_TRY(const bool has_more, history_->read(builder, positions_max));
  events_ += builder.events();
  if (!has_more) complete();
  return true;
}

void Backfill::complete() {
  phase_ = Phase::awaiting_live;
  is_completion_unreported_ = true;  // filter() may not have seen the last events yet
}

std::string Backfill::ends_text() const {
  std::string text;
  for (const auto& [name, type] : types_)
    text += fmt::format("{} {} ends at {}", text.empty() ? ". History:" : ",", name, format_time(type.end.time()));
  return text;
}

std::vector<std::string> Backfill::take_notes() {
  if (std::exchange(is_completion_unreported_, false))
    notes_.insert(notes_.begin(), fmt::format("backfill complete after {} events; continuing with the live input{}",
                                              events_, ends_text()));
  return std::exchange(notes_, {});
}

std::optional<std::uint64_t> Backfill::admit(const HistoryPart& part, std::uint64_t count) {
  const bool has_events = part.kind == HistoryPart::Kind::events;
  if (has_events && count > part.end) return std::nullopt;
  if (phase_ == Phase::none) {
    if (!has_events) return std::nullopt;
    // A replay of the journal, after the server has recorded the completion.
    phase_ = Phase::upload;
    events_ = part.end - count;
  }
  if (phase_ == Phase::upload && events_ == 0) upload_.clear();
  if (phase_ == Phase::upload && upload_.empty()) upload_ = part.upload;
  if (part.upload != upload_) return std::nullopt;
  if (part.kind == HistoryPart::Kind::query) return events_;
  if (!has_events) {
    if (part.end != events_) return std::nullopt;
    if (is_active()) complete();
    return 0;
  }
  if (part.end <= events_) return count;
  if (!is_active() || part.end - count > events_) return std::nullopt;
  sends_alerts_ = part.sends_alerts;
  return events_ - (part.end - count);
}

void Backfill::note_decoded(std::uint64_t records, bool has_events) {
  events_ += records;
  is_history_ = is_history_ || has_events;
}

void Backfill::filter(data::Epoch& epoch) {
  if (phase_ == Phase::none) return;
  if (is_history_) {
    for (const data::Rows& rows : epoch.types) {
      if (!rows.empty()) types_[*rows.type].end.add(rows);
    }
    return;
  }
  if (is_active()) return;
  phase_ = Phase::live;
  for (std::size_t index = 0, count = epoch.types.size(); index < count; ++index) {
    if (epoch.types[index].empty()) continue;
    if (const auto type = types_.find(*epoch.types[index].type); type != types_.end())
      remove_covered(epoch, index, type->second);
  }
  EventTime until = EventTime::min();
  for (const auto& [name, type] : types_) {
    if (type.is_skipping) until = std::max(until, type.end.time());
  }
  skips_until_ = until.ns;
  if (skipped_ <= skipped_reported_ * 10) return;
  skipped_reported_ = skipped_;
  notes_.push_back(fmt::format("skipping live events that the backfill covers: {} so far{}", skipped_, ends_text()));
}

void Backfill::remove_covered(data::Epoch& epoch, std::size_t index, Type& type) {
  const data::Rows rows = epoch.types[index];
  if (!std::exchange(type.has_live_events, true)) note_first_live(rows, type.end);
  type.is_skipping = false;
  const std::int64_t* const times = rows.keys->time.data();
  if (*std::min_element(times, times + rows.keys->time.size()) > type.end.time().ns) return;
  const std::uint32_t unread = add_unread_type(epoch);
  data::Bitmap keep(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    type.is_skipping = type.end.covers(rows, i);
    if (type.is_skipping) epoch.type_of_position[rows.position(i)] = unread;
    else keep.set(i);
  }
  epoch.types[index] = data::compact(rows.where(keep));
  skipped_ += rows.size() - epoch.types[index].size();
}

/// Only an overlap shows that nothing is missing.
void Backfill::note_first_live(const data::Rows& rows, const HistoryEnd& end) {
  if (rows.time(0) < end.time()) return;
  notes_.push_back(
      fmt::format("the history of {} ends at {} and the live input starts at {}, so a gap cannot be ruled out. Hint: "
                  "let the source start before the end of the history",
                  *rows.type, format_time(end.time()), format_time(rows.time(0))));
}

bool Backfill::continues(std::string_view type) const {
  return phase_ == Phase::awaiting_live || types_.contains(type);
}

std::uint64_t Backfill::bytes() const {
  std::uint64_t sum = 0;
  for (const auto& each : types_) sum += each.second.end.bytes();
  return sum;
}

/// The time that a source needs to connect is not idle time of the data either.
Result<bool> Backfill::note_tick(EventTime clock) {
  if (is_active() || phase_ == Phase::awaiting_live) return false;
  return ForwardingReader::note_tick(clock);
}

codec::ReadCounts Backfill::counts() const {
  codec::ReadCounts sum = ForwardingReader::counts();
  if (history_) sum += history_->counts();
  return sum;
}

std::vector<codec::Finding> Backfill::findings() const {
  if (!history_) return ForwardingReader::findings();
  std::vector<codec::Finding> all = history_->findings();
  codec::add_findings(all, ForwardingReader::findings());
  return all;
}

std::optional<double> Backfill::progress() const {
  return history_ && is_active() ? history_->progress() : ForwardingReader::progress();
}

}  // namespace varpulis::live
