#include "live/sink_ports.h"

#include <algorithm>

#include "base/hinted_message.h"
#include "base/time.h"
#include "catalog/alert_envelope.h"
#include "live/alert_port.h"
#include "live/alertmanager_port.h"
#include "live/redacted_connectors.h"
#include "live/route_plan.h"
#include "live/sink_target.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t delay_first = ns_per_s / 100, delay_max = ns_per_s;
/// While rows are on their way: what arrives between two looks has no receipt yet.
constexpr std::int64_t delay_arriving = ns_per_ms, delay_on_the_way_max = 50 * ns_per_ms;

constexpr std::int64_t trouble_told_after = 2 * ns_per_s;

/// Behind the first `count` lines.
std::size_t end_of_lines(std::string_view text, std::size_t count) {
  std::size_t at = 0;
  for (; count > 0; --count) at = text.find('\n', at) + 1;
  return at;
}

/// By which a checkpoint tells rows that have not arrived from places.
constexpr std::string_view unsent_mark = "unsent ";
/// Of a sink that the program waits for: its connector, a line feed and the target follow.
constexpr std::string_view unsent_rows_mark = "unsent rows of ";
/// Of OpenAlerts; the connector follows.
constexpr std::string_view open_alerts_mark = "unsent open alerts of ";

}  // namespace

SinkPort::SinkPort(std::string connector, std::unique_ptr<catalog::Sink> sink, std::size_t batch_bytes, Clock& clock,
                   catalog::SinkHost host)
    : connector_(std::move(connector)),
      sink_(std::move(sink)),
      batch_bytes_(batch_bytes),
      clock_(clock),
      host_(std::move(host)),
      delay_(delay_first) {}

void SinkPort::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (failure_ || skips_) return;
  sink_->encode(rows, begin, count, lines_);
  records_ += count;
  if (lines_.size() < batch_bytes_) return;
  if (Result<void> written = write(); !written) failure_ = std::move(written).error();
}

Result<void> SinkPort::check() const {
  if (failure_) return *failure_;
  return {};
}

Result<void> SinkPort::flush() {
  if (!on_the_way_.empty()) take_answers();
  tell_failing();
  VARPULIS_CHECK(check());
  Result<void> written = write();
  if (!written) failure_ = written.error();
  return written;
}

Result<bool> SinkPort::settle() {
  VARPULIS_CHECK(flush());
  sink_->hurry();
  const Result<std::uint64_t> durable = sink_->make_durable();
  note_refusals();
  if (!durable) failure_ = durable.error();
  VARPULIS_CHECK(check());
  note_durable(*durable);
  if (records_ > 0 || durable_ < taken_) return false;
  end_wait();
  return true;
}

Result<void> SinkPort::deliver() {
  if (!sink_->delivers_later() && records_ == 0) return {};
  for (;;) {
    VARPULIS_TRY(const bool is_done, settle());
    if (is_done) return {};
    const std::string_view cause =
        retry_at_ ? std::string_view(retry_cause_) : "the destination has not acknowledged all rows yet";
    tell_wait(cause);
    if (!on_the_way_.empty() && !retry_at_) delay_ = std::min(delay_, delay_on_the_way_max);
    if (!clock_.wait_until(retry_at_.value_or(clock_.now() + delay_))) {
      const std::string state = sink_->state();
      failure_ = Error(ErrorCode::cancelled,
                       add_to_hint(fmt::format("connector {} was not ready when the pipeline was stopped: {}",
                                               connector_, state.empty() ? cause : std::string_view(state)),
                                   "check that the destination is reachable, then restart the pipeline; undelivered "
                                   "rows are resent only if the pipeline resumes from saved state"));
      return *failure_;
    }
    if (!retry_at_) delay_ = std::min(delay_ * 2, delay_max);
  }
}

/// Asks how far the sink has come. One that does not deliver later has what it took.
void SinkPort::take_answers() {
  if (!sink_->delivers_later() || failure_) note_durable(sink_->delivers_later() ? durable_ : taken_);
  else if (const Result<std::uint64_t> durable = sink_->make_durable(); durable) note_durable(*durable);
  else failure_ = durable.error();
  if (!failure_) note_refusals();
}

