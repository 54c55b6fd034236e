#include "live/backfill_plan.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "client/start_time.h"
#include "live/input_spec.h"
#include "live/merge_policy.h"
#include "plan/state_conversions.h"
#include "plan/state_parts.h"

namespace varpulis::live {
namespace {

bool keeps_state(const plan::Stage& stage) {
  return std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->state_bound() != "none"; });
}

/// EventTime::min(): no window of the stage has grown.
EventTime missing_from_grown_windows(const plan::Stage& stage, const plan::StateMatch& match,
                                     std::span<const state::BlobName> stored, EventTime clock) {
  EventTime until = EventTime::min();
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    const auto part = std::ranges::find_if(stored, [&](const state::BlobName& name) {
      return name.stream == stage.name && name.part == match.operators[stage.rank][op];
    });
    const auto conversion = part == stored.end() ? std::nullopt : plan::conversion_of(*part, *stage.operators[op].spec);
    if (!conversion || !conversion->missing_until) continue;
    until = std::max(until, clock == EventTime::min() ? EventTime::max() : conversion->missing_until(clock));
  }
  return until;
}

const plan::Stage& stage_named(const plan::Plan& plan, std::string_view stream) {
  return *std::ranges::find(plan.stages, stream, &plan::Stage::name);
}

/// Keeps the ranks of the other stages valid, and never gets a row.
plan::Stage unused_stage(const plan::Stage& stage) {
  const std::string type = "(unused)";
  plan::Stage unused;
  unused.name = stage.name;
  unused.rank = stage.rank;
  unused.depth = stage.depth;
  unused.declaration = stage.declaration;
  unused.inputs.push_back({.type = type, .filter = nullptr});
  unused.raw_types = unused.input_types = {type};
  return unused;
}

bool can_read_history(const InputSpec& input) {
  return input.type->sources->offset_after != nullptr && input.can_rewind();
}

/// The connectors that may deliver the events of a target.
Result<std::vector<std::string>> history_connectors(const plan::Plan& plan, const plan::Stage& stage,
                                                    std::span<const InputSpec> inputs) {
  std::vector<std::string> names;
  for (const sema::BoundSource& source : plan.sources) {
    const bool is_declared = std::ranges::binary_search(stage.raw_types, source.event);
    const auto may_deliver = [&](const std::string& type) { return may_come_from_any_split(plan, source, type); };
    if (can_read_history(*find_input(inputs, source.connector))) {
      if (is_declared || std::ranges::any_of(stage.input_types, may_deliver)) names.push_back(source.connector);
    } else if (is_declared) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("cannot backfill stream {}: connector {} ({}) cannot read its {} events again. Hint: "
                               "only Kafka and JetStream without `durable` can; add this stream in a separate "
                               "deployment without a backfill",
                               stage.name, source.connector, source.type, source.event));
    }
  }
  if (!names.empty()) return names;
  return Error(ErrorCode::invalid_argument,
               fmt::format("cannot backfill stream {}: it reads no Kafka or JetStream source. Hint: add this stream "
                           "in a separate deployment without a backfill",
                           stage.name));
}

void start_at(sema::BoundSource& source, EventTime from) {
  // A backfill that gave up on a slow split would be incomplete.
  constexpr std::uint64_t wait_max = 365 * ns_per_day;
  std::erase_if(source.parameters,
                [](const auto& each) { return each.first == client::start_time_setting || each.first == "max_wait"; });
  source.parameters.emplace_back(client::start_time_setting, data::Value::timestamp(from));
  source.parameters.emplace_back("max_wait", data::Value::duration(wait_max));
  source.parameters.emplace_back(client::history_setting, data::Value::text("true"));
}

}  // namespace

Result<std::vector<BackfillTarget>> backfill_targets(const plan::Plan* running, EventTime clock, const plan::Plan& next,
                                                     std::span<const std::string> named) {
  using Fate = plan::StreamChange::Fate;
  for (const std::string& name : named) {
    if (std::ranges::count(next.stages, name, &plan::Stage::name) == 0)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the program has no stream `{}`. Hint: check the names in `streams`", name));
  }
  const auto stored = running != nullptr ? plan::state_parts(*running) : std::vector<state::BlobName>();
  const plan::StateMatch match = plan::match_state(stored, next);
  std::vector<BackfillTarget> targets;
  for (const plan::Stage& stage : next.stages) {
    if (!keeps_state(stage)) continue;
    const Fate fate = match.changes[stage.declaration].fate;
    const EventTime missing =
        fate == Fate::goes_on ? missing_from_grown_windows(stage, match, stored, clock) : EventTime::min();
    if (missing != EventTime::min()) targets.push_back({.stream = stage.name, .missing_until = missing});
    else if (fate == Fate::is_new || fate == Fate::begins_anew || std::ranges::count(named, stage.name) > 0)
      targets.push_back({.stream = stage.name});
  }
  return targets;
}

Result<std::shared_ptr<const plan::Plan>> backfill_plan(const plan::Plan& next, std::span<const BackfillTarget> targets,
                                                        EventTime from, const catalog::Catalog& catalog) {
  VARPULIS_TRY(const std::vector<InputSpec> inputs, input_specs(next, catalog, false));
  std::vector<bool> is_needed(next.stages.size(), false);
  std::set<std::string> connectors;
  for (const BackfillTarget& target : targets) {
    const plan::Stage& stage = stage_named(next, target.stream);
    is_needed[stage.rank] = true;
    VARPULIS_TRY(const std::vector<std::string> names, history_connectors(next, stage, inputs));
    connectors.insert(names.begin(), names.end());
    for (const std::uint32_t rank : stage.needed) {
      is_needed[rank] = true;
      const plan::Stage& each = next.stages[rank];
      if (!each.is_table || std::ranges::count(next.timers, rank, &plan::Timer::stage) > 0) continue;
      VARPULIS_TRY(const std::vector<std::string> of_table, history_connectors(next, each, inputs));
      connectors.insert(of_table.begin(), of_table.end());
    }
  }
  auto own = std::make_shared<plan::Plan>(next);
  for (plan::Stage& stage : own->stages) {
    if (!is_needed[stage.rank]) stage = unused_stage(stage);
  }
  for (plan::Component& component : own->components)
    std::erase_if(component.tables, [&](std::uint32_t rank) { return !is_needed[rank]; });
  for (plan::DeclaredTable& table : own->tables) {
    if (table.stage && !is_needed[*table.stage]) table.stage.reset();
  }
  std::erase_if(own->sources, [&](const sema::BoundSource& source) { return !connectors.contains(source.connector); });
  for (sema::BoundSource& source : own->sources) start_at(source, from);
  return std::shared_ptr<const plan::Plan>(std::move(own));
}

std::string type_without_history(const plan::Plan& plan, std::string_view stream,
                                 std::span<const std::string> occurred) {
  for (const std::string& type : stage_named(plan, stream).input_types) {
    if (std::ranges::count(occurred, type) == 0 && may_come_from_any_split(plan, plan.sources.front(), type))
      return type;
  }
  return {};
}

}  // namespace varpulis::live
