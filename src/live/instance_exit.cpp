#include "live/instance_exit.h"

#include "data/result_marks.h"
#include "live/sink_target.h"
#include "live/source_monitor.h"

namespace varpulis::live {

engine::OutputSink& Instance::Exit::results() {
  if (instance_.is_standby()) return discarded_;
  std::optional<AnswerJournal>& answers = instance_.answers_;
  if (answers && answers->has_unsafe() && !withholds_ && !answers->make_safe()) {
    // A recovery could give other rows under the same numbers.
    withholds_ = true;
    instance_.ports_->withhold(true);
    if (Outlets* const alerts = instance_.surroundings_.alerts) alerts->withhold();
  }
  return instance_.surroundings_.results;
}

const data::Rows& Instance::Exit::marked(const data::Rows& rows) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass their own parameter; a copy is too slow here
  if (!instance_.backfill().is_history()) return rows;
  data::KeysPtr& known = marked_[rows.keys];
  if (!known) {
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    while (keys->flags.size() < keys->time.size()) keys->flags.push_back(0);
    for (std::uint8_t& flags : keys->flags) flags |= data::backfill_result;
    known = std::move(keys);
  }
  marked_rows_ = rows;
  marked_rows_.keys = known;
  return marked_rows_;
}

/// History causes notifications only on request.
bool Instance::Exit::is_muted(std::size_t sink) const {
  if (!instance_.backfill().is_history() || instance_.backfill().sends_alerts() || !instance_.ports_) return false;
  const sema::BoundSink& bound = instance_.plan_->sinks[sink];
  return !is_awaited(bound, *instance_.surroundings_.catalog->connector(bound.type));
}

void Instance::Exit::write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (is_muted(sink)) return;
  results().write(sink, rows, begin, count);
  if (!instance_.ports_) return;
  // Rows of `.to` wait too, because they may share a port with alerts and must keep their order.
  if (const auto& gate = instance_.options_.alert_gate; gate && gate->is_active())
    deferred_.emplace_back([this, sink, rows, begin, count] { write_unsilenced(sink, rows, begin, count); });
  else write_to_port(sink, rows, begin, count);
}

void Instance::Exit::write_unsilenced(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (!instance_.plan_->sinks[sink].for_alerts) return write_to_port(sink, rows, begin, count);
  for (const std::size_t limit = begin + count; begin < limit;) {
    std::size_t end = begin;
    while (end < limit && !instance_.options_.alert_gate->is_silenced(rows, end)) ++end;
    if (end > begin) write_to_port(sink, rows, begin, end - begin);
    begin = end + 1;
  }
}

void Instance::Exit::write_to_port(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (!instance_.options_.rows_for_sinks) return instance_.ports_->write(sink, marked(rows), begin, count);
  const data::Rows own = instance_.options_.rows_for_sinks(marked(rows), begin, count);
  instance_.ports_->write(sink, own, 0, own.size());
}

void Instance::Exit::alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                                     std::string_view message) {
  if (auto* const observer = dynamic_cast<catalog::AlertLifecycleObserver*>(&results()))
    observer->alert_lifecycle(stream, lifecycle, message);
  if (!lifecycle.resolves || !instance_.ports_) return;
  const auto resolve = [this, lifecycle, time = alert_time_] {
    instance_.ports_->resolve_alerts(lifecycle.name, lifecycle.key.value_or(""), time);
  };
  if (deferred_.empty()) resolve();
  else deferred_.emplace_back(resolve);
}

void Instance::Exit::begin_epoch(const data::Epoch& epoch) {
  if (routed_plan_ != instance_.plan_) {
    routed_plan_ = instance_.plan_;
    routes_ = RouteOutput::of(*routed_plan_);
    keyed_ = KeyedOutput::of(routed_plan_);
    if (keyed_) routes_.reset();
  }
  if (keyed_ && instance_.ports_) keyed_->write(epoch, *instance_.ports_);
  if (routes_ && instance_.ports_) routes_->begin_epoch(epoch);
}

void Instance::Exit::end_epoch(const engine::HandedOut& so_far) {
  instance_.surroundings_.results.end_epoch(so_far);
  for (const auto& call : std::exchange(deferred_, {})) call();
  marked_.clear();
  if (routes_ && instance_.ports_) routes_->end_epoch(*instance_.ports_);
}

void Instance::Exit::note_checkpoint() {
  instance_.answers_->note_checkpoint();
  withholds_ = false;
  instance_.ports_->withhold(false);
  if (Outlets* const alerts = instance_.surroundings_.alerts) alerts->note_checkpoint();
}