void SinkPort::note_durable(std::uint64_t durable) {
  if (durable != durable_ && !on_the_way_.empty()) delay_ = delay_arriving;

  if (std::exchange(durable_, durable) != durable) failures_before_ = sink_->health().failures;
  for (; !on_the_way_.empty() && on_the_way_.front().end <= durable_; on_the_way_.pop_front())
    bytes_on_the_way_ -= on_the_way_.front().lines.size();
  ages_.release(durable_);
}

std::string SinkPort::unsent() {
  take_answers();
  place_of_unsent_.clear();
  // The sink goes on meanwhile: its place counts once nothing has arrived between two looks.
  for (std::uint64_t before = UINT64_MAX; !on_the_way_.empty() && std::exchange(before, durable_) != durable_; take_answers()) {
    const Result<std::string> place = sink_->place();
    place_of_unsent_ = place ? *place : std::string();
  }
  if (on_the_way_.empty() && records_ > 0 && sink_->delivers_later()) {
    const Result<std::string> place = sink_->place();
    place_of_unsent_ = place ? *place : std::string();
  }
  std::string rows;
  for (const OnTheWay& each : on_the_way_) rows.append(each.lines, end_of_lines(each.lines, durable_ - std::min(durable_, each.first)));
  return rows + lines_;
}

void SinkPort::take_up(std::string_view unsent) {
  lines_ += unsent;
  records_ += static_cast<std::size_t>(std::ranges::count(unsent, '\n'));
}

void SinkPort::note_refusals() {
  std::vector<catalog::Refusal> refusals = sink_->take_refusals();
  refused_later_ += refusals.size();
  refused_.add(std::move(refusals));
}

void SinkPort::end_wait() {
  if (std::exchange(has_told_, false)) host_.tell(fmt::format("{}: the pipeline has resumed", connector_));
  waiting_since_ = 0;
  delay_ = delay_first;
}

Result<catalog::SinkAnswer> SinkPort::offer(std::string_view lines) {
  const auto is_full = [this] {
    return !on_the_way_.empty() && host_.buffer_bytes_max && bytes_on_the_way_ >= host_.buffer_bytes_max();
  };
  if (is_full()) {
    sink_->hurry();  // it may be waiting for a larger batch than the buffer holds
    take_answers();
    VARPULIS_CHECK(check());
  }
  if (!is_full()) return sink_->write({.lines = lines, .count = records_});
  return catalog::SinkAnswer{.outcome = catalog::SinkAnswer::Outcome::try_again,
                             .taken = 0,
                             .cause = "undelivered rows fill the sink's share of the memory limit"};
}

Result<void> SinkPort::write() {
  if (records_ == 0) return {};  // what it waits for may be that they arrive
  ages_.extend(taken_ + records_, clock_.now());
  if (withholds_ || (retry_at_ && clock_.now() < *retry_at_)) return {};
  retry_at_.reset();
  std::string_view rest = lines_;
  while (records_ > 0) {
    VARPULIS_TRY(const catalog::SinkAnswer answer, offer(rest));
    using Outcome = catalog::SinkAnswer::Outcome;
    std::size_t behind = answer.outcome == Outcome::done ? records_ : answer.taken;
    if (behind > 0 && sink_->delivers_later()) {
      take_answers();
      on_the_way_.push_back({.lines = std::string(behind == records_ ? rest : rest.substr(0, end_of_lines(rest, behind))), .first = taken_, .end = taken_ + behind});
      bytes_on_the_way_ += on_the_way_.back().lines.size();
    }
    taken_ += behind;
    if (!sink_->delivers_later()) ages_.release(taken_);
    if (answer.outcome == Outcome::refused) {
      const std::string_view record = rest.substr(end_of_lines(rest, behind));
      refused_.add({.record = std::string(record.substr(0, record.find('\n'))), .cause = answer.cause});
      ages_.remove(taken_);
      ++behind;
    }
    if (behind > 0) delay_ = std::min(delay_, delay_first);
    records_ -= behind;
    if (records_ > 0) rest.remove_prefix(end_of_lines(rest, behind));
    if (answer.outcome != Outcome::try_again) continue;
    ++retries_;
    tell_wait(retry_cause_ = answer.cause);
    lines_.erase(0, lines_.size() - rest.size());
    retry_at_ = clock_.now() + delay_;
    delay_ = std::min(delay_ * 2, delay_max);
    return {};
  }
  lines_.clear();
  end_wait();
  return {};
}

