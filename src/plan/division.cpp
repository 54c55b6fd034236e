#include "plan/division.h"

#include <algorithm>
#include <map>

#include "catalog/key_fields.h"
#include "catalog/pattern.h"
#include "plan/key_routing.h"
#include "plan/shard_timing.h"
#include "plan/table_copies.h"
#include "plan/task_proof.h"
#include "sema/codes.h"

namespace varpulis::plan {
namespace {

using catalog::StateScope;

/// Limits the search where many operators each allow several keys.
constexpr std::size_t routings_max = 16;

/// The merging task logs the answers of models, and it alone is sure to have their files.
bool uses_model(const catalog::BoundOperator& op) {
  return op.name == "score" || (op.name == "fork" && op.spec->describe().find("score(") != std::string::npos);
}

/// Whether every negated type declares the key as a required field.
bool negated_types_require_key(const Plan& plan, const catalog::PatternDescription& pattern) {
  const std::string key = catalog::field_named_by(*pattern.partition);
  const auto is_required_key = [&](const auto& field) { return field.first == key && !field.second.ends_with('?'); };
  return std::ranges::all_of(pattern.negations, [&](const catalog::PatternNegation& negation) {
    const auto declared = std::ranges::find(plan.events, negation.type, &sema::DeclaredEvent::name);
    return declared != plan.events.end() && std::ranges::any_of(declared->fields, is_required_key);
  });
}

}  // namespace

class Proof {
 public:
  using Obstacle = std::optional<PartitionObstacle>;

  enum class Shards : std::uint8_t { threads, engines, independent_tasks };

  Proof(const Plan& plan, Shards shards, const CopiedTables& copied)
      : plan_(plan), is_for_engines_(shards != Shards::threads), is_independent_(shards == Shards::independent_tasks) {
    division_.copied.assign(copied.begin(), copied.end());
  }

  [[nodiscard]] static Division of(const Plan& plan, Shards shards, std::span<const Component> components) {
    const auto quality = [&](const CopiedTables& copied) -> std::size_t {
      return Proof(plan, shards, copied).run(components).possible ? 1 : 0;
    };
    return Proof(plan, shards, choose_copied_tables(plan, components, shards != Shards::threads, quality))
        .run(components);
  }

  Division run(std::span<const Component> components) {
    Obstacle obstacle;
    for (const Component& component : components) {
      for (const std::uint32_t rank : component.stages) {
        read_settings(plan_.stages[rank]);
        if (!obstacle) obstacle = check_stage(component, plan_.stages[rank], plan_.stages[rank].operators.size());
      }
    }
    return result(obstacle);
  }

  Obstacle add_to_tasks(const Component& component, const Stage& stage, std::size_t operators, bool is_cut) {
    is_for_tasks_ = true;
    cut_ = is_cut ? operators : 0;
    return check_stage(component, stage, operators);
  }

  [[nodiscard]] Division result(const Obstacle& obstacle) const {
    Division found = division_;
    found.possible = !obstacle;
    found.obstacle = obstacle.value_or(PartitionObstacle());
    if (found.possible) {
      found.keys = routings_.front().keys();
      found.as_missing = routings_.front().as_missing();
    }
    return found;
  }

 private:
  void read_settings(const Stage& stage) {
    if (const auto& says = stage.settings.concurrent) {
      division_.wanted = true;
      if (says->workers) division_.shards_max = std::min(*says->workers, division_.shards_max.value_or(*says->workers));
    }
  }

  ShardTiming& timing_of(std::uint32_t rank) { return timings_.try_emplace(rank, is_independent_).first->second; }

