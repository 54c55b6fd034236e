#include "plan/task_split.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "data/any_case.h"
#include "plan/components.h"
#include "plan/key_routing.h"
#include "plan/partitioning.h"
#include "plan/task_proof.h"

namespace varpulis::plan {
namespace {

bool has_keyed_state(const catalog::BoundOperator& op) {
  return op.spec->state_scope().rows == catalog::StateScope::Rows::of_one_key;
}

/// The outputs of one stream are ordered by its lists, so all of them have to come from one side of a cut.
bool may_precede_cut(const catalog::BoundOperator& op) {
  static constexpr std::string_view without_outputs[] = {"watermark", "select", "map", "extract", "aggregate"};
  if (const catalog::PatternPtr pattern = op.spec->pattern()) return !pattern->on_timeout;
  return has_keyed_state(op) || op.spec->condition() != nullptr ||
         std::ranges::find(without_outputs, op.name) != std::end(without_outputs);
}

/// Each result stems from the event at its position, so it can follow that event to its task.
bool passes_rows_at_once(const Stage& stage) {
  return !stage.settings.event_time && std::ranges::none_of(stage.operators, [](const catalog::BoundOperator& each) {
    const catalog::Lineage lineage = each.spec->lineage();
    return each.spec->needs_time() || each.spec->holds_rows() || lineage.begins || lineage.later;
  });
}

/// Assigns the streams of a component in stage order. The first keyed operator of an event type decides its key.
class RegionPlanner {
 public:
  /// `local`: the tables that stay in the merging task.
  RegionPlanner(const Plan& plan, std::uint32_t parent, const CopiedTables& copied,
                const std::set<std::uint32_t>& local, std::vector<PartitionObstacle>& obstacles)
      : plan_(plan), parent_(plan.components[parent]), copied_(copied), local_(local), obstacles_(obstacles) {
    region_.parent = parent;
    region_.component.stepped = parent_.stepped;
  }

  /// Without stages if nothing in it has keyed state, unless `takes_stateless`.
  TaskRegion run(bool takes_stateless) {
    TaskProof proof(plan_, parent_, copied_);
    for (const std::uint32_t rank : parent_.stages) assign(proof, plan_.stages[rank]);
    if (!takes_stateless) remove_unrelated_stages();
    find_front();
    describe();
    region_.component.division = proof.division();
    std::erase_if(region_.component.division.copied, [&](std::uint32_t rank) { return region_.find(rank) == nullptr; });
    describe_exchanges();
    return std::move(region_);
  }

 private:
  void assign(TaskProof& proof, const Stage& stage) {
    const auto is_available = [&](std::uint32_t rank) {
      const TaskStage* const producer = region_.find(rank);
      return producer == nullptr ? may_be_front_.contains(rank) : !producer->is_cut;
    };
    if (!std::ranges::all_of(stage.upstream, is_available)) return;
    const auto is_in_tasks = [&](std::uint32_t rank) { return region_.find(rank) != nullptr; };
    if (local_.contains(stage.rank) || !std::ranges::all_of(stage.tables, is_in_tasks)) return;
    const bool uses_tables = stage.is_table || !stage.tables.empty();
    const auto count = static_cast<std::uint32_t>(stage.operators.size());
    if (std::optional<PartitionObstacle> obstacle = proof.add(stage, count, false)) {
      if (!parent_.stepped && !uses_tables) cut(proof, stage);
      if (!keyed_.contains(stage.rank)) obstacles_.push_back(std::move(*obstacle));
    } else {
      region_.stages.push_back({.rank = stage.rank, .operators = count});
      if (!copied_.contains(stage.rank) && std::ranges::any_of(stage.operators, has_keyed_state))
        keyed_.insert(stage.rank);
    }
    const bool has_timer = std::ranges::find(plan_.timers, stage.rank, &Timer::stage) != plan_.timers.end();
    if (!parent_.stepped && !has_timer && !uses_tables && !keyed_.contains(stage.rank) && passes_rows_at_once(stage) &&
        std::ranges::includes(may_be_front_, stage.upstream))
      may_be_front_.insert(stage.rank);
  }

