#include "sim/fleet/machines.h"

namespace varpulis::sim {
namespace {

constexpr std::int64_t fleet_report_interval = 5 * ns_per_s, fleet_patience = 10 * ns_per_s,
                       fleet_lease_time = 10 * ns_per_s;

cluster::EtcdStoreOptions store_of(cluster::EtcdStoreOptions options, const std::string& machine) {
  options.process = machine;
  return options;
}

void mark_running(cluster::TaskReport& task) {
  static const auto streams =
      std::make_shared<const std::vector<std::string>>(std::vector<std::string>{"Hot", "Alarm"});
  task.phase = cluster::TaskReport::Phase::open;
  task.status = hosting::Status{.state = hosting::Status::State::running, .events = 1'000'000, .streams = streams};
  task.recovery = hosting::Recovery();
}

}  // namespace

FleetCoordinator::FleetCoordinator(FleetSite& site, const std::string& machine)
    : site_(site),
      process_(site.world, machine, true),
      scheduler_(process_, site.processor_time),
      candidate_(scheduler_, site.keys.connect(process_),
                 {.name = machine,
                  .lease_time = fleet_lease_time,
                  .store = store_of(site.store, machine),
                  .lead = [this](cluster::OpenedStore opened) { lead(std::move(opened)); }}) {}

void FleetCoordinator::crash() {
  process_.die();
  candidate_.stop([] {});
}

void FleetCoordinator::lead(cluster::OpenedStore opened) {
  site_.elected_at = site_.world.timeline().now();
  Result<tenancy::Contents> contents = opened.store->read();
  if (!contents) return;
  auto directory =
      std::make_unique<StoredDirectory>(scheduler_, std::move(opened.store), std::move(*contents), nullptr);
  // No caller is answered before the time for all of that has passed.
  scheduler_.pause(0);
  Term& term = *terms_.emplace_back(std::make_unique<Term>(
      std::move(directory), scheduler_,
      cluster::Coordinator::Options{.welcome = {.cluster = "fleet", .report_interval = fleet_report_interval},
                                    .tell = [](bool /*is_trouble*/, const std::string& /*sentence*/) {},
                                    .term = opened.term}));
  term.coordinator.start([this] { site_.rounds.push_back(scheduler_.take_spent()); });
  site_.leader = this;
  candidate_.wait_for_end(opened.term);
  term.coordinator.stop();
}

FleetWorker::FleetWorker(FleetSite& site, cluster::Registration registration)
    : site_(site),
      registration_(std::move(registration)),
      process_(site.world, registration_.machine, true),
      report_{.token = registration_.endpoint.token, .reaches_stream = true} {
  process_.after(static_cast<std::int64_t>(site.world.below(fleet_report_interval)), [this] {
    tick();
    listen();
  });
}

template <typename T>
void FleetWorker::ask(std::int64_t patience, std::function<void(FleetCoordinator&, const cluster::Done<T>&)> serve,
                      cluster::Done<T> done) {
  FleetCoordinator* const to = site_.leader;
  site_.network.ask<T>(
      {.from = process_, .to = to == nullptr ? nullptr : &to->process(), .patience = patience},
      [to, serve = std::move(serve)](const cluster::Done<T>& reply) {
        serve(*to, [to, reply](Result<T> answer) {
          to->scheduler().when_paid([reply, answer = std::move(answer)] { reply(answer); });
        });
      },
      [this, done = std::move(done)](Result<T> answer) {
        if (!process_.is_dead()) done(std::move(answer));
      });
}

void FleetWorker::tick() {
  if (process_.is_dead()) return;
  std::size_t started = 0;
  for (auto task = report_.tasks.begin(); is_starting_ && task != report_.tasks.end(); ++task) {
    if (task->status || started == starts_per_second) continue;
    mark_running(*task);
    ++started;
  }
  is_starting_ = started > 0;
  has_news_ = has_news_ || started > 0;
  if (has_news_ || process_.now() + ns_per_s / 2 >= report_due_) send_report();
  process_.after(ns_per_s, [this] { tick(); });
}

void FleetWorker::send_report() {
  if (std::exchange(is_reporting_, true)) return;
  has_news_ = false;
  report_due_ = process_.now() + fleet_report_interval;
  ++report_.sequence;
  ask<void>(
      fleet_report_interval,
      [this](FleetCoordinator& leader, const auto& reply) {
        const auto copy = std::make_shared<const cluster::Report>(report_);
        const std::int64_t begun = site_.processor_time();
        const auto heard = leader.coordinator().hear(registration_.machine, copy);
        site_.hearing_time += site_.processor_time() - begun;
        ++site_.reports;
        reply(heard ? Result<void>() : heard.error());
      },
      [this](const Result<void>& heard) {
        has_news_ = has_news_ || !heard;
        if (!heard && heard.error().code() == ErrorCode::not_found) enrol();
        else is_reporting_ = false;
      });
}

void FleetWorker::enrol() {
  ask<cluster::Welcome>(
      fleet_patience,
      [this](FleetCoordinator& leader, const auto& reply) { leader.coordinator().enrol(registration_, reply); },
      [this](const Result<cluster::Welcome>& welcome) {
        is_reporting_ = false;
        if (welcome) send_report();
      });
}

void FleetWorker::listen() {
  // By a pointer, since the network copies what it carries.
  using News = std::shared_ptr<const cluster::Workload>;
  const auto serve = [this](FleetCoordinator& leader, const cluster::Done<News>& reply) {
    leader.coordinator().await_workload(registration_.machine, known_,
                                        [this, reply](Result<std::optional<cluster::Workload>> workload) {
                                          if (!workload || !*workload)
                                            return reply(workload ? Result<News>(News()) : workload.error());
                                          ++site_.workloads;
                                          site_.workload_bytes += cluster::wire_bytes(**workload).size();
                                          reply(std::make_shared<const cluster::Workload>(std::move(**workload)));
                                        });
  };
  ask<News>(fleet_report_interval + fleet_patience, serve, [this](const Result<News>& news) {
    if (news && *news) take(**news);
    process_.after(news ? 0 : ns_per_s, [this] { listen(); });
  });
}

void FleetWorker::take(const cluster::Workload& workload) {
  std::map<std::uint32_t, cluster::TaskReport*> held;
  for (cluster::TaskReport& task : report_.tasks) held.emplace(task.number, &task);
  std::vector<cluster::TaskReport> tasks;
  tasks.reserve(workload.tasks.size());
  for (const cluster::Task& task : workload.tasks) {
    if (const auto found = held.find(task.number); found != held.end()) {
      tasks.push_back(std::move(*found->second));
      continue;
    }
    tasks.push_back({.state = task.state,
                     .generation = task.generation,
                     .number = task.number,
                     .phase = cluster::TaskReport::Phase::opening});
    if (known_.empty()) mark_running(tasks.back());
    ++site_.tasks_given;
    has_news_ = is_starting_ = true;
  }
  report_.tasks = std::move(tasks);
  known_ = workload.version;
  term_ = workload.term;
}

}  // namespace varpulis::sim