/// A sink that has room holds up nothing, and its rows would be missing without a word.
void SinkPort::tell_failing() {
  if (on_the_way_.empty() || sink_->health().failures == failures_before_) {
    failing_since_.reset();
    if (std::exchange(has_told_failing_, false) && !has_told_)
      host_.tell(fmt::format("{}: delivery has resumed", connector_));
    return;
  }
  if (!failing_since_) failing_since_ = clock_.now();
  if (has_told_failing_ || has_told_ || !host_.tell || clock_.now() - *failing_since_ < trouble_told_after) return;
  has_told_failing_ = true;
  host_.tell(
      fmt::format("{}: delivery is failing; rows are buffered, and the pipeline continues until the buffer is full: {}",
                  connector_, sink_->state()));
}

void SinkPort::tell_wait(std::string_view cause) {
  const std::string state = sink_->state();
  if (!state.empty()) cause = state;
  if (waiting_since_ == 0) waiting_since_ = clock_.now();
  if (has_told_ || !host_.tell || clock_.now() - waiting_since_ < trouble_told_after) return;
  has_told_ = true;
  host_.tell(fmt::format("{}: the pipeline is blocked until the sink accepts rows: {}", connector_, cause));
}

std::vector<std::string> SinkPort::losses() const {
  if (refused_.count() == 0) return {};
  return {fmt::format("{} {} rejected by connector {}: {}", refused_.count(),
                      refused_.count() == 1 ? "row was" : "rows were", connector_, refused_.why())};
}

void SinkPort::hand_over_refused(std::string_view target, codec::DeadLetters* file) {
  take_answers();
  refused_.hand_over(connector_, target, file);
}

SinkStatistics SinkPort::statistics() {
  take_answers();
  const catalog::SinkHealth health = sink_->health();
  const std::int64_t now = clock_.now();
  ages_.extend(taken_ + records_, now);
  return {.connector = connector_,
          .sent = durable_ - std::min(durable_, refused_later_),
          .waiting = records_ + taken_ - std::min(taken_, durable_),
          .refused = refused_.count(),
          .retries = retries_ + health.failures,
          .waits_ns = waiting_since_ == 0 ? 0 : now - waiting_since_,
          .state = sink_->state(),
          .kept = refused_.kept(),
          .circuit = circuit_of(health),
          .is_failing = health.is_cut_off || (records_ + taken_ > durable_ && health.failures > failures_before_),
          .oldest_row_ns = ages_.age_of(std::min(taken_, durable_), now)};
}

void forget_row_numbers(std::vector<OutputPlace>& places, bool keeps_routes) {
  std::erase_if(places, [keeps_routes](const OutputPlace& place) {
    if (place.sink == stored_alerts_place || place.sink == silences_place) return false;
    if (keeps_routes && place.sink.starts_with(std::string(route_type) + ' ')) return false;
    const bool is_file_offset = place.sink.starts_with("file ") && !place.text.starts_with("rows ");
    return !place.sink.starts_with(unsent_mark) && !is_file_offset;
  });
}

