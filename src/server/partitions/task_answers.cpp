#include "server/partitions/task_answers.h"

#include "hosting/results.h"
#include "live/route_plan.h"
#include "server/health/key_conflicts.h"

namespace varpulis::server {
namespace {

/// Unlike std::merge, accepts lists that are not sorted.
template <typename List, typename Time>
List interleaved(const List& left, const List& right, const Time& time_of) {
  List all;
  auto a = left.begin(), b = right.begin();
  while (a != left.end() && b != right.end()) all.push_back(time_of(*b) < time_of(*a) ? *b++ : *a++);
  all.insert(all.end(), a, left.end());
  all.insert(all.end(), b, right.end());
  return all;
}

/// The `timestamp` of a line that the engine wrote, where it precedes the fields. 0 if there is none.
std::int64_t line_timestamp(std::string_view line) {
  constexpr std::string_view member = R"("timestamp":)";
  const std::size_t at = line.find(member);
  if (at == std::string_view::npos) return 0;
  line.remove_prefix(line.find('"', at + member.size()) + 1);
  return parse_time(line.substr(0, line.find('"'))).value_or(EventTime()).ns;
}

void add_latest_lines(std::deque<std::string>& total, const std::deque<std::string>& task) {
  total = interleaved(total, task, &line_timestamp);
  while (total.size() > hosting::ResultFeed::lines_kept_max) total.pop_front();
}

template <typename Record, typename... Members>
void add_members(Record& total, const Record& task, Members... members) {
  ((total.*members += task.*members), ...);
}

/// Adds each element to the one with the same name. Elements that share a name are paired in order.
template <typename Record, typename Add>
void add_by_name(std::vector<Record>& total, const std::vector<Record>& task, std::string Record::* name,
                 const Add& add) {
  std::multimap<std::string, std::size_t> unpaired;
  for (std::size_t i = 0; i < total.size(); ++i) unpaired.emplace(total[i].*name, i);
  for (const Record& each : task) {
    const auto found = unpaired.lower_bound(each.*name);
    if (found == unpaired.end() || found->first != each.*name) total.push_back(each);
    else add(total[unpaired.extract(found).mapped()], each);
  }
}

void add_task_stream(engine::StreamStatistics& total, const engine::StreamStatistics& task) {
  using Stream = engine::StreamStatistics;
  using Operator = engine::OperatorStatistics;
  total.peak_state_bytes = total.peak_bytes() + task.peak_bytes();
  add_members(total, task, &Stream::rows_in, &Stream::rows_out, &Stream::outputs, &Stream::state);
  total.counters.resize(std::max(total.counters.size(), task.counters.size()));
  for (std::size_t i = 0; i < task.counters.size(); ++i) total.counters[i] += task.counters[i];
  add_by_name(total.named, task.named, &std::pair<std::string, std::uint64_t>::first,
              [](auto& sum, const auto& each) { sum.second += each.second; });
  add_by_name(total.operators, task.operators, &Operator::text, [](Operator& sum, const Operator& each) {
    add_members(sum, each, &Operator::rows_in, &Operator::rows_out, &Operator::state);
  });
  if (task.time && (!total.time || *task.time < *total.time)) {
    total.time = task.time;
    total.held_back_by = task.held_back_by;
  }
  total.forecasts.reset();  // each task calibrates its own model
}

/// Shows the slowest of the tasks that share a split.
void add_task_split(live::SplitStatus& total, const live::SplitStatus& task) {
  using enum catalog::SplitState;
  if (total.state == closed || task.state == unreachable || (total.state == caught_up && task.state == behind))
    total.state = task.state;
  if (task.event_time) total.event_time = std::min(*task.event_time, total.event_time.value_or(INT64_MAX));
  if (task.lag) total.lag = total.lag.value_or(0) + *task.lag;
  total.queued += task.queued;
  total.blocking_ns = std::max(total.blocking_ns, task.blocking_ns);
  total.is_wait_expired = total.is_wait_expired || task.is_wait_expired;
}

void add_task_source(live::IntakeStatistics::Connector& total, const live::IntakeStatistics::Connector& task) {
  using Connector = live::IntakeStatistics::Connector;
  add_members(total, task, &Connector::messages, &Connector::bad_records, &Connector::waiting,
              &Connector::waits_expired, &Connector::overflows);
  total.last_message = std::max(total.last_message, task.last_message);
  if (total.is_connected.value_or(true)) {
    total.is_connected = task.is_connected;
    total.since = task.since;
  }
  for (const auto& [part, lag] : task.lags) total.lags[part] += lag;
  add_by_name(total.splits, task.splits, &live::SplitStatus::name, &add_task_split);
}

void add_task_sink(live::SinkStatistics& total, const live::SinkStatistics& task) {
  using Sink = live::SinkStatistics;
  add_members(total, task, &Sink::sent, &Sink::waiting, &Sink::refused, &Sink::retries, &Sink::kept);
  total.waits_ns = std::max(total.waits_ns, task.waits_ns);
  total.oldest_row_ns = std::max(total.oldest_row_ns, task.oldest_row_ns);
  total.batch_delay_ns = std::max(total.batch_delay_ns, task.batch_delay_ns);
  total.circuit = std::max(total.circuit, task.circuit);
  if (total.is_failing) return;
  total.is_failing = task.is_failing;
  total.state = task.state;
}

/// What tasks and readers have in common.
void add_task_input(hosting::Numbers& total, const hosting::Numbers& task) {
  total.read += task.read;
  add_by_name(total.input.connectors, task.input.connectors, &live::IntakeStatistics::Connector::name,
              &add_task_source);
  total.input.waiting_bytes += task.input.waiting_bytes;
  total.input.behind_ns = std::max(total.input.behind_ns, task.input.behind_ns);
  add_by_name(total.quality, task.quality, &live::SourceQuality::connector, &live::add_task_quality);
  total.measured.checkpoints.add(task.measured.checkpoints);
  total.checkpoint_age = std::max(total.checkpoint_age, task.checkpoint_age);
  if (task.memory && (!total.memory || task.memory->ratio() > total.memory->ratio())) total.memory = task.memory;
}

bool is_route_name(const std::string& connector) { return connector.starts_with(live::route_connector_name({})); }

/// The sources of the program, which the readers have in place of the tasks.
std::vector<sema::BoundSource> sources_of_readers(std::span<const hosting::Numbers> readers) {
  std::vector<sema::BoundSource> all;
  for (const hosting::Numbers& reader : readers) {
    if (!reader.plan) continue;
    const std::size_t known = all.size();
    for (const sema::BoundSource& source : reader.plan->sources) {
      if (std::ranges::count(std::span(all).first(known), source.connector, &sema::BoundSource::connector) == 0)
        all.push_back(source);
    }
  }
  return all;
}

/// Adds the readers to the total of the tasks, and hides the routes between them.
void add_readers(hosting::Numbers& total, std::span<hosting::Numbers> readers) {
  std::uint64_t in_transit = 0;
  std::erase_if(total.input.connectors, [&in_transit](const auto& each) {
    if (!is_route_name(each.name)) return false;
    in_transit += each.waiting;
    return true;
  });
  // Only the tasks know which events missed a deadline. The readers report fast clocks and unread types.
  live::SourceQuality disorder;
  std::erase_if(total.quality, [&disorder](const live::SourceQuality& each) {
    if (!is_route_name(each.connector)) return false;
    live::add_task_quality(disorder, {.connector = {}, .out_of_order = each.out_of_order, .recent = each.recent});
    return true;
  });
  for (hosting::Numbers& reader : readers) {
    reader.read.events = 0;
    add_task_input(total, reader);
    for (const live::SinkStatistics& route : reader.sinks) in_transit += route.waiting;
  }
  // A routed row does not name its connector.
  for (live::IntakeStatistics::Connector& source : total.input.connectors) {
    if (source.name.empty()) continue;
    source.waiting += std::exchange(in_transit, 0);
    disorder.connector += (disorder.connector.empty() ? "" : ", ") + source.name;
  }
  if (disorder.out_of_order > 0)
    add_by_name(total.quality, {disorder}, &live::SourceQuality::connector, &live::add_task_quality);
  // A coordinator has the plan of the whole program already.
  if (!total.plan || std::ranges::none_of(total.plan->sources, &is_route_name, &sema::BoundSource::connector)) return;
  auto whole = std::make_shared<plan::Plan>(*total.plan);
  whole->sources = sources_of_readers(readers);
  total.plan = std::move(whole);
}

}  // namespace

void add_task_status(hosting::Status& total, const hosting::Status& task, std::string_view name) {
  using hosting::Status;
  add_members(total, task, &Status::run, &Status::events, &Status::outputs, &Status::bad_records);
  total.is_taking_up = total.is_taking_up || task.is_taking_up;
  if (total.is_active() && task.state != Status::State::running) total.state = task.state;
  for (const auto cause : {&Status::failure, &Status::waits_for, &Status::stall}) {
    if (!(total.*cause).empty() || (task.*cause).empty()) continue;
    total.*cause = task.*cause;
    (total.*cause).message = fmt::format("task {}: {}", name, (task.*cause).message);
  }
}

void omit_internal_status(hosting::Status& status, bool is_reader) {
  if (is_reader) status.events = status.outputs = 0;
  else if (is_route_name(status.stall.connector))
    status.stall = {"task_unavailable",
                    "a reader does not deliver its input. Hint: check the pipeline's sources, and its readers with "
                    "`varpulis scale`"};
}

hosting::Numbers total_numbers(const tenancy::Program& pipeline, std::vector<hosting::Numbers> parts) {
  hosting::Numbers total = std::move(parts.front());
  const std::span tasks =
      std::span(parts).subspan(1, std::min<std::size_t>(pipeline.partitioning.count, parts.size() - 1));
  for (const hosting::Numbers& task : tasks) add_task_answer(total, task);
  total.key_conflicts = key_conflicts(pipeline.name, tasks);
  if (pipeline.partitioning.readers > 0) add_readers(total, std::span(parts).subspan(1 + tasks.size()));
  return total;
}

void keep_latest(live::RecentEvents& events, const live::Stretch& stretch) {
  std::string_view rest = events.lines;
  for (; events.count > 0 && (events.count > stretch.events_max || rest.size() > stretch.bytes_max); --events.count)
    rest.remove_prefix(rest.find('\n') + 1);
  if (rest.size() == events.lines.size()) return;
  events.is_cut = true;
  events.first = line_timestamp(rest);
  events.lines.erase(0, events.lines.size() - rest.size());
}

void add_task_answer(hosting::Recovery& total, const hosting::Recovery& task) {
  add_members(total, task, &hosting::Recovery::saved_events, &hosting::Recovery::journalled_events);
  std::ranges::copy(task.damaged, std::back_inserter(total.damaged));
}

void add_task_answer(hosting::Numbers& total, const hosting::Numbers& task) {
  add_members(total.engine, task.engine, &engine::Statistics::events, &engine::Statistics::outputs);
  add_by_name(total.engine.streams, task.engine.streams, &engine::StreamStatistics::name, &add_task_stream);
  engine::TaskStatistics& load = total.engine.tasks.emplace_back();
  load.events = task.engine.events;
  for (const engine::StreamStatistics& stream : task.engine.streams) load.state_bytes += stream.state.bytes;

  add_task_input(total, task);
  live::add_task_columns(total.columns, task.columns);
  add_by_name(total.sinks, task.sinks, &live::SinkStatistics::connector, &add_task_sink);

  for (const auto& [type, count] : task.measured.events) total.measured.events[type] += count;
  for (const auto& [type, count] : task.measured.outputs) total.measured.outputs[type] += count;
  total.measured.steps.add(task.measured.steps);
  total.queue_pressure = std::max(total.queue_pressure, task.queue_pressure);
  total.plan = task.plan;  // with the sources
}

void add_task_answer(hosting::Recent& total, const hosting::Recent& task) {
  add_latest_lines(total.results, task.results);
  add_latest_lines(total.alerts, task.alerts);
  add_latest_lines(total.notes, task.notes);
}

void add_task_answer(hosting::Sample& total, const hosting::Sample& task) {
  add_latest_lines(total.rows, task.rows);
  total.seen += task.seen;
}

void add_task_answer(live::RecentEvents& total, const live::RecentEvents& task) {
  total.is_cut = total.is_cut || task.is_cut;
  if (task.count == 0) return;
  total.first = total.count == 0 ? task.first : std::min(total.first, task.first);
  total.last = total.count == 0 ? task.last : std::max(total.last, task.last);
  total.count += task.count;
  const auto lines = interleaved(letters::lines_of(total.lines), letters::lines_of(task.lines), &line_timestamp);
  total.lines = fmt::format("{}\n", fmt::join(lines, "\n"));
}

void add_task_answer(std::vector<hosting::CheckpointFile>& total, const std::vector<hosting::CheckpointFile>& task) {
  total = interleaved(total, task, [](const hosting::CheckpointFile& each) { return -each.saved_at; });
}

void add_task_answer(letters::Letters::Page& total, const letters::Letters::Page& task) {
  total.letters =
      interleaved(total.letters, task.letters, [](const letters::Letter& each) { return parse_time(each.timestamp); });
  total.total += task.total;
}

void add_task_answer(letters::Replayed& total, const letters::Replayed& task) {
  add_members(total, task, &letters::Replayed::accepted, &letters::Replayed::failed, &letters::Replayed::left);
  std::ranges::copy(task.failures, std::back_inserter(total.failures));
}

}  // namespace varpulis::server
