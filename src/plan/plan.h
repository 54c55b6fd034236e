#pragma once
// The logical plan: streams in stage order with their consumers resolved, and what decoders have to read.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/operator.h"
#include "data/epoch_builder.h"
#include "sema/bound_program.h"

namespace varpulis::plan {

/// What a stream reads: rows under a type name, coming straight from the input, from a stream of that name, or both.
struct Input {
  std::string type;
  catalog::ExpressionPtr filter;              // null: everything
  catalog::Conjuncts conjuncts = {};          // of the filter, where explanations are asked for
  std::uint64_t out_of_order = 0;             // ns; the largest bound that any `.watermark` declares for the type
  /// If a stream with a frontier produces it: the input types whose time that stream has reached. Else empty.
  std::vector<std::string> time_types = {};
};

/// What makes a stage's events by itself: `timer(period, initial_delay: d)`.
struct Timer {
  std::uint32_t stage = 0;
  std::string type;                           // of its ticks: `Timer_<stream>`
  std::int64_t period = 0, delay = 0;         // ns
  std::string version = {};                   // see sema::BoundTimer
};

/// The key by which the rows of a raw type are sharded.
struct ShardKey {
  std::string type;
  std::vector<std::string> fields;  // several: a composite key

  /// `a` or `[a, b]`. Stored in checkpoints.
  [[nodiscard]] std::string text() const;
  friend bool operator==(const ShardKey&, const ShardKey&) = default;
};

/// What prevents partitioning.
struct PartitionObstacle {
  std::string stream = {};
  std::optional<SourceSpan> at = std::nullopt;  // of the operator; none: the cause is the stream's input or a setting
  std::string reason = {};                      // a clause that names the operator and the stream
  std::string hint = {};                        // how to rewrite the program
};

/// Whether the rows of a component can be divided among shards, and how.
struct Division {
  bool possible = false;
  std::vector<ShardKey> keys;                 // of types whose rows have to be together by key; those of other types may go anywhere
  std::vector<std::string> as_missing;        // texts that stand for a missing key somewhere: they go where missing keys go
  PartitionObstacle obstacle;                 // if not possible
  std::vector<std::uint32_t> exchanging;      // ranks of the stages that need catalog::ShardNotes::foreign_rows
  std::vector<std::uint32_t> copied;          // ranks of the tables of which each shard has all rows, ascending
  bool wanted = false;                        // some stream says `.concurrent`
  std::optional<std::uint32_t> shards_max;    // the smallest number of workers that one says
};

/// Streams that are connected, and so run together.
struct Component {
  std::vector<std::uint32_t> stages;          // ranks, ascending
  std::vector<std::uint32_t> timers;          // in Plan::timers
  /// Deadlines of one operator decide about those of another, so its stages share a timeline (runtime/chain/README.md).
  bool stepped = false;
  std::vector<std::uint32_t> tables;  // ranks of its stages that store one; they and their readers share a thread
  Division division;
};

struct Stage {
  std::string name;                           // of the stream
  std::string version;                        // of its definition (sema/rule_hash.h)
  std::uint32_t rank = 0;                     // stage rank: position in Plan::stages
  std::uint32_t depth = 0;                    // longest distance from the inputs
  std::uint32_t declaration = 0;              // index in declaration order
  std::vector<Input> inputs;
  bool is_merge = false;
  std::vector<catalog::BoundOperator> operators;
  catalog::StreamSettings settings;
  bool outputs_final = false;
  std::vector<std::string> routes;            // types under which its rows also reach consumers
  std::vector<std::string> raw_types;         // input types from which rows can reach it: they move its stream time; sorted
  std::vector<std::string> input_types;       // those of raw_types that no stream produces; sorted
  std::vector<std::uint32_t> upstream;        // ranks of all stages from which rows can reach it, ascending
  std::int64_t max_delay = 0;                 // ns for which its sources may hold events back
  std::int64_t watermark_bound = 0;           // ns; the largest of its inputs, including `per_key`
  std::int64_t due_delay = 0;                 // ns after their time that its deadlines are due
  std::int64_t frontier_lag = 0;              // the sum of OperatorFlags::frontier_lag in the stages before it
  bool has_timed_readers = false;             // the time of a later stage depends on its frontier
  bool is_awaited = false;                    // rows wait for its overdue deadlines, here or in a later stage
  bool is_table = false;                      // its last operator is a catalog::TableOperator
  bool looks_up_late = false;                 // for rows of deadlines that can fire after later changes of the table
  std::vector<std::uint32_t> tables;          // ranks of the tables that it looks up, ascending
  std::vector<std::uint32_t> awaited;   // of the stages that fill them, those whose overdue deadlines its rows wait for
  std::vector<std::uint32_t> followed;  // of `awaited`, those whose held rows a temporal join also waits for
  std::vector<std::uint32_t> needed;    // `upstream`, `tables` and all that those need, ascending

  /// Whether a lookup may need a row that a change has replaced in an earlier batch.
  [[nodiscard]] bool looks_up_past() const { return settings.event_time || looks_up_late || !awaited.empty(); }
};

struct DeclaredTable {
  std::string name;
  std::shared_ptr<const table::Table> file;  // null: its rows come from a stream
  std::optional<std::uint32_t> stage;        // none: a file that is only looked up
};

struct Plan {
  std::vector<Stage> stages;                  // in stage order: by depth, then by declaration
  std::vector<Timer> timers;                  // by stage
  std::vector<Component> components;          // by first stage
  catalog::Globals globals;
  data::Projection projection;
  std::vector<sema::DeclaredEvent> events;
  std::vector<sema::BoundSource> sources;
  std::vector<sema::BoundSink> sinks;
  std::vector<std::shared_ptr<const catalog::BoundLookup>> lookups;  // that `.enrich` asks
  std::vector<DeclaredTable> tables;                                 // in declaration order
  std::vector<sema::NamedFile> files;                                // of tables and `.enrich`
  std::vector<sema::BoundContext> contexts;   // declared ones; streams name theirs in their settings
  bool reads_sigma_events = false;            // see sema::BoundProgram
  sema::InputSettings input;
  sema::SqlInput sql;
  bool fast_paths = true;                     // streams that are alike may run together
};

/// The name of the reorder operators that the planner adds.
inline constexpr std::string_view added_reorder_name = "reorder";

/// Orders the streams, resolves consumers and computes the projection. Requires a program without errors. Without `fast_paths` every operator takes
/// the general way (OperatorSpec::without_fast_paths) and every stream runs by itself: slower, with the same results.
[[nodiscard]] std::shared_ptr<const Plan> make_plan(sema::BoundProgram program, bool fast_paths = true);

/// An operator of a stage as release 0.1 planned it.
struct FormerOperator {
  const catalog::OperatorSpec* spec = nullptr;
  std::optional<std::size_t> op =
      std::nullopt;  // in Stage::operators; none: a reorder operator that is no longer needed
};
[[nodiscard]] std::vector<FormerOperator> operators_of_release_0_1(const Stage& stage);

/// What release 0.1 tells programs apart by: a hash of a text of all streams, without constants.
[[nodiscard]] std::string hash_of_release_0_1(const Plan& plan);

/// What an operator keeps at most, in words; empty: nothing.
[[nodiscard]] std::string state_text(const catalog::OperatorSpec& spec);

/// The plan as text, for `varpulis explain`: streams in stage order with operators, input kinds, state bounds, fields read.
[[nodiscard]] std::string explain(const Plan& plan);

}  // namespace varpulis::plan
