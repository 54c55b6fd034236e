// Graph::save() and load(): a blob for the program (place in the input, clock, variables, warnings given, timers), one for each stream (counters,
// time), and one for each operator that keeps something, in each shard.
#include <algorithm>

#include "data/compare.h"
#include "plan/state_conversions.h"
#include "plan/table_links.h"
#include "runtime/graph.h"
#include "runtime/graph_tables.h"
#include "runtime/late_starts.h"
#include "runtime/saved_counts.h"
#include "runtime/saved_position.h"
#include "runtime/stage_tables.h"

namespace varpulis::runtime {
namespace {

constexpr std::uint32_t program_version = 2, stream_version = StageTime::saved_version;

/// The first class of keys of a shard.
std::uint32_t first_class(std::uint32_t shard, std::uint32_t shards) { return (shard * data::key_classes + shards - 1) / shards; }

std::vector<state::BlobName> shard_blob_names(state::BlobName name, std::uint32_t shards) {
  std::vector<state::BlobName> names;
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    if (shards > 1) {
      name.first_class = first_class(shard, shards);
      name.end_class = first_class(shard + 1, shards);
    }
    names.push_back(name);
  }
  return names;
}

/// By what the rows of a component are divided: a state of another division must be resharded.
std::string division_key(const plan::Division& division) {
  std::string text;
  for (const plan::ShardKey& key : division.keys) text += fmt::format("{} by {}; ", key.type, key.text());
  return fmt::format("{}{}", text, fmt::join(division.as_missing, ", "));
}

}  // namespace

void Graph::save(state::SavedStateWriter& to) const {
  const GraphState& state = synced();
  state::SnapshotWriter program;
  SavedPosition{.next = next_position_, .ticks = ticks_, .clock = clock_}.save(program);
  const std::vector<catalog::Globals::Entry>& initial = state.plan->globals.entries;
  program.put(static_cast<std::uint64_t>(std::ranges::count_if(initial, &catalog::Globals::Entry::is_mutable)));
  for (const catalog::Globals::Entry& entry : initial) {
    if (!entry.is_mutable) continue;
    program.put(entry.name);
    program.put(entry.value);
    program.put(state.globals.find(entry.name)->value);
  }
  warnings_.save(*state.plan, program);
  state.timers.save(program);
  field_checker_.save(program);
  to.add({.stream = {}, .part = std::string(program_part), .version = program_version, .key = {}, .fingerprint = {}}, program.bytes());
  save_late_starts(state.late_starts, *state.plan, to);

  for (const plan::Stage& stage : state.plan->stages) {
    std::vector<state::BlobName> names = plan::state_parts(stage);
    const std::uint32_t shards = shards_[component_of_[stage.rank]];
    StageRunner::Counts counts = state.stages[stage.rank].counts();
    for (std::uint32_t shard = 1; shard < shards && !is_copied(stage.rank); ++shard)
      counts += state.stage(shard, stage.rank).counts();
    state::SnapshotWriter own;
    own.put(division_key(division_of(stage.rank)));
    save_counts(counts, stage, own);
    state.times[stage.rank].save(own);
    // Shards need none: the plan divides only chains whose results do not depend on it.
    if (state.plan->components[component_of_[stage.rank]].stepped && shards == 1)
      save_progress(state.stages[stage.rank].progress(), own);
    names.front().version = stream_version;
    to.add(std::move(names.front()), own.bytes());
    for (std::size_t op = 0; op < stage.operators.size(); ++op)
      save_operator(stage.rank, op, std::move(names[op + 1]), to);
  }
}

void Graph::save_operator(std::uint32_t rank, std::size_t op, state::BlobName name, state::SavedStateWriter& to) const {
  if (!runs_in_tasks(rank, op)) {
    const auto save_shard = [&](std::uint32_t shard, state::SnapshotWriter& blob) {
      state_.stage(shard, rank).operator_at(op).save(blob);
    };
    return to.add_shards(shard_blob_names(std::move(name), is_copied(rank) ? 1 : shards_[component_of_[rank]]),
                         save_shard);
  }
  const std::vector<std::string>& kept = tasks_->saved(rank, op);
  if (std::ranges::all_of(kept, &std::string::empty)) return;
  const std::vector<state::BlobName> names =
      shard_blob_names(std::move(name), is_copied(rank) ? 1 : static_cast<std::uint32_t>(kept.size()));
  for (std::size_t shard = 0; shard < names.size(); ++shard) to.add(names[shard], kept[shard]);
}