  Obstacle check_stage(const Component& component, const Stage& stage, std::size_t operators) {
    for (const std::uint32_t timer : component.timers) {
      if (is_for_tasks_ && plan_.timers[timer].stage != stage.rank) continue;
      const std::string& name = plan_.stages[plan_.timers[timer].stage].name;
      if (plan_.stages[plan_.timers[timer].stage].is_table) {
        return PartitionObstacle{.stream = name,
                                 .reason = fmt::format("the rows of the file of {} are read as a stream", name),
                                 .hint = "move the streams that read the table as their source to a separate program"};
      }
      return PartitionObstacle{.stream = name,
                               .reason = fmt::format("the timer of {} has no key", name),
                               .hint = "use a window with `.partition_by`, or move the timer to a separate program"};
    }
    if (!stage.settings.context.empty()) {
      return PartitionObstacle{.stream = stage.name,
                               .reason = fmt::format("{} runs in context {}", stage.name, stage.settings.context),
                               .hint = "remove `.context`"};
    }
    if (std::ranges::binary_search(division_.copied, stage.rank)) return std::nullopt;
    std::vector<const ShardTiming*> producers;
    for (const std::uint32_t rank : stage.upstream) {
      const auto is_fed = [&](const Input& input) { return produces(plan_.stages[rank], input.type); };
      if (std::ranges::any_of(stage.inputs, is_fed)) producers.push_back(&timing_of(rank));
    }
    Obstacle obstacle = timing_of(stage.rank).enter(stage, producers);
    for (std::size_t op = 0; op < operators && !obstacle; ++op) obstacle = check_operator(component, stage, op);
    return obstacle;
  }

  Obstacle check_operator(const Component& component, const Stage& stage, std::size_t op) {
    const catalog::BoundOperator& bound = stage.operators[op];
    // An independent task has its own lookups and metrics.
    const bool is_local = is_independent_ && (bound.name == "enrich" || bound.name == "tap");
    const StateScope scope = is_local ? StateScope::nothing() : bound.spec->state_scope();
    if (scope.rows == StateScope::Rows::all) {
      return operator_obstacle(stage, op, "needs all rows",
                               scope.hint.empty() ? "move the operator to a separate program" : scope.hint);
    }
    if (Obstacle obstacle = check_placement(stage, op)) return obstacle;
    if (scope.rows == StateScope::Rows::of_one_key) {
      if (Obstacle obstacle = add_key(stage, op, scope)) return obstacle;
    }
    if (Obstacle obstacle = check_lookups(stage, op)) return obstacle;
    if (Obstacle obstacle = check_cross_key(component, stage, op, scope)) return obstacle;
    return timing_of(stage.rank).pass(stage, op, scope);
  }

  /// A lookup in a divided table has to run in the shard of its key.
  Obstacle check_lookups(const Stage& stage, std::size_t op) {
    constexpr std::string_view hint =
        "look the table up by the partition key; or fill it directly from an event type of its own, and do not read it "
        "as a stream, so that it can be copied";
    for (const catalog::TableRead& read : stage.operators[op].table_reads) {
      const DeclaredTable& table = plan_.tables[read.table];
      if (std::ranges::binary_search(division_.copied, *table.stage)) continue;
      const StateScope scope{.keys = {read.key}, .needs_whole_key = true};
      if (!read.key || usable_keys(scope).empty() || add_key(stage, op, scope))
        return operator_obstacle(stage, op, fmt::format("looks up {} by another key than that of its rows", table.name),
                                 hint);
    }
    // Resharding finds the key of a waiting row in the next operator, or else in the input.
    const bool is_after_reorder = op > 0 && stage.operators[op - 1].spec->flags().sorts_by != catalog::SortKey::none;
    const auto keeps_fields = [](const catalog::BoundOperator& each) { return each.spec->passes_event(); };
    if (is_after_reorder && stage.operators[op].spec->state_scope().rows == StateScope::Rows::none &&
        !std::ranges::all_of(std::span(stage.operators).first(op), keeps_fields))
      return operator_obstacle(stage, op, "waits for the changes of a table after its fields were replaced",
                               "look the table up before `.select`");
    return std::nullopt;
  }

