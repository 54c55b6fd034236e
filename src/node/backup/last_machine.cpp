#include "node/backup/last_machine.h"

#include <filesystem>

#include "alerts/alert_transfer.h"
#include "base/display_width.h"
#include "cluster/etcd/etcd_objects.h"
#include "cluster/etcd/etcd_store.h"
#include "cluster/transport/jetstream_store.h"
#include "journal/small_objects.h"
#include "node/directory.h"
#include "node/etcd/etcd_process.h"
#include "node/history/shared_log.h"
#include "node/nats/cluster_storage.h"
#include "node/nats/task_streams.h"
#include "node/random.h"
#include "node/security/certificate_files.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::node {
namespace {

constexpr const char* lone_host = "127.0.0.1";
constexpr std::int64_t lone_start_patience = 5 * ns_per_minute;  // they read all of their data first
constexpr unsigned lone_ports_first = 12'000,
                   lone_ports_step = 20;  // away from those of a cluster that starts meanwhile

Result<void> copy_engine_data(const std::filesystem::path& from, const std::filesystem::path& to) {
  std::error_code error;
  std::filesystem::create_directories(to, error);
  if (!error) std::filesystem::copy(from, to, std::filesystem::copy_options::recursive, error);
  if (!error) return {};
  return Error(ErrorCode::io,
               fmt::format("cannot copy {} to {}: {}. Hint: set TMPDIR to use a different temporary directory",
                           from.string(), to.string(), error.message()));
}

}  // namespace

Result<cluster::OfferedCopy> LastMachine::open() {
  const std::string& folder = context_.state_directory;
  for (const std::string& each :
       {fmt::format("{}/{}", folder, coordinator_folder), fmt::format("{0}/{1}/{1}", folder, coordinator_folder)}) {
    if (os::exists(each + "/etcd/member")) source_ = each;
  }
  if (source_.empty())
    return Error(ErrorCode::not_found, fmt::format("--from: {} contains no etcd data. Hint: pass the --state-dir of a "
                                                   "coordinator from a multi-coordinator cluster",
                                                   folder));
  const auto chance = static_cast<std::uint8_t>(std::stoul(random_digits(1), nullptr, 16));
  VARPULIS_TRY(ports_, free_engine_ports(lone_host, lone_ports_first + lone_ports_step * chance));
  VARPULIS_CHECK(start_etcd());
  cluster::OfferedCopy offer;
  VARPULIS_TRY(offer.copy, read_copy());
  VARPULIS_CHECK(copy_alerts());
  VARPULIS_TRY(const tenancy::Contents contents, cluster::contents_in(offer.copy));
  if (std::ranges::none_of(contents.placements.all(), [](const auto& each) { return each->is_replicated; }))
    return offer;
  VARPULIS_CHECK(start_nats(offer.storage.emplace(context_.checkpoints), contents));
  return offer;
}

Result<void> LastMachine::await(const std::function<std::string()>& look_after,
                                const std::function<Result<void>()>& attempt) {
  for (const std::int64_t end = threads_.now() + lone_start_patience;; threads_.pause(50 * ns_per_ms)) {
    if (std::string ended = look_after(); !ended.empty()) return Error(ErrorCode::unavailable, std::move(ended));
    Result<void> done = attempt();
    if (done || threads_.now() >= end || context_.interrupted) return done;
  }
}

