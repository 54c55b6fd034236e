#include "apps/varpulis/cluster/worker_run.h"

#include <cstdlib>

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/cluster/coordination.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/cluster/storage_options.h"
#include "apps/varpulis/server/server_limits.h"
#include "apps/varpulis/server/server_parts.h"
#include "base/hinted_message.h"
#include "data/fingerprint.h"
#include "hosting/crash_watch.h"
#include "net/listener.h"
#include "node/machine/machine_run.h"
#include "node/own_addresses.h"
#include "os/processors.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t worker_look_interval = 200 * ns_per_ms, enrol_pause_first = 100 * ns_per_ms,
                       enrol_pause_max = 2 * ns_per_s;
constexpr std::int64_t forwarding_drain_max = 2 * ns_per_s;

/// One at least.
std::vector<std::string> urls_of_coordinators(const Invocation& invocation) {
  std::vector<std::string> urls = listed(invocation, "coordinator");
  for (std::string& url : urls) url.erase(url.find_last_not_of('/') + 1);
  if (urls.empty()) urls.emplace_back();
  return urls;
}

}  // namespace

WorkerRun::WorkerRun(const Invocation& invocation, Session& session, std::string folder, std::string id)
    : invocation_(invocation),
      session_(session),
      folder_(std::move(folder)),
      key_(invocation.text("api-key")),
      token_(random_digits(16)),
      id_(std::move(id)),
      clock_(session.interrupted),
      program_clock_(never_),
      pool_(loop_, peer_tls_of(invocation)),
      uplink_(pool_, urls_of_coordinators(invocation), key_),
      files_(folder_) {}

WorkerRun::~WorkerRun() {
  started_agent_ = nullptr;
  probes_.reset();
  if (front_) front_->stop();
  if (agent_) agent_->freeze();
  if (relay_) relay_->follow({});
  if (agent_) agent_->release();
  if (task_service_) task_service_->stop();
  alerts_.stop();
  pool_.close();
  if (storage_) storage_->close();
  threads_.join();
  // Programs call back into all that is declared behind them.
  if (worker_) static_cast<void>(worker_->close(0));
  if (data_path_) data_path_->close();
}

std::optional<int> WorkerRun::go() {
  Result<void> opened = open();
  if (opened) {
    greet();
    opened = join();
  }
  if (!opened) {
    if (telemetry_) telemetry_->flush();
    return opened.error().code() == ErrorCode::cancelled ? exit_fine : fail(session_, opened.error());
  }
  do look_after();
  while (!is_orphan_ && !is_restored_ && clock_.wait_until(clock_.now() + worker_look_interval));
  if (is_orphan_)
    tell(
        "stopping this worker's pipelines: the coordinator restarted without --state-dir and lost their definitions. "
        "Hint: start the coordinator "
        "with --state-dir and redeploy");
  if (is_restored_) {
    tell("the cluster was restored from a backup: stopping this worker's pipelines and registering again");
    // Their journals may be gone, for which their last checkpoints would wait.
    agent_->freeze();
    agent_->release();
  }
  const int code = close();
  return is_orphan_ || (is_restored_ && !session_.interrupted) ? std::nullopt : std::optional(code);
}

Result<void> WorkerRun::open() {
  for (const std::string& each : urls_of_coordinators(invocation_)) {
    if (const Result<net::HttpUrl> url = net::HttpUrl::parse(each); !url || url->target != "/")
      return misused(
          "invalid --coordinator URL. Hint: pass one or more comma-separated URLs without a path, such as "
          "http://10.0.0.1:9100");
  }
  VARPULIS_TRY(telemetry_, ServerTelemetry::open(invocation_, session_, program_clock_, loop_, &fill_by_chance));
  const std::string bind = invocation_.text("bind");
  VARPULIS_TRY(const bool is_local, net::is_loopback(bind));
  if (!is_local && key_.empty() && !invocation_.has("allow-anonymous")) {
    return Error(
        ErrorCode::permission_denied,
        fmt::format(
            "cannot listen on {} without authentication: any client could deploy programs. Hint: set --api-key (or "
            "VARPULIS_API_KEY) to the coordinator's key, bind to 127.0.0.1, or pass --allow-anonymous",
            bind));
  }
  VARPULIS_CHECK(prepare_state_folder(folder_, Role::worker));
  VARPULIS_CHECK(connection_limits_of(invocation_));  // lets it open enough files
  // The host locks the folder.
  VARPULIS_CHECK(open_host(is_local));
  VARPULIS_CHECK(open_ledger());
  settings_watch_.emplace(invocation_, session_);
  uplink_.set_named(ledger_->contents().coordinators);
  named_ = uplink_.named();
  return open_fronts();
}

