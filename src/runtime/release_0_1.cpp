// What release 0.1 saved ("checkpoint 4"): everything in one sequence, in the order of stages and operators, so that only the very same program can
// read it. This format does not change.
#include <algorithm>

#include "runtime/graph.h"

namespace varpulis::runtime {
namespace {

/// In the order of that release.
constexpr std::string_view counter_names[] = {
    "condition_without_value", "field_without_value", "lookup_fallback", "type_error",        "function_exhausted", "dropped_by_map",
    "not_sent",                "lookup_without_key",  "lookup_failed",   "lookup_replaced",   "answer_forgotten",   "not_scored",
    "forgotten_key",           "left_out_of_array",   "late",            "out_of_order",      "join_without_key",   "join_buffer_full",
    "matches_not_produced",    "run_evicted",         "left_open",       "ticks_passed_over", "rounded_count"};

/// Reads one shard of a stage. Adds its counts to `runner`, and to `states[op]` each operator's state in the current format.
Result<void> load_positional(StageRunner& runner, state::SnapshotReader& from,
                             std::vector<std::vector<std::string>>& states) {
  const plan::Stage& stage = runner.stage();
  StageRunner::Counts counts = runner.no_counts();
  VARPULIS_CHECK(from.section(stage.name));
  VARPULIS_CHECK(from.get(counts.rows_in));
  VARPULIS_CHECK(from.get(counts.rows_out));
  VARPULIS_CHECK(from.get(counts.outputs));
  for (const std::string_view name : counter_names) {
    std::uint64_t amount = 0;
    VARPULIS_CHECK(from.get(amount));
    for (std::size_t counter = 0; counter < counts.counters.size(); ++counter) {
      if (catalog::name(static_cast<catalog::Counter>(counter)) == name) counts.counters[counter] = amount;
    }
  }
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get(size));
  for (; size > 0; --size) {
    std::string name;
    VARPULIS_CHECK(from.get(name));
    VARPULIS_CHECK(from.get(counts.named[name]));
  }
  for (const auto& [spec, op] : plan::operators_of_release_0_1(stage)) {
    std::pair<std::uint64_t, std::uint64_t> rows;
    VARPULIS_CHECK(from.section(op ? std::string_view(stage.operators[*op].name) : "watermark"));
    VARPULIS_CHECK(from.get(rows.first));
    VARPULIS_CHECK(from.get(rows.second));
    const std::unique_ptr<catalog::Operator> old = spec->make();
    VARPULIS_CHECK(old->load(from));
    if (!op) continue;
    counts.operators[*op] = rows;
    state::SnapshotWriter converted;
    old->save(converted);
    states[*op].push_back(converted.take());
  }
  runner.add(counts);
  return {};
}

}  // namespace

Result<void> Graph::load_release_0_1(state::SnapshotReader& from) {
  VARPULIS_CHECK(from.section("graph"));
  std::string hash;
  VARPULIS_CHECK(from.get(hash));
  if (hash != plan::hash_of_release_0_1(*state_.plan)) {
    return Error(ErrorCode::version_mismatch,
                 "the state was saved by release 0.1 for a different program or program version. Hint: resume once "
                 "with the program that saved "
                 "the state, then switch to the changed program");
  }
  VARPULIS_CHECK(from.get(next_position_));
  VARPULIS_CHECK(from.get(ticks_));
  VARPULIS_CHECK(from.get(clock_));
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get(size));
  for (; size > 0; --size) {
    std::string name;
    data::Value value;
    VARPULIS_CHECK(from.get(name));
    VARPULIS_CHECK(from.get(value));
    const auto entry = std::ranges::find(state_.globals.entries, name, &catalog::Globals::Entry::name);
    // Constants were saved, too; those of the program count.
    if (entry != state_.globals.entries.end() && entry->is_mutable) entry->value = std::move(value);
  }
  VARPULIS_CHECK(warnings_.load_release_0_1(from));
  VARPULIS_CHECK(state_.timers.load(from, clock_));
  for (StageTime& time : state_.times) VARPULIS_CHECK(time.load(from));
  std::vector<std::uint64_t> old_shards(shards_.size());
  for (std::uint64_t& shards : old_shards) {
    VARPULIS_CHECK(from.get(shards));
    if (shards == 0 || shards > shards_limit) {
      return Error(ErrorCode::invalid_data, fmt::format("the snapshot is corrupt: invalid shard count {}", shards));
    }
  }
  for (const plan::Stage& stage : state_.plan->stages) {
    std::vector<std::vector<std::string>> states(stage.operators.size());
    for (std::uint64_t shard = 0; shard < old_shards[component_of_[stage.rank]]; ++shard)
      VARPULIS_CHECK(load_positional(state_.stages[stage.rank], from, states));
    for (std::size_t op = 0; op < states.size(); ++op) {
      std::vector<ShardBlob> saved;
      for (const std::string& bytes : states[op])
        saved.push_back({.bytes = bytes, .version = stage.operators[op].spec->state_version()});
      if (!saved.empty()) VARPULIS_CHECK(load_operator(stage.rank, op, saved, false));
    }
  }
  for (const std::unique_ptr<StageGroup>& group : groups_) group->loaded();
  if (tasks_) VARPULIS_CHECK(tasks_->scatter());
  return {};
}

}  // namespace varpulis::runtime