Result<SinkPorts> SinkPorts::open(const plan::Plan& plan, const catalog::Catalog& catalog,
                                  const catalog::SinkHost& host, Clock& clock, Receipts* receipts,
                                  const OpenRoute& open_route, const std::shared_ptr<const catalog::AlertFeed>& feed) {
  SinkPorts ports(clock, host.tell);
  ports.receipts_ = receipts;
  for (const sema::BoundSink& sink : plan.sinks) {
    const catalog::ConnectorDescriptor* const type =
        sink.type == route_type ? &route_descriptor() : catalog.connector(sink.type);
    if (type == nullptr || type->sinks == nullptr) {
      return Error(ErrorCode::unsupported,
                   fmt::format("connector {} has type {}, which this release cannot use as a sink. Hint: `varpulis "
                               "connector list` shows which types can write",
                               sink.connector, sink.type));
    }
    const catalog::ConnectorSettings settings{
        .connector = sink.connector, .type = sink.type, .parameters = sink.parameters, .formats = &catalog.formats()};
    const std::string target = target_of(sink, *type);
    if (Port* const known = ports.find(target)) {
      ports.by_sink_.push_back(known);
      continue;
    }
    if (sink.type == route_type) {
      ports.ports_.push_back({.connector = sink.connector,
                              .target = target,
                              .settings = {},
                              .mark = target_mark(sink, *type),
                              .port = open_route(settings)});
      ports.by_sink_.push_back(ports.ports_.back().port.get());
      continue;
    }
    const bool can_go_back = type->sinks->delivery != nullptr && type->sinks->delivery(settings) == catalog::Delivery::can_go_back;
    catalog::SinkHost own_host = host;
    own_host.confirms_refusals = receipts != nullptr && can_go_back;
    VARPULIS_TRY(std::unique_ptr<catalog::Sink> opened, open_sink(*type, settings, std::move(own_host)));
    const bool resends = sink.type == catalog::alertmanager_type;
    if (receipts != nullptr && opened->delivers_later() && !resends) {
      opened = can_go_back ? receipts->rejections_for(std::move(opened), target_mark(sink, *type))
                           : receipts->kept_for(std::move(opened), target_mark(sink, *type));
    }
    std::unique_ptr<Port> port;
    if (is_awaited(sink, *type))
      port = std::make_unique<SinkPort>(sink.connector, std::move(opened), type->sinks->batch_bytes, clock, host);
    else if (resends) port = std::make_unique<AlertmanagerPort>(settings, std::move(opened), clock, host, feed);
    else port = std::make_unique<AlertPort>(sink.connector, std::move(opened), clock, host);
    ports.ports_.push_back(
        {.connector = sink.connector,
         .target = target,
         .settings = settings_of(sink),
         .mark = target_mark(sink, *type),
         .is_awaited = is_awaited(sink, *type),
         .port = std::move(port),
         .batch_delay = type->sinks->batch_delay == nullptr ? 0 : type->sinks->batch_delay(settings)});
    ports.by_sink_.push_back(ports.ports_.back().port.get());
  }
  return ports;
}

Port* SinkPorts::find(std::string_view target) {
  const auto found = std::ranges::find(ports_, target, &Named::target);
  return found == ports_.end() || target.empty() ? nullptr : found->port.get();
}

Port* SinkPorts::find_stored(std::string_view target) {
  if (Port* const same = find(target)) return same;
  const auto found = std::ranges::find(ports_, target, [](const Named& each) { return stored_target(each.target); });
  return found == ports_.end() ? nullptr : find(found->target);
}

Result<void> SinkPorts::pass_on(bool at_once) {
  look_after_former();
  for (const Named& each : ports_) {
    const std::optional<std::int64_t> due = each.port->flushes_at();
    if (!each.former)
      VARPULIS_CHECK(at_once || (due && *due <= clock_->now()) ? each.port->flush() : each.port->check());
  }
  return {};
}

Result<void> SinkPorts::deliver() {
  for (const Named& each : ports_) {
    if (!each.former) VARPULIS_CHECK(each.port->deliver());
  }
  for (look_after_former(); has_former() && clock_->wait_until(clock_->now() + delay_on_the_way_max);)
    look_after_former();
  return {};
}

Result<void> SinkPorts::deliver_what_arrives(bool is_hurried) {
  std::int64_t since = clock_->now();
  std::uint64_t waiting_before = 0;
  for (;;) {
    VARPULIS_CHECK(settle());
    std::uint64_t waiting = 0;
    bool is_awaited = false;
    for (const Named& each : ports_) {
      each.port->sink().hurry();
      const SinkStatistics now = each.port->statistics();
      const std::int64_t patience = now.is_failing ? (is_hurried ? 0 : patience_with_failing) : (is_hurried ? patience_with_failing : AlertPort::patience);
      waiting += now.waiting;
      const std::int64_t waited = clock_->now() - since + (is_hurried ? now.waits_ns : 0);
      is_awaited = is_awaited || (now.waiting > 0 && waited < patience);
    }
    if (std::exchange(waiting_before, waiting) != waiting && !is_hurried) since = clock_->now();
    if (!is_awaited || !clock_->wait_until(clock_->now() + delay_first)) return {};
  }
}