void WorkerRun::follow_coordinators() {
  if (const std::string now = uplink_.url(); std::exchange(coordinator_, now) != now) {
    if (Result<net::HttpUrl> url = net::HttpUrl::parse(now)) {
      url->server.use(peer_tls_of(invocation_));
      front_->lead_to(std::move(url->server));
    }
  }
  const std::vector<std::string> named = uplink_.named();
  if (std::exchange(named_, named) == named) return;
  const Result<void> kept =
      ledger_->change([&named](cluster::Ledger::Contents& contents) { contents.coordinators = named; });
  if (!kept) tell("cannot save the coordinator addresses for the next start: " + kept.error().message());
}

Result<void> WorkerRun::open_host(bool is_local) {
  VARPULIS_TRY(const catalog::PermissionsPtr permissions, permissions_of(invocation_, is_local && key_.empty()));
  compiler_.emplace(session_.catalog, files_, permissions, profiles_of(session_, own_tenant_));
  hosting::Host::Options options = host_options_of(invocation_, folder_, permissions);
  options.leader_watch = &leader_watch_;
  options.link_tasks = [this](const hosting::Assignment& pipeline) { return task_client_->group_for(pipeline); };
  options.routes = &routes_.emplace(route_options_of(permissions));
  options.allow = [this](const std::string& tenant, std::uint64_t events) {
    return allowances_.allow(std::string(tenancy::family_of(tenant)), events, program_clock_.now());
  };
  options.warned = [this](const std::string& id, std::string_view warning) {
    telemetry_->log().write(telemetry::LogLevel::warn, "programs", fmt::format("pipeline {}: {}", id, warning),
                            {{"pipeline_id", id}});
  };
  options.stopped = [this](const std::string& id, const Error& cause) {
    telemetry_->log().write(telemetry::LogLevel::warn, "programs",
                            fmt::format("pipeline {} stopped on this worker: {}", id, cause.message()),
                            {{"pipeline_id", id}});
    if (cluster::Agent* const agent = started_agent_) agent->wake();
  };
  if (invocation_.integer("alert-retention-days") > 0) {
    compiler_->record_matches();
    options.alerts = &alerts_;
  }
  VARPULIS_TRY(host_, hosting::Host::open(session_.catalog, program_clock_, std::move(options)));
  hosting::watch_crashes();
  const auto admit = [this](const std::string& tenant) -> Result<void> {
    const hosting::Allowance allowance =
        allowances_.allow(std::string(tenancy::family_of(tenant)), 1, program_clock_.now());
    return allowance.wait_ns > 0 ? Error(ErrorCode::limit_exceeded, allowance.why) : Result<void>();
  };
  worker_ = std::make_unique<hosting::LocalWorker>(
      *host_, program_clock_,
      hosting::LocalWorker::Options{
          .compile = [this](const hosting::Assignment& program) { return compiler_->plan_of(program); },
          .admit = admit});
  return {};
}

Result<void> WorkerRun::open_ledger() {
  if (invocation_.has("worker-id")) id_ = invocation_.text("worker-id");
  const std::string host = node::own_host_name(),
                    drawn = fmt::format("{}-{}", host.substr(0, std::min<std::size_t>(host.find('.'), 40)),
                                        random_digits(2));
  VARPULIS_TRY(ledger_, cluster::Ledger::open(journal::folder_store(fmt::format("{}/{}", folder_, worker_folder)),
                                              {.machine = id_.empty() ? drawn : id_, .disk = random_digits(8)}));
  const cluster::Ledger::Contents kept = ledger_->contents();
  if (id_.empty() || id_ == kept.machine) return id_ = kept.machine, Result<void>();
  if (kept.cluster.empty())
    return ledger_->change([this](cluster::Ledger::Contents& contents) { contents.machine = id_; });
  return misused(
      fmt::format("--state-dir {} belongs to a different worker, {}. Hint: pass that name as --worker-id, or use an "
                  "empty directory",
                  folder_, kept.machine));
}

