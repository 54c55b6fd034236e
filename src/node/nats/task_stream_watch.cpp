#include "node/nats/task_stream_watch.h"

#include "base/display_width.h"
#include "node/nats/task_streams.h"

namespace varpulis::node {

TaskStreamWatch::TaskStreamWatch(ClusterStorage& storage, const cluster::Registry& registry)
    : storage_(storage), scheduler_(storage.storage().scheduler), registry_(registry) {
  registry.read([this](const tenancy::Contents& contents) { add(placed_task_streams(contents)); });
}

void TaskStreamWatch::add(const std::set<std::uint32_t>& streams) {
  for (const std::uint32_t number : streams) streams_.try_emplace(number);
}

TaskStreamWatch::Summary TaskStreamWatch::poll(const cluster::JetStream::Settings& first) {
  const cluster::JetStream::Settings wanted = task_stream_settings(storage_, first);
  measure_all();
  Summary summary;
  for (auto& [number, stream] : streams_) {
    const std::string trouble = maintain(number, stream, wanted);
    const std::uint64_t missing =
        stream.error ? first.replicas : wanted.replicas - std::min(wanted.replicas, stream.replicas.count());
    if (!trouble.empty() && (summary.trouble.empty() || missing > summary.replicas_missing))
      summary.trouble = fmt::format("{}: {}", cluster::JetStream::journal_stream(number).stream_name(), trouble);
    summary.replicas_missing = std::max(summary.replicas_missing, missing);
    summary.bytes += stream.last.bytes;
  }
  if (summary.trouble.empty() && scheduler_.now() >= spreads_at_) spread_leaders();
  return summary;
}

/// In parallel, so that timeouts do not add up and delay backpressure.
void TaskStreamWatch::measure_all() {
  std::vector<std::shared_ptr<cluster::Signal>> answers;
  answers.reserve(streams_.size());
  for (auto& each : streams_) {
    answers.push_back(scheduler_.signal());
    storage_.task_stream(each.first)
        .measure([&stream = each.second, answered = answers.back()](Result<cluster::JetStream::Measures> measures) {
          stream.error.reset();
          if (measures) stream.last = std::move(*measures);
          else stream.error = measures.error();
          answered->raise();
        });
  }
  for (const auto& answered : answers) {
    while (!answered->wait(ns_per_hour)) {}
  }
}

std::string TaskStreamWatch::maintain(std::uint32_t number, Watched& stream, cluster::JetStream::Settings wanted) {
  // A refusal, as while a server is away, is retried with the next poll.
  const auto set_up = [&] {
    static_cast<void>(
        scheduler_.awaited<void>([&](const auto& done) { storage_.task_stream(number).set_up(wanted, done); }));
  };
  if (!stream.error) {
    if (storage_.is_external()) wanted.bytes_max = stream.last.settings.bytes_max;  // the operator may have set one
    if (stream.last.settings != wanted) set_up();
    return stream.replicas.trouble(stream.last.followers, wanted.replicas);
  }
  if (stream.error->code() != ErrorCode::not_found) return stream.error->message();
  stream.last.bytes = 0;
  std::vector<std::string> tasks;
  registry_.read([&](const tenancy::Contents& contents) { tasks = tasks_in_stream(contents, number); });
  if (!tasks.empty())
    return fmt::format(
        "the stream that stores the journal of {} is missing. Hint: recover the JetStream data, restore "
        "a backup, or remove the pipeline and deploy it again, which loses its state",
        one_line(tasks.front()));
  // The removal of a state writes a tombstone.
  set_up();
  return "the stream is missing, but no pipeline uses it. Hint: it is created again automatically";
}

/// NATS balances replicas, but not leaders: a server that has restarted leads nothing.
void TaskStreamWatch::spread_leaders() {
  constexpr std::int64_t move_interval = 2 * ns_per_s, futile_move_interval = 5 * ns_per_minute;
  std::map<std::string_view, std::size_t> led;  // streams by server
  for (const auto& [number, stream] : streams_) ++led[stream.last.leader];
  const auto load = [&led](const cluster::JetStream::Replica& each) { return led[each.name]; };
  for (const auto& [number, stream] : streams_) {
    const auto target = std::ranges::min_element(stream.last.followers, {}, load);
    if (target == stream.last.followers.end() || load(*target) + 2 > led[stream.last.leader]) continue;
    // The next polls show the outcome. Each election delays appends, so moves that do not help become rare.
    storage_.task_stream(number).move_leader(target->name, [](const Result<void>& /*moved*/) {});
    spreads_at_ = scheduler_.now() + (++moves_ > 2 * streams_.size() ? futile_move_interval : move_interval);
    return;
  }
  moves_ = 0;
}

}  // namespace varpulis::node
