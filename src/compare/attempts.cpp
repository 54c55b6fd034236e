#include "compare/attempts.h"

#include "whynot/entrance.h"
#include "whynot/run_text.h"
#include "whynot/wording.h"

namespace varpulis::compare {
namespace {

std::uint64_t elapsed(EventTime from, EventTime to) {
  return to > from ? static_cast<std::uint64_t>(to.ns) - static_cast<std::uint64_t>(from.ns) : 0;
}

}  // namespace

void Attempts::look_for(const catalog::MatchRecord& match) {
  const std::uint64_t first = match.events.front().position;
  for (const catalog::MatchRecord::Event& event : match.events) {
    sought_.emplace(first, event.position);
    if (event.position != first) later_.insert(event.position);
  }
}

std::optional<Hindrance> Attempts::refusal_of(const catalog::MatchRecord& match) const {
  const std::uint64_t first = match.events.front().position;
  for (const catalog::MatchRecord::Event& event : match.events) {
    if (event.position == first && begun_.contains(first)) continue;  // for another alternative
    if (const auto found = refusals_.find({first, event.position}); found != refusals_.end()) return found->second;
  }
  return std::nullopt;
}

std::optional<Hindrance> Attempts::end_of(const catalog::MatchRecord& match) const {
  const catalog::MatchRecord::Event &first = match.events.front(), &last = match.events.back();
  // A run that slides does not end by it, but lets its oldest events go.
  if (const std::uint64_t length = elapsed(first.time, last.time); pattern_->within && length > *pattern_->within) {
    const catalog::Obstacle late{.kind = catalog::Obstacle::Kind::within,
                                 .left = data::Value::duration(length),
                                 .right = data::Value::duration(*pattern_->within)};
    return Hindrance{.what = fmt::format("event {} is past the pattern timeout", last.position),
                     .reasons = {whynot::reason_of(late, *pattern_, 0)}};
  }
  const auto found = ends_.find(first.position);
  if (found == ends_.end()) {
    if (!taken_.contains(first.position)) return std::nullopt;
    return Hindrance{.what = fmt::format("event {} did not start a partial match: an earlier partial match consumed it",
                                         first.position)};
  }
  return Hindrance{.what = fmt::format("the partial match started by event {}: {}", found->first, found->second)};
}

bool Attempts::at(std::size_t i) {
  row_ = i;
  position_ = whynot::position_of(*rows_, i);
  deadline_.reset();
  may_be_first_ = sought_.contains({*position_, *position_});
  return may_be_first_;
}

void Attempts::at_time(EventTime deadline) {
  position_.reset();
  deadline_ = deadline;
}

void Attempts::at_end() {
  position_.reset();
  deadline_.reset();
}

whynot::EventPtr Attempts::current() const {
  if (!position_) return nullptr;
  return std::make_shared<const whynot::Event>(
      whynot::Event{.position = *position_,
                    .time = rows_->time(row_),
                    .type = std::string(stream_of(rows_->type_of(row_))),
                    .fields = data::row_as_map(*rows_->batch, rows_->row(row_))});
}

bool Attempts::follows(RunId run) const {
  const auto found = open_.find(run);
  return found != open_.end() && position_ &&
         sought_.contains({found->second.events.front().event->position, *position_});
}

void Attempts::opened(RunId run) {
  if (!position_ || !may_be_first_) return;
  open_[run].events = {{.event = current()}};
  begun_.insert(*position_);
}

void Attempts::took(RunId run, std::uint32_t /*step*/) {
  if (position_ && may_be_first_) taken_.insert(*position_);
  // Another alternative may have refused it.
  if (follows_some() && follows(run)) refusals_.erase({open_.at(run).events.front().event->position, *position_});
}

void Attempts::matched(RunId run) {
  if (const auto found = open_.find(run); found != open_.end()) found->second.matched = true;
}

void Attempts::ended(RunId run, End why) {
  auto node = open_.extract(run);
  if (node.empty()) return;
  whynot::Run& own = node.mapped();
  own.end = why;
  own.ended_by = current();
  const bool has_slid =
      deadline_ && pattern_->within && elapsed(own.events.front().event->time, *deadline_) > *pattern_->within;
  if (!has_slid) own.deadline = deadline_;
  ends_.try_emplace(own.events.front().event->position,
                    own.matched || why == End::completed ? "produced a different match" : whynot::ending_text(own));
}

void Attempts::refuse(Pair events, std::string_view how, std::uint32_t step,
                      const std::vector<catalog::Obstacle>& obstacles) {
  const auto [place, is_new] = refusals_.try_emplace(events);
  if (!is_new) return;
  place->second.what = fmt::format("event {} {} `{}`", events.second, how, whynot::step_text(pattern_->steps[step]));
  for (const catalog::Obstacle& each : obstacles)
    place->second.reasons.push_back(whynot::reason_of(each, *pattern_, step));
}

void Attempts::refused(RunId run, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) {
  if (follows(run))
    refuse({open_.at(run).events.front().event->position, *position_}, "rejected by step", step, obstacles);
}

void Attempts::not_opened(std::uint32_t /*alternative*/, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) {
  if (position_) refuse({*position_, *position_}, "did not start a partial match at step", step, obstacles);
}

}  // namespace varpulis::compare