Result<void> WorkerRun::open_fronts() {
  // Without a certificate of its own, the authorities are only those of the other machines.
  const bool calls_only = !invocation_.has("tls-cert") && !invocation_.has("tls-key");
  VARPULIS_TRY(const std::optional<net::Tls> tls, calls_only ? std::optional<net::Tls>() : tls_of(invocation_));
  VARPULIS_TRY(server::Front::Options options, front_options_of(invocation_, tls));
  VARPULIS_TRY(const server::ConnectionShares::Limits connections, connection_limits_of(invocation_));
  options.direct_connections_max = connections.all;
  VARPULIS_TRY(front_, server::WorkerFront::open(loop_, program_clock_, *worker_, options, {id_, token_}));
  follow_coordinators();
  front_->start();
  const std::optional<net::Address> probes = probes_address_of(invocation_);
  if (!probes) return {};
  options.address = *probes;
  options.has_probes_alone = true;
  options.direct_connections_max = 0;
  VARPULIS_TRY(probes_, server::WorkerFront::open(loop_, program_clock_, *worker_, std::move(options), {id_, token_}));
  probes_->start();
  return {};
}

Result<cluster::Welcome> WorkerRun::enrol(const cluster::Registration& registration) {
  std::string told;
  for (std::int64_t pause = enrol_pause_first;; pause = std::min(2 * pause, enrol_pause_max)) {
    Result<cluster::Welcome> welcome =
        threads_.awaited<cluster::Welcome>([&](const auto& done) { uplink_.enrol(registration, done); });
    if (welcome || (welcome.error().code() != ErrorCode::io && welcome.error().code() != ErrorCode::unavailable))
      return welcome;
    follow_coordinators();
    if (std::exchange(told, welcome.error().message()) != welcome.error().message())
      tell(with_default_hint(
          "waiting for the coordinator: " + told,
          "this is normal while it starts; otherwise, check that it is running at the --coordinator URL"));
    if (!clock_.wait_until(clock_.now() + pause))
      return Error(ErrorCode::cancelled, "the worker is shutting down. Hint: retry after it has restarted");
  }
}

Result<void> WorkerRun::open_storage(const cluster::Welcome& welcome) {
  if (!welcome.storage) return {};
  const cluster::StorageAccess& access = *welcome.storage;
  VARPULIS_CHECK(node::check_store(access, welcome.cluster, &open_checkpoint_store,
                                   [this] { return session_.interrupted.load(); }));
  VARPULIS_TRY(const net::HttpUrl coordinator, net::HttpUrl::parse(uplink_.url()));
  VARPULIS_TRY(storage_, node::ClusterStorage::open(loop_, threads_, access, welcome.cluster,
                                                    fmt::format("{}/{}", folder_, worker_folder),
                                                    coordinator.server.host, &open_checkpoint_store));
  routes_->set_nats_servers(storage_->nats_servers());
  // So that the first report has it.
  for (const std::int64_t end = threads_.now() + ns_per_s; threads_.now() < end && !storage_->stream().is_reachable();)
    threads_.pause(5 * ns_per_ms);
  return {};
}