Result<void> Graph::load_program(const state::SavedState& from) {
  const state::Blob* const blob = from.find({}, program_part);
  if (blob == nullptr)
    return Error(ErrorCode::invalid_data, "the saved state is corrupt: its program section is missing");
  state::SnapshotReader program(blob->bytes, blob->name.version);
  SavedPosition position;
  VARPULIS_CHECK(position.load(program));
  next_position_ = position.next;
  ticks_ = position.ticks;
  clock_ = position.clock;
  std::uint64_t variables = 0;
  VARPULIS_CHECK(program.get(variables));
  for (; variables > 0; --variables) {
    std::string name;
    data::Value initial, value;
    VARPULIS_CHECK(program.get(name));
    VARPULIS_CHECK(program.get(initial));
    VARPULIS_CHECK(program.get(value));
    const auto entry = std::ranges::find(state_.globals.entries, name, &catalog::Globals::Entry::name);
    // A user who writes another value into the program wants that one.
    const bool goes_on = entry != state_.globals.entries.end() && entry->is_mutable && entry->value.kind() == initial.kind() && data::equal(entry->value, initial);
    if (goes_on) entry->value = std::move(value);
  }
  VARPULIS_CHECK(warnings_.load(*state_.plan, program));
  VARPULIS_CHECK(state_.timers.load(program, clock_));
  return field_checker_.load(program);
}

Result<void> Graph::load_operator(std::uint32_t rank, std::size_t op, std::span<const ShardBlob> saved, bool same_key) {
  const plan::Stage& stage = state_.plan->stages[rank];
  const plan::Division& division = division_of(rank);
  const bool is_remote = runs_in_tasks(rank, op);
  const std::uint32_t shards = is_remote ? tasks_->count() : shards_[component_of_[rank]];
  std::vector<std::string> resharded;
  const std::uint32_t parts = is_copied(rank) ? 1 : shards;
  if (saved.size() != parts || (parts > 1 && !same_key)) {
    VARPULIS_TRY(resharded, reshard(*state_.plan, stage, op, division, saved, parts));
  }
  const std::uint32_t version = stage.operators[op].spec->state_version();
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const std::uint32_t part = shard % parts;
    const ShardBlob blob = resharded.empty() ? saved[part] : ShardBlob{.bytes = resharded[part], .version = version};
    if (stage.is_table && op + 1 == stage.operators.size() && is_remote)
      VARPULIS_CHECK(fill_aggregates_from(stage, blob));
    if (is_remote) {
      tasks_->add_state(shard, {.rank = rank,
                                .op = static_cast<std::uint32_t>(op),
                                .version = blob.version,
                                .bytes = std::string(blob.bytes)});
      continue;
    }
    state::SnapshotReader reader(blob.bytes, blob.version);
    VARPULIS_CHECK(state_.stage(shard, rank).operator_at(op).load(reader));
    if (stage.is_table && op + 1 == stage.operators.size())
      fill_aggregates(state_, stage, table_of(state_.stage(shard, rank)));
  }
  return {};
}

Result<void> Graph::fill_aggregates_from(const plan::Stage& table, const ShardBlob& blob) {
  const auto aggregates = [&](const plan::Stage& each) { return plan::aggregates_table(each, table); };
  if (std::ranges::none_of(state_.plan->stages, aggregates)) return {};
  const std::unique_ptr<catalog::Operator> shard = table.operators.back().spec->make();
  state::SnapshotReader reader(blob.bytes, blob.version);
  VARPULIS_CHECK(shard->load(reader));
  fill_aggregates(state_, table, static_cast<catalog::TableOperator&>(*shard).rows());
  return {};
}

