#include "live/route_output.h"

#include <algorithm>

#include "live/route_plan.h"
#include "live/route_records.h"
#include "runtime/idle_gaps.h"

namespace varpulis::live {
namespace {

/// In event time. Far below the idle timeout, so that one type does not look idle beside another.
constexpr std::int64_t time_mark_interval = 5 * ns_per_s;

/// Leaves time marks out of its statistics.
class RoutePort final : public SinkPort {
 public:
  RoutePort(std::string connector, RouteSink& route, std::unique_ptr<catalog::Sink> owned, Clock& clock,
            const catalog::SinkHost& host, std::function<bool()> has_backlog,
            std::unique_ptr<ProgressReporter> reporter)
      : SinkPort(std::move(connector), std::move(owned), route_descriptor().sinks->batch_bytes, clock, host),
        route_(route),
        route_clock_(clock),
        has_backlog_(std::move(has_backlog)),
        reporter_(std::move(reporter)) {}

  void add(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    rows_ += count;
    SinkPort::add(rows, begin, count);
  }
  void take_up(std::string_view records) override {
    SinkPort::take_up(records);
    for (; !records.empty(); records.remove_prefix(std::min(records.find('\n'), records.size() - 1) + 1))
      rows_ += is_route_time(records) ? 0U : 1U;
  }
  [[nodiscard]] Result<void> flush() override {
    VARPULIS_CHECK(route_.start());
    row_ages_.extend(rows_, route_clock_.now());
    row_ages_.release(route_.durable_rows());
    if (const auto progress = reporter_ ? reporter_->poll(route_clock_.now()) : std::nullopt)
      take_up(progress->encode() + '\n');
    VARPULIS_CHECK(SinkPort::flush());
    route_.end_step(has_backlog_());
    return {};
  }
  [[nodiscard]] std::optional<std::int64_t> flushes_at() const override {
    return reporter_ ? reporter_->due_at() : std::nullopt;
  }
  [[nodiscard]] SinkStatistics statistics() override {
    SinkStatistics all = SinkPort::statistics();
    all.sent = route_.durable_rows();
    all.waiting = rows_ - all.sent - all.refused;
    all.oldest_row_ns = row_ages_.age_of(all.sent + all.refused, route_clock_.now());
    return all;
  }

 private:
  RouteSink& route_;
  Clock& route_clock_;
  std::function<bool()> has_backlog_;
  std::unique_ptr<ProgressReporter> reporter_;
  std::uint64_t rows_ = 0;
  RowAges row_ages_;  // numbered as rows_ counts them
};

/// Whether rows may leave the stream after its input has passed their time.
bool delays_rows(const plan::Plan& plan, const plan::Stage& stage) {
  const auto delays = [&plan](std::uint32_t rank) {
    return std::ranges::count(plan.timers, rank, &plan::Timer::stage) > 0 ||
           std::ranges::any_of(plan.stages[rank].operators, [](const auto& each) { return each.spec->holds_rows(); });
  };
  return delays(stage.rank) || std::ranges::any_of(stage.upstream, delays);
}

}  // namespace

std::unique_ptr<Port> open_route_port(std::string connector, std::unique_ptr<RouteSink> sink, Clock& clock,
                                      const catalog::SinkHost& host, std::function<bool()> has_backlog,
                                      std::unique_ptr<ProgressReporter> reporter) {
  RouteSink& route = *sink;
  return std::make_unique<RoutePort>(std::move(connector), route, std::move(sink), clock, host, std::move(has_backlog),
                                     std::move(reporter));
}

std::unique_ptr<RouteOutput> RouteOutput::of(const plan::Plan& plan) {
  auto output = std::make_unique<RouteOutput>();
  for (std::size_t i = 0; i < plan.sinks.size(); ++i) {
    if (plan.sinks[i].type != route_type) continue;
    const RouteSpec route = route_in(plan.sinks[i].parameters);
    output->routes_.push_back({.sink = i, .patterns = route.event_types, .is_awaited = route.is_awaited});
  }
  if (output->routes_.empty()) return nullptr;
  output->find_timed_types(plan);
  return output;
}

void RouteOutput::find_timed_types(const plan::Plan& plan) {
  std::map<std::string, std::vector<const plan::Stage*>> producers;
  for (const plan::Stage& stage : plan.stages) {
    for (const std::string& type : output_types(stage)) producers[type].push_back(&stage);
  }
  for (const auto& [type, stages] : producers) {
    const Route* const route = route_of(type);
    if (route == nullptr || route->is_awaited ||
        std::ranges::any_of(stages, [&plan](const plan::Stage* stage) { return delays_rows(plan, *stage); }))
      continue;
    Timed& timed = timed_.emplace_back(Timed{.type = type, .sink = route->sink});
    for (const plan::Stage* stage : stages) timed.inputs.insert(stage->raw_types.begin(), stage->raw_types.end());
  }
}

const RouteOutput::Route* RouteOutput::route_of(std::string_view type) const {
  const auto found =
      std::ranges::find_if(routes_, [type](const Route& route) { return matches_event_type(route.patterns, type); });
  return found == routes_.end() ? nullptr : &*found;
}

void RouteOutput::begin_epoch(const data::Epoch& epoch) {
  steps_.clear();
  next_step_ = 0;
  for (std::size_t timed = 0; timed < timed_.size(); ++timed) {
    for (const data::Rows& rows : epoch.types) {
      if (rows.empty() || !rows.keys || !timed_[timed].inputs.contains(*rows.type)) continue;
      EventTime greatest = timed_[timed].reached;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        if (rows.time(i) <= greatest) continue;
        greatest = rows.time(i);
        steps_.push_back({.position = rows.position(i), .timed = timed, .time = greatest});
      }
    }
  }
  if (!std::ranges::is_sorted(steps_, {}, &Step::position)) std::ranges::stable_sort(steps_, {}, &Step::position);
}

void RouteOutput::advance(std::uint32_t end, SinkPorts& ports) {
  for (; next_step_ < steps_.size() && steps_[next_step_].position < end; ++next_step_) {
    const Step& step = steps_[next_step_];
    Timed& timed = timed_[step.timed];
    if (runtime::between(timed.sent, step.time) >= time_mark_interval) {
      for (Timed& each : timed_) send_time(each, ports);
    }
    timed.reached = std::max(timed.reached, step.time);
  }
}

void RouteOutput::send_time(Timed& timed, SinkPorts& ports) {
  if (timed.reached <= timed.sent) return;
  std::string record;
  append_route_time(record, timed.type, timed.reached);
  ports.port(timed.sink).take_up(record);
  timed.sent = timed.reached;
}

void RouteOutput::write(const data::Rows& rows, std::size_t begin, std::size_t count, SinkPorts& ports) {
  for (std::size_t i = begin; i < begin + count; ++i) {
    const std::string_view type = rows.type_of(i);
    const Route* const route = route_of(type);
    if (route == nullptr) continue;
    // The result of a deadline precedes the event that advanced time.
    advance(rows.position(i) + (rows.deadline(i) == EventTime::max().ns ? 1U : 0U), ports);
    Port& port = ports.port(route->sink);
    for (Timed& timed : timed_) {
      if (timed.type == type) timed.sent = std::max(timed.sent, rows.time(i));  // the row itself is a mark
      if (&ports.port(timed.sink) == &port) send_time(timed, ports);
    }
    port.add(rows, i, 1);
  }
}

void RouteOutput::end_epoch(SinkPorts& ports) {
  advance(UINT32_MAX, ports);
  for (Timed& timed : timed_) send_time(timed, ports);
}

}  // namespace varpulis::live