Result<void> WorkerRun::join() {
  const cluster::Ledger::Contents kept = ledger_->contents();
  const cluster::Registration registration{
      .machine = id_,
      .endpoint = {.url = advertised_url(invocation_, front_->port()), .token = token_},
      .cores = os::available_processors(),
      .programs_max = static_cast<std::uint64_t>(invocation_.integer("max-pipelines")),
      .disk = kept.disk,
      .cluster = kept.cluster,
      .release = std::string(version()),
      .labels = fmt::format("{}", fmt::join(listed(invocation_, "labels"), ","))};
  VARPULIS_TRY(const cluster::Welcome welcome, enrol(registration));
  VARPULIS_CHECK(open_storage(welcome));
  // A new folder, or one of the cluster whose backup this one has restored.
  if (kept.cluster != welcome.cluster) {
    VARPULIS_CHECK(ledger_->change([&welcome](cluster::Ledger::Contents& contents) {
      contents.cluster = welcome.cluster;
      contents.term = 0;
    }));
  }
  own_tenant_ = welcome.own_tenant;
  parts_.emplace(cluster::WorkerParts{.runner = *worker_,
                                      .scheduler = threads_,
                                      .link = link_,
                                      .ledger = *ledger_,
                                      .storage = storage_ ? &storage_->storage() : nullptr,
                                      .process = fmt::format("{} {}", id_, random_digits(8)),
                                      .prepare = [this](const cluster::Task& task) { return fetch_models(task); },
                                      .tell = [this](std::string_view sentence) { tell(sentence); }});
  open_tasks();
  relay_.emplace(*worker_, threads_,
                 [this](const std::vector<cluster::RelayedResults>& results, cluster::Done<void> done) {
                   uplink_.relay(id_, "results", cluster::wire_bytes(results), std::move(done));
                 });
  alerts_.start([this](const std::vector<hosting::Alerts>& alerts, cluster::Done<void> done) {
    uplink_.relay(id_, "alerts", cluster::wire_bytes(alerts), std::move(done));
  });
  alerts_.start_polling(
      [this](std::string request, cluster::Done<std::string> done) {
        uplink_.request(id_, "alert-view", std::move(request), std::move(done));
      },
      parts_->tell);
  const auto describe = [this](cluster::Report& report) {
    const hosting::Shortage shortage = worker_->shortage();
    report.is_short = shortage.disk || shortage.memory;
    report.lacks_disk = shortage.disk.has_value();
    report.events = allowances_.events();
    report.throttled = allowances_.throttled(program_clock_.now());
    report.limited = allowances_.take_limited();
    if (const hosting::DiskRoom* const disk = host_->disk_room())
      report.is_disk_low = disk->free_bytes() < hosting::WorkerNumbers::Disk::low_bytes;
    report.serves_clients = true;
  };
  const bool may_begin_anew = welcome.cluster.starts_with(transient_cluster) && !invocation_.has("state-dir");
  started_agent_ = &agent_.emplace(
      *parts_, uplink_,
      cluster::Agent::Options{
          .registration = registration,
          .welcome = welcome,
          .describe = describe,
          .take_shares =
              [this](const std::vector<cluster::Share>& shares) { allowances_.set(shares, program_clock_.now()); },
          .follow = [this](const std::vector<std::string>& owners) { relay_->follow(owners); },
          .refused = [this, may_begin_anew] { is_orphan_ = may_begin_anew; },
          .take_storage =
              [this](const cluster::StorageAccess& access) {
                if (const Result<void> renewed = storage_ ? storage_->renew(access) : Result<void>(); !renewed)
                  tell("cannot update the JetStream connection settings; the previous ones remain in use: " +
                       renewed.error().message());
                if (storage_) routes_->set_nats_servers(storage_->nats_servers());
              },
          .restored = [this] { is_restored_ = true; },
          .leader_watch = leader_watch_});
  const cluster::CallService& calls = calls_.emplace(cluster::CallService{
      .worker = *worker_,
      .agent = *agent_,
      .relay = *relay_,
      .restart = [](const cluster::RestartCall& call) { return node::request_restart(call.is_dry_run); },
      .exchange = &exchange_.emplace(*worker_, threads_, link_, registration.endpoint),
      .tasks = &*task_service_});
  calls_->routes = &*routes_;
  VARPULIS_CHECK(open_data_path(calls, registration.endpoint));
  agent_->start();
  tell(fmt::format("started: {} has registered as {}", registration.endpoint.url, id_), telemetry::LogLevel::info);
  return {};
}

void WorkerRun::open_tasks() {
  const auto locate = [this](const std::string& task) {
    return cluster::task_address(routing_table_.locate(task, threads_.date()));
  };
  task_client_.emplace(cluster::TaskClient::Parts{.scheduler = threads_,
                                                  .link = link_,
                                                  .pool = &host_->task_pool(),
                                                  .worker = id_,
                                                  .process = parts_->process,
                                                  .release = std::string(version()),
                                                  .locate = locate,
                                                  .warn = parts_->tell,
                                                  .log = {.spill_directory = folder_}});
  const auto compile = [this](const cluster::TaskDefinition& task) {
    return compiler_->plan_of({.id = {}, .name = task.name, .owner = task.tenant, .source = task.source});
  };
  const auto run = [this](std::string_view tenant, std::function<void()> work) {
    host_->task_pool().run(tenant, std::move(work));
  };
  task_service_.emplace(threads_, host_->memory(),
                        cluster::TaskService::Options{
                            .release = std::string(version()), .compile = compile, .run = run, .warn = parts_->tell});
}