  /// Where threads and tasks differ.
  [[nodiscard]] Obstacle check_placement(const Stage& stage, std::size_t op) const {
    const catalog::OperatorSpec& spec = *stage.operators[op].spec;
    if (spec.closes_keys_together() && cut_ != op + 1) {
      if (is_independent_)
        return operator_obstacle(stage, op, "needs all rows", "emit the results of each key without `.top`");
      return operator_obstacle(stage, op, "needs all rows",
                               "`.top` combines all keys; in a partitioned pipeline, connect its stream to no other "
                               "window or timeout, and emit nothing before it");
    }
    // The roots of matches must be unique within an engine. A merging task makes them so; threads do not.
    if (!is_for_tasks_ && !is_for_engines_ && spec.pattern() && spec.pattern()->records_matches)
      return operator_obstacle(stage, op, "needs all rows", "run the program without recording matches");
    if (is_for_tasks_ && uses_model(stage.operators[op]))
      return operator_obstacle(stage, op, "uses a model", "apply `.score` in a stream of its own");
    return std::nullopt;
  }

  Obstacle check_cross_key(const Component& component, const Stage& stage, std::size_t op, const StateScope& scope) {
    const ShardTiming& timing = timing_of(stage.rank);
    const bool expires = scope.cross_key == StateScope::CrossKey::expiry;
    if (scope.cross_key == StateScope::CrossKey::none || (expires && timing.is_in_time_order())) return std::nullopt;
    // Of a pattern, only the counter `out_of_order` observes the expiry of other keys.
    if (expires && is_for_tasks_ && stage.operators[op].spec->pattern()) return std::nullopt;
    if (is_independent_) return check_independence(stage, op, scope);
    if (scope.cross_key == StateScope::CrossKey::closing) {
      if (std::ranges::binary_search(division_.exchanging, stage.rank))
        return operator_obstacle(stage, op, "follows a join, a negation or `.distinct(within:)`",
                                 "move the window to a stream of its own");
      division_.exchanging.push_back(stage.rank);
      return std::nullopt;
    }
    // Shards exchange rows once per epoch, before the stage runs, and place them by position.
    if (scope.reads_foreign_rows && op == 0 && !component.stepped && !timing.has_turns()) {
      division_.exchanging.push_back(stage.rank);
      return std::nullopt;
    }
    if (!expires)
      return operator_obstacle(stage, op, "lets a negated event without the key cancel the matches of all keys",
                               scope.hint);
    return operator_obstacle(
        stage, op, "expires state by the timestamps of all keys, which affects rows that are out of order",
        !scope.hint.empty()
            ? scope.hint
            : "use `.watermark` without `.allowed_lateness`, in a stream that reads input events and has no "
              "window or timeout before the operator, or move the operator to a separate program");
  }

  /// Independent tasks exchange no rows, so ordered events that have their key must not affect other keys.
  Obstacle check_independence(const Stage& stage, std::size_t op, const StateScope& scope) {
    const catalog::PatternPtr pattern = stage.operators[op].spec->pattern();
    if (scope.cross_key == StateScope::CrossKey::cancellation) {
      if (pattern && negated_types_require_key(plan_, *pattern)) return std::nullopt;
      return operator_obstacle(stage, op, "lets a negated event without the key cancel the matches of all keys",
                               scope.hint);
    }
    if (pattern || timing_of(stage.rank).preserves_time_order()) return std::nullopt;
    return operator_obstacle(stage, op, "expires state by the timestamps of all keys, and reads delayed rows",
                             "apply the operator before any window or timeout");
  }