Result<void> LastMachine::start_etcd() {
  const std::string program = find_engine("etcd", context_.etcd_program);
  if (program.empty())
    return Error(ErrorCode::not_found,
                 "--from requires the etcd executable, which was not found. Hint: install the package "
                 "varpulis-cluster, or set VARPULIS_ETCD_SERVER");
  const std::string& folder = scratch_;
  VARPULIS_CHECK(copy_engine_data(source_ + "/etcd", folder + "/etcd"));
  VARPULIS_CHECK(certify_for_etcd(folder, {.issuing = Secret(random_digits(32))}, lone_host, 24 * ns_per_hour));
  const std::string url = "https://" + with_port(lone_host, ports_), output = folder + "/etcd.out";
  std::vector<std::string> arguments = etcd_arguments(folder, folder + "/etcd", lone_host, ports_);
  arguments.insert(arguments.end(), {"--force-new-cluster", "--advertise-client-urls=" + url, "--log-level=error"});
  const auto last_words = [output] {
    constexpr std::size_t shown_max = 600;
    const Result<std::string> printed = os::read_file(output);
    return printed ? one_line(printed->substr(0, shown_max)) : std::string();
  };
  etcd_.emplace(context_.clock, EngineProcess::Options{.name = "etcd",
                                                       .program = program,
                                                       .arguments = std::move(arguments),
                                                       .output = output,
                                                       .last_words = last_words});
  keys_.emplace(loop_, etcd_tls_in(folder)).set_members({url});
  return await([this] { return etcd_->look_after(); },
               [this]() -> Result<void> {
                 VARPULIS_CHECK(keys_->read_and_wait(threads_, {.begin = "leader"}));
                 return {};
               });
}

Result<cluster::ClusterCopy> LastMachine::read_copy() {
  VARPULIS_TRY(const cluster::OpenedStore opened,
               cluster::open_etcd_store(*keys_, threads_, {.process = random_digits(16), .goes_on = [this] {
                                                             return !context_.interrupted;
                                                           }}));
  if (opened.term == 1)
    return Error(ErrorCode::not_found,
                 fmt::format("the etcd data in {} contains no cluster metadata. Hint: set --from to the "
                             "state directory of another coordinator",
                             source_));
  VARPULIS_TRY(const tenancy::Contents contents, opened.store->read());
  cluster::ClusterCopy copy{.taken_at = threads_.date(),
                            .rows = cluster::rows_of(cluster::changes_that_make(contents))};
  const Result<std::string> id =
      read_object(*cluster::etcd_objects(*keys_, threads_, std::string(coordinator_folder)), "id");
  if (!id)
    return Error(id.error().code(), fmt::format("cannot read the cluster id from the etcd data in {}: {}. Hint: set "
                                                "--from to the state directory of another coordinator",
                                                source_, id.error().message()));
  copy.cluster = *id;
  const std::unique_ptr<journal::ObjectStore> shelf = cluster::etcd_objects(*keys_, threads_, "models");
  VARPULIS_TRY(const std::vector<std::string> names, shelf->names());
  for (const auto& model : contents.models.all()) {
    if (model->hash.empty()) continue;
    // The name of an object ends with the fingerprint of its bytes.
    const auto name =
        std::ranges::find_if(names, [&model](const std::string& each) { return each.ends_with(model->hash); });
    if (name == names.end())
      return Error(ErrorCode::not_found, fmt::format("the etcd data in {} lacks the file of model {}. Hint: set --from "
                                                     "to the state directory of another coordinator",
                                                     source_, one_line(model->name)));
    VARPULIS_TRY(copy.models[model->id], read_object(*shelf, *name));
  }
  return copy;
}

Result<void> LastMachine::copy_alerts() {
  const std::string from = std::filesystem::path(source_).parent_path().string(), to = scratch_ + "/alerts";
  VARPULIS_CHECK(make_empty_folder(to));
  // SQLite would modify the files if it opened them in place.
  for (const char* const name : {"/alerts.db", "/alerts.db-wal"}) {
    if (os::exists(from + name)) VARPULIS_CHECK(copy_engine_data(from + name, to));
  }
  alerts_.emplace(to, [this, from](const std::string& /*sentence*/) {
    context_.note(
        fmt::format("the alert store in {} is corrupt, so the backup has only the alerts and silences that "
                    "etcd retains",
                    from));
  });
  const Result<bool> is_current = update_alerts();
  // The pipelines are worth saving even without the newest alerts.
  if (is_current && *is_current) return {};
  context_.note(fmt::format("the backup may lack alerts, silences and changes to them: {}",
                            is_current
                                ? "this node's replica is out of date, and etcd no longer has the missing entries"
                                : is_current.error().message()));
  return {};
}

