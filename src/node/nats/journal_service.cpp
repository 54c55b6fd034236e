#include "node/nats/journal_service.h"

#include "base/hinted_message.h"
#include "cluster/transport/jetstream_store.h"
#include "journal/small_objects.h"
#include "node/directory.h"
#include "node/health/round_trips.h"
#include "node/nats/task_stream_watch.h"
#include "node/random.h"
#include "node/security/certificate_files.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t stream_look_interval = 250 * ns_per_ms, stream_start_patience = 5 * ns_per_s;
constexpr double stream_full_from = 0.8, stream_free_from = 0.7;
/// Beyond --journal-size, for what workers append until they hear that it is full. A stream without any room could not take the
/// message that names a checkpoint, which alone makes room.
constexpr std::uint64_t stream_reserve = std::uint64_t{256} << 20U;
constexpr const char *journals_mark = "stream-was-made", *checkpoints_mark = "checkpoints-are-in-jetstream";

Error wrong_storage(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }

Error refused_reservation(const Error& cause, std::uint64_t bytes, bool is_for_journals) {
  return {
      ErrorCode::limit_exceeded,
      fmt::format("NATS cannot reserve {} MB for the {}: {}. Hint: lower {}, or raise the NATS limits max_file_store "
                  "(default: 75% of the free disk space) and max_file of the account",
                  bytes >> 20U, is_for_journals ? "journals" : "checkpoints", cause.message(),
                  is_for_journals ? "--journal-size" : "--checkpoint-store-size")};
}

}  // namespace

Result<std::unique_ptr<JournalService>> JournalService::open(Context context, StorageSettings settings,
                                                             const Parts& parts, const std::string& cluster_id) {
  if (!settings.is_replicated) {
    VARPULIS_TRY(const bool had_stream, has_object(parts.marks, journals_mark));
    if (!had_stream) return std::unique_ptr<JournalService>();
    return wrong_storage(
        "--checkpoint-store is missing, but this cluster's pipeline state is in JetStream and a checkpoint store. "
        "Hint: pass the same "
        "--checkpoint-store as before");
  }
  std::unique_ptr<JournalService> own(new JournalService(std::move(context), std::move(settings), parts));
  VARPULIS_CHECK(own->find_store(cluster_id));
  VARPULIS_CHECK(own->find_servers());
  const std::string bind = own->settings_.bind;
  const std::string host = bind == "0.0.0.0" || bind == "::" ? "127.0.0.1" : bind;
  VARPULIS_TRY(own->storage_, ClusterStorage::open(own->context_.loop, own->context_.scheduler, own->access_,
                                                   cluster_id, own->context_.folder, host, own->settings_.open_store));
  own->task_streams_ = std::make_unique<TaskStreams>(*own->storage_, std::bind_front(own->context_.tell, true));
  if (!own->nats_) return own;
  VARPULIS_TRY(std::vector<cluster::NatsServer> servers, servers_of(own->access_, own->context_.folder, host));
  own->system_ = std::make_unique<cluster::JetStream>(own->context_.loop,
                                                      own->nats_->as_system_user(std::move(servers)), random_digits(8));
  return own;
}

Result<void> JournalService::find_store(const std::string& cluster_id) {
  std::string& place = access_.checkpoints = settings_.checkpoints;
  access_.s3_url = settings_.s3_url;
  VARPULIS_TRY(const bool had_stream, has_object(parts_.marks, journals_mark));
  VARPULIS_TRY(const bool were_in_stream, has_object(parts_.marks, checkpoints_mark));
  if ((had_stream || were_in_stream) && were_in_stream != (place == cluster::jetstream_place))
    return wrong_storage(
        fmt::format("--checkpoint-store cannot be changed: this cluster stores its checkpoints {}. Hint: pass the same "
                    "value as before",
                    were_in_stream ? "in `jetstream`" : "in a directory or in S3"));
  if (place == cluster::jetstream_place) return {};
  if (!place.starts_with("s3://")) place = std::filesystem::absolute(place).lexically_normal().string();
  place.erase(place.find_last_not_of('/') + 1);
  VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, settings_.open_store(place, access_.s3_url, {}));
  const Result<std::string> owner = read_object(*store, std::string(store_marker));
  if (owner && *owner != cluster_id)
    return wrong_storage(fmt::format(
        "--checkpoint-store: {} belongs to another cluster. Hint: use a separate location for each cluster", place));
  if (owner) return {};
  if (owner.error().code() != ErrorCode::not_found) return owner.error();
  if (had_stream)
    return wrong_storage(
        fmt::format("--checkpoint-store: {} lacks the marker file {}. Hint: check that this is the cluster's "
                    "checkpoint store and that it is mounted",
                    place, store_marker));
  return write_object(*store, std::string(store_marker), cluster_id);
}