  /// Keeps the routings that can be extended by some key of the operator.
  Obstacle add_key(const Stage& stage, std::size_t op, const StateScope& scope) {
    const std::vector<OperatorKey> keys = usable_keys(scope);
    if (keys.empty()) {
      return operator_obstacle(stage, op, fmt::format("has the computed key `{}`", scope.keys.front()->text()),
                               "use a field of the input events as the key");
    }
    Obstacle first;
    std::vector<KeyRouting> extended;
    const auto extend = [&](KeyRouting routing, const OperatorKey& key) {
      if (Obstacle obstacle = routing.add(plan_, stage, op, key)) {
        if (!first) first = std::move(obstacle);
      } else if (extended.size() < routings_max &&
                 std::ranges::find(extended, routing.keys(), &KeyRouting::keys) == extended.end()) {
        extended.push_back(std::move(routing));
      }
    };
    for (KeyRouting& routing : routings_) {
      for (std::size_t k = 0; k + 1 < keys.size(); ++k) extend(routing, keys[k]);
      extend(std::move(routing), keys.back());
    }
    routings_ = std::move(extended);
    return routings_.empty() ? first : std::nullopt;
  }

  const Plan& plan_;
  bool is_for_engines_;  // each shard has an engine of its own
  bool is_independent_;
  Division division_;
  std::vector<KeyRouting> routings_ = {KeyRouting()};
  std::map<std::uint32_t, ShardTiming> timings_;  // by rank
  bool is_for_tasks_ = false;
  std::size_t cut_ = 0;  // the merging task takes over the current stream after this many operators; 0: it does not
};

TaskProof::TaskProof(const Plan& plan, const Component& component, const CopiedTables& copied)
    : component_(component), proof_(std::make_unique<Proof>(plan, Proof::Shards::threads, copied)) {}

TaskProof::~TaskProof() = default;

std::optional<PartitionObstacle> TaskProof::add(const Stage& stage, std::size_t operators, bool is_cut) {
  auto extended = std::make_unique<Proof>(*proof_);
  std::optional<PartitionObstacle> obstacle = extended->add_to_tasks(component_, stage, operators, is_cut);
  if (!obstacle) proof_ = std::move(extended);
  return obstacle;
}

Division TaskProof::division() const { return proof_->result(std::nullopt); }

Division division(const Plan& plan, std::span<const Component> components) {
  return Proof::of(plan, Proof::Shards::threads, components);
}

Division division_among_engines(const Plan& plan, std::span<const Component> components) {
  return Proof::of(plan, Proof::Shards::engines, components);
}

Division division_among_independent_tasks(const Plan& plan, std::span<const Component> components) {
  return Proof::of(plan, Proof::Shards::independent_tasks, components);
}

std::size_t workers_kept_busy(const Plan& plan) { return plan.components.size() / 8; }

std::string obstacle_to_division_by(const Plan& plan, std::string_view field) {
  std::string why;
  for (const Component& component : plan.components) {
    const Division& division = component.division;
    if (division.possible &&
        (division.keys.empty() || std::ranges::find(division.keys, field, &ShardKey::text) != division.keys.end()))
      return {};
    if (!why.empty()) continue;
    const std::string& name = plan.stages[component.stages.front()].name;
    why = division.possible
              ? fmt::format("rows of `{}` are partitioned by `{}`", name, division.keys.front().text())
              : fmt::format("rows of `{}` are not partitioned across workers: {}", name, division.obstacle.reason);
  }
  return why;
}

void report_division(const Plan& plan, Diagnostics& diagnostics) {
  for (const Component& component : plan.components) {
    const Division& division = component.division;
    for (const std::uint32_t rank : component.stages) {
      const auto& says = plan.stages[rank].settings.concurrent;
      if (!says) continue;
      const bool other_key = division.possible && !says->key.empty() && !division.keys.empty() &&
                             std::ranges::find(division.keys, says->key, &ShardKey::text) == division.keys.end();
      if (division.possible && !other_key) continue;
      const std::string why =
          other_key ? fmt::format("partitioned by `{}`, not by `{}`", division.keys.front().text(), says->key)
                    : fmt::format("not partitioned across workers: {}", division.obstacle.reason);
      diagnostics
          .warning(std::string(sema::code::concurrent_without_effect), says->at,
                   fmt::format("rows of `{}` are {}", plan.stages[rank].name, why))
          .help =
          "use the same input field as the key of all stateful operators; `varpulis explain` shows how rows are "
          "partitioned";
    }
  }
}

}  // namespace varpulis::plan