Result<void> Graph::load_parts(std::uint32_t rank, std::size_t op, std::span<const state::Blob* const> parts,
                               bool same_key) {
  const catalog::OperatorSpec& spec = *state_.plan->stages[rank].operators[op].spec;
  const std::optional<catalog::StateConversion> conversion = plan::conversion_of(parts.front()->name, spec);
  const bool is_whole = parts.size() == 1 && shards_[component_of_[rank]] == 1 && !runs_in_tasks(rank, op);
  std::deque<std::string> converted;
  std::vector<ShardBlob> saved;
  for (const state::Blob* const part : parts) {
    if (!conversion || !conversion->load) {
      saved.push_back({.bytes = part->bytes, .version = part->name.version});
      continue;
    }
    state::SnapshotReader reader(part->bytes, part->name.version);
    if (is_whole) return conversion->load(state_.stages[rank].operator_at(op), reader);
    const std::unique_ptr<catalog::Operator> shard = spec.make();
    VARPULIS_CHECK(conversion->load(*shard, reader));
    state::SnapshotWriter bytes;
    shard->save(bytes);
    saved.push_back({.bytes = converted.emplace_back(bytes.take()), .version = spec.state_version()});
  }
  return load_operator(rank, op, saved, same_key);
}

Result<void> Graph::load_stage(const state::SavedState& from, const plan::StateMatch& match, std::uint32_t rank) {
  const plan::Stage& stage = state_.plan->stages[rank];
  const state::Blob* const own = from.find(stage.name, plan::stream_part);
  state::SnapshotReader reader(own->bytes, own->name.version);
  StageRunner::Counts counts = state_.stages[rank].no_counts();
  std::string division;
  VARPULIS_CHECK(reader.get(division));
  VARPULIS_CHECK(load_counts(counts, stage, reader));
  state_.stages[rank].add(counts);
  if (match.streams[rank]) {
    VARPULIS_CHECK(state_.times[rank].load(reader));
    VARPULIS_CHECK(load_progress(state_.stages[rank].progress(), reader));
  }
  const bool same_key = division == division_key(division_of(rank));
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    const std::string& part = match.operators[rank][op];
    std::vector<const state::Blob*> saved;
    for (const std::uint32_t number : part.empty() ? std::vector<std::uint32_t>() : from.of_stream(stage.name)) {
      const state::Blob& blob = from.blobs()[number];
      if (blob.name.part != part) continue;
      if (blob.name.version > stage.operators[op].spec->state_version()) {
        return Error(
            ErrorCode::version_mismatch,
            fmt::format("the state of operator `{}` in stream {} was saved by a newer release. Hint: upgrade Varpulis "
                        "to that release or a later one",
                        part, stage.name));
      }
      saved.push_back(&blob);
    }
    if (saved.empty()) continue;
    if (Result<void> loaded = load_parts(rank, op, saved, same_key); !loaded)
      return std::move(loaded).error().during(
          fmt::format("reading the saved state of operator `{}` in stream {}", part, stage.name));
  }
  return {};
}

Result<std::vector<plan::StreamChange>> Graph::load(const state::SavedState& from) {
  std::vector<state::BlobName> names;
  names.reserve(from.blobs().size());
  for (const state::Blob& blob : from.blobs()) names.push_back(blob.name);
  plan::StateMatch match = plan::match_state(names, *state_.plan);
  VARPULIS_CHECK(load_program(from));
  VARPULIS_TRY(std::vector<plan::LateStart> starts, load_late_starts(from, *state_.plan, match, clock_));
  state_.set_late_starts(std::move(starts));
  if (!state_.late_starts.empty()) group_stages();
  for (std::uint32_t rank = 0; rank < state_.stages.size(); ++rank) {
    const state::Blob* const own = from.find(state_.plan->stages[rank].name, plan::stream_part);
    if (own != nullptr) VARPULIS_CHECK(load_stage(from, match, rank));
  }
  for (const std::unique_ptr<StageGroup>& group : groups_) group->loaded();
  if (tasks_) VARPULIS_CHECK(tasks_->scatter());
  return std::move(match.changes);
}

}  // namespace varpulis::runtime
