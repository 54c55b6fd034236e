#include <algorithm>

#include "catalog/equalities.h"
#include "catalog/longest_wait.h"
#include "catalog/notice.h"
#include "data/any_case.h"
#include "data/compare.h"
#include "data/duration_text.h"
#include "data/member_paths.h"
#include "plan/division.h"
#include "plan/partitioning.h"
#include "plan/shown_operator.h"
#include "plan/waits.h"

namespace varpulis::plan {
namespace {

std::string inputs_text(const Stage& stage) {
  std::string text;
  for (const Input& input : stage.inputs) {
    if (!text.empty()) text += ", ";
    text += input.type;
    if (input.filter) text += fmt::format(" where {}", input.filter->text());
  }
  return stage.is_merge ? fmt::format("merge({})", text) : text;
}

/// The stages that read what this one produces.
std::string consumers_text(const Plan& plan, const Stage& stage) {
  std::string text;
  for (const Stage& consumer : plan.stages) {
    const bool reads =
        std::ranges::binary_search(consumer.upstream, stage.rank) &&
        std::ranges::any_of(consumer.inputs, [&](const Input& input) {
          return input.type == stage.name || std::ranges::find(stage.routes, input.type) != stage.routes.end();
        });
    if (!reads && !std::ranges::binary_search(consumer.tables, stage.rank)) continue;
    if (!text.empty()) text += ", ";
    text += consumer.name;
  }
  return text;
}

std::string fields_text(const data::Projection::Type& type) {
  if (type.everything) return "all fields";
  std::vector<std::string> read;
  for (const std::string& field : type.fields) {
    if (data::is_member_path(field) || data::is_any_case(field)) continue;
    const std::string unread = catalog::Notice{.kind = catalog::Notice::Kind::unread, .field = field, .stream = {}}.as_field();
    if (!catalog::Notice::is_notice(field) && !type.wants(unread)) read.push_back(field);
  }
  return read.empty() ? "no field" : fmt::format("{}", fmt::join(read, ", "));
}

std::string names_of(const Plan& plan, const Component& component) {
  std::string text;
  for (const std::uint32_t rank : component.stages) text += fmt::format("{}{}", text.empty() ? "" : ", ", plan.stages[rank].name);
  return text;
}

/// How the rows of connected streams are divided among threads.
std::string division_text(const Plan& plan, const Division& division) {
  if (!division.possible) return fmt::format("not partitioned: {}", division.obstacle.reason);
  const std::string keys = input_keys_text(plan, division.keys);
  const std::string most = division.shards_max ? fmt::format(", across at most {} workers", *division.shards_max) : "";
  std::string copies;
  for (const std::uint32_t rank : division.copied)
    copies += (copies.empty() ? "; copied to each: " : ", ") + plan.stages[rank].name;
  return (keys.empty() ? "partitioned row by row" : "partitioned by key: " + keys) + most + copies;
}

std::string wait_text(std::uint64_t ns) {
  if (ns == catalog::unbounded_wait) return "without limit";
  return ns == 0 ? "until time passes the result's timestamp" : data::whole_duration(ns);
}

/// Which streams share a timeline, and what is done in parallel.
std::string execution_text(const Plan& plan) {
  std::string text;
  for (const Component& component : plan.components) {
    if (component.stepped) {
      text += fmt::format("shared timeline: {} (they run in batches, with their events and deadlines in one order)\n",
                          names_of(plan, component));
    }
  }
  if (plan.components.size() > 1) {
    const std::size_t busy = workers_kept_busy(plan);
    text += fmt::format(
        "with --workers, {} groups of streams run in parallel, and{} so do the shards of a partitioned group\n",
        plan.components.size(), busy > 1 ? fmt::format(" with more than {} workers", busy) : "");
  } else if (!plan.components.empty()) {
    text += "with --workers, the shards of partitioned streams run in parallel\n";
  }
  for (const Component& component : plan.components) {
    text += fmt::format("  {}: {}\n", names_of(plan, component), division_text(plan, component.division));
  }
  return text.empty() ? text : "\n" + text;
}

std::string scans_text(const catalog::PatternDescription& pattern) {
  std::string text;
  for (const catalog::ScanningItem& item : catalog::scanning_items(pattern)) {
    const auto line = [](const auto& of) { return fmt::format("{} where {}", of.type, of.condition.text); };
    text += fmt::format("    no index: {} is tested against every partial match\n",
                        item.is_negation ? line(pattern.negations[item.number]) : line(pattern.steps[item.number]));
  }
  return text;
}

}  // namespace

std::vector<FormerOperator> operators_of_release_0_1(const Stage& stage) {
  std::vector<FormerOperator> former;
  bool lacks_reorder = stage.settings.event_time.has_value();
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    if (stage.operators[op].name == added_reorder_name) continue;
    const catalog::OperatorFlags flags = stage.operators[op].spec->flags();
    if (flags.sorts_by != catalog::SortKey::none) lacks_reorder = false;
    if (flags.needs_order && std::exchange(lacks_reorder, false))
      former.push_back({.spec = stage.settings.event_time->reorder.get()});
    former.push_back({.spec = stage.operators[op].spec.get(), .op = op});
  }
  return former;
}

