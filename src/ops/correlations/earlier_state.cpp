#include "ops/correlations/earlier_state.h"

#include "ops/patterns/stored_events.h"
#include "pattern/expired_runs.h"

namespace varpulis::ops::correlations {
namespace {

constexpr std::uint32_t earlier_version_min = 2, earlier_version_max = 3;

Result<void> skip_numbers(state::SnapshotReader& from, int count) {
  for (std::uint64_t number = 0; count > 0; --count) VARPULIS_CHECK(from.get(number));
  return {};
}

/// The original spelling is replaced by that of the group's next event.
data::Value kept_of_key(const Settings& settings, const data::Value& key) {
  return settings.kept.size() > 1 && key.kind() == data::Kind::array ? key : data::Value::array({key});
}

class EarlierPattern final : public pattern::SavedEvents {
 public:
  EarlierPattern(const Settings& settings, state::SnapshotReader& from, std::vector<Observation>& rows)
      : settings_(settings), from_(from), rows_(rows) {}

  Result<void> read() {
    std::uint64_t roots = 0, steps = 0;
    std::int64_t time = 0;
    bool is_inferred = false;
    VARPULIS_CHECK(get_items(from_, roots, time, is_inferred));
    VARPULIS_CHECK(state::SnapshotReader(from_).get(steps));
    if (steps == 0 || steps > UINT8_MAX) return corrupt_state();
    VARPULIS_CHECK(read_values(steps));
    return settings_.measure == Measure::sequence ? read_candidates(steps) : read_runs();
  }