Result<bool> LastMachine::update_alerts() {
  SharedLog shared(*keys_, threads_, "alerts");
  VARPULIS_TRY(const SharedLog::Head head, shared.head());
  VARPULIS_TRY(const cluster::Replica::Holding holding, alerts_->holding());
  if (head.revision == 0) return true;
  const bool is_same_log = holding.place.log == head.log;
  if (!is_same_log && !(holding.is_empty && head.begins_empty)) return false;
  return shared.read(is_same_log ? holding.place.number : 0, head.number,
                     [&](const std::vector<std::string>& records, std::uint64_t number) {
                       return alerts_->apply(records, {.log = head.log, .number = number});
                     });
}

transfer::ArchiveSource::OpenAlerts LastMachine::stored_alerts() {
  const alerts::BatchSource source = [this](const alerts::ExportQuery& query) {
    return alerts_->read<alerts::AlertBatch>(
        [&query](alerts::AlertTable& table) { return alerts::export_batch(table, query); });
  };
  return [source](const std::string& tenant) { return alerts::encoded_batches(source, tenant); };
}

Result<void> LastMachine::start_nats(cluster::StorageAccess& access, const tenancy::Contents& contents) {
  const std::string folder = scratch_ + "/nats";
  const auto messages_of = [](const std::string& root, const cluster::JetStream::Kind& kind) {
    return fmt::format("{}/data/jetstream/$G/streams/{}/msgs", root, kind.stream_name());
  };
  std::vector kinds{cluster::JetStream::journals};
  if (!os::exists(messages_of(source_ + "/nats", kinds.front())))
    return Error(
        ErrorCode::not_found,
        fmt::format("{}/nats contains no journals. Hint: set --from to the state directory of another coordinator",
                    source_));
  if (os::exists(messages_of(source_ + "/nats", cluster::JetStream::checkpoints))) {
    kinds.push_back(cluster::JetStream::checkpoints);
    access.checkpoints = cluster::jetstream_place;
  }
  if (access.checkpoints.empty())
    return Error(
        ErrorCode::invalid_argument,
        "the --from directory contains no checkpoints. Hint: pass the --checkpoint-store that the cluster used");
  // Only the messages: a server alone refuses a stream that has replicas, and takes them into a new one of the same name.
  for (const cluster::JetStream::Kind& kind : kinds)
    VARPULIS_CHECK(copy_engine_data(messages_of(source_ + "/nats", kind), messages_of(folder, kind)));
  for (const std::uint32_t number : placed_task_streams(contents)) {
    const cluster::JetStream::Kind kind = kinds.emplace_back(cluster::JetStream::journal_stream(number));
    const std::string messages = messages_of(source_ + "/nats", kind);
    if (os::exists(messages)) {
      VARPULIS_CHECK(copy_engine_data(messages, messages_of(folder, kind)));
    } else if (const std::vector<std::string> tasks = tasks_in_stream(contents, number); !tasks.empty()) {
      // Possible with more than three coordinators. The other states are still worth saving.
      context_.note(one_line(
          fmt::format("the backup has empty state for {}: this node has no replica of their journals. Hint: copy "
                      "{} from another coordinator, then repeat the backup",
                      fmt::join(tasks, ", "), messages)));
    }
  }
  const auto port = static_cast<std::uint16_t>(ports_ + 2U);
  VARPULIS_TRY(const std::string program, find_nats_server(context_.nats_program));
  nats_.emplace(context_.clock, NatsProcess::Options{program, folder, lone_host, port});
  VARPULIS_TRY(const Certificates certificates, make_certificates());
  VARPULIS_CHECK(nats_->configure(certificates, std::nullopt));
  access.servers = {"tls://" + with_port(lone_host, port)};
  std::tie(access.authority, access.certificate, access.key) =
      std::tuple(certificates.authority, certificates.client, certificates.client_key);
  VARPULIS_TRY(const std::vector<cluster::NatsServer> servers, servers_of(access, folder, {}));
  for (const cluster::JetStream::Kind& kind : kinds) {
    cluster::JetStream stream(loop_, servers, random_digits(8), kind);
    VARPULIS_CHECK(await([this] { return nats_->look_after(); },
                         [&] { return threads_.awaited<void>([&](const auto& done) { stream.set_up({}, done); }); }));
  }
  return {};
}

}  // namespace varpulis::node
