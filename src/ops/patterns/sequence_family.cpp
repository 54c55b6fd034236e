#include "ops/patterns/sequence_family.h"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "base/assert.h"
#include "data/event_times.h"
#include "data/merge_rows.h"

namespace varpulis::ops {

using data::Rows;
using pattern::SequenceTrie;

static_assert(KeptRows::id_of(0) == SequenceTrie::of_epoch);

namespace {

constexpr std::size_t ahead = 8;  // parts that are fetched meanwhile

/// The copies of a member's events by their numbers in its snapshot.
struct RowsOfMember final : pattern::SavedEvents {
  [[nodiscard]] std::string of_slot(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::string of_column(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::span<const std::string> fields_of(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::size_t size() const override { return rows.size(); }
  [[nodiscard]] data::Value value(std::uint32_t, std::string_view) const override { return {}; }
  [[nodiscard]] std::uint32_t keep(std::uint32_t, std::uint32_t event, std::span<const std::string>, std::span<const data::Value>) override {
    return event == pattern::none ? pattern::none : rows[event];
  }
  std::vector<std::uint32_t> rows;
};

/// Runs that have ended without a match.
std::uint64_t without_match(const SequenceTrie::Open& open, std::uint64_t matches) { return open.next_serial - open.runs.size() - matches; }

}  // namespace

std::optional<std::vector<ShownField>> sequence_fields(const MatchPlan& plan) {
  const catalog::PatternDescription& pattern = *plan.description;
  const auto takes_any = [&](const catalog::PatternStep& step) {
    const catalog::StepCondition& condition = step.condition;
    return step.input.empty() && !condition.local && condition.equalities.empty() && !condition.residual && !condition.to_previous;
  };
  if (!plan.is_chain || plan.names_matches || plan.event_time || plan.of_output.everything || pattern.partition ||
      !std::ranges::all_of(pattern.steps, takes_any))
    return std::nullopt;
  std::map<std::string, ShownField> shown;
  for (const std::string& name : plan.of_output.fields) {
    if (name == "stream" || name.starts_with("match_") || name.starts_with('#')) return std::nullopt;
  }
  for (std::uint32_t step = 0; step < pattern.steps.size(); ++step) {
    for (std::string& field : plan.fields_shown(step)) {
      std::string shown_as = fmt::format("{}_{}", pattern.steps[step].alias, field);
      const auto [known, is_new] = shown.try_emplace(shown_as, ShownField{.name = shown_as, .step = step, .field = std::move(field)});
      if (known->second.step != step) return std::nullopt;
    }
  }
  std::vector<ShownField> fields;
  for (auto& [name, field] : shown) fields.push_back(std::move(field));
  return fields;
}

SequenceFamily::SequenceFamily(std::span<const catalog::OperatorSpecPtr> members, std::vector<ShownField> shown)
    : shown_(std::move(shown)), kept_([](std::string_view) { return true; }, false) {
  std::vector<SequenceTrie::Sequence> sequences;
  std::unordered_map<std::string, std::uint32_t> numbers;
  for (const catalog::OperatorSpecPtr& spec : members) {
    const catalog::PatternDescription& pattern = *spec->pattern();
    Member& member = members_.emplace_back(Member{.spec = spec, .types = {}});
    SequenceTrie::Sequence& sequence = sequences.emplace_back();
    if (pattern.within) sequence.within = static_cast<std::int64_t>(std::min<std::uint64_t>(*pattern.within, INT64_MAX));
    for (const catalog::PatternStep& step : pattern.steps) {
      const auto [found, is_new] = numbers.try_emplace(step.type, static_cast<std::uint32_t>(types_.size()));
      if (is_new) types_.push_back(step.type);
      sequence.types.push_back(found->second);
      if (std::ranges::find(member.types, found->second) == member.types.end()) member.types.push_back(found->second);
    }
  }
  std::vector<std::string> names;
  for (const ShownField& each : shown_) {
    shown_steps_ |= std::uint64_t{1} << each.step;
    names.push_back(each.name);
    if (std::ranges::find(fields_, each.field) == fields_.end()) fields_.push_back(each.field);
  }
  shown_schema_ = std::make_shared<const data::Schema>(std::move(names));
  schema_ = std::make_shared<const data::Schema>(fields_);
  matches_.resize(members_.size(), 0);
  accounted_.resize(members_.size(), 0);
  places_.resize(fields_.size() * types_.size());
  trie_.emplace(sequences, types_.size(), shown_steps_);
  program_.steps.resize(sequences.front().types.size());
  program_.sequences.resize(1);
}

/// The column of a field; null where the events lack it.
const data::Column* SequenceFamily::find(std::size_t field, std::uint32_t type, const data::Batch& batch) {
  Place& place = places_[field * types_.size() + type];
  if (place.schema != batch.schema) place = {.schema = batch.schema, .column = batch.schema->find(fields_[field])};
  return place.column == data::Schema::npos ? nullptr : batch.columns[place.column].get();
}

/// The events of the epoch, type by type.
data::BatchPtr SequenceFamily::add_events(const data::Epoch& epoch, std::span<const std::uint32_t> number_of) {
  first_.assign(epoch.types.size(), 0);
  std::size_t size = 0;
  std::vector<std::uint32_t> parts;  // types of the epoch
  for (std::size_t t = 0; t < epoch.types.size(); ++t) {
    if (number_of[t] == types_.size()) continue;
    first_[t] = static_cast<std::uint32_t>(size);
    size += epoch.types[t].size();
    parts.push_back(static_cast<std::uint32_t>(t));
  }
  auto batch = std::make_shared<data::Batch>();
  batch->schema = schema_;
  batch->rows = static_cast<std::uint32_t>(size);
  std::vector<data::ColumnPart> columns;
  std::vector<Rows> timed;
  for (std::size_t field = 0; field < fields_.size(); ++field) {
    const bool is_time = fields_[field] == "timestamp";
    columns.clear();
    for (std::size_t part = 0; part < parts.size(); ++part) {
      // There may be thousands, each somewhere else in memory.
      if (part + 2 * ahead < parts.size()) __builtin_prefetch(epoch.types[parts[part + 2 * ahead]].batch.get());
      if (part + ahead < parts.size()) __builtin_prefetch(epoch.types[parts[part + ahead]].batch->columns.data());
      const Rows& rows = epoch.types[parts[part]];
      if (is_time) {
        timed.push_back(data::with_event_times(rows));
        columns.push_back({.column = timed.back().batch->find("timestamp"), .selection = rows.selection});
        continue;
      }
      columns.push_back({.column = find(field, number_of[parts[part]], *rows.batch), .selection = rows.selection});
    }
    batch->columns.push_back(data::concatenate(columns));
  }
  return batch;
}

catalog::OperatorGroup::Results SequenceFamily::run(const data::Epoch& epoch, std::span<const std::uint32_t> number_of) {
  const data::BatchPtr events = add_events(epoch, number_of);
  kept_.begin(events, data::Selection::all(events->rows));
  SequenceTrie::Matches matches = trie_->take_all({.type_at = {epoch.type_of_position.data(), epoch.positions},
                                                   .type_of = number_of,
                                                   .first = first_,
                                                   .times = epoch.clock.data(),  // events are in order
                                                   .first_position = epoch.first_position});
  for (const std::uint32_t sequence : matches.sequence) ++matches_[sequence];
  auto batch = std::make_shared<data::Batch>();
  batch->schema = shown_schema_;
  batch->rows = static_cast<std::uint32_t>(matches.sequence.size());
  for (const ShownField& each : shown_) {
    const auto field = static_cast<std::uint32_t>(std::ranges::find(kept_.fields(), each.field) - kept_.fields().begin());
    const data::Buffer<std::uint32_t>& rows = matches.rows[each.step];
    batch->columns.push_back(field < kept_.fields().size() ? kept_.gather(field, {rows.data(), rows.size()}) : data::repeat({}, batch->rows));
  }
  Results results{.batch = std::move(batch), .member = std::move(matches.sequence), .position = std::move(matches.position), .time = std::move(matches.time)};
  kept_.keep(trie_->rows_to_keep());
  for (const std::uint32_t row : trie_->rows_to_forget()) kept_.erase(row);
  trie_->end_epoch();
  kept_.end();
  return results;
}

// ---- Members by themselves: what any operator of the pattern saves ----

std::unique_ptr<catalog::Operator> SequenceFamily::member(std::size_t member, EventTime time) const {
  const SequenceTrie::Open open = trie_->open(static_cast<std::uint32_t>(member), time.ns);
  state::SnapshotWriter to;
  to.put(matches_[member]);
  to.put(time);
  to.put(false);
  EventsWriter events(to);
  events.begin(*members_[member].spec->pattern(), open.rows.size());
  for (const std::uint32_t row : open.rows) events.add(kept_, row);
  to.put(open.last_expired);
  pattern::RunsWriter runs(to, program_);
  runs.begin(open.next_serial, open.most, 0);
  runs.begin_runs(open.runs.size());
  pattern::SavedRun saved;
  saved.serial = open.next_serial - open.runs.size();
  std::uint32_t rows = 0;
  for (const SequenceTrie::Open::Run& run : open.runs) {
    saved.taken.resize(run.steps);
    for (std::uint32_t step = 0; step < run.steps; ++step) saved.taken[step] = {.step = step, .row = shows(step) ? rows++ : pattern::none, .spelling = {}};
    saved.taken.front().time = run.start;
    saved.taken.front().position = saved.taken.front().root = run.position;
    runs.put(saved);
    ++saved.serial;
  }
  std::unique_ptr<catalog::Operator> own = members_[member].spec->make();
  const std::string bytes = to.take();
  state::SnapshotReader from(bytes, pattern_state_version);
  const Result<void> loaded = own->load(from);
  VARPULIS_ASSERT(loaded && from.at_end());
  return own;
}

/// The trie gives runs up lazily, so they are not counted one by one: a run that is neither open nor a match has run out of time.
std::uint64_t SequenceFamily::take_timed_out(std::size_t member, EventTime time) {
  const std::uint64_t ended = without_match(trie_->open(static_cast<std::uint32_t>(member), time.ns), matches_[member]);
  return ended - std::exchange(accounted_[member], ended);
}

bool SequenceFamily::take_over(std::span<const catalog::Operator* const> members) {
  std::vector<SequenceTrie::Open> all(members.size());
  kept_.clear();
  for (std::size_t m = 0; m < members.size(); ++m) {
    state::SnapshotWriter to;
    members[m]->save(to);
    state::SnapshotReader from(to.bytes(), pattern_state_version);
    if (!load(m, from, all[m]) || !from.at_end()) return false;
    accounted_[m] = without_match(all[m], matches_[m]);
  }
  return trie_->restore(all);
}

/// Fails for what a family cannot go on with as well.
Result<void> SequenceFamily::load(std::size_t member, state::SnapshotReader& from, SequenceTrie::Open& open) {
  const auto refused = [] {
    return Error(ErrorCode::invalid_data, "the saved partial matches contain out-of-order events");
  };
  VARPULIS_CHECK(from.get(matches_[member]));
  EventTime time;
  bool inferred = false;
  VARPULIS_CHECK(from.get(time));
  VARPULIS_CHECK(from.get(inferred));
  EventsReader events(from);
  VARPULIS_CHECK(events.begin(*members_[member].spec->pattern()));
  RowsOfMember rows;
  for (std::uint64_t i = 0; i < events.size(); ++i) {
    VARPULIS_CHECK(events.next());
    data::Map fields;
    for (std::size_t f = 0; f < events.values().size(); ++f) fields.set(events.shapes()[events.shape()][f], events.values()[f]);
    rows.rows.push_back(kept_.keep(fields));
  }
  VARPULIS_CHECK(from.get(open.last_expired));
  pattern::RunsReader runs(from, program_, rows);
  VARPULIS_CHECK(runs.begin());
  open.next_serial = runs.next_serial();
  open.most = runs.most();
  pattern::SavedRun saved;
  for (std::uint64_t i = 0; i < runs.size(); ++i) {
    VARPULIS_CHECK(runs.next(saved));
    // Runs were given up out of their order.
    if (saved.serial != open.next_serial - runs.size() + i) return refused();
    open.runs.push_back({.start = saved.taken.front().time, .position = saved.taken.front().position, .steps = static_cast<std::uint32_t>(saved.taken.size())});
    for (std::uint32_t step = 0; step < saved.taken.size(); ++step) {
      if (saved.taken[step].step != step || saved.taken[step].kind != pattern::TakenEvents::Kind::one) return refused();
      if (!shows(step)) continue;
      if (saved.taken[step].row == pattern::none) return refused();
      open.rows.push_back(rows.rows[saved.taken[step].row]);
    }
  }
  return {};
}

std::vector<std::uint64_t> SequenceFamily::finish(std::span<const EventTime> times) {
  std::vector<std::uint64_t> left;
  for (std::size_t m = 0; m < members_.size(); ++m) {
    // What is due at the last moment is over.
    const std::int64_t end = times[m].ns < INT64_MAX ? times[m].ns + 1 : INT64_MAX;
    left.push_back(trie_->open_count(static_cast<std::uint32_t>(m), end));
    accounted_[m] += left.back();
  }
  trie_->clear();
  kept_.clear();
  return left;
}

}  // namespace varpulis::ops
