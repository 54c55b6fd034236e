#include "sim/worker_process.h"

namespace varpulis::sim {
namespace {

/// Half of the workers have room for only a few alerts, so that their pipelines wait for the store.
hosting::AlertQueue::Limits random_alert_limits(World& world) {
  if (world.one_in(2)) return {};
  const auto bytes = static_cast<std::size_t>(world.about(1'000, 16'000));
  return {.pipeline_bytes = bytes, .total_bytes = bytes, .reserved_bytes = 1};
}

}  // namespace

WorkerProcess::WorkerProcess(Site& site, const std::string& machine, StateFolder& folder, std::string token)
    : site_(site),
      folder_(folder),
      process_(site.world, machine),
      endpoint_{.url = machine, .token = Secret(std::move(token))},
      ending_(process_.signal()),
      alerts_(process_, random_alert_limits(site.world)),
      connections_(site, process_),
      tasks_(site, process_, connections_, std::string(endpoint_.token.reveal())),
      gateway_(site, process_),
      disk_(disk_of(folder, process_)) {
  process_.spawn([this] { live(); });
}

void WorkerProcess::crash(bool loses_power) {
  if (process_.is_dead()) return;
  process_.die();
  loses_power ? lose_power(folder_, site_.world) : folder_.journal.end_process();
  stop();
}

void WorkerProcess::stop() {
  ends_ = true;
  ending_->raise();
}

void WorkerProcess::live() {
  while (!ends_ && !(open_folder() && start_agent())) ending_->wait(ns_per_s);
  while (!ends_) ending_->wait(ns_per_hour);
  if (agent_) {
    agent_->freeze();
    // A ghost has nothing to save, so nothing of it is to wait for a journal.
    if (process_.is_dead()) agent_->release();
    runner_->close(!process_.is_dead());
    agent_->leave();
    agent_->release();
  }
  alerts_.stop();
  crash(false);
}

Result<void> WorkerProcess::open_folder() {
  if (!journal_) {
    // Small files, so that a full disk is felt, and old ones are used again.
    Result<std::unique_ptr<journal::Journal>> opened =
        journal::Journal::open(*disk_, "journal", {.segment_bytes = 4096, .left_free_bytes = 4096, .now = nullptr});
    if (!opened && !process_.is_dead() && !folder_.is_full)
      site_.world.violate(fmt::format("{} cannot open its journal: {}", process_.machine(), opened.error().message()));
    VARPULIS_TRY(journal_, std::move(opened));
    runner_.emplace(Premises{.process = process_,
                             .folder = folder_,
                             .journal = *journal_,
                             .shared = shared_.emplace(*journal_),
                             .plans = site_.plans,
                             .leader_watch = leader_watch_,
                             .tasks = tasks_,
                             .has_idle_clock = site_.has_idle_clock,
                             .alerts = alerts_,
                             .lacks_memory = lacks_memory_});
  }
  auto store =
      store_over(site_.world, folder_.ledger, [this](bool writes) { return reach(folder_, process_, writes); });
  VARPULIS_TRY(ledger_, cluster::Ledger::open(std::move(store), {.machine = process_.machine(),
                                                                 .disk = std::string(endpoint_.token.reveal())}));
  return {};
}

Result<void> WorkerProcess::start_agent() {
  const cluster::Registration registration{
      .machine = process_.machine(), .endpoint = endpoint_, .disk = ledger_->contents().disk};
  VARPULIS_TRY(cluster::Welcome welcome,
               process_.awaited<cluster::Welcome>([&](const auto& done) { enrol(registration, done); }));
  parts_.emplace(cluster::WorkerParts{.runner = *runner_,
                                      .scheduler = process_,
                                      .link = connections_,
                                      .ledger = *ledger_,
                                      .storage = welcome.storage ? &connections_.storage() : nullptr,
                                      .process = process_.machine() + " " + std::string(endpoint_.token.reveal()),
                                      .tell = [this](std::string_view sentence) {
                                        if (!process_.is_dead()) site_.world.trace(process_.machine(), "{}", sentence);
                                      }});
  agent_.emplace(
      *parts_, static_cast<Uplink&>(*this),
      cluster::Agent::Options{
          .registration = registration,
          .welcome = std::move(welcome),
          .describe = [this](cluster::Report& report) { report.is_short = report.lacks_disk = folder_.is_full; },
          .leader_watch = leader_watch_});
  alerts_.start([this](const auto& batches, cluster::Done<void> done) { send_alerts(batches, std::move(done)); });
  agent_->start();
  return {};
}

/// `serve` gets the coordinator and a Done, whose answer comes back as bytes.
template <typename T, typename Serve>
void WorkerProcess::ask_coordinator(Serve serve, cluster::Done<T> done, std::int64_t timeout) {
  gateway_.ask<std::string>(
      [serve = std::move(serve)](Leader& leader, const cluster::Done<std::string>& reply) {
        serve(leader.coordinator(), [reply](const Result<T>& answer) {
          reply(answer ? Result<std::string>(cluster::wire_bytes(*answer)) : answer.error());
        });
      },
      [done = std::move(done)](const Result<std::string>& bytes) {
        done(bytes ? cluster::wire_value<T>(*bytes) : bytes.error());
      },
      timeout);
}

void WorkerProcess::enrol(const cluster::Registration& registration, cluster::Done<cluster::Welcome> done) {
  ask_coordinator<cluster::Welcome>(
      [registration](cluster::Coordinator& coordinator, const auto& reply) { coordinator.enrol(registration, reply); },
      std::move(done));
}

void WorkerProcess::report(const std::string& machine, const cluster::Report& report,
                           cluster::Done<std::vector<cluster::Share>> done) {
  using Shares = std::vector<cluster::Share>;
  ask_coordinator<Shares>(
      [machine, bytes = cluster::wire_bytes(report)](cluster::Coordinator& coordinator, const auto& reply) {
        const auto heard = coordinator.hear(
            machine, std::make_shared<const cluster::Report>(cluster::wire_value<cluster::Report>(bytes).value()));
        reply(heard ? Result<Shares>(Shares()) : heard.error());
      },
      std::move(done), Leader::report_interval);  // as in HttpUplink
}

void WorkerProcess::await_workload(const std::string& machine, const std::string& known,
                                   cluster::Done<std::optional<cluster::Workload>> done) {
  listens_to_ = gateway_.machine();
  ask_coordinator<std::optional<cluster::Workload>>(
      [machine, known](cluster::Coordinator& coordinator, const auto& reply) {
        coordinator.await_workload(machine, known, reply);
      },
      [this, done = std::move(done)](Result<std::optional<cluster::Workload>> workload) {
        listens_to_.clear();
        if (workload && *workload && site_.world.lacks(Rule::workers_respect_terms)) (*workload)->term = 0;
        if (workload && *workload && site_.world.lacks(Rule::failover_needs_stream)) {
          for (cluster::Task& task : (*workload)->tasks) task.is_replicated = false;
        }
        done(std::move(workload));
      });
}

/// The leader does what alerts::AlertStore::take() does.
void WorkerProcess::send_alerts(const std::vector<hosting::Alerts>& batches, cluster::Done<void> done) {
  const std::string bytes = cluster::wire_bytes(batches);
  const auto store = [&site = site_, bytes](Leader& leader, const cluster::Done<void>& reply) {
    alerts::AlertChange change{.date = leader.process().date(), .bytes_max = UINT32_MAX};
    for (hosting::Alerts& batch : cluster::wire_value<std::vector<hosting::Alerts>>(bytes).value()) {
      for (const hosting::Alert& each : batch.list)
        site.world.trace("alerts", "{} raises key {} at position {}, time {}", batch.program, each.key, each.position,
                         each.time);
      for (const hosting::AlertResolution& each : batch.resolutions)
        site.world.trace("alerts", "{} resolves key {} at position {}, time {}", batch.program, each.key, each.position,
                         each.time);
      batch.may_be_repeated = true;
      change.additions.push_back({.tenant = Site::only_tenant, .alerts = std::move(batch)});
    }
    reply(site.alerts.change(change));
  };
  gateway_.ask<void>(store, std::move(done), Network::default_timeout, bytes.size());
}

void WorkerProcess::serve(std::string_view name, std::string_view bytes, const cluster::Done<std::string>& reply) {
  if (!agent_ || !process_.touch(Edge::network)) return;
  const auto answer = [this, reply](std::string outcome) {
    if (process_.touch(Edge::network)) process_.post([reply, outcome = std::move(outcome)] { reply(outcome); });
  };
  if (tasks_.serve(name, bytes, answer)) return;
  if (name == cluster::PullCall::name) {
    cluster::serve_call<cluster::PullCall>(
        bytes, answer, [this](cluster::PullCall call, const auto& done) { agent_->pull(std::move(call), done); });
  } else if (name == cluster::ProbeCall::name) {
    cluster::serve_call<cluster::ProbeCall>(bytes, answer, [this](const cluster::ProbeCall& call, const auto& done) {
      // hosting::Host has a watch of its own for the disk.
      if (!folder_.is_full) agent_->note_probe(call);
      done(cluster::Nothing());
    });
  } else if (name == cluster::ForwardCall::name) {
    site_.world.count("calls forwarded by a worker");
    cluster::serve_call<cluster::ForwardCall>(bytes, answer, [this](cluster::ForwardCall call, const auto& done) {
      agent_->link().send(call.target, call.call, std::move(call.bytes), done);
    });
  } else {
    cluster::serve_call<cluster::TakeCall>(
        bytes, answer, [this](const cluster::TakeCall& call, const auto& done) { take(call, done); });
  }
}

/// As cluster::CallService, which needs all of a hosting::Worker.
void WorkerProcess::take(const cluster::TakeCall& call, const cluster::Done<cluster::TakeCall::Answer>& done) {
  const std::shared_ptr<ProgramRun> run = runner_->find(call.program);
  if (!agent_->takes_events(call.program) || !run)
    return done(Error(ErrorCode::unavailable, "it is on its way to another worker"));
  const auto answers = std::make_shared<cluster::TakeCall::Answer>(call.requests.size());
  const auto left = std::make_shared<std::size_t>(answers->size());
  const std::uint64_t generation = run->program().generation, before = site_.acknowledging[call.program];
  for (std::size_t i = 0; i < call.requests.size(); ++i) {
    run->take(call.requests[i], [=, this, program = call.program](Result<hosting::Taken> taken) {
      if (taken && !process_.is_dead()) {
        site_.acknowledging[program] = std::max(site_.acknowledging[program], generation);
        if (generation < before) {
          site_.world.violate(fmt::format("{} runs twice: generation {} acknowledges what came after {} had taken over",
                                          program, generation, before));
        }
      }
      (*answers)[i] = cluster::Outcome<hosting::Taken>::of(std::move(taken));
      if (--*left == 0) done(std::move(*answers));
    });
  }
}

}  // namespace varpulis::sim