Result<void> WorkerRun::open_data_path(const cluster::CallService& calls, const cluster::Endpoint& own) {
  VARPULIS_TRY(const server::Server::Settings settings, settings_of(invocation_));
  VARPULIS_TRY(const server::ConnectionShares::Limits connections, connection_limits_of(invocation_));
  const server::DataPath::Parts parts{.loop = loop_,
                                      .http = front_->http(),
                                      .clock = program_clock_,
                                      .scheduler = threads_,
                                      .uplink = uplink_,
                                      .calls = calls,
                                      .table = routing_table_,
                                      .allowances = allowances_,
                                      .compiler = *compiler_,
                                      .files = files_,
                                      .log = telemetry_->log()};
  data_path_ =
      std::make_unique<server::DataPath>(parts, server::DataPath::Options{.worker = id_,
                                                                          .endpoint = own,
                                                                          .term = ledger_->contents().term,
                                                                          .proxies = settings.proxies,
                                                                          .connections = connections,
                                                                          .member_tls = member_tls_of(invocation_),
                                                                          .chance = &fill_by_chance});
  telemetry_->watch(data_path_->services());
  data_path_->start();
  for (server::WorkerFront* const front : {front_.get(), probes_.get()}) {
    if (front != nullptr) front->serve(calls, *data_path_);
  }
  return {};
}

Result<void> WorkerRun::fetch_models(const cluster::Task& task) {
  for (const cluster::ModelFile& model : task.models) {
    VARPULIS_TRY(const std::string path, files_.place_of(task.owner, model.name));
    if (const Result<std::string> here = os::read_file(path);
        model.hash.empty() || (here && data::fingerprint(*here) == model.hash))
      continue;
    VARPULIS_TRY(const std::string bytes, threads_.awaited<std::string>([&](const auto& done) {
      uplink_.fetch_model(id_, task.owner, model.name, done);
    }));
    VARPULIS_CHECK(os::write_file(path, bytes));
  }
  return {};
}

void WorkerRun::greet() {
  greet_as_member(invocation_, session_, front_->port(),
                  fmt::format("worker: {} of {}", id_, fmt::join(urls_of_coordinators(invocation_), ", ")));
  if (probes_)
    session_.out.write(fmt::format("  metrics: http://{}/metrics\n",
                                   node::with_port(invocation_.text("metrics-bind"), probes_->port())));
  session_.out.flush();
}

void WorkerRun::look_after() {
  follow_coordinators();
  task_service_->maintain();
  for (const std::string& news : host_->look_after()) tell(news);
  for (const std::string& news : clock_news()) tell(news);
  if (!settings_watch_->is_due()) return;
  if (const Result<void> renewed = front_->renew_certificate(); !renewed)
    tell("cannot reload the TLS certificate; the previous one remains in use: " + renewed.error().message());
  const Result<Invocation> again = read_again(invocation_);
  if (const Result<void> changed = again ? telemetry_->change(*again) : again.error(); !changed)
    tell("cannot reload the log settings; the previous ones remain in use: " + changed.error().message());
}

int WorkerRun::close() {
  front_->prepare_close();
  if (probes_) probes_->prepare_close();
  static_cast<void>(program_clock_.wait_until(program_clock_.now() + invocation_.duration_ns("drain-delay")));
  tell("stopping: saving pipeline state; send the signal again to exit immediately", telemetry::LogLevel::info);
  agent_->freeze();
  worker_->prepare_close();
  const hosting::LocalWorker::Closed closed = worker_->close(invocation_.duration_ns("drain-timeout"));
  for (const std::string& error : closed.errors) tell(error);
  for (const std::string& rows : closed.undelivered) tell(rows);
  agent_->leave();
  // The requests that were queued here follow their pipelines to the new workers.
  front_->stop();
  data_path_->finish(forwarding_drain_max);
  if (!closed.is_done) {
    // Whatever is taken apart while they run would wait for them.
    tell(
        "shutdown timed out for some pipelines, which will recover from an older checkpoint without losing accepted "
        "events. Hint: increase "
        "--drain-timeout");
    telemetry_->finish();
    std::_Exit(exit_failed);
  }
  tell(closed.errors.empty() ? "stopped" : "stopped, with the errors above", telemetry::LogLevel::info);
  return closed.errors.empty() ? exit_fine : exit_failed;
}

void WorkerRun::tell(std::string_view text, telemetry::LogLevel level) {
  telemetry_->log().write(level, "worker", text);
}

}  // namespace varpulis::app
