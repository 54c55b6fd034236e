// What an enumerator writes to a snapshot, and how it is made of it again: events by key and step, with what conditions read of them under its name. A program
// with other conditions takes what it finds; where its steps share another key, events are put together anew.
#include <algorithm>
#include <iterator>
#include <map>

#include "pattern/combinations/enumerator.h"

namespace varpulis::pattern {

using data::Value;

namespace {

// Lower half of the word that an event begins with; the upper half is the number of its copy.
constexpr std::uint64_t event_may_open = 1, event_has_matched = 2, event_has_copy = 4, event_has_root = 8;

/// The name of the partition's key. No field is called so.
constexpr std::string_view partition_key = "#partition";

Error impossible_events() {
  return {ErrorCode::invalid_data, "corrupt snapshot: the stored events are inconsistent with the pattern"};
}

}  // namespace

void Enumerator::add_rows(RowNumbers& to) const {
  for (const CandidateLog& own : logs_) {
    for (std::size_t at = own.begin(); at < own.end(); ++at) to.add(own[at].row);
  }
}

/// Of the values of read_values().
std::vector<std::string> Enumerator::names_of(const Place& place, const EventNames& names) const {
  std::vector<std::string> own;
  if (place.step != nullptr) {
    for (const std::uint32_t slot : place.step->slots) own.push_back(names.of_slot(slot));
  }
  for (const Equality& each : place.equalities) own.push_back(names.of_column(each.column));
  if (ranges_ && place.step != nullptr && place.condition->comparison) own.push_back(names.of_column(place.condition->comparison->column));
  if (place.opens && program_.shows_partition) own.emplace_back(partition_key);
  return own;
}

/// What the events of a place have their key from; empty: there is one for all.
std::string Enumerator::name_of_key(const Place& place, const EventNames& names) const {
  if (program_.shared_key.empty()) return program_.partitioned ? std::string(partition_key) : std::string();
  const KeySource& source = program_.shared_key[place.item];
  return source.is_slot ? names.of_slot(source.number) : names.of_column(source.number);
}

void Enumerator::save(state::SnapshotWriter& to, const RowNumbers& rows, const EventNames& names) const {
  state::put_serial_counter(to, serial_);
  expired_.save(to);
  state::put_share(to, most_);
  to.put(std::uint64_t{places_.size()});
  for (const Place& place : places_) {
    to.put(name_of_key(place, names));
    const std::vector<std::string> own = names_of(place, names);
    to.put(std::uint64_t{own.size()});
    for (const std::string& name : own) to.put(name);
  }
  std::vector<std::uint32_t> keys;
  for (std::uint32_t key = 0; key * places_.size() < logs_.size(); ++key) {
    if (has_candidates(key)) keys.push_back(key);
  }
  state::begin_table(to, state::TableKind::keyed, keys.size());
  const bool keyed = program_.partitioned || !program_.shared_key.empty();
  ReferenceCoder references;
  for (const std::uint32_t key : keys) {
    const Value value = keyed ? keys_.key(key)[0] : Value();
    const state::Record record(to, {.key = {&value, 1}});
    to.put(value);
    for (std::size_t p = 0; p < places_.size(); ++p) {
      const CandidateLog& own = log(key, p);
      to.put(std::uint64_t{own.size()});
      for (std::size_t at = own.begin(); at < own.end(); ++at) {
        const Candidate& event = own[at];
        const std::uint32_t row = rows.of(event.row);
        const bool is_own_root = event.root == event.position;
        const std::uint64_t head = (event.may_open ? event_may_open : 0) | (event.has_matched ? event_has_matched : 0) |
                                   (is_own_root ? 0 : event_has_root);
        if (row == none) to.put(head);
        else references.put(to, state::TableKind::events, row, head | event_has_copy);
        state::put_serial(to, event.serial, {static_cast<std::int64_t>(event.position), event.time});
        to.put(event.position);
        to.put(event.time);
        if (!is_own_root) to.put(event.root);
        for (std::size_t v = 0; v < places_[p].width; ++v) to.put(own.values(at, places_[p].width)[v]);
      }
    }
  }
}

/// Reads events, and finds what a program wants of them, by the names that their values had.
class Enumerator::Loader {
 public:
  Loader(Enumerator& to, state::SnapshotReader& from, SavedEvents& saved) : to_(to), from_(from), saved_(saved) {}