Result<void> JournalService::find_servers() {
  cluster::StorageAccess found;
  if (parts_.member != nullptr) {
    VARPULIS_TRY(found, parts_.member->access());
  } else if (settings_.servers) {
    found.servers = *settings_.servers;
  } else {
    const std::string folder = context_.folder + "/nats";
    VARPULIS_TRY(const std::string program, find_nats_server(settings_.program));
    nats_.emplace(context_.clock, NatsProcess::Options{program, folder, settings_.bind, settings_.port});
    VARPULIS_TRY(const Certificates kept, certificates_kept_in(folder));
    VARPULIS_CHECK(nats_->configure(kept, std::nullopt));
    found = {.servers = {fmt::format("tls://:{}", settings_.port)},
             .authority = kept.authority,
             .certificate = kept.client,
             .key = kept.client_key};
  }
  found.checkpoints = access_.checkpoints;
  found.s3_url = access_.s3_url;
  access_ = std::move(found);
  return {};
}

std::uint32_t JournalService::choose_task_stream(const cluster::Registry& registry, std::uint32_t program_number) {
  return task_streams_->choose(program_number, [&registry](std::uint32_t stream) {
    bool is_used = false;
    registry.read([&](const tenancy::Contents& contents) { is_used = !tasks_in_stream(contents, stream).empty(); });
    return is_used;
  });
}

std::string JournalService::lack() const {
  if (parts_.member != nullptr) return parts_.member->condition().lack;
  const MutexLock lock(mutex_);
  return shortage_;
}

CoordinatorHealth JournalService::health_of(const JournalService* journals, const std::string& directory) {
  CoordinatorHealth health;
  if (journals != nullptr) health.jetstream = journals->probe_->error();
  if (const Result<void> space = check_disk_space(directory); !space) health.local = space.error().message();
  health.free_disk_bytes = free_disk_space(directory);
  return health;
}

EngineStatus JournalService::status() const {
  std::string probe_error = parts_.peers ? parts_.peers->standing().health.jetstream.value_or("") : probe_->error();
  const MutexLock lock(mutex_);
  EngineStatus seen = status_;
  if (seen.is_up && !probe_error.empty()) {
    seen.is_up = false;
    seen.trouble = std::move(probe_error);
    seen.replicas_in_sync = 0;
  }
  return seen;
}

Result<void> JournalService::start(cluster::Coordinator& coordinator) {
  cluster::Scheduler& threads = context_.scheduler;
  if (parts_.peers == nullptr)
    probe_.emplace(context_, "JetStream",
                   [this, trip = JournalRoundTrip(threads)]() mutable { return trip.run(storage_->stream()); });
  threads.spawn([this, &coordinator] { watch(coordinator); });
  // A new leader has other things to answer meanwhile.
  if (parts_.member != nullptr) return {};
  for (const std::int64_t end = threads.now() + stream_start_patience; threads.now() < end && !status().is_up;
       threads.pause(10 * ns_per_ms)) {
    if (!nats_) continue;
    if (const std::string end_cause = nats_->look_after(); !end_cause.empty())
      return Error(ErrorCode::unavailable, end_cause);
    nats_pid_ = nats_->pid();
  }
  return {};
}