  /// Gives the tasks the longest possible prefix of the stream that has keyed state.
  void cut(TaskProof& proof, const Stage& stage) {
    const auto begin = stage.operators.begin();
    for (auto end = std::ranges::find_if_not(stage.operators, may_precede_cut);
         std::any_of(begin, end, has_keyed_state); --end) {
      const auto count = static_cast<std::uint32_t>(end - begin);
      if (proof.add(stage, count, true)) continue;
      region_.stages.push_back({.rank = stage.rank, .operators = count, .is_cut = true});
      keyed_.insert(stage.rank);
      return;
    }
  }

  /// Sending rows to a stateless stream costs more than running it.
  void remove_unrelated_stages() {
    std::set<std::uint32_t> related;
    const auto is_keyed = [&](std::uint32_t rank) { return keyed_.contains(rank); };
    for (const TaskStage& stage : region_.stages) {
      const std::vector<std::uint32_t>& needed = plan_.stages[stage.rank].needed;
      if (!is_keyed(stage.rank) && std::ranges::none_of(needed, is_keyed)) continue;
      related.insert(stage.rank);
      related.insert(needed.begin(), needed.end());
    }
    // The lookups of a table run where it is.
    for (std::size_t before = 0; before != related.size();) {
      before = related.size();
      for (const TaskStage& stage : region_.stages) {
        const Stage& own = plan_.stages[stage.rank];
        if (std::ranges::find_first_of(own.tables, related) == own.tables.end()) continue;
        related.insert(stage.rank);
        related.insert(own.needed.begin(), own.needed.end());
      }
    }
    std::erase_if(region_.stages, [&](const TaskStage& stage) { return !related.contains(stage.rank); });
  }

  void find_front() {
    std::set<std::uint32_t> front;
    for (const TaskStage& stage : region_.stages) {
      for (const std::uint32_t rank : plan_.stages[stage.rank].upstream) {
        if (region_.find(rank) != nullptr) continue;
        front.insert(rank);
        front.insert(plan_.stages[rank].upstream.begin(), plan_.stages[rank].upstream.end());
      }
    }
    std::erase_if(region_.stages, [&](const TaskStage& stage) { return front.contains(stage.rank); });
    region_.front.assign(front.begin(), front.end());
  }

  void describe() {
    std::set<std::string_view> read_by_back;
    for (const std::uint32_t rank : parent_.stages) {
      if (region_.find(rank) != nullptr || std::ranges::binary_search(region_.front, rank)) continue;
      region_.back.push_back(rank);
      for (const Input& input : plan_.stages[rank].inputs) read_by_back.insert(input.type);
    }
    for (TaskStage& stage : region_.stages) {
      region_.component.stages.push_back(stage.rank);
      if (plan_.stages[stage.rank].is_table) region_.component.tables.push_back(stage.rank);
      stage.is_exported = stage.is_cut || std::ranges::any_of(read_by_back, [&](std::string_view type) {
                            return produces(plan_.stages[stage.rank], type);
                          });
    }
  }

  void describe_exchanges() {
    for (TaskStage& stage : region_.stages) {
      if (!std::ranges::binary_search(region_.component.division.exchanging, stage.rank)) continue;
      const std::vector<catalog::BoundOperator>& operators = plan_.stages[stage.rank].operators;
      stage.exchanges = operators[stage.operators - 1].spec->state_scope().cross_key;
      if (stage.exchanges != catalog::StateScope::CrossKey::closing)
        stage.exchanges = operators.front().spec->state_scope().cross_key;
    }
  }

