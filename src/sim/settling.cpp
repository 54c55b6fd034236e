// The end of a run: the faults stop, and the cluster has to come to rest by itself.
#include "sim/simulation.h"
#include "sim/verdict.h"

namespace varpulis::sim {
namespace {

constexpr std::int64_t look_interval = 250 * ns_per_ms;
/// Two failures in a row may each take a minute to be noticed.
constexpr std::int64_t settling_time = 3 * ns_per_minute;

}  // namespace

Outcome Simulation::finish() {
  end_faults();
  // The events behind the faults show what the state has kept.
  bool has_settled = settle();
  for (const std::string& program : programs_) clients_.send({.program = program, .requests = 3});
  has_settled = has_settled && settle();
  for (const std::string& program : programs_) {
    const Record record{.sent = clients_.sent_to(program),
                        .rows = receiver_of(program).rows,
                        .others = others_,
                        .alerts = stored_alerts(program),
                        .letters = dead_letters(program)};
    if (const std::string wrong = verdict_on(record); !wrong.empty())
      world().violate(fmt::format("{}: {}", program, wrong));
    world().count("rows compared", record.rows.size());
    world().count("alerts compared", record.alerts.size());
    world().count("dead letters compared", record.letters.size());
  }
  if (shop_) check_shop();
  else if (has_settled && world().one_in(4)) remove_programs();
  end_processes();
  return {.violations = world().violations(), .counts = world().counts(), .trace = world().traced()};
}

void Simulation::end_faults() {
  world().trace("operator", "all faults end");
  is_settling_ = true;
  site_.network.mend_all();
  site_.stream.set_room(true);
  set_stream_nearly_full(false);
  for (const std::string& program : programs_) receiver_of(program).is_down = false;
  std::vector<std::string> machines = workers_;
  machines.insert(machines.end(), coordinators().begin(), coordinators().end());
  if (site_.etcd) {
    site_.etcd->keys.set_majority(true);
    site_.etcd->keys.set_doubt(0);
  }
  for (const std::string& machine : machines) {
    process_of(machine).remove_trap();
    process_of(machine).go_on();
    if (folders_.contains(machine)) set_disk_full(machine, false);
    if (folders_.contains(machine) && site_.workers.at(machine)->lacks_memory()) crash(machine, false);
    start(machine);
  }
  // Behind what operators have asked for before.
  run_for(look_interval);
  for (const std::string& worker : workers_) insist(tenancy::DrainMachine{.id = worker, .is_draining = false});
  for (const std::string& program : programs_)
    insist(tenancy::ChangeProgram{.id = program, .name = {}, .source = {}, .is_stopped = false, .reason = {}});
}

std::string Simulation::unrest_of(const std::string& program) const {
  if (!site_.leader->leads()) return "no coordinator leads";
  const std::optional<cluster::Located> located = site_.leader->coordinator().locate(program);
  const tenancy::Placement& record = *located->placement.record;
  if (!record.target.empty()) return "its move does not end";
  if (!located->placement.runs() || !runs_on(program, record.machine))
    return "it does not run again: " + cluster::trouble_of(located->placement, located->owner()).message;
  const hosting::Assignment& running = site_.workers.at(record.machine)->runner()->find(program)->program();
  if (running.generation != record.generation) return "an older generation runs";
  if (running.source != located->placement.program->source) return "another version runs than is stored";
  for (const auto& [machine, worker] : site_.workers) {
    if (worker->has_queued_alerts()) return fmt::format("the alerts of {} are not acknowledged", machine);
    if (machine == record.machine) continue;
    if (runs_on(program, machine)) return "it runs on two machines";
    if (worker->ledger() == nullptr || worker->ledger()->contents().programs.contains(program) ||
        folders_.at(machine).checkpoints.contains(program))
      return fmt::format("{} keeps a copy of its state", machine);
  }
  // Rows that were held while the sink was down leave with its next attempt.
  return site_.workers.at(record.machine)->runner()->find(program)->holds_rows() ? "its rows do not leave" : "";
}

bool Simulation::settle() {
  std::string unrest;
  for (std::int64_t time = 0; time < settling_time; time += look_interval) {
    run_for(look_interval);
    unrest = clients_.are_done() ? "" : "events are not acknowledged";
    for (const std::string& program : programs_) {
      if (const std::string own = unrest_of(program); !own.empty()) unrest = fmt::format("{}: {}", program, own);
    }
    if (unrest.empty()) return true;
  }
  world().violate(unrest);
  return false;
}

std::vector<std::string> Simulation::stored_alerts(const std::string& program) {
  alerts::AlertQuery query;
  query.program = program;
  query.alerts_max = SIZE_MAX;
  std::vector<std::string> described;
  for (const alerts::StoredAlert& each : site_.alerts.search(Site::only_tenant, query).value().page.alerts) {
    const std::string message = each.alert.summary.substr(each.alert.summary.find("event "));
    described.push_back(fmt::format("{}, {}", message.substr(0, message.find('"')), alerts::name(each.state())));
  }
  return described;
}

std::vector<std::string> Simulation::dead_letters(const std::string& program) {
  std::vector<std::string> records;
  const auto folder = folders_.find(placement_of(program)->machine);
  if (folder == folders_.end()) return records;
  for (const std::string_view line : letters::lines_of(folder->second.letters[program].text))
    records.push_back(letters::letter_of(line).record);
  return records;
}

void Simulation::check_shop() {
  shop_->close();
  if (!run_until([this] { return shop_->is_closed(); })) return world().violate("orders are not acknowledged");
  const std::vector<std::string> expected = shop_->expected_rows();
  const std::vector<std::string>& rows = receiver_of(Shop::program).rows;
  run_until([&] { return !rows.empty() && rows.back() == expected.back(); });
  world().count("absence alerts compared", rows.size());
  const auto [found, wanted] = std::ranges::mismatch(rows, expected);
  if (found != rows.end()) world().violate("false absence alert " + *found);
  else if (wanted != expected.end()) world().violate("missing absence alert " + *wanted);
}

void Simulation::remove_programs() {
  // A worker may still wait for a request that was lost. One that is silent at the removal can leave a checkpoint in
  // the store, which nothing takes away.
  run_for(3 * Leader::timeout);
  std::vector<std::string> states;
  for (const std::string& program : programs_) {
    states.push_back(placement_of(program)->id);
    insist(tenancy::RemoveProgram{.id = program});
  }
  const auto is_stored = [this](const std::string& state) {
    return site_.directory.placements.find(state) || !site_.checkpoints[state].bytes.empty() ||
           site_.stream.messages_of(cluster::entries_subject(state)) > 0;
  };
  const auto keeps = [this](const std::string& worker) {
    return !site_.workers.at(worker)->ledger()->contents().programs.empty() || !folders_.at(worker).checkpoints.empty();
  };
  for (std::int64_t time = 0; time < settling_time; time += look_interval) {
    run_for(look_interval);
    if (std::ranges::none_of(states, is_stored) && std::ranges::none_of(workers_, keeps))
      return world().count("programs removed", states.size());
  }
  world().violate("something is left of a program that was removed");
}

void Simulation::end_processes() {
  clients_.process().die();
  for (const auto& [machine, coordinator] : site_.coordinators) coordinator->crash();
  for (const auto& [machine, worker] : site_.workers) worker->crash(false);
  if (!run_until([this] { return world().timeline().fibers() == 0; })) world().violate("a thread never ends");
}

}  // namespace varpulis::sim