  [[nodiscard]] Result<void> load() {
    std::uint64_t places = 0, keys = 0;
    VARPULIS_CHECK(from_.get(places));
    if (places != to_.places_.size()) return impossible_events();
    for (const Place& place : to_.places_) VARPULIS_CHECK(load_names(place));
    VARPULIS_CHECK(from_.get(keys));
    for (std::uint64_t k = 0; k < keys; ++k) {
      VARPULIS_CHECK(from_.get(key_));
      for (std::uint32_t p = 0; p < places_.size(); ++p) VARPULIS_CHECK(load_events(p));
    }
    // Events of several keys may have one now, and come in their order.
    std::ranges::stable_sort(later_, {}, [](const Later& each) { return each.event.serial; });
    for (Later& each : later_) {
      values_.swap(each.values);
      add(each.place, each.key, each.event);
    }
    return {};
  }

 private:
  /// Where a value is found.
  struct Source {
    enum class From : std::uint8_t { values, key, copy };
    From from = From::copy;
    std::size_t number = 0;  // among the values
    std::string name;
  };
  struct Names {
    std::string key;
    std::vector<std::string> values;
    std::vector<Source> wanted;
    std::optional<Source> new_key;  // none: there is one for all
    bool has_same_key = false;
  };
  struct Later {
    std::uint32_t place = 0, key = 0;
    Candidate event;
    std::vector<Value> values;
  };

  [[nodiscard]] static Source find(const Names& names, std::string_view name) {
    const auto found = std::ranges::find(names.values, name);
    if (found != names.values.end()) return {.from = Source::From::values, .number = static_cast<std::size_t>(found - names.values.begin()), .name = {}};
    if (name == names.key) return {.from = Source::From::key, .name = {}};
    return {.from = Source::From::copy, .name = std::string(name)};
  }

  [[nodiscard]] Result<void> load_names(const Place& place) {
    Names& names = places_.emplace_back();
    VARPULIS_CHECK(from_.get(names.key));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from_.get(count));
    for (std::uint64_t i = 0; i < count; ++i) VARPULIS_CHECK(from_.get(names.values.emplace_back()));
    for (const std::string& name : to_.names_of(place, saved_)) names.wanted.push_back(find(names, name));
    const std::string key = to_.name_of_key(place, saved_);
    if (!key.empty()) names.new_key = key == names.key ? Source{.from = Source::From::key, .name = {}} : find(names, key);
    names.has_same_key = key == names.key;
    return {};
  }

  [[nodiscard]] Value value(const Source& source, std::uint32_t row) const {
    switch (source.from) {
      case Source::From::values: return read_[source.number];
      case Source::From::key: return key_;
      case Source::From::copy: break;
    }
    return row == none ? Value() : saved_.value(row, source.name);
  }

