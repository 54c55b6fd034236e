#include "live/alert_port.h"

#include <algorithm>

namespace varpulis::live {
namespace {

std::string counted(std::uint64_t count) { return fmt::format("{} {}", count, count == 1 ? "alert" : "alerts"); }

}  // namespace

AlertPort::AlertPort(std::string connector, std::unique_ptr<catalog::Sink> sink, Clock& clock, catalog::SinkHost host)
    : connector_(std::move(connector)), sink_(std::move(sink)), clock_(clock), host_(std::move(host)) {}

void AlertPort::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (failure_ || skips_) return;
  lines_.clear();
  sink_->encode(rows, begin, count, lines_);
  hold(lines_);
  offer();
}

void AlertPort::hold(std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (held_bytes_ + line.size() > held_bytes_max) take_answers();
    if (held_bytes_ + line.size() > held_bytes_max) {
      refused_.add({.record = std::string(line), .cause = fmt::format("the alert buffer is full: {}", state())});
      continue;
    }
    if (held_.empty()) waiting_since_ = clock_.now();
    held_bytes_ += line.size();
    held_.emplace_back(line);
  }
  ages_.extend(answered_ + held_.size(), clock_.now());
}

Result<void> AlertPort::check() const {
  if (failure_) return *failure_;
  return {};
}

Result<void> AlertPort::flush() {
  take_answers();
  offer();
  tell();
  return check();
}

Result<bool> AlertPort::settle() {
  VARPULIS_CHECK(flush());
  return true;
}

/// Lets go of what the other side has answered.
void AlertPort::take_answers() {
  if (failure_ || (held_.empty() && offered_ == 0)) return;
  const Result<std::uint64_t> durable = sink_->make_durable();
  if (!durable) {
    failure_ = durable.error();
    return;
  }
  std::vector<catalog::Refusal> refusals = sink_->take_refusals();
  refused_later_ += refusals.size();
  refused_.add(std::move(refusals));
  if (*durable == answered_) return;
  failures_before_ = sink_->health().failures;
  for (; answered_ < *durable; ++answered_) {
    held_bytes_ -= held_.front().size();
    held_.pop_front();
    --offered_;
  }
  ages_.release(answered_);
  waiting_since_ = held_.empty() ? 0 : clock_.now();
}

/// Gives the sink what it has not taken yet, as far as it has room.
void AlertPort::offer() {
  while (!failure_ && !withholds_ && offered_ < held_.size()) {
    std::string lines;
    for (std::size_t i = offered_; i < held_.size(); ++i) lines += held_[i] + '\n';
    const Result<catalog::SinkAnswer> answer = sink_->write({.lines = lines, .count = held_.size() - offered_});
    if (!answer) {
      failure_ = answer.error();
      return;
    }
    using Outcome = catalog::SinkAnswer::Outcome;
    offered_ = answer->outcome == Outcome::done ? held_.size() : offered_ + answer->taken;
    if (answer->outcome == Outcome::try_again) return;
    if (answer->outcome != Outcome::refused) continue;
    const auto refused = held_.begin() + static_cast<std::ptrdiff_t>(offered_);
    held_bytes_ -= refused->size();
    refused_.add({.record = std::move(*refused), .cause = answer->cause});
    held_.erase(refused);
    ages_.remove(answered_ + offered_);
  }
}

void AlertPort::tell() {
  static constexpr std::int64_t told_after = 10 * ns_per_s;
  if (!host_.tell) return;
  if (held_.empty()) {
    if (std::exchange(has_told_, false)) host_.tell(fmt::format("{}: all alerts were delivered", connector_));
    return;
  }
  if (has_told_ || clock_.now() - waiting_since_ < told_after || sink_->state().empty()) return;
  has_told_ = true;
  host_.tell(fmt::format("{}: {} awaiting delivery while the pipeline continues: {}", connector_, counted(held_.size()),
                         state()));
}

std::string AlertPort::state() const {
  const std::string state = sink_->state();
  return state.empty() ? "no response yet" : state;
}

Result<void> AlertPort::deliver() {
  static constexpr std::int64_t delay_first = ns_per_s / 100, delay_max = ns_per_s / 5;
  const std::int64_t end = clock_.now() + patience;
  for (std::int64_t delay = delay_first;; delay = std::min(delay * 2, delay_max)) {
    VARPULIS_CHECK(flush());
    if (held_.empty() || clock_.now() >= end) return {};
    sink_->hurry();
    if (!clock_.wait_until(clock_.now() + delay)) return {};
  }
}

std::string AlertPort::unsent() {
  take_answers();
  std::string lines;
  for (const std::string& record : held_) lines += record + '\n';
  return lines;
}

std::string AlertPort::place_of_unsent() const {
  const Result<std::string> place = sink_->place();
  return place ? *place : std::string();
}

void AlertPort::take_up(std::string_view unsent) {
  hold(unsent);
  offer();
}

void AlertPort::give_up(bool is_kept) {
  take_answers();
  if (is_kept) {
    kept_ = held_.size();
    return;
  }
  for (std::string& record : held_)
    refused_.add(
        {.record = std::move(record), .cause = fmt::format("the pipeline stopped before delivery: {}", state())});
  held_.clear();
  ages_ = {};
  held_bytes_ = offered_ = 0;
}

std::vector<std::string> AlertPort::losses() const {
  std::vector<std::string> lines;
  if (refused_.count() > 0)
    lines.push_back(
        fmt::format("{} could not be delivered to {}: {}", counted(refused_.count()), connector_, refused_.why()));
  if (kept_ > 0)
    lines.push_back(fmt::format("{} for {} {} in the checkpoint, and the next run will send {}: {}", counted(kept_),
                                connector_, kept_ == 1 ? "waits" : "wait", kept_ == 1 ? "it" : "them", state()));
  return lines;
}

SinkStatistics AlertPort::statistics() {
  take_answers();
  const catalog::SinkHealth health = sink_->health();
  return {.connector = connector_,
          .sent = answered_ - std::min(answered_, refused_later_),
          .waiting = held_.size(),
          .refused = refused_.count(),
          .retries = health.failures,
          .state = sink_->state(),
          .kept = refused_.kept(),
          .circuit = circuit_of(health),
          .is_failing = health.is_cut_off || (!held_.empty() && health.failures > failures_before_),
          .oldest_row_ns = ages_.age_of(answered_, clock_.now())};
}

}  // namespace varpulis::live