Result<JournalService::Measures> JournalService::look_at(cluster::JetStream& stream, std::uint64_t bytes_max,
                                                         const std::string& mark, std::string& trouble) {
  const bool is_for_journals = &stream == &storage_->stream();
  const auto measure = [&] {
    return context_.scheduler.awaited<Measures>([&](const auto& done) { stream.measure(done); });
  };
  Result<Measures> measures = measure();
  if (measures ? set_up_.contains(mark) : measures.error().code() != ErrorCode::not_found) return measures;
  // In an empty stream all pipelines would begin anew, without a word.
  VARPULIS_TRY(const bool was_made, has_object(parts_.marks, mark));
  if (!measures && was_made) {
    const std::string remedy =
        parts_.member != nullptr ? "restore a backup into a new cluster with `varpulis cluster restore`; without a "
                                   "backup, deploy the pipelines there again"
                                 : fmt::format("delete {} so that pipelines started from now on begin with empty state",
                                               parts_.marks.place_of(mark));
    return Error(ErrorCode::not_found,
                 fmt::format("the stream that stores the {} is missing. Hint: recover the JetStream data, or {}",
                             is_for_journals ? "journals" : "checkpoints", remedy));
  }
  const cluster::JetStream::Settings settings{.bytes_max = bytes_max, .replicas = replicas()};
  Result<void> made = context_.scheduler.awaited<void>([&](const auto& done) { stream.set_up(settings, done); });
  if (!made && made.error().code() == ErrorCode::limit_exceeded) {
    made = refused_reservation(made.error(), bytes_max, is_for_journals);
    trouble = made.error().message();
  }
  // While a server is away JetStream may refuse a change, and works all the same.
  if (!made) return measures && was_made ? measures : made.error();
  if (!was_made) VARPULIS_CHECK(write_object(parts_.marks, mark, "JetStream has this stream of the cluster.\n"));
  set_up_.insert(mark);
  return measure();
}

Result<JournalService::Measures> JournalService::look_at_streams(std::string& trouble) {
  if (std::string lacking = lack(); parts_.member != nullptr && !lacking.empty())
    return Error(ErrorCode::unavailable, std::move(lacking));
  // First: by the two marks a later start knows where the checkpoints are.
  if (cluster::JetStream* const checkpoints = storage_->checkpoints()) {
    const std::uint64_t most = settings_.checkpoint_bytes_max;
    VARPULIS_TRY(const Measures measures, look_at(*checkpoints, most, checkpoints_mark, trouble));
    std::string of_checkpoints =
        static_cast<double>(measures.bytes) < stream_full_from * static_cast<double>(most)
            ? checkpoint_replicas_.trouble(measures.followers, replicas())
            : fmt::format(
                  "checkpoints use {} of {} MB, and a pipeline stops if its next checkpoint does not fit. Hint: "
                  "increase "
                  "--checkpoint-store-size",
                  measures.bytes >> 20U, most >> 20U);
    if (trouble.empty()) trouble = std::move(of_checkpoints);
  }
  VARPULIS_TRY(Measures journals,
               look_at(storage_->stream(), settings_.journal_bytes_max + stream_reserve, journals_mark, trouble));
  std::string of_journals = journal_replicas_.trouble(journals.followers, replicas());
  if (trouble.empty()) trouble = std::move(of_journals);
  return journals;
}

std::uint64_t JournalService::replicas_in_sync() const {
  const std::uint64_t of_journals = journal_replicas_.count();
  return storage_->checkpoints() == nullptr ? of_journals : std::min(of_journals, checkpoint_replicas_.count());
}

void JournalService::renew_access(cluster::Coordinator& coordinator) {
  const NatsMember::Condition condition = parts_.member->condition();
  nats_pid_ = condition.pid;
  nats_restarts_ = condition.restarts;
  // The member tells of its own trouble, and this is tried again with each look.
  Result<cluster::StorageAccess> access = parts_.member->access();
  if (!access) return;
  access->checkpoints = access_.checkpoints;
  access->s3_url = access_.s3_url;
  static_cast<void>(storage_->renew(*access));
  cluster::Welcome welcome = coordinator.options().welcome;
  welcome.storage = std::move(*access);
  if (coordinator.workloads().set_welcome(std::move(welcome))) coordinator.wake();
}