Result<void> SinkPorts::deliver_within(std::int64_t time) {
  const std::int64_t end = clock_->now() + time;
  const auto is_awaited = [](const Named& each) {
    each.port->sink().hurry();
    const SinkStatistics now = each.port->statistics();
    return now.waiting > 0 && !now.is_failing;
  };
  do {
    VARPULIS_CHECK(settle());
  } while (std::ranges::any_of(ports_, is_awaited) && clock_->now() < end &&
           clock_->wait_until(clock_->now() + delay_arriving));
  return {};
}

Result<bool> SinkPorts::settle() {
  look_after_former();
  bool are_settled = true;
  for (const Named& each : ports_) {
    if (each.former) continue;
    VARPULIS_TRY(const bool is_settled, each.port->settle());
    are_settled = are_settled && is_settled;
  }
  return are_settled;
}

std::optional<std::int64_t> SinkPorts::retries_at() const {
  std::optional<std::int64_t> first;
  for (const Named& each : ports_) {
    if (const auto at = each.port->retries_at(); at && !each.former && (!first || *at < *first)) first = at;
  }
  return first;
}

void SinkPorts::withhold(bool withholds) {
  for (const Named& each : ports_) {
    if (!each.former) each.port->withhold(withholds);
  }
}

Result<std::vector<OutputPlace>> SinkPorts::places() {
  std::vector<OutputPlace> places;
  for (const Named& each : ports_) {
    if (each.target.empty()) continue;
    VARPULIS_TRY(std::string place, each.port->sink().place());
    if (!place.empty()) places.push_back({.sink = stored_target(each.target), .text = std::move(place)});
  }
  return places;
}

Port* SinkPorts::find_moved(const OutputPlace& place, const std::vector<OutputPlace>& places) {
  const auto name = [](std::string_view target) { return target.substr(target.rfind('/') + 1); };
  if (place.sink.find('/') == std::string::npos) return nullptr;
  for (const Named& each : ports_) {
    const std::string stored = stored_target(each.target);
    const bool is_another = std::ranges::any_of(
        places, [&](const OutputPlace& other) { return other.sink == stored || other.sink == each.target; });
    if (!is_another && name(each.target) == name(place.sink) && each.port->sink().still_has(place.text)) return each.port.get();
  }
  return nullptr;
}

Result<void> SinkPorts::go_back(const std::vector<OutputPlace>& places) {
  for (const OutputPlace& place : places) {
    Port* port = find_stored(place.sink);
    if (port == nullptr) port = find_moved(place, places);
    if (port != nullptr) VARPULIS_CHECK(port->sink().go_back(place.text));
  }
  return {};
}

Result<void> SinkPorts::commit(const std::vector<OutputPlace>& places) {
  for (const OutputPlace& place : places) {
    if (Port* const port = find_stored(place.sink)) VARPULIS_CHECK(port->sink().commit(place.text));
  }
  return {};
}

Result<void> SinkPorts::commit_all() {
  for (const Named& each : ports_) VARPULIS_CHECK(each.port->sink().commit({}));
  return {};
}

void SinkPorts::repeat(const std::vector<OutputPlace>& places) {
  for (const OutputPlace& place : places) {
    Port* const port = find_stored(place.sink);
    if (port != nullptr && port->sink().still_has(place.text)) port->skip();
  }
}

std::vector<OutputPlace> SinkPorts::unsent() {
  std::vector<OutputPlace> unsent;
  for (const Named& each : ports_) {
    if (const OpenAlerts* const alerts = each.port->open_alerts(); alerts != nullptr && alerts->size() > 0)
      unsent.push_back({.sink = std::string(open_alerts_mark) + each.connector, .text = alerts->save()});
    std::string rows = each.port->unsent();
    if (rows.empty()) continue;
    if (std::string place = each.port->place_of_unsent(); !place.empty())
      unsent.push_back({.sink = stored_target(each.target), .text = std::move(place)});
    const std::string head =
        each.is_awaited ? fmt::format("{}{}\n", unsent_rows_mark, each.connector) : std::string(unsent_mark);
    unsent.push_back({.sink = head + stored_target(each.target), .text = std::move(rows)});
  }
  return unsent;
}

