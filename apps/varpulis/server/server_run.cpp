#include "apps/varpulis/server/server_run.h"

#include <cstdlib>
#include <filesystem>

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/server/quota_file.h"
#include "apps/varpulis/server/server_limits.h"
#include "apps/varpulis/server/server_sign_in.h"
#include "apps/varpulis/server/trial.h"
#include "cluster/routes/member_routes.h"
#include "hosting/crash_watch.h"
#include "journal/folder_store.h"
#include "net/egress.h"
#include "net/listener.h"
#include "os/process.h"

namespace varpulis::app {
namespace {

constexpr std::string_view default_key = "--api-key";
constexpr std::int64_t look_interval = 200 * ns_per_ms, start_interval = 10 * ns_per_ms;
constexpr std::int64_t answering_share = 3;  // of --drain-timeout; the rest is for the last checkpoints of all programs

}  // namespace

Result<void> check_access(const Invocation& invocation) {
  const std::string bind = invocation.text("bind");
  VARPULIS_TRY(const bool is_local, net::is_loopback(bind));
  if (is_local || !invocation.text("api-key").empty() || invocation.has("allow-anonymous") ||
      lets_people_sign_in(invocation))
    return {};
  return Error(
      ErrorCode::permission_denied,
      fmt::format(
          "cannot listen on {} without authentication: any client could deploy programs. Hint: set --api-key (or "
          "VARPULIS_API_KEY) or --admin-password, bind to 127.0.0.1, or pass --allow-anonymous",
          bind));
}

ServerRun::ServerRun(const Invocation& invocation, Session& session, CoordinatorRole::Open open_role)
    : invocation_(invocation),
      session_(session),
      open_role_(open_role),
      administrator_key_(invocation.has("api-key") ? invocation.text("api-key") : std::string()),
      clock_(session.interrupted),
      program_clock_(never_) {}

ServerRun::~ServerRun() {
  if (coordination_) coordination_->close();
}

int ServerRun::go() {
  if (const Result<void> opened = open(); !opened) {
    if (telemetry_) telemetry_->flush();
    return fail(session_, opened.error());
  }
  return serve();
}

Result<int> ServerRun::lead(Term& term) {
  telemetry_ = &term.telemetry;
  term_ = &term;
  VARPULIS_CHECK(open());
  // The file may have changed since the process has read it.
  if (invocation_.has("config")) renew_settings();
  return serve();
}

int ServerRun::serve() {
  if (coordination_) coordination_->cluster().start();
  server_->start();
  if (probes_) probes_->start();
  if (term_) {
    tell(fmt::format("elected leader for term {}; {}", term_->number, coordination_->survival()),
         telemetry::LogLevel::info);
  } else {
    greet();
    tell_start();
  }
  look_after_programs();
  services_->programs.take_up();
  // Events for a program that still recovers wait behind its backlog; those of other programs need not.
  services_->is_ready = true;
  do {
    if (!services_->has_started && has_recovered()) {
      const std::vector<hosting::Reported> programs = services_->worker.report();
      const auto stopped =
          std::ranges::count_if(programs, [](const hosting::Reported& each) { return !each.status.is_active(); });
      tell(fmt::format("started: {} pipelines running, {} stopped", std::ssize(programs) - stopped, stopped),
           telemetry::LogLevel::info);
      services_->has_started = true;
    }
    look_after();
  } while (clock_.wait_until(clock_.now() + (services_->has_started ? look_interval : start_interval)) &&
           !is_deposed());
  if (!is_deposed()) drain();
  return close();
}

bool ServerRun::has_recovered() const {
  return std::ranges::none_of(services_->worker.report(),
                              [](const hosting::Reported& each) { return each.status.is_taking_up; });
}

void ServerRun::look_after_programs() {
  if (coordination_) return coordination_->look_after();
  for (const std::string& news : host_->look_after()) tell(news);
}

void ServerRun::look_after() {
  if (term_) term_->look_after();
  look_after_programs();
  for (const std::string& news : services_->look_after()) tell(news);
  for (const std::string& news : clock_news()) tell(news);
  server_->end_outdated();
  if (const std::string trouble = sign_in_->look_after(); !trouble.empty()) tell(trouble);
  if (settings_watch_->is_due()) renew_settings();
  if (questioned_ != nullptr && questioned_->exchange(false)) tell_health();
  telemetry_->look_after(*services_);
}

void ServerRun::tell_health() {
  using server::Condition;
  const server::HealthReport report = services_->health.renew(*services_);
  const auto counted = [](const server::HealthReport::Counts& counts) {
    return fmt::format("{} up, {} degraded, {} down", counts[static_cast<std::size_t>(Condition::up)], counts[static_cast<std::size_t>(Condition::degraded)], counts[static_cast<std::size_t>(Condition::down)]);
  };
  tell(fmt::format("pipelines: {}; connectors: {}", counted(report.pipelines), counted(report.connectors)),
       telemetry::LogLevel::info);
  for (const server::Trouble& trouble : report.troubles) {
    telemetry_->log().write(telemetry::LogLevel::warn, "server", fmt::format("the {} {} is {}: {}", trouble.type, trouble.name, name(trouble.condition), trouble.detail),
                            {{"pipeline", trouble.pipeline}, {"tenant_id", trouble.tenant_id}});
  }
}

/// What is wrong stays as it was.
void ServerRun::renew_settings() {
  std::vector<std::string> troubles;
  const auto check = [&troubles](std::string_view what, const Result<void>& changed) {
    if (!changed)
      troubles.push_back(fmt::format("cannot reload {}; the previous configuration remains in use: {}", what,
                                     changed.error().message()));
  };
  check("the TLS certificate", server_->renew_certificate());
  const Result<Invocation> again = read_again(invocation_);
  if (!again) {
    troubles.push_back(
        fmt::format("cannot reload the settings; the previous ones remain in use: {}", again.error().message()));
  } else {
    if (Result<server::Server::Settings> settings = settings_of(*again)) server_->change(std::move(*settings));
    else
      troubles.push_back(fmt::format("cannot reload the limits and CORS origins; the previous ones remain in use: {}",
                                     settings.error().message()));
    check("the log settings", telemetry_->change(*again));
    Result<tenancy::Tiers> tiers = again->has("quotas") ? read_quotas(again->text("quotas")) : Result<tenancy::Tiers>(tenancy::Tiers());
    if (tiers) quotas_->tiers.change(std::move(*tiers));
    else
      troubles.push_back(
          fmt::format("cannot reload the quotas; the previous ones remain in use: {}", tiers.error().message()));
    if (const std::vector<std::string> later = changed_for_later(invocation_, *again); !later.empty())
      troubles.push_back(fmt::format("changes to {} take effect after a restart", fmt::join(later, ", ")));
  }
  for (const std::string& trouble : troubles) tell(trouble);
  tell(troubles.empty() ? "settings reloaded" : "all other settings reloaded", telemetry::LogLevel::info);
}

Result<void> ServerRun::open() {
  VARPULIS_TRY(const std::optional<net::Tls> tls, tls_of(invocation_));
  VARPULIS_TRY(server::Server::Settings settings, settings_of(invocation_));
  loop_ = std::make_unique<net::Loop>();
  if (!term_) {
    VARPULIS_TRY(own_telemetry_, ServerTelemetry::open(invocation_, session_, program_clock_, *loop_, &fill_by_chance));
    telemetry_ = own_telemetry_.get();
  }
  VARPULIS_CHECK(check_access(invocation_));
  const std::string bind = invocation_.text("bind");
  VARPULIS_TRY(const bool is_local, net::is_loopback(bind));
  tenancy::Tiers tiers;
  if (invocation_.has("quotas")) { VARPULIS_TRY(tiers, read_quotas(invocation_.text("quotas"))); }
  VARPULIS_CHECK(open_directory());
  // Every client that can deploy then runs on this machine, and reaches it anyway.
  VARPULIS_TRY(catalog::PermissionsPtr permissions, permissions_of(invocation_, is_local && administrator_key_.empty()));
  quotas_ = std::make_unique<server::Quotas>(*directory_, program_clock_, std::move(tiers));
  const std::string folder = term_ ? term_->folder : invocation_.text("state-dir");
  tenant_files_.emplace(folder);
  VARPULIS_CHECK(open_history());
  // A single server without the file has always passed over profiles.
  const bool has_profiles = role_ == Role::coordinator || !session_.credentials.empty();
  compiler_.emplace(session_.catalog, *tenant_files_, permissions,
                    has_profiles ? profiles_of(session_, own_tenant_) : nullptr);
  alerts_.emplace(
      *directory_, program_clock_,
      alerts::AlertStore::Options{.folder = folder,
                                  .days = invocation_.integer("alert-retention-days"),
                                  .bytes_max = static_cast<std::uint64_t>(invocation_.integer("max-alerts")) << 20U,
                                  .history = history_.get()});
  if (alerts_->options().days > 0) compiler_->record_matches();
  const std::shared_ptr<const net::Egress> egress = permissions->egress;
  VARPULIS_CHECK(make_own_tenant());
  if (role_ == Role::coordinator) {
    const CoordinatorRole::Parts parts{.invocation = invocation_,
                                       .catalog = session_.catalog,
                                       .clock = program_clock_,
                                       .loop = *loop_,
                                       .log = telemetry_->log(),
                                       .directory = *directory_,
                                       .compiler = *compiler_,
                                       .files = *tenant_files_,
                                       .term = term_,
                                       .store = store_};
    VARPULIS_TRY(coordination_, open_role_(parts, own_tenant_, std::move(permissions)));
  } else {
    VARPULIS_CHECK(open_host(folder, std::move(permissions)));
  }
  hosting::Worker& worker =
      coordination_ ? static_cast<hosting::Worker&>(coordination_->cluster().workers()) : *worker_;
  services_ = std::make_unique<server::Services>(*directory_, worker, *compiler_, *tenant_files_, program_clock_,
                                                 *quotas_, &fill_by_chance);
  services_->own_tenant = own_tenant_;
  services_->alerts = &*alerts_;
  if (coordination_) services_->cluster = &coordination_->cluster();
  services_->history = history_.get();
  if (history_) services_->audit.keep_in(*history_);
  else if (!folder.empty()) VARPULIS_CHECK(services_->audit.keep_in(folder + "/audit"));
  if (history_ || !folder.empty()) {
    const Result<void> loaded =
        services_->health_history.open(history_ ? history_->health() : journal::folder_store(folder));
    if (!loaded) tell("cannot load the health history, so it starts empty: " + loaded.error().message());
  }
  VARPULIS_CHECK(invocation_.has("console-dir") ? services_->console.read_folder(invocation_.text("console-dir"))
                                                : services_->console.read_archive(server::built_in_console()));
  services_->version = version();
  services_->executable = os::running_executable();
  services_->peers.egress = egress;
  telemetry_->watch(*services_);
  services_->trials = &trials_.emplace(services_->executable, std::string(trial_argument), program_clock_);
  services_->editors = &editors_.emplace(session_.catalog, services_->version);
  services_->has_playground = invocation_.has("playground");
  services_->files = invocation_.has("workdir") ? invocation_.text("workdir") : ".";
  services_->files_are_shared = invocation_.has("workdir");
  if (!folder.empty()) services_->state = std::filesystem::canonical(folder).generic_string();
  VARPULIS_CHECK(find_own_key());
  if (!folder.empty()) services_->restores.clean_up();
  VARPULIS_CHECK(let_people_sign_in());
  services_->is_for_this_machine = is_local && !services_->anonymous_tenant.empty();
  server::Server::Options options{.http = {}, .administrator_key = administrator_key_, .settings = std::move(settings), .is_for_this_machine = services_->is_for_this_machine};
  options.http.address = {.host = bind, .port = static_cast<std::uint16_t>(invocation_.integer("port")), .tls = tls};
  options.http.address.members = member_tls_of(invocation_);
  VARPULIS_TRY(options.connections, connection_limits_of(invocation_));
  if (term_) term_->free_ports();
  VARPULIS_TRY(server_, server::Server::open(*loop_, *services_, std::move(options)));
  const std::string own_address = fmt::format("{}://localhost:{}", tls ? "https" : "http", server_->port());
  VARPULIS_TRY(providers_, open_providers(invocation_, *services_, is_local ? own_address : std::string(), &fill_by_chance, *loop_));
  services_->providers = providers_.get();
  const bool is_everywhere = bind == "0.0.0.0" || bind == "::";
  services_->own_url = invocation_.has("public-url")
                           ? services_->public_url
                           : node::url_at(tls ? "https" : "http", is_everywhere ? "localhost" : bind, server_->port());
  alerts_->start(services_->own_url);
  settings_watch_.emplace(invocation_, session_);
  if (session_.catch_question != nullptr) questioned_ = &session_.catch_question();
  return open_probes();
}

Result<void> ServerRun::open_host(const std::string& folder, catalog::PermissionsPtr permissions) {
  hosting::Host::Options options = host_options_of(invocation_, folder, std::move(permissions));
  options.routes = &routes_.emplace(route_options_of(options.permissions));
  options.warned = [this](const std::string& id, std::string_view warning) {
    telemetry_->log().write(telemetry::LogLevel::warn, "programs", fmt::format("pipeline {}: {}", id, warning),
                            {{"pipeline_id", id}});
  };
  options.stopped = [this](const std::string& id, const Error& cause) { tell_stop(id, cause); };
  options.allow = [this](const std::string& tenant, std::uint64_t events) {
    hosting::Allowance allowance = quotas_->allow(tenant, events);
    if (events > 0 && !allowance.why.empty()) quotas_->note_limited(tenant);
    return allowance;
  };
  if (alerts_->options().days > 0) options.alerts = &*alerts_;
  VARPULIS_TRY(host_, hosting::Host::open(session_.catalog, program_clock_, std::move(options)));
  if (!folder.empty()) hosting::watch_crashes();
  hosting::LocalWorker::Options local{
      .compile = [this](const hosting::Assignment& program) { return compiler_->plan_of(program); },
      .admit = [this](const std::string& tenant) -> Result<void> {
        const server::Quotas::Answer answer = quotas_->take(tenant, 1);
        return answer.refusal ? Error(ErrorCode::limit_exceeded, answer.refusal->sentence) : Result<void>();
      }};
  local.routes_of = [this](const hosting::Assignment& program) {
    return cluster::routes_of_member(*directory_, program.owner, program.id);
  };
  worker_ = std::make_unique<hosting::LocalWorker>(*host_, program_clock_, std::move(local));
  return {};
}

Result<void> ServerRun::open_probes() {
  const std::optional<net::Address> address = probes_address_of(invocation_);
  if (!address) return {};
  VARPULIS_TRY(const bool is_local, net::is_loopback(address->host));
  server::Server::Options options{.http = {}, .is_for_this_machine = is_local, .has_probes_alone = true};
  options.http.address = *address;
  VARPULIS_TRY(probes_, server::Server::open(*loop_, *services_, std::move(options)));
  return {};
}

Result<void> ServerRun::open_directory() {
  std::string path;
  if (!term_ && invocation_.has("state-dir")) {
    const std::string folder = invocation_.text("state-dir");
    VARPULIS_CHECK(prepare_state_folder(folder, role_));
    path = fmt::format("{}/{}", folder, node::directory_file);
  }
  VARPULIS_TRY(std::unique_ptr<tenancy::Store> store,
               term_ ? std::move(term_->store) : tenancy::open_sqlite_store(path));
  cluster::ReplaceableStore* replaceable = nullptr;
  if (role_ == Role::coordinator && (term_ || !path.empty())) {
    auto wrapped = std::make_unique<cluster::ReplaceableStore>(std::move(store));
    replaceable = wrapped.get();
    store = std::move(wrapped);
  }
  VARPULIS_TRY(directory_, tenancy::Directory::open(std::move(store)));
  store_ = replaceable;
  return {};
}

Result<void> ServerRun::open_history() {
  if (!term_) return {};
  const Term& term = *term_;
  VARPULIS_TRY(history_, node::HistoryTerm::begin({.history = term.history,
                                                   .directory = *directory_,
                                                   .path_of =
                                                       [this](const tenancy::Model& model) {
                                                         return tenant_files_->place_of(model.tenant, model.file());
                                                       },
                                                   .term = term.number,
                                                   .goes_on = term.goes_on}));
  return {};
}

/// The tenant of --api-key; without one, that of every client.
Result<void> ServerRun::make_own_tenant() {
  const std::int64_t now = program_clock_.date();
  std::shared_ptr<const tenancy::Tenant> tenant;
  for (const std::shared_ptr<const tenancy::Tenant>& each : directory_->tenants()) {
    if (each->name == tenancy::own_tenant_name) tenant = each;
  }
  // Without configured quotas, backpressure alone limits the event rate of a single server.
  const tenancy::Quota of_tier = quotas_->tiers.quota_of("enterprise");
  tenancy::Quota quota = of_tier;
  if (role_ != Role::coordinator && !invocation_.has("quotas")) quota.events_per_second_max = 0;
  constexpr std::uint64_t own_streams_max = 10'000;  // each Sigma rule is a stream
  if (!invocation_.has("quotas")) quota.streams_max = own_streams_max;
  if (!tenant) {
    const tenancy::Made made = tenancy::make_tenant(std::string(tenancy::own_tenant_name), "enterprise", quota, now,
                                                    &fill_by_chance, administrator_key_.reveal());
    VARPULIS_CHECK(directory_->apply_and_wait(made.command));
    tenant = directory_->tenant(made.id);
  } else {
    // Earlier releases stored the limits of the tier.
    tenancy::Quota raised = tenant->quota, rate_limited = quota;
    rate_limited.events_per_second_max = of_tier.events_per_second_max;
    if (raised.streams_max == of_tier.streams_max) raised.streams_max = quota.streams_max;
    if (raised == rate_limited && directory_->tenants().size() == 1) raised = quota;
    if (raised != tenant->quota)
      VARPULIS_CHECK(directory_->apply_and_wait(tenancy::ChangeTenant{.id = tenant->id, .quota = raised}));
  }
  own_tenant_ = tenant->id;
  return {};
}

Result<void> ServerRun::find_own_key() {
  const std::int64_t now = program_clock_.date();
  const std::shared_ptr<const tenancy::Tenant> tenant = directory_->tenant(own_tenant_);
  if (administrator_key_.empty()) {
    services_->anonymous_tenant = tenant->id;
    return {};
  }
  if (const auto caller = directory_->caller_of(administrator_key_.reveal(), now);
      caller && caller->tenant == tenant->id) {
    services_->own_key = caller->key_id;
    return {};
  }
  // It has another one since the last start.
  for (const std::shared_ptr<const tenancy::Key>& key : directory_->keys(tenant->id)) {
    if (key->prefix.empty() && key->revoked_at == 0)
      VARPULIS_CHECK(directory_->apply_and_wait(tenancy::RevokeKey{.id = key->id, .revoked_at = now}));
  }
  VARPULIS_CHECK(directory_->apply_and_wait(
      tenancy::make_key({.tenant = tenant->id, .name = std::string(default_key), .rights = tenancy::Rights::all()}, now,
                        &fill_by_chance, administrator_key_.reveal())
          .command));
  if (const auto caller = directory_->caller_of(administrator_key_.reveal(), now)) services_->own_key = caller->key_id;
  return {};
}

Result<void> ServerRun::let_people_sign_in() {
  VARPULIS_TRY(sign_in_, open_sign_in(invocation_, session_, *services_, &fill_by_chance));
  services_->sign_in = sign_in_.get();
  // A server with users serves no anonymous clients.
  const bool has_users = lets_people_sign_in(invocation_) || !directory_->users({}).empty();
  if (has_users && !invocation_.has("allow-anonymous")) services_->anonymous_tenant.clear();
  return {};
}

void ServerRun::greet() {
  const std::string address = node::with_port(invocation_.text("bind"), server_->port());
  session_.out.write(fmt::format("varpulis {} serves at {}://{}\n", version(), invocation_.has("tls-cert") ? "https" : "http", address));
  session_.out.write(services_->anonymous_tenant.empty()
                         ? "  keys:   required (x-api-key)\n"
                         : "  keys:   none: any client that can connect may deploy programs\n");
  session_.out.write(fmt::format("  users:  {}\n", who_can_sign_in(invocation_, *directory_)));
  session_.out.write(invocation_.has("state-dir")
                         ? fmt::format("  state:  {}\n", invocation_.text("state-dir"))
                         : std::string("  state:  in memory; set --state-dir to persist pipelines and their state\n"));
  if (coordination_) session_.out.write(fmt::format("  cluster: {}\n", coordination_->survival()));
  if (probes_)
    session_.out.write(fmt::format("  metrics: http://{}/metrics\n",
                                   node::with_port(invocation_.text("metrics-bind"), probes_->port())));
  session_.out.flush();
}

void ServerRun::tell_start() {
  const hosting::MemoryLimits memory = host_ ? host_->memory().limits() : memory_limits_of(invocation_);
  const auto megabytes = [](std::uint64_t bytes) { return static_cast<std::int64_t>(bytes >> 20U); };
  telemetry_->log().write(telemetry::LogLevel::info, "server", fmt::format("varpulis {} is starting", version()),
                          {{"pid", os::process_id()},
                           {"address", node::with_port(invocation_.text("bind"), server_->port())},
                           {"state", services_->state},
                           {"max_memory", megabytes(memory.server)},
                           {"max_tenant_memory", megabytes(memory.tenant)},
                           {"max_program_memory", megabytes(memory.program)},
                           {"max_connections", static_cast<std::int64_t>(services_->connections.most.load())}});
  if (const std::uint64_t cut = !host_ || host_->journal() == nullptr ? 0 : host_->journal()->opened().cut_bytes;
      cut > 0) {
    tell(fmt::format(
        "truncated an incomplete write of {} bytes at the end of the journal; no acknowledged data was lost", cut));
  }
}

/// Others learn that this server goes before it does.
void ServerRun::drain() {
  services_->is_ready = false;
  const std::int64_t delay = invocation_.duration_ns("drain-delay"), end = program_clock_.now() + delay;
  if (delay <= 0) return;
  tell("stopping soon: /ready now fails, but requests are still accepted; send the signal again to exit immediately",
       telemetry::LogLevel::info);
  while (program_clock_.now() < end && program_clock_.wait_until(std::min(end, program_clock_.now() + look_interval))) look_after();
}

int ServerRun::close() {
  // What waits for workers is refused at once, so that it is sent to the next leader.
  if (is_deposed()) coordination_->close();
  else
    tell("stopping: completing requests and saving pipeline state; send the signal again to exit immediately",
         telemetry::LogLevel::info);
  const std::int64_t limit = invocation_.duration_ns("drain-timeout"), end = program_clock_.now() + limit;
  if (worker_) worker_->prepare_close();
  if (coordination_) coordination_->cluster().prepare_close();
  services_->end_transfers();
  const bool are_answered = server_->finish(std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::nanoseconds(limit / answering_share)));
  if (coordination_) coordination_->close();
  const hosting::LocalWorker::Closed closed =
      worker_ ? worker_->close(std::max<std::int64_t>(end - program_clock_.now(), 0))
              : hosting::LocalWorker::Closed{.is_done = true};
  for (const std::string& error : closed.errors) tell(error);
  for (const std::string& rows : closed.undelivered) tell(rows);
  if (const Result<void> saved = quotas_->save(); !saved)
    tell(fmt::format("cannot save the latest tenant usage counters: {}", saved.error().message()));
  if (const std::string trouble = sign_in_->look_after(true); !trouble.empty()) tell(trouble);
  if (!are_answered) tell("some requests did not complete before shutdown. Hint: increase --drain-timeout");
  if (!closed.is_done) leave_programs();
  providers_->clear();
  probes_.reset();
  server_.reset();
  if (!is_deposed() || session_.interrupted)
    tell(closed.errors.empty() ? "stopped" : "stopped, with the errors above", telemetry::LogLevel::info);
  return closed.errors.empty() ? exit_fine : exit_failed;
}

/// Whatever is taken apart while they run would wait for them.
void ServerRun::leave_programs() {
  tell(
      "shutdown timed out for some pipelines, which will recover from an older checkpoint without losing accepted "
      "events. Hint: increase "
      "--drain-timeout");
  telemetry_->finish();
  session_.out.flush();
  std::_Exit(exit_failed);
}

void ServerRun::tell(std::string_view text, telemetry::LogLevel level) { telemetry_->log().write(level, "server", text); }

void ServerRun::tell_stop(const std::string& id, const Error& cause) {
  const std::shared_ptr<const tenancy::Program> program = directory_->program(id);
  telemetry_->log().write(
      telemetry::LogLevel::error, "programs",
      fmt::format("pipeline {} has stopped: {}", program ? program->name : id, cause.message()),
      {{"pipeline_id", id}, {"tenant_id", program ? std::string_view(program->tenant) : std::string_view()}});
}

}  // namespace varpulis::app