Result<void> Instance::Exit::check() const {
  const journal::ProgramJournal* const journal = instance_.surroundings_.journal;
  if (journal != nullptr && journal->is_fenced()) return journal->check();
  if (instance_.answers_) VARPULIS_CHECK(instance_.answers_->check());
  if (Outlets* const alerts = instance_.surroundings_.alerts) VARPULIS_CHECK(alerts->pass_on(true));
  return instance_.check();
}

Result<bool> Instance::Exit::pass_on(bool at_once) {
  instance_.tell_news();
  Outlets* const console = instance_.surroundings_.console;
  VARPULIS_TRY(const bool is_read, console == nullptr ? Result<bool>(true) : console->pass_on(at_once));
  VARPULIS_CHECK(check());
  if (instance_.ports_) {
    VARPULIS_CHECK(instance_.ports_->pass_on(at_once));
    instance_.ports_->hand_over_refused(instance_.surroundings_.dead_letters);
  }
  if (at_once) instance_.write_dead_letters();
  // What the end of the input closes may ask at the position of the last event.
  const std::uint64_t next = instance_.answers_ && instance_.has_state() ? instance_.engine().next_position() : 0;
  if (next > 0) instance_.answers_->forget_before(next - 1);
  return is_read;
}

std::optional<std::int64_t> Instance::Exit::full_until() const {
  std::optional<std::int64_t> until = instance_.ports_ ? instance_.ports_->retries_at() : std::nullopt;
  if (const Outlets* const alerts = instance_.surroundings_.alerts; alerts != nullptr && !until)
    until = alerts->full_until();
  return until && instance_.options_.must_go_on && instance_.options_.must_go_on() ? std::nullopt : until;
}

std::optional<std::int64_t> Instance::Exit::looks_at() const {
  const std::optional<std::int64_t> ports = instance_.ports_ ? instance_.ports_->looks_at() : std::nullopt;
  const std::optional<std::int64_t> receipts = instance_.receipts_ ? instance_.receipts_->looks_at() : std::nullopt;
  const std::optional<std::int64_t> input = instance_.intake_ ? instance_.intake_->looks_at() : std::nullopt;
  const std::optional<std::int64_t> monitor = instance_.is_monitoring() ? instance_.monitor_->due_at() : std::nullopt;
  const std::int64_t first = std::min({ports.value_or(INT64_MAX), receipts.value_or(INT64_MAX),
                                       input.value_or(INT64_MAX), monitor.value_or(INT64_MAX)});
  return first == INT64_MAX ? std::nullopt : std::optional(first);
}

Result<bool> Instance::Exit::secure(std::uint64_t position) {
  VARPULIS_CHECK(check());
  if (Outlets* const console = instance_.surroundings_.console) {
    VARPULIS_TRY(const bool is_read, console->secure(position));
    if (!is_read) return false;
  }
  if (instance_.ports_) VARPULIS_CHECK(instance_.ports_->settle());
  instance_.write_dead_letters(true);
  VARPULIS_CHECK(check_dead_letters());
  return true;
}

Result<void> Instance::Exit::check_dead_letters() const {
  const codec::DeadLetters* const letters = instance_.surroundings_.dead_letters;
  return letters == nullptr ? Result<void>() : letters->check();
}

Result<std::vector<OutputPlace>> Instance::Exit::places() {
  return instance_.ports_ ? instance_.ports_->places() : std::vector<OutputPlace>();
}

Result<void> Instance::Exit::go_back(const std::vector<OutputPlace>& places) {
  return instance_.ports_ ? instance_.ports_->go_back(places) : Result<void>();
}

Result<void> Instance::Exit::commit(const std::vector<OutputPlace>& places) {
  return instance_.ports_ ? instance_.ports_->commit(places) : Result<void>();
}

std::vector<OutputPlace> Instance::Exit::unsent() {
  if (!instance_.ports_) return {};
  std::vector<OutputPlace> rows = instance_.ports_->unsent();
  // What was refused meanwhile is not among them.
  instance_.write_dead_letters(true);
  if (Outlets* const alerts = instance_.surroundings_.alerts)
    std::ranges::move(alerts->unsent(), std::back_inserter(rows));
  return rows;
}

std::vector<OutputPlace> Instance::Exit::context() {
  Outlets* const alerts = instance_.surroundings_.alerts;
  return alerts == nullptr ? std::vector<OutputPlace>() : alerts->context();
}

void Instance::Exit::take_up(const std::vector<OutputPlace>& unsent) {
  if (!instance_.ports_) return;
  instance_.ports_->take_up(unsent);
  if (Outlets* const alerts = instance_.surroundings_.alerts) alerts->take_up(unsent);
}

void Instance::Exit::repeat(const std::vector<OutputPlace>& places) {
  if (instance_.ports_) instance_.ports_->repeat(places);
}

}  // namespace varpulis::live