void SinkPorts::take_up(const std::vector<OutputPlace>& unsent) {
  for (const OutputPlace& rows : unsent) {
    if (!rows.sink.starts_with(unsent_mark)) continue;
    if (rows.sink.starts_with(open_alerts_mark)) {
      adopt_open_alerts(std::string_view(rows.sink).substr(open_alerts_mark.size()), OpenAlerts::load(rows.text));
      continue;
    }
    constexpr std::string_view cause = "the connector was removed from the program before delivery";
    const bool is_awaited = rows.sink.starts_with(unsent_rows_mark);
    const std::size_t target = is_awaited ? rows.sink.find('\n') + 1 : unsent_mark.size();
    if (Port* const port = find_stored(std::string_view(rows.sink).substr(target))) port->take_up(rows.text);
    else if (is_awaited) leave_unsent(rows.sink.substr(unsent_rows_mark.size(), target - 1 - unsent_rows_mark.size()), {}, rows.text, cause);
    else orphans_.add(rows.text, cause);
  }
}

std::vector<SinkPorts::Undelivered> SinkPorts::undelivered(bool is_kept) {
  std::vector<Undelivered> all;
  for (const Named& each : ports_) {
    const SinkStatistics now = each.port->statistics();
    if (now.waiting == 0) continue;
    const bool is_one = now.waiting == 1;
    const std::string_view fate =
        is_kept ? "saved for delivery on the next start" : "lost, because state is not persisted";
    all.push_back({.text = fmt::format("{} {} not reached the sink {} and {} {}: {}", now.waiting,
                                       is_one ? "row has" : "rows have", each.connector, is_one ? "is" : "are", fate,
                                       trouble_of(now)),
                   .is_awaited = each.is_awaited});
  }
  return all;
}

void SinkPorts::give_up(bool is_kept) {
  for (const Named& each : ports_) {
    each.port->give_up(is_kept && !each.target.empty());
    if (each.former && !is_kept)
      leave_unsent(each.connector, each.mark, each.port->unsent(), "the pipeline stopped before delivery");
  }
}

void SinkPorts::hand_over_refused(codec::DeadLetters* file) {
  for (const Named& each : ports_) each.port->hand_over_refused(each.mark, file);
  for (Left& each : left_) each.rows.hand_over(each.connector, each.mark, file);
  orphans_.hand_over("alerts", {}, file);
}

Result<void> SinkPorts::flush_letters(codec::DeadLetters& file, bool to_disk) {
  const bool are_awaited = receipts_ != nullptr && receipts_->awaits_letters();
  VARPULIS_CHECK(file.flush(to_disk || are_awaited));
  if (are_awaited && file.check()) receipts_->note_letters_kept();
  return {};
}

std::vector<SinkStatistics> SinkPorts::statistics() {
  std::vector<SinkStatistics> all;
  for (const Named& each : ports_) all.emplace_back(each.port->statistics()).batch_delay_ns = each.batch_delay;
  for (const Left& each : left_) {
    auto same = std::ranges::find(all, each.connector, &SinkStatistics::connector);
    if (same == all.end()) same = all.insert(same, {.connector = each.connector, .state = {}});
    same->refused += each.rows.count();
    same->kept += each.rows.kept();
  }
  return all;
}

std::vector<std::string> SinkPorts::losses() const {
  std::vector<std::string> lines;
  for (const Named& each : ports_) {
    for (std::string& line : each.port->losses()) lines.push_back(std::move(line));
  }
  for (const Left& each : left_) {
    lines.push_back(fmt::format("{} {} not reach the destination that {} had before the program update: {}",
                                each.rows.count(), each.rows.count() == 1 ? "row did" : "rows did", each.connector,
                                each.rows.why()));
  }
  if (orphans_.count() > 0) lines.push_back(fmt::format("{} {} not sent: {}", orphans_.count(), orphans_.count() == 1 ? "alert was" : "alerts were", orphans_.why()));
  return lines;
}

}  // namespace varpulis::live
