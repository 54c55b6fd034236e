// .episode(gap: d): matches of a partition that follow each other within d become one event, when d has passed without another. As many
// rows are kept as there are open episodes.
#include <limits>

#include "catalog/timed_operator.h"
#include "data/duration_text.h"
#include "data/held_times.h"
#include "data/kept_rows.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

using namespace catalog;
using data::KeptRows;
using data::Rows;
using data::Value;

constexpr std::uint32_t none = KeptRows::none;

class EpisodeOperator final : public TimedOperator {
 public:
  EpisodeOperator(std::uint64_t gap, bool in_order, RootNumbers roots, std::shared_ptr<const std::string> type)
      : gap_(gap), roots_(roots), type_(std::move(type)), rows_([](std::string_view) { return true; }, in_order), in_order_(in_order) {}

  void begin_batch(const Rows& rows, OperatorContext&) override {
    batch_ = &rows;
    if (!rows.empty()) begin(rows);
  }
  void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext&) override {
    for (std::uint32_t i = begin; i < end; ++i) take(*batch_, i);
  }
  void take_deadline(const Firing& firing, OperatorContext&) override {
    come_out(episodes_.next_due(),
             {.position = firing.position, .deadline = firing.deadline.ns, .inferred = firing.inferred});
  }
  void end_batch(const Rows&, OperatorContext& context, Emitter& out) override { end(context, out); }

  /// The gap of a late match may have passed before the first step of this batch.
  void advance(TimeSteps steps, const Rows& rows, OperatorContext& context, Emitter& out) override {
    OperatorContext resumed = context;
    resumed.time = std::max(context.time, time_);
    resumed.is_inferred = is_inferred_;
    TimedOperator::advance(steps, rows, resumed, out);
    if (steps.empty()) return;
    time_ = std::max(time_, steps.back().time);
    is_inferred_ = steps.back().inferred;
  }

  std::optional<Deadline> next_deadline() override {
    const std::uint32_t id = episodes_.next_due();
    if (id == state::StoredKeys::none) return std::nullopt;
    return Deadline{.time = {episodes_.deadline(id).time}, .inclusive = false, .first = episodes_[id].position};
  }

  EventTime output_time_lower_bound() override {
    return {held_.smallest(static_cast<std::uint32_t>(episodes_.id_end()), [this](std::uint32_t id) {
      return episodes_[id].live ? episodes_[id].last : EventTime::max().ns;
    })};
  }

  void finish(OperatorContext& context, Emitter& out) override {
    // Like sessions: what is open comes out, in the order of its deadlines.
    while (next_deadline()) come_out(episodes_.next_due(), {});
    end(context, out);
  }

  StateUsage usage() const override {
    return {.keys = episodes_.size(), .rows = episodes_.size(), .bytes = rows_.bytes() + episodes_.resident_bytes()};
  }

  void save(state::SnapshotWriter& to) const override {
    to.section("episodes");
    roots_.save(to);
    to.put(time_);
    to.put(serial_);
    std::vector<std::uint32_t> open;
    episodes_.for_each([&](std::uint32_t id) { open.push_back(id); });
    std::ranges::sort(open, {}, [this](std::uint32_t id) { return episodes_[id].serial; });
    state::begin_table(to, state::TableKind::keyed, open.size());
    for (const std::uint32_t id : open)
      episodes_.save_one(id, {}, to, [&](std::uint32_t own) { save_episode(episodes_[own], to); });
    if (is_inferred_) to.section(inferred_section);
  }

  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(from.section("episodes"));
    VARPULIS_CHECK(roots_.load(from));
    VARPULIS_CHECK(from.get(time_));
    VARPULIS_CHECK(from.get(serial_));
    VARPULIS_CHECK(episodes_.load(from, [&](std::uint32_t id) { return load_episode(id, from); }));
    is_inferred_ = !from.at_end() && state::SnapshotReader(from).section(inferred_section).ok();
    return is_inferred_ ? from.section(inferred_section) : Result<void>();
  }

 private:
  static constexpr std::string_view inferred_section = "inferred";  // empty and optional; earlier releases ignore it

  struct Episode {
    bool live = false;
    std::uint8_t flags = 0;
    std::uint32_t row = none;       // the last match
    std::uint64_t serial = 0;
    std::uint64_t count = 0;
    std::int64_t first = 0;         // time of the first event of the first match
    std::int64_t last = 0;          // greatest time of a match
    std::int64_t position = 0;      // of the first match
  };
  struct Cause {
    std::uint32_t position = 0;
    std::int64_t deadline = EventTime::max().ns;
    bool inferred = false;
  };

  void save_episode(const Episode& episode, state::SnapshotWriter& to) const {
    to.put(episode.serial);
    to.put(episode.count);
    to.put(episode.first);
    to.put(episode.last);
    to.put(episode.position);
    to.put(std::uint64_t{episode.flags});
    to.put(Value::map(all_fields(episode.row)));
    data::Array order;
    if (in_order_) {
      for (const std::uint32_t field : rows_.shape(rows_.shape_of_kept(episode.row)))
        order.push_back(Value::text(rows_.fields()[field]));
    }
    to.put(Value::array(std::move(order)));
  }

  Result<void> load_episode(std::uint32_t id, state::SnapshotReader& from) {
    Episode& episode = episodes_[id];
    std::uint64_t flags = 0;
    Value fields;
    Value order;
    VARPULIS_CHECK(
        from.get_numbers(episode.serial, episode.count, episode.first, episode.last, episode.position, flags));
    VARPULIS_CHECK(from.get(fields));
    VARPULIS_CHECK(from.get(order));
    if (fields.kind() != data::Kind::map || order.kind() != data::Kind::array) {
      return Error(ErrorCode::invalid_data, "corrupt snapshot: an episode has no match");
    }
    episode.live = true;
    episode.flags = static_cast<std::uint8_t>(flags);
    std::vector<std::string> names;
    for (const Value& name : order.as_array()) names.emplace_back(name.as_text());
    episode.row = names.empty() ? rows_.keep(fields.as_map()) : rows_.keep(fields.as_map(), names);
    held_.hold(id, episode.last);
    set_deadline(id);
    return {};
  }

  void begin(const Rows& rows) {
    rows_.begin(rows.batch, rows.selection);
    const std::size_t partition = rows.batch->schema->find(match_partition);
    const std::size_t first = rows.batch->schema->find(match_first_time);
    partition_ = partition == data::Schema::npos ? data::repeat(Value(), rows.size()) : gather(rows.batch->columns[partition], rows.selection);
    first_time_ = first == data::Schema::npos ? nullptr : gather(rows.batch->columns[first], rows.selection);
    hash_ = episodes_.hashes(std::span<const data::ColumnPtr>(&partition_, 1), rows.size());
  }

  [[nodiscard]] std::uint32_t episode_of(std::uint32_t i) {
    return episodes_.find_or_add(std::span<const data::ColumnPtr>(&partition_, 1), i, hash_[i]).id;
  }

  void take(const Rows& rows, std::uint32_t i) {
    std::uint32_t id = episode_of(i);
    const std::int64_t time = rows.time(i).ns;
    // As with sessions, a match behind the gap closes the episode, also where rows that are held before keep its deadline from being reached.
    if (episodes_[id].live && time > later_by(episodes_[id].last, gap_)) {
      come_out(id, {.position = rows.position(i), .deadline = rows.deadline(i)});
      id = episode_of(i);
    }
    Episode& episode = episodes_[id];
    if (episode.row == none || !KeptRows::is_of_epoch(episode.row)) touched_.push_back(id);
    if (!episode.live) {
      const std::int64_t first = first_time_ && !first_time_->is_absent(i) ? static_cast<std::int64_t>(first_time_->words[i]) : time;
      episode = {.live = true, .serial = serial_++, .first = first, .last = time,
                 .position = static_cast<std::int64_t>(rows.keys->first_position + rows.position(i))};
      held_.hold(id, episode.last);
    }
    if (episode.row != none) rows_.erase(episode.row);
    episode.row = KeptRows::id_of(rows.row(i));
    episode.flags |= rows.flags(i);
    episode.last = std::max(episode.last, time);
    ++episode.count;
    set_deadline(id);
  }

  void set_deadline(std::uint32_t id) {
    episodes_.set_deadline(id, {.time = later_by(episodes_[id].last, gap_), .order = episodes_[id].serial});
  }

  void come_out(std::uint32_t id, const Cause& cause) {
    Episode& episode = episodes_[id];
    results_.push_back(episode);
    causes_.push_back(cause);
    rows_.erase(episode.row);
    episodes_.erase(id);
  }

  /// Passes the closed episodes on and keeps the last matches of the others.
  void end(OperatorContext& context, Emitter& out) {
    if (!results_.empty()) {
      Rows rows = build(context);
      results_.clear();
      causes_.clear();
      out.emit(std::move(rows));
    }
    std::vector<std::uint32_t> owners;
    std::vector<std::uint32_t> ids;
    std::ranges::sort(touched_);
    touched_.erase(std::ranges::unique(touched_).begin(), touched_.end());
    for (const std::uint32_t id : touched_) {
      if (!episodes_[id].live || !KeptRows::is_of_epoch(episodes_[id].row)) continue;
      owners.push_back(id);
      ids.push_back(episodes_[id].row);
    }
    touched_.clear();
    rows_.keep(ids);
    for (std::size_t k = 0; k < ids.size(); ++k) episodes_[owners[k]].row = ids[k];
    rows_.end();
  }

  [[nodiscard]] Rows build(OperatorContext& context) {
    const std::size_t count = results_.size();
    auto batch = std::make_shared<data::Batch>();
    batch->rows = static_cast<std::uint32_t>(count);
    std::vector<std::uint32_t> ids;
    for (const Episode& episode : results_) ids.push_back(episode.row);
    std::vector<std::string> names;
    for (std::uint32_t field = 0; field < rows_.fields().size(); ++field) {
      names.push_back(rows_.fields()[field]);
      batch->columns.push_back(rows_.gather(field, ids));
    }
    const auto fields = static_cast<std::uint32_t>(names.size());
    for (const std::string_view name : {"count", "first_time", "last_time"}) names.emplace_back(name);
    const auto add = [&](data::ColumnKind kind, auto member) {
      data::Buffer<std::uint64_t> words(count);
      std::ranges::transform(results_, words.begin(), [&](const Episode& episode) { return static_cast<std::uint64_t>(episode.*member); });
      batch->columns.push_back(data::column_of_words(kind, std::move(words)));
    };
    add(data::ColumnKind::number, &Episode::count);
    add(data::ColumnKind::timestamp, &Episode::first);
    add(data::ColumnKind::timestamp, &Episode::last);
    batch->schema = std::make_shared<const data::Schema>(std::move(names));
    if (in_order_) {
      batch->shape_of_row.resize(count);
      for (std::size_t i = 0; i < count; ++i) {
        data::Shape shape = rows_.shape(rows_.shape_of(ids[i]));
        for (std::uint32_t added = 0; added < 3; ++added) shape.push_back(fields + added);
        batch->shape_of_row[i] = static_cast<std::uint32_t>(i);
        batch->shapes.push_back(std::move(shape));
      }
    }
    Rows rows;
    rows.batch = std::move(batch);
    rows.selection = data::Selection::all(count);
    rows.type = type_;
    auto keys = std::make_shared<data::Keys>();
    keys->first_position = context.epoch.first_position;
    keys->position.resize(count);
    keys->time.resize(count);
    keys->root.resize(count);
    keys->list.resize(count);
    keys->deadline.resize(count);
    keys->flags.resize(count);
    roots_.next(keys->root.data(), count);
    for (std::size_t i = 0; i < count; ++i) {
      keys->position[i] = causes_[i].position;
      keys->time[i] = results_[i].last;
      keys->list[i] = context.next_list++;
      keys->deadline[i] = causes_[i].deadline;
      keys->flags[i] = static_cast<std::uint8_t>(results_[i].flags | (causes_[i].inferred ? data::Keys::inferred : 0));
    }
    rows.keys = std::move(keys);
    return rows;
  }

  [[nodiscard]] data::Map all_fields(std::uint32_t row) const {
    data::Map fields;
    for (std::uint32_t field = 0; field < rows_.fields().size(); ++field) {
      Value value = rows_.value(field, row);
      if (!value.is_missing()) fields.set(rows_.fields()[field], std::move(value));
    }
    return fields;
  }

  std::uint64_t gap_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  KeptRows rows_;
  bool in_order_;
  state::KeyedStore<Episode> episodes_;  // by partition
  data::HeldTimes held_;
  const Rows* batch_ = nullptr;
  std::uint64_t serial_ = 0;
  EventTime time_ = EventTime::min();  // stream time after the last advance()
  bool is_inferred_ = false;
  std::vector<std::uint32_t> touched_;  // ids of episodes that took a match of this epoch
  std::vector<Episode> results_;
  std::vector<Cause> causes_;
  data::ColumnPtr partition_, first_time_;  // of the rows at hand
  data::Buffer<std::uint64_t> hash_;
};