  const Plan& plan_;
  const Component& parent_;
  const CopiedTables& copied_;
  const std::set<std::uint32_t>& local_;
  std::vector<PartitionObstacle>& obstacles_;
  TaskRegion region_;
  std::set<std::uint32_t> keyed_;  // stages with keyed state in the tasks
  std::set<std::uint32_t> may_be_front_;
};

/// A table that a stream in the merging task looks up stays there, and so do its other readers.
TaskRegion plan_region(const Plan& plan, std::uint32_t component, const CopiedTables& copied, bool takes_stateless,
                       std::vector<PartitionObstacle>& obstacles) {
  std::set<std::uint32_t> local;
  std::vector<PartitionObstacle> repeated;
  for (;;) {
    const std::size_t before = local.size();
    TaskRegion region =
        RegionPlanner(plan, component, copied, local, before == 0 ? obstacles : repeated).run(takes_stateless);
    for (const std::uint32_t rank : plan.components[component].stages) {
      if (region.find(rank) != nullptr) continue;
      std::ranges::copy_if(plan.stages[rank].tables, std::inserter(local, local.end()),
                           [&](std::uint32_t table) { return region.find(table) != nullptr; });
    }
    if (local.size() == before) return region;
  }
}

TaskSplit split_components(const Plan& plan, bool takes_stateless) {
  TaskSplit split;
  for (std::uint32_t c = 0; c < plan.components.size(); ++c) {
    const auto quality = [&](const CopiedTables& copied) {
      std::vector<PartitionObstacle> unused;
      return plan_region(plan, c, copied, takes_stateless, unused).stages.size();
    };
    const CopiedTables copied = choose_copied_tables(plan, {&plan.components[c], 1}, false, quality);
    TaskRegion region = plan_region(plan, c, copied, takes_stateless, split.obstacles);
    if (!region.stages.empty()) split.regions.push_back(std::move(region));
  }
  return split;
}

/// Whether the operator follows time only to order or expire delayed rows.
bool only_orders_rows(const catalog::BoundOperator& op) {
  return op.name == added_reorder_name || (op.spec->needs_time() && !op.spec->holds_rows() && !op.spec->pattern());
}

/// The split as release 0.4 found it, where such operators needed no shared timeline.
TaskSplit split_without_order(const Plan& plan) {
  Plan relaxed = plan;
  for (Stage& stage : relaxed.stages) std::erase_if(stage.operators, only_orders_rows);
  const std::vector<Component> unordered = components(relaxed);
  relaxed.stages = plan.stages;
  for (std::size_t c = 0; c < unordered.size(); ++c) relaxed.components[c].stepped = unordered[c].stepped;
  return split_components(relaxed, false);
}

}  // namespace

const TaskStage* TaskRegion::find(std::uint32_t rank) const {
  const auto found = std::ranges::lower_bound(stages, rank, {}, &TaskStage::rank);
  return found == stages.end() || found->rank != rank ? nullptr : &*found;
}

TaskSplit task_split(const Plan& plan) {
  TaskSplit split = split_components(plan, false);
  if (split.regions.empty() && split.obstacles.empty()) return split_components(plan, true);
  return split;
}

std::vector<ShardKey> task_keys(const TaskSplit& split) {
  std::vector<ShardKey> keys;
  for (const TaskRegion& region : split.regions) {
    for (const ShardKey& key : region.component.division.keys) {
      if (std::ranges::find(keys, key) == keys.end()) keys.push_back(key);
    }
  }
  return keys;
}

bool runs_in_merging_task_alone(const Plan& plan) {
  return task_split(plan).regions.empty() && !split_without_order(plan).regions.empty();
}

Result<void> check_task_split(const Plan& plan, std::string_view partition_key) {
  const TaskSplit split = runs_in_merging_task_alone(plan) ? split_without_order(plan) : task_split(plan);
  if (split.regions.empty()) {
    const PartitionObstacle obstacle = split.obstacles.empty()
                                           ? PartitionObstacle{.reason = "it has no streams", .hint = "add a stream"}
                                           : split.obstacles.front();
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the program cannot be partitioned: {}. Hint: {}", obstacle.reason, obstacle.hint));
  }
  const std::vector<ShardKey> keys = task_keys(split);
  const auto is_named = [&](const ShardKey& key) {
    return key.text() == partition_key || std::ranges::any_of(key.fields, [&](const std::string& field) {
             return data::name_matches(field, partition_key);
           });
  };
  if (partition_key.empty() || keys.empty() || std::ranges::any_of(keys, is_named)) return {};
  const std::string inputs = input_keys_text(plan, keys);
  return Error(ErrorCode::invalid_argument,
               fmt::format("the program cannot be partitioned by '{}': its operators need {}. Hint: use that key, or "
                           "omit the partition key",
                           partition_key, inputs.empty() ? keys.front().text() : inputs));
}

}  // namespace varpulis::plan