std::string hash_of_release_0_1(const Plan& plan) {
  std::string text;
  for (const Stage& stage : plan.stages) {
    text += fmt::format("{}={}", stage.name, inputs_text(stage));
    for (const FormerOperator& each : operators_of_release_0_1(stage))
      text += "." + data::with_durations_cut(each.spec->describe());
    text += fmt::format(";{};{}\n", stage.outputs_final, fmt::join(stage.routes, ","));
  }
  for (const catalog::Globals::Entry& entry : plan.globals.entries) text += fmt::format("{}\n", entry.name);
  return fmt::format("{:016x}", data::hash_text(text));
}

std::string state_text(const catalog::OperatorSpec& spec) {
  std::string text = spec.state_bound();
  if (text == "none") return {};
  if (spec.grows_with()) text += "; keys never expire";
  return text;
}

std::string explain(const Plan& plan) {
  std::string text;
  std::vector<std::string> inputs;
  for (const Stage& stage : plan.stages) {
    for (const std::string& type : stage.raw_types) {
      if (std::ranges::find(inputs, type) == inputs.end()) inputs.push_back(type);
    }
  }
  for (const std::string& type : inputs) {
    if (std::ranges::any_of(plan.stages, [&](const Stage& stage) { return stage.name == type; })) continue;
    const data::Projection::Type* read = plan.projection.find(type);
    if (read != nullptr) text += fmt::format("input {}: reads {}\n", type, fields_text(*read));
  }
  const Waits waits = find_waits(plan);
  for (const Stage& stage : plan.stages) {
    if (!text.empty()) text += '\n';
    text += fmt::format("stream {}   stage {}, depth {}\n", stage.name, stage.rank, stage.depth);
    text += fmt::format("  from {}\n", inputs_text(stage));
    if (!stage.settings.context.empty()) text += fmt::format("  in context {}\n", stage.settings.context);
    for (const catalog::BoundOperator& each : stage.operators) {
      const std::string bound = state_text(*each.spec);
      text += fmt::format("  .{}", shown_operator(each));
      if (!bound.empty()) text += fmt::format("   [state: {}]", bound);
      text += '\n';
      if (const catalog::PatternPtr pattern = each.spec->pattern()) text += scans_text(*pattern);
    }
    if (const auto& wait = waits.longest[stage.rank]) text += fmt::format("  longest wait: {}\n", wait_text(*wait));
    if (stage.outputs_final) text += "  output: final rows\n";
    if (!stage.routes.empty()) text += fmt::format("  also routed as {}\n", fmt::join(stage.routes, ", "));
    const std::string consumers = consumers_text(plan, stage);
    if (!consumers.empty()) text += fmt::format("  feeds {}\n", consumers);
  }
  return text + execution_text(plan);
}

}  // namespace varpulis::plan
