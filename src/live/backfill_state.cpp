// A backfill in checkpoints: one more input place, after those of the live input.
#include <fmt/format.h>

#include "live/backfill.h"

namespace varpulis::live {
namespace {

/// Files::not_after is stored as the place of an input, which earlier releases ignore.
constexpr std::string_view time_limit_place = "\nhistory time limit";

bool has_backfill_place(const std::vector<codec::InputPlace>& places) {
  return !places.empty() && places.back().front == Backfill::place_name;
}

}  // namespace

std::vector<codec::InputPlace> Backfill::places() const {
  // The next run has another pipe, which must not prevent the rollback of what the history has written.
  const bool is_pipe_unread = phase_ == Phase::files && !files_.has_intake;
  std::vector<codec::InputPlace> all = is_pipe_unread ? std::vector<codec::InputPlace>() : ForwardingReader::places();
  if (phase_ != Phase::none) all.push_back({.front = std::string(place_name), .verdict = save()});
  return all;
}

std::vector<codec::InputPlace> Backfill::described(std::vector<codec::InputPlace> begin) const {
  if (!has_backfill_place(begin)) return ForwardingReader::described(std::move(begin));
  codec::InputPlace own = std::move(begin.back());
  begin.pop_back();
  if (!begin.empty()) begin = ForwardingReader::described(std::move(begin));
  begin.push_back(std::move(own));
  return begin;
}

Result<bool> Backfill::resume(const std::vector<codec::InputPlace>& places, codec::Resumption& resumption) {
  if (files_.open && !has_backfill_place(places))
    return Error(ErrorCode::invalid_argument,
                 "cannot backfill: the saved state already contains live events. Hint: use an empty state directory, "
                 "or omit --backfill");
  VARPULIS_CHECK(take_over(places));
  if (phase_ == Phase::none) return ForwardingReader::resume(places, resumption);
  if (phase_ == Phase::files && !history_) VARPULIS_CHECK(open_files());
  Result<bool> is_done = true;
  if (places.size() > 1) is_done = ForwardingReader::resume({places.begin(), places.end() - 1}, resumption);
  if (phase_ == Phase::files) resumption.comes_again = true;
  return is_done;
}

Result<void> Backfill::take_over(const std::vector<codec::InputPlace>& places) {
  if (has_backfill_place(places)) return load(places.back().verdict);
  phase_ = Phase::none;
  return {};
}

Result<void> Backfill::open_files() {
  if (!files_.open)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the saved state has a backfill that was interrupted after {} events. Hint: repeat the "
                             "original command with --backfill, or use an empty state directory",
                             events_));
  VARPULIS_TRY(history_, files_.open(files_.not_after));
  if (history_places_.empty()) return {};
  codec::Resumption resumption;
  for (bool is_done = false; !is_done;) { VARPULIS_TRY(is_done, history_->resume(history_places_, resumption)); }
  if (resumption.passed_over == events_) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("the --backfill files contain {} of the {} events that the interrupted run processed. Hint: "
                           "pass the same files, or use an empty state directory",
                           resumption.passed_over, events_));
}

std::string Backfill::save() const {
  state::SnapshotWriter to;
  for (const std::uint64_t number : {static_cast<std::uint64_t>(phase_.load()), events_, skipped_}) to.put(number);
  to.put(upload_);
  to.put(std::uint64_t{types_.size()});
  for (const auto& [name, type] : types_) {
    to.put(name);
    to.put(type.has_live_events);
    type.end.save(to);
  }
  if (phase_ != Phase::files) return to.take();
  std::vector<codec::InputPlace> stored;
  if (events_ > 0) stored = history_ ? history_->places() : history_places_;
  stored.push_back({.front = std::string(time_limit_place),
                    .bytes = static_cast<std::uint64_t>(files_.not_after.ns),
                    .verdict = {}});
  for (const codec::InputPlace& place : stored) {
    to.put(place.front);
    to.put(place.events);
    to.put(place.bytes);
    to.put(place.verdict);
  }
  return to.take();
}

Result<void> Backfill::load(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  std::uint64_t phase = 0, types = 0;
  for (std::uint64_t* const number : {&phase, &events_, &skipped_}) VARPULIS_CHECK(from.get(*number));
  if (phase > static_cast<std::uint64_t>(Phase::live))
    return Error(
        ErrorCode::invalid_data,
        fmt::format("the checkpoint has the unknown backfill phase {}. Hint: use the release that wrote it", phase));
  VARPULIS_CHECK(from.get(upload_));
  VARPULIS_CHECK(from.get(types));
  for (types_.clear(); types > 0; --types) {
    std::string name;
    VARPULIS_CHECK(from.get(name));
    VARPULIS_CHECK(from.get(types_[name].has_live_events));
    VARPULIS_CHECK(types_[name].end.load(from));
  }
  for (history_places_.clear(); !from.at_end();) {
    codec::InputPlace& place = history_places_.emplace_back();
    VARPULIS_CHECK(from.get(place.front));
    VARPULIS_CHECK(from.get(place.events));
    VARPULIS_CHECK(from.get(place.bytes));
    VARPULIS_CHECK(from.get(place.verdict));
  }
  files_.not_after = EventTime::max();
  if (!history_places_.empty() && history_places_.back().front == time_limit_place) {
    files_.not_after = EventTime{static_cast<std::int64_t>(history_places_.back().bytes)};
    history_places_.pop_back();
  }
  phase_ = static_cast<Phase>(phase);
  skipped_reported_ = skipped_;
  return {};
}

}  // namespace varpulis::live