class EpisodeSpec final : public OperatorSpec {
 public:
  EpisodeSpec(std::uint64_t gap, bool in_order, RootNumbers roots, std::shared_ptr<const std::string> type)
      : gap_(gap), in_order_(in_order), roots_(roots), type_(std::move(type)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<EpisodeOperator>(gap_, in_order_, roots_, type_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("episode(gap: {})", data::described_duration(gap_)); }
  void collect_fields(FieldUse& use) const override {
    use.fields.emplace(match_partition);
    use.fields.emplace(match_first_time);
  }
  [[nodiscard]] FieldUse fields_read(FieldUse of_output) const override {
    FieldUse use = std::move(of_output);
    for (const std::string& own : fields_added()) use.fields.erase(own);
    collect_fields(use);
    return use;
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    return std::make_shared<EpisodeSpec>(gap_, of_output.everything, roots_, type_);
  }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return {"count", "first_time", "last_time"}; }
  [[nodiscard]] OperatorFlags flags() const override {
    return {.needs_time = true, .holds_rows = true, .longest_wait = gap_};
  }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override { return {later_by(time.ns, gap_)}; }
  [[nodiscard]] std::string state_bound() const override {
    return "the latest match of each partition that matched in the last " + data::described_duration(gap_);
  }

 private:
  std::uint64_t gap_;
  bool in_order_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  const BoundArgument* gap = call.find("gap");
  if (gap == nullptr || !call.pattern) return nullptr;  // reported where the stream is checked
  return std::make_shared<EpisodeSpec>(gap->constant.as_duration(), true, RootNumbers(call), std::make_shared<const std::string>(call.stream));
}

}  // namespace

OperatorDescriptor episode_operator() {
  return {
      .name = "episode",
      .topic = OperatorTopic::patterns,
      .parameters = {{.name = "gap",
                      .kind = ParameterKind::duration,
                      .named = true,
                      .summary = "The maximum time between consecutive matches of one episode."}},
      .summary = "Merges consecutive matches into one event.",
      .details =
          "Consecutive matches of a partition that are at most `gap` apart form an episode. The episode is emitted "
          "when `gap` passes "
          "without another match, or at the end of the input. The event has the fields of the last match, `count`, "
          "`first_time` (of the "
          "first match's first event) and `last_time` (of the last match).",
      .example =
          "stream Storms = Fault as f -> Fault as g .within(1m) .episode(gap: 5m)"
          " .emit(matches: count)",
      .example_input = R"(
          @0s  Fault {}
          @20s Fault {}
          @50s Fault {}
          @10m Fault {}
      )",
      .traits = {.needs_pattern = true, .stateful = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
