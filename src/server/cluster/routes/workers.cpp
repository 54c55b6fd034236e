// `/api/v1/cluster/workers`: the machines, and taking one out.
#include <nlohmann/json.hpp>

#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/list_answer.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

constexpr std::uint64_t drain_seconds_default = 300;
// About 30 years. A much longer timeout would overflow the deadline.
constexpr std::uint64_t drain_seconds_max = 1'000'000'000;
constexpr std::int64_t drain_look_interval = 50 * ns_per_ms;

std::vector<cluster::PlacementView> placed_on(const cluster::Coordinator& coordinator, const std::string& machine) {
  std::vector<cluster::PlacementView> own = coordinator.placements_at(machine);
  std::erase_if(own, [&machine](const cluster::PlacementView& each) { return each.record->machine != machine; });
  return own;
}

/// Empty: it is on its way, or will be.
hosting::Cause why_it_stays(const cluster::PlacementView& placement, const cluster::View& view) {
  const tenancy::Placement& record = *placement.record;
  if (!record.target.empty()) return {};
  if (record.has_files) return {"local_files", "it uses local files"};
  const cluster::MachineView* const owner = view.machine(record.machine);
  if (owner != nullptr && owner->is_silent && !record.can_fail_over()) return cluster::trouble_of(placement, owner);
  const std::optional<Error> lack = cluster::lack_of_machines(view, record.is_replicated, owner);
  return lack ? hosting::Cause{"no_worker", lack->message()} : hosting::Cause();
}

hosting::Cause worker_trouble(const cluster::MachineView& machine, bool has_stream) {
  if (!machine.is_silent && machine.lacks_disk()) return {"disk_full", "the worker's disk is full"};
  if (!machine.is_silent && has_stream && machine.is_cut_off)
    return {"jetstream_unavailable", "the worker cannot reach JetStream"};
  if (machine.path.is_forwarded)
    return {"worker_relayed", "the leader can reach this worker only through another worker"};
  if (!machine.path.is_interrupted) return {};
  return {"worker_unreachable", fmt::format("the leader cannot reach {}. Hint: check that the worker is running and "
                                            "that its --advertise-address is correct",
                                            machine.record->address)};
}

void await_drained(Services& services, const Call& call, std::size_t before, std::int64_t end) {
  cluster::Coordinator& coordinator = services.cluster->coordinator();
  const std::string& id = call.parameters.front();
  for (;; coordinator.scheduler().pause(drain_look_interval)) {
    const cluster::View view = coordinator.machines();
    const std::vector<cluster::PlacementView> left = placed_on(coordinator, id);
    const bool is_stuck =
        std::ranges::none_of(left, [&view](const auto& each) { return why_it_stays(each, view).empty(); });
    std::vector<cluster::Migration> own = coordinator.migrations().all();
    std::erase_if(own, [&id](const cluster::Migration& each) { return each.source != id; });
    const bool is_settled = is_stuck && std::ranges::all_of(own, &cluster::Migration::is_over);
    if (!is_settled && services.clock.now() < end && !services.cluster->ends_soon()) continue;
    JsonList staying;
    for (const cluster::PlacementView& each : left) {
      const hosting::Cause why = why_it_stays(each, view);
      JsonObject entry = JsonObject().set("pipeline_name", each.program->name);
      if (why.empty()) entry.set("reason", each.trouble.empty() ? "the pipeline has not migrated yet" : each.trouble);
      staying.add(add_cause(entry, why, "reason").set("moves", why.empty()));
    }
    JsonObject text;
    text.set("worker_id", id)
        .set("pipelines_migrated", before - std::min(before, left.size()))
        .set("status", left.empty() ? "drained" : "draining");
    return call.answer(200, text.set("pipelines_left", staying));
  }
}

}  // namespace

void refuse_unknown_worker(const Call& call, std::string_view id) {
  call.refuse(404, "worker_not_found",
              fmt::format("Worker not found: {}. Hint: `varpulis cluster status` lists the workers", id));
}

JsonObject worker_json(Cluster& cluster, const cluster::MachineView& machine) {
  const tenancy::Machine& record = *machine.record;
  JsonList names;
  std::size_t running = 0;
  for (const cluster::PlacementView& each : placed_on(cluster.coordinator(), record.id)) {
    names.add(each.program->name);
    running += each.runs() && !machine.is_silent ? 1U : 0U;
  }
  JsonObject text;
  text.set("id", record.id)
      .set("address", record.address)
      .set("status", status_word(machine))
      .set("pipelines_running", running);
  text.set("max_pipelines", record.programs_max).set("cpu_cores", record.cores).set("assigned_pipelines", names);
  text.set("events_processed", events_of(machine)).set("seconds_since_heartbeat", machine.silence / ns_per_s);
  text.set("version", record.release).set("labels", record.labels).set("registered_at", date_text(record.created_at));
  const bool has_stream = cluster.engine().has_value();
  const hosting::Cause trouble = worker_trouble(machine, has_stream), why_none = machine.refusal(has_stream);
  if (!trouble.empty()) text.set("trouble", trouble.message);
  return add_cause(text.set("takes_no_pipelines", why_none.message), trouble.empty() ? why_none : trouble);
}

void list_workers(Services& services, const CallPtr& call) {
  answer_list(*call, "workers", services.cluster->coordinator().machines().machines,
              [&](const cluster::MachineView& each) { return worker_json(*services.cluster, each); });
}

