#include "node/nats/task_streams.h"

#include "base/hinted_message.h"
#include "node/health/round_trips.h"

namespace varpulis::node {
namespace {

constexpr std::size_t task_streams_min = 3, task_streams_max = 64;
/// With a replica on every coordinator, more coordinators would add no capacity.
constexpr std::uint64_t task_stream_replicas_max = 3;
constexpr std::int64_t task_stream_timeout = 10 * ns_per_s, task_stream_retry_interval = 30 * ns_per_s;

}  // namespace

std::vector<std::string> tasks_in_stream(const tenancy::Contents& contents, std::uint32_t stream) {
  std::vector<std::string> names;
  for (const auto& each : contents.placements.all()) {
    if (each->journal_stream != stream) continue;
    if (const auto program = contents.program_of(*each)) names.push_back(program->name);
  }
  return names;
}

std::set<std::uint32_t> placed_task_streams(const tenancy::Contents& contents) {
  std::set<std::uint32_t> streams;
  for (const auto& each : contents.placements.all()) {
    if (each->journal_stream != 0) streams.insert(each->journal_stream);
  }
  return streams;
}

cluster::JetStream::Settings task_stream_settings(const ClusterStorage& storage, cluster::JetStream::Settings first) {
  // NATS reserves a stream's limit, and stream 0 has already reserved the space of all journals. Our own servers allow
  // a petabyte of reservations.
  if (storage.is_external()) first.bytes_max = 0;
  else first.replicas = std::min(first.replicas, task_stream_replicas_max);
  return first;
}

std::set<std::uint32_t> TaskStreams::chosen() const {
  const MutexLock lock(mutex_);
  return chosen_;
}

std::uint32_t TaskStreams::choose(std::uint32_t program_number, const IsUsed& is_used) {
  cluster::Scheduler& scheduler = storage_.storage().scheduler;
  if (const MutexLock lock(mutex_); scheduler.now() < retries_at_) return 0;
  // The tasks of a pipeline have consecutive numbers.
  const std::size_t count = std::clamp(storage_.server_count(), task_streams_min, task_streams_max);
  const auto number = static_cast<std::uint32_t>(1 + program_number % count);
  const std::int64_t deadline = scheduler.now() + task_stream_timeout;
  Result<void> ready = prepare(number, is_used);
  while (!ready && ready.error().code() == ErrorCode::unavailable && scheduler.now() < deadline) {
    scheduler.pause(100 * ns_per_ms);
    ready = prepare(number, is_used);
  }
  MutexLock lock(mutex_);
  if (ready) return *chosen_.insert(number).first;
  retries_at_ = scheduler.now() + task_stream_retry_interval;
  lock.unlock();
  warn_(
      fmt::format("cannot use stream {}, so new tasks share the write capacity of {}: {}. Hint: check `varpulis "
                  "cluster status`, and the limits and permissions of an external NATS account",
                  cluster::JetStream::journal_stream(number).stream_name(), cluster::JetStream::journals.name,
                  without_hint(ready.error().message())));
  return 0;
}

Result<void> TaskStreams::prepare(std::uint32_t number, const IsUsed& is_used) {
  using Measures = cluster::JetStream::Measures;
  cluster::Scheduler& scheduler = storage_.storage().scheduler;
  const auto measure = [&](cluster::JetStream& each) {
    return scheduler.awaited<Measures>([&](const auto& done) { each.measure(done); });
  };
  cluster::JetStream& stream = storage_.task_stream(number);
  const Result<Measures> found = measure(stream);
  if (found && chosen().contains(number)) return {};
  if (!found) {
    if (found.error().code() != ErrorCode::not_found || is_used(number)) return found.error();
    const Result<Measures> first = measure(storage_.stream());
    // A new cluster may be about to create stream 0.
    if (!first) return Error(ErrorCode::unavailable, first.error().message());
    const cluster::JetStream::Settings settings = task_stream_settings(storage_, first->settings);
    VARPULIS_CHECK(scheduler.awaited<void>([&](const auto& done) { stream.set_up(settings, done); }));
  }
  // An account may be allowed to create a stream, but not to publish to its subjects.
  return JournalRoundTrip(scheduler).run(stream);
}

}  // namespace varpulis::node