void JournalService::watch(cluster::Coordinator& coordinator) {
  cluster::Workloads& workloads = coordinator.workloads();
  EngineStatus status{.bytes_max = settings_.journal_bytes_max};
  TaskStreamWatch task_watch(*storage_, coordinator.registry());
  std::uint64_t first_stream_bytes = 0;
  bool has_told = false;
  do {
    if (parts_.member != nullptr) renew_access(coordinator);
    status.trouble = parts_.member != nullptr ? parts_.member->condition().trouble : std::string();
    std::string trouble;
    const Result<Measures> fill = look_at_streams(trouble);
    task_watch.add(task_streams_->chosen());
    const TaskStreamWatch::Summary tasks =
        task_watch.poll({.bytes_max = settings_.journal_bytes_max + stream_reserve, .replicas = replicas()});
    if (trouble.empty() || tasks.replicas_missing >= replicas()) trouble = tasks.trouble;
    if (is_closed_) return;
    if (std::exchange(has_told, !fill) != !fill)
      context_.tell(
          !fill,
          fill ? "JetStream is available again"
               : "JetStream is unavailable, so the pipelines that use it cannot accept events: " +
                     with_default_hint(
                         fill.error().message(),
                         "check with `varpulis cluster status` that a majority of the JetStream servers is running"));
    status.is_up = fill.ok();
    if (status.trouble.empty()) status.trouble = fill ? trouble : fill.error().message();
    status.replicas = replicas();
    status.replicas_in_sync = fill ? replicas_in_sync() : 0;
    if (tasks.replicas_missing > 0)
      status.replicas_in_sync = std::min(status.replicas_in_sync, status.replicas - tasks.replicas_missing);
    status.pid = nats_pid_;
    status.restarts = nats_restarts_;
    if (fill) first_stream_bytes = fill->bytes;
    status.bytes = first_stream_bytes + tasks.bytes;
    const bool was_full = workloads.is_stream_full();
    const bool is_full = static_cast<double>(status.bytes) >=
                         (was_full ? stream_free_from : stream_full_from) * static_cast<double>(status.bytes_max);
    if (is_full && fill)
      status.trouble =
          "journal storage is nearly full, so ingestion is paused until checkpoints free space. Hint: increase "
          "--journal-size";
    if (is_full != was_full) {
      workloads.set_stream_full(is_full);
      coordinator.wake();
      context_.tell(is_full, is_full ? "JetStream: " + status.trouble : "JetStream has free space again");
    }
    const MutexLock lock(mutex_);
    status_ = status;
    shortage_ = !fill && fill.error().code() == ErrorCode::limit_exceeded ? fill.error().message() : std::string();
  } while (!closed_->wait(stream_look_interval));
}

void JournalService::look_after() {
  if (!nats_) return;
  if (const std::string news = nats_->notice_end(); !news.empty()) context_.tell(true, news + "; restarting");
  if (const std::string failure = nats_->look_after(); !failure.empty()) context_.tell(true, failure);
  if (const std::string message = nats_->kill_if_stuck(*system_); !message.empty()) context_.tell(true, message);
  nats_pid_ = nats_->pid();
  nats_restarts_ = nats_->restarts();
}

void JournalService::close() {
  is_closed_ = true;
  closed_->raise();
  if (probe_) probe_->stop();
  if (system_) system_->close();
  storage_->close();
}

std::string JournalService::survival() const {
  return fmt::format("pipeline state is replicated: JetStream {}, checkpoints in {}",
                     nats_                      ? "on port " + std::to_string(settings_.port)
                     : parts_.member != nullptr ? "on all coordinators"
                                                : "on the --nats servers",
                     settings_.checkpoints);
}

}  // namespace varpulis::node