  [[nodiscard]] Result<void> load_events(std::uint32_t place) {
    const Names& names = places_[place];
    std::uint64_t size = 0;
    VARPULIS_CHECK(from_.get(size));
    std::uint64_t serial_before = 0;
    for (std::uint64_t i = 0; i < size; ++i) {
      Candidate event;
      std::uint64_t head = 0;
      VARPULIS_CHECK(from_.get(head));
      VARPULIS_CHECK(from_.get(event.serial));
      VARPULIS_CHECK(from_.get(event.position));
      VARPULIS_CHECK(from_.get(event.time));
      event.root = event.position;
      if ((head & event_has_root) != 0) VARPULIS_CHECK(from_.get(event.root));
      event.may_open = (head & event_may_open) != 0;
      event.has_matched = (head & event_has_matched) != 0;
      read_.resize(names.values.size());
      for (Value& each : read_) VARPULIS_CHECK(from_.get(each));
      const std::uint32_t row = (head & event_has_copy) == 0 ? none : references_.get(head);
      if (event.serial <= serial_before || (row != none && row >= saved_.size())) return impossible_events();
      serial_before = event.serial;
      std::uint32_t key = 0;
      if (names.new_key) {
        const Value own = value(*names.new_key, row);
        // Nothing equals it.
        if (own.is_missing() && !names.has_same_key) continue;
        key = to_.keys_.find_or_add(std::span(&own, 1)).id;
      }
      values_.clear();
      for (const Source& source : names.wanted) values_.push_back(value(source, row));
      event.row = saved_.keep(to_.places_[place].item, row, names.values, read_);
      if (names.has_same_key) add(place, key, event);
      else later_.push_back({.place = place, .key = key, .event = event, .values = values_});
    }
    return {};
  }

  /// With the values in values_.
  void add(std::uint32_t place, std::uint32_t key, const Candidate& event) {
    if ((key + std::size_t{1}) * to_.places_.size() > to_.logs_.size()) to_.logs_.resize((key + std::size_t{1}) * to_.places_.size());
    to_.numbers_.clear();
    if (to_.places_[place].numbers > 0) to_.ranges_->read_numbers(place, values_, to_.numbers_);
    std::ranges::copy(values_, std::back_inserter(to_.log(key, place).push(event, to_.numbers_)));
    ++to_.candidates_;
  }

  Enumerator& to_;
  state::SnapshotReader& from_;
  SavedEvents& saved_;
  ReferenceCoder references_;
  std::vector<Names> places_;
  Value key_;                           // of the events at hand
  std::vector<Value> read_, values_;    // of the event at hand, as it was saved and as it is wanted
  std::vector<Later> later_;
};

Result<void> Enumerator::load(state::SnapshotReader& from, SavedEvents& saved) {
  VARPULIS_CHECK(from.get(serial_));
  VARPULIS_CHECK(expired_.load(from));
  VARPULIS_CHECK(from.get(most_));
  VARPULIS_CHECK(Loader(*this, from, saved).load());
  go_on();
  return {};
}

/// Finds what follows from the events that were loaded.
void Enumerator::go_on() {
  std::vector<Opener> openers;
  std::vector<std::pair<std::uint64_t, std::int64_t>> times;  // serials and times of what is kept
  for (std::uint32_t key = 0; key * places_.size() < logs_.size(); ++key) {
    std::map<std::uint64_t, Candidate> own_openers;
    for (std::size_t p = 0; p < places_.size(); ++p) {
      const CandidateLog& own = log(key, p);
      for (std::size_t at = own.begin(); at < own.end(); ++at) {
        times.emplace_back(own[at].serial, own[at].time);
        if (own[at].may_open) own_openers.emplace(own[at].serial, own[at]);
      }
    }
    for (std::uint32_t p = 0; p + 1 < steps_; ++p) {
      CandidateLog& own = log(key, p);
      for (std::size_t at = own.begin(); at < own.end(); ++at) own[at].behind = log(key, p + 1).first_from(own[at].serial);
    }
    for (const auto& [serial, candidate] : own_openers) {
      push_expiry(key, candidate);
      openers.push_back({.serial = serial, .position = candidate.position, .key = key});
    }
  }
  std::ranges::sort(times);
  for (const auto& [serial, time] : times) {
    if (time < latest_time_) ordered_from_ = serial;
    latest_time_ = time;
  }
  std::ranges::sort(openers, {}, &Opener::serial);
  for (const Opener& each : openers) opened_.push_back(each);
}

}  // namespace varpulis::pattern