  // These patterns captured no fields.
  [[nodiscard]] std::string of_slot(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::string of_column(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::span<const std::string> fields_of(std::uint32_t) const override { return {}; }
  [[nodiscard]] std::size_t size() const override { return values_.size(); }
  [[nodiscard]] data::Value value(std::uint32_t event, std::string_view) const override {
    return event < values_.size() ? values_[event] : data::Value();
  }
  [[nodiscard]] std::uint32_t keep(std::uint32_t, std::uint32_t event, std::span<const std::string>,
                                   std::span<const data::Value>) override {
    return event;
  }

 private:
  Result<void> read_values(std::size_t steps) {
    catalog::PatternDescription description;
    description.steps.resize(steps);
    description.steps.back().alias = "hit";
    EventsReader reader(from_);
    VARPULIS_CHECK(reader.begin(description));
    while (values_.size() < reader.size()) {
      VARPULIS_CHECK(reader.next());
      const std::vector<std::string>& names = reader.shapes()[reader.shape()];
      const auto field = static_cast<std::size_t>(std::ranges::find(names, "value") - names.begin());
      values_.push_back(field < names.size() ? reader.values()[field] : data::Value());
    }
    return {};
  }

  Result<void> read_runs() {
    VARPULIS_CHECK(pattern::ExpiredRuns(settings_.key != nullptr).load(from_));
    pattern::Program program;
    program.steps.resize(1);
    program.sequences.resize(1);
    program.partitioned = settings_.key != nullptr;
    pattern::RunsReader reader(from_, program, *this);
    VARPULIS_CHECK(reader.begin());
    data::KeyTable seen(1);
    pattern::SavedRun run;
    for (std::uint64_t i = 0; i < reader.size(); ++i) {
      VARPULIS_CHECK(reader.next(run));
      // The oldest run of a group has the events of the others.
      if (run.is_past || !seen.find_or_add({&run.key, 1}).added) continue;
      for (const pattern::TakenEvents& part : run.taken) {
        if (part.list == pattern::none) add(run.key, part);
        for (std::uint64_t at = part.from; part.list != pattern::none && at < part.to; ++at)
          add(run.key, reader.lists()[part.list].events[at]);
      }
    }
    return {};
  }

  void add(const data::Value& key, const pattern::TakenEvents& event) {
    rows_.push_back({.time = event.time,
                     .root = event.root,
                     .position = event.position,
                     .key = key,
                     .value = value(event.row, {})});
  }

  Result<void> read_candidates(std::uint64_t steps) {
    VARPULIS_CHECK(skip_numbers(from_, 1));
    VARPULIS_CHECK(pattern::ExpiredRuns(settings_.key != nullptr).load(from_));
    VARPULIS_CHECK(skip_numbers(from_, 1));
    std::string_view key_name;
    std::uint64_t captured = 0;
    VARPULIS_CHECK(get_each(from_, [&] { return get_items(from_, key_name, captured); }));
    return get_each(from_, [&]() -> Result<void> {
      Observation row;
      VARPULIS_CHECK(from_.get(row.key));
      for (std::uint64_t step = 1; step <= steps; ++step) {
        row.value = data::Value::integer(static_cast<std::int64_t>(step));
        VARPULIS_CHECK(get_each(from_, [&] { return read_candidate(rows_.emplace_back(row)); }));
      }
      return {};
    });
  }

  /// The candidate's serial serves as its position, because it also orders the rows of one event.
  Result<void> read_candidate(Observation& row) {
    constexpr std::uint64_t has_own_root = 8;
    std::uint64_t head = 0;
    VARPULIS_CHECK(get_items(from_, head, row.position, row.root, row.time));
    return (head & has_own_root) != 0 ? from_.get(row.root) : Result<void>();
  }

  const Settings& settings_;
  state::SnapshotReader& from_;
  std::vector<Observation>& rows_;
  std::vector<data::Value> values_;
};

class EarlierWindow {
 public:
  EarlierWindow(state::SnapshotReader& from, std::vector<Observation>& rows) : from_(from), rows_(rows) {}

  Result<void> read(bool has_keys) {
    if (has_keys) VARPULIS_CHECK(read_keys());
    VARPULIS_CHECK(get_items(from_, number_, time_, flag_, time_));
    VARPULIS_CHECK(get_each(from_, [&] { return read_times(); }));
    VARPULIS_CHECK(skip_spellings());
    std::string_view name, bytes;
    VARPULIS_CHECK(from_.get(number_));
    VARPULIS_CHECK(get_each(from_, [&] { return get_items(from_, name, bytes); }));  // the aggregates
    return get_each(from_, [&]() -> Result<void> {
      VARPULIS_CHECK(get_items(from_, name, bytes));
      return name == "value" ? read_values(state::SnapshotReader(bytes)) : Result<void>();
    });
  }

 private:
  Result<void> read_keys() {
    VARPULIS_CHECK(get_items(from_, flag_, flag_, flag_, flag_));
    return get_each(from_, [&]() -> Result<void> {
      VARPULIS_CHECK(from_.get(number_));
      return from_.get(keys_[number_]);
    });
  }

  Result<void> read_times() {
    VARPULIS_CHECK(get_items(from_, time_, time_, flag_, flag_, number_, number_));
    std::vector<std::int64_t>& times = times_.emplace_back();
    return get_each(from_, [&] { return get_items(from_, times.emplace_back(), number_); });
  }

  Result<void> skip_spellings() {
    VARPULIS_CHECK(from_.get(flag_));
    if (!flag_) return {};
    return get_each(from_, [&]() -> Result<void> {
      data::Value key;
      VARPULIS_CHECK(from_.get(number_));
      return get_each(from_, [&] { return get_items(from_, key, number_); });
    });
  }

  Result<void> read_values(state::SnapshotReader from) {
    bool are_words = false;
    VARPULIS_CHECK(get_items(from, are_words, flag_));
    data::Array values;
    const auto read_value = [&]() -> Result<void> {
      if (!are_words) return from.get(values.emplace_back());
      VARPULIS_CHECK(from.get(number_));
      values.push_back(data::Value::real(std::bit_cast<double>(number_)));
      return {};
    };
    std::size_t slot = 0;
    return get_each(from, [&]() -> Result<void> {
      values.clear();
      VARPULIS_CHECK(get_each(from, read_value));
      return add(slot++, values);
    });
  }

  /// The first values may belong to rows that have left the window.
  Result<void> add(std::size_t slot, const data::Array& values) {
    if (slot >= times_.size() || values.size() < times_[slot].size()) return corrupt_state();
    std::size_t next = values.size() - times_[slot].size();
    for (const std::int64_t time : times_[slot])
      rows_.push_back(
          {.time = time, .root = rows_.size() | data::Keys::made_root, .key = keys_[slot], .value = values[next++]});
    return {};
  }

  state::SnapshotReader& from_;
  std::vector<Observation>& rows_;
  std::map<std::uint64_t, data::Value> keys_;     // by slot
  std::vector<std::vector<std::int64_t>> times_;  // likewise
  // Targets for the items that are skipped.
  std::uint64_t number_ = 0;
  std::int64_t time_ = 0;
  bool flag_ = false;
};

}  // namespace

bool is_earlier_state(const Settings& settings, const state::BlobName& stored) {
  const auto has = [&](std::string_view text) { return stored.key.find(text) != std::string::npos; };
  if (stored.version < earlier_version_min || stored.version > earlier_version_max) return false;
  if (settings.measure == Measure::percentile)
    return stored.part == "window" && (settings.key ? has(" by " + settings.key->text()) : !has(" by "));
  return stored.part == "->" && has(" as hit") && has(".selection(last)") == (settings.measure == Measure::sequence) &&
         (settings.key ? has(fmt::format(".partition_by({})", settings.key->text())) : !has(".partition_by("));
}

Result<std::vector<Observation>> read_earlier_state(const Settings& settings, state::SnapshotReader& from) {
  std::vector<Observation> rows;
  VARPULIS_CHECK(settings.measure == Measure::percentile ? EarlierWindow(from, rows).read(settings.key != nullptr)
                                                         : EarlierPattern(settings, from, rows).read());
  // If the rule's type has changed too, the values were never stored.
  std::erase_if(rows, [&](const Observation& row) { return !settings.accepts(row.value); });
  for (Observation& row : rows) row.kept = kept_of_key(settings, row.key);
  std::ranges::stable_sort(rows, {}, [](const Observation& row) { return std::pair(row.time, row.position); });
  return rows;
}

}  // namespace varpulis::ops::correlations