void show_worker(Services& services, const CallPtr& call) {
  const cluster::View view = services.cluster->coordinator().machines();
  const cluster::MachineView* const machine = view.machine(call->parameters.front());
  if (machine == nullptr) return refuse_unknown_worker(*call, call->parameters.front());
  const std::map<std::string, std::string> groups = groups_by_program(*services.cluster);
  JsonList pipelines;
  std::uint64_t outputs = 0, errors = 0;
  for (const cluster::PlacementView& each : placed_on(services.cluster->coordinator(), machine->id())) {
    const tenancy::Program& program = *each.program;
    const hosting::Status status = cluster::status_of(each, machine);
    outputs += status.outputs;
    errors += status.bad_records;
    JsonObject text;
    text.set("pipeline_id", program.id)
        .set("pipeline_name", program.name)
        .set("group_id", groups.contains(program.id) ? groups.at(program.id) : "-");
    pipelines.add(
        text.set("status", program_status(services, program)).set("started_at", date_text(program.created_at)));
  }
  const auto& types = services.cluster->parts().compiler.catalog().connectors();
  JsonObject text = worker_json(*services.cluster, *machine);
  text.set("last_heartbeat", date_text(services.clock.date() - machine->silence)).set("pipelines", pipelines);
  text.set("capabilities", JsonObject()
                               .set("max_pipelines", machine->record->programs_max)
                               .set("cpu_cores", machine->record->cores)
                               .set("supported_connectors", JsonList::of(types, &catalog::ConnectorDescriptor::name)));
  text.set(
      "metrics_snapshot",
      JsonObject().set("events_processed", events_of(*machine)).set("events_emitted", outputs).set("errors", errors));
  call->answer(200, text);
}

void forget_worker(Services& services, const CallPtr& call) {
  const Result<void> forgotten = services.cluster->coordinator().forget(call->parameters.front());
  if (forgotten) call->answer(200, R"({"deleted": true})");
  else if (forgotten.error().code() == ErrorCode::not_found) refuse_unknown_worker(*call, call->parameters.front());
  else if (forgotten.error().code() == ErrorCode::already_exists)
    call->refuse(409, "worker_in_use", forgotten.error().message());
  else call->refuse(forgotten.error());
}

void drain_worker(Services& services, const CallPtr& call) {
  cluster::Coordinator& coordinator = services.cluster->coordinator();
  const std::string& id = call->parameters.front();
  const cluster::View view = coordinator.machines();
  if (view.machine(id) == nullptr) return refuse_unknown_worker(*call, id);
  const auto seconds = static_cast<std::int64_t>(
      std::min(count_member(json_in(call->body), "timeout_secs", drain_seconds_default), drain_seconds_max));
  coordinator.change(
      tenancy::DrainMachine{.id = id}, [&services, call, before = placed_on(coordinator, id).size(),
                                        end = services.clock.now() + seconds * ns_per_s](const Result<void>& written) {
        if (!written) return call->refuse(written.error());
        answer_later(services, call, [&services, call, before, end] { await_drained(services, *call, before, end); });
      });
}

void rescale(Services& services, const CallPtr& call) {
  const std::size_t wanted = count_member(json_in(call->body), "target_workers", 0);
  if (wanted == 0) return call->refuse(400, "invalid_request", "`target_workers` must be at least 1, got 0");
  std::vector<cluster::MachineView> ready = services.cluster->coordinator().machines().machines;
  std::erase_if(ready, [](const cluster::MachineView& each) { return status_word(each) != "ready"; });
  std::ranges::stable_sort(ready, std::greater(), &cluster::MachineView::programs);
  std::vector<std::string_view> drained;
  std::size_t moves = 0;
  for (std::size_t i = wanted; i < ready.size(); ++i) {
    if (const Result<void> written = services.directory.apply_and_wait(tenancy::DrainMachine{.id = ready[i].id()});
        !written)
      return call->refuse(written.error());
    drained.emplace_back(ready[i].id());
    moves += ready[i].programs;
  }
  const std::string message =
      wanted > ready.size()
          ? fmt::format("start {} more with `varpulis server --coordinator URL`, then run `varpulis cluster rebalance`",
                        wanted - ready.size())
      : wanted < ready.size() ? fmt::format("draining: {}", fmt::join(drained, ", "))
                              : "the requested number of workers is already ready";
  JsonObject text;
  text.set("action", wanted > ready.size()   ? "scale_up"
                     : wanted < ready.size() ? "scale_down"
                                             : "none")
      .set("previous_workers", ready.size());
  call->answer(200, text.set("target_workers", wanted).set("migrations", moves).set("message", message));
}

/// The machine restarts its processes, as the release that is installed there.
void restart_worker(Services& services, const CallPtr& call) {
  const std::string& id = call->parameters.front();
  const cluster::View view = services.cluster->coordinator().machines();
  const cluster::MachineView* const machine = view.machine(id);
  if (machine == nullptr) return refuse_unknown_worker(*call, id);
  if (machine->is_silent || !machine->report)
    return call->refuse(
        503, "unavailable",
        fmt::format("worker {} is not sending heartbeats and cannot be restarted remotely. Hint: start it on "
                    "its node",
                    id));
  const cluster::RestartCall asked{.is_dry_run = member(json_in(call->body), "dry_run") == true};
  services.cluster->coordinator().link().call(
      machine->endpoint, asked, [call, id, asked](const Result<cluster::Nothing>& answer) {
        if (answer) call->answer(202, JsonObject().set("worker_id", id).set("restarts", !asked.is_dry_run));
        else if (answer.error().code() == ErrorCode::unsupported)
          call->refuse(409, "not_watched", answer.error().message());
        else call->refuse(503, "unavailable", answer.error().message());
      });
}

}  // namespace varpulis::server
