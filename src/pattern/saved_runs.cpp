// Each item of a snapshot takes nine bytes, so that small numbers share one: a run begins with its serial and a word that says what follows, and so do
// the events that it has taken.
#include "pattern/saved_runs.h"

#include <algorithm>

namespace varpulis::pattern {

using data::Value;

namespace {

// Lower half of the word that events begin with. The upper half is a number: of the kept copy, of the list, or of events.
constexpr std::uint64_t step_bits = 0xff;
constexpr unsigned kind_at = 8;
constexpr std::uint64_t kind_bits = 3;
constexpr std::uint64_t has_copy = 1U << 10U, has_place = 1U << 11U, has_root = 1U << 12U, lacks_root = 1U << 13U, has_spelling = 1U << 14U;
constexpr std::uint64_t is_relative_reference = 1U << 15U;
constexpr unsigned number_at = 32;
// Of a run; the upper half says how many parts follow.
constexpr std::uint64_t run_is_past = 1, run_has_spelling = 2, run_is_blocked = 4;

/// Keys that are equal may differ as numbers: 1 and 1.0, 0.0 and -0.0.
bool are_spelt_alike(const Value& a, const Value& b) {
  if (a.kind() != b.kind() || a.kind() >= data::Kind::array) return false;
  return a.kind() != data::Kind::real || a.bits() == b.bits();
}

}  // namespace

Error impossible_runs() {
  return {ErrorCode::invalid_data, "corrupt snapshot: the partial matches are inconsistent with the pattern"};
}

void ReferenceCoder::put(state::SnapshotWriter& to, state::TableKind table, std::uint32_t number, std::uint64_t head) {
  if (to.outline() != nullptr) return state::put_reference(to, table, number, number_at, head);
  const std::uint32_t difference = number - std::exchange(previous_, number);
  to.put(std::uint64_t{difference} << number_at | head | is_relative_reference);
}

std::uint32_t ReferenceCoder::get(std::uint64_t word) {
  previous_ = static_cast<std::uint32_t>(word >> number_at) + ((word & is_relative_reference) != 0 ? previous_ : 0);
  return previous_;
}

// ---- Writing ----

RunsWriter::RunsWriter(state::SnapshotWriter& to, const Program& program) : to_(to), program_(program) {
  for (const Step& step : program.steps) slots_.insert(slots_.end(), step.slots.begin(), step.slots.end());
}

void RunsWriter::begin(std::uint64_t next_serial, std::uint64_t most, std::uint64_t lists) {
  state::put_serial_counter(to_, next_serial);
  state::put_share(to_, most);
  state::begin_table(to_, state::TableKind::lists, lists);
}

void RunsWriter::begin_list(std::uint32_t step, std::uint64_t events) {
  to_.put(std::uint64_t{step});
  to_.put(events);
}

void RunsWriter::put(const TakenEvents& events) {
  using Kind = TakenEvents::Kind;
  std::uint64_t head = events.step | static_cast<std::uint64_t>(events.kind) << kind_at;
  if (events.kind == Kind::counted) return to_.put(head | events.to << number_at);
  if (events.kind != Kind::one) {
    list_references_.put(to_, state::TableKind::lists, events.list, head);
    to_.put(events.from);
    if (events.kind == Kind::listed) to_.put(events.to);
    return;
  }
  const bool is_placed = events.position != unknown_place;
  const bool is_spelt_anew = !events.spelling.is_missing();
  if (is_placed) head |= has_place | (events.root == unknown_place ? lacks_root : events.root != events.position ? has_root : 0);
  if (is_spelt_anew) head |= has_spelling;
  if (events.row == none) to_.put(head);
  else event_references_.put(to_, state::TableKind::events, events.row, head | has_copy);
  if (is_placed) {
    to_.put(events.time);
    to_.put(events.position);
  }
  if ((head & has_root) != 0) to_.put(events.root);
  if (is_spelt_anew) to_.put(events.spelling);
}

void RunsWriter::begin_runs(std::uint64_t runs) { state::begin_table(to_, state::TableKind::keyed, runs); }

void RunsWriter::put(const SavedRun& run) {
  const bool is_spelt_anew =
      program_.shows_partition && run.key_text.empty() && !are_spelt_alike(run.spelling, run.key);
  const bool is_blocked = std::ranges::any_of(run.blocked, [](std::uint64_t gaps) { return gaps != 0; });
  const state::MergeOrder order(static_cast<std::int64_t>(run.position), 0);
  const auto slot = std::ranges::find(slots_, program_.correlation_slot);
  const Value& key = slot == slots_.end() ? run.key : run.values[static_cast<std::size_t>(slot - slots_.begin())];
  const state::Record record(to_, {.key = {&key, 1}, .order = order});
  state::put_serial(to_, run.serial, order);
  to_.put((run.is_past ? run_is_past : 0) | (is_spelt_anew ? run_has_spelling : 0) | (is_blocked ? run_is_blocked : 0) |
          std::uint64_t{run.taken.size()} << number_at);
  if (!run.key_text.empty()) to_.put(run.key_text);
  else if (program_.partitioned) to_.put(run.key);
  if (is_spelt_anew) to_.put(run.spelling);
  if (is_blocked) {
    for (const std::uint64_t gaps : run.blocked) to_.put(gaps);
  }
  for (const Value& value : run.values) to_.put(value);
  for (const TakenEvents& each : run.taken) put(each);
}

// ---- Reading ----

RunsReader::RunsReader(state::SnapshotReader& from, const Program& program, SavedEvents& events)
    : from_(from), program_(program), events_(events), last_taken_(program.steps.size(), none) {
  first_value_.push_back(0);
  for (std::uint32_t step = 0; step < program.steps.size(); ++step) {
    const std::span<const std::string> fields = events.fields_of(step);
    for (const std::uint32_t slot : program.steps[step].slots) {
      Source& source = sources_.emplace_back(Source{.slot = slot, .step = step, .value = none, .field = events.of_slot(slot)});
      const auto found = std::ranges::find(fields, source.field);
      if (found != fields.end()) source.value = static_cast<std::uint32_t>(first_value_.back() + static_cast<std::size_t>(found - fields.begin()));
    }
    first_value_.push_back(first_value_.back() + fields.size());
  }
}

Result<void> RunsReader::begin() {
  std::uint64_t lists = 0;
  VARPULIS_CHECK(from_.get(next_serial_));
  VARPULIS_CHECK(from_.get(most_));
  VARPULIS_CHECK(from_.get(lists));
  for (std::uint64_t l = 0; l < lists; ++l) {
    List& list = lists_.emplace_back();
    std::uint64_t step = 0, size = 0;
    VARPULIS_CHECK(from_.get(step));
    VARPULIS_CHECK(from_.get(size));
    if (step >= program_.steps.size()) return impossible_runs();
    list.step = static_cast<std::uint32_t>(step);
    for (std::uint64_t e = 0; e < size; ++e) {
      VARPULIS_CHECK(get(list.events.emplace_back()));
      if (list.events.back().kind != TakenEvents::Kind::one || list.events.back().step != list.step) return impossible_runs();
    }
  }
  return from_.get(size_);
}

Result<void> RunsReader::get(TakenEvents& events) {
  using Kind = TakenEvents::Kind;
  std::uint64_t head = 0;
  VARPULIS_CHECK(from_.get_numbers(head));
  events.kind = static_cast<Kind>(head >> kind_at & kind_bits);
  events.step = static_cast<std::uint32_t>(head & step_bits);
  events.row = events.list = none;
  events.position = events.root = unknown_place;
  events.spelling = Value();
  if (events.step >= program_.steps.size()) return impossible_runs();
  if (events.kind == Kind::counted) {
    events.to = head >> number_at;
    return events.to > 0 ? Result<void>() : impossible_runs();
  }
  if (events.kind != Kind::one) {
    const std::uint32_t number = list_references_.get(head);
    if (number >= lists_.size() || lists_[number].step != events.step) return impossible_runs();
    events.list = number;
    events.to = lists_[number].events.size();
    const std::uint64_t end = events.to;
    VARPULIS_CHECK(from_.get(events.from));
    if (events.kind == Kind::listed) VARPULIS_CHECK(from_.get(events.to));
    const bool is_whole = events.kind == Kind::unread ? events.from <= end : events.from < events.to && events.to <= end;
    return is_whole ? Result<void>() : impossible_runs();
  }
  if ((head & has_copy) != 0) events.row = event_references_.get(head);
  if (events.row != none && events.row >= events_.size()) return impossible_runs();
  if ((head & has_place) != 0) {
    VARPULIS_CHECK(from_.get_numbers(events.time, events.position));
    events.root = (head & lacks_root) != 0 ? unknown_place : events.position;
  }
  if ((head & has_root) != 0) VARPULIS_CHECK(from_.get(events.root));
  if ((head & has_spelling) != 0) VARPULIS_CHECK(from_.get(events.spelling));
  return {};
}

Result<void> RunsReader::next(SavedRun& run) {
  std::uint64_t head = 0;
  VARPULIS_CHECK(from_.get_numbers(run.serial, head));
  if (run.serial < serial_ || run.serial >= next_serial_) return impossible_runs();
  serial_ = run.serial + 1;
  run.is_past = (head & run_is_past) != 0;
  if (program_.partitioned) VARPULIS_CHECK(from_.get(run.key));
  run.spelling = run.key;
  if ((head & run_has_spelling) != 0) VARPULIS_CHECK(from_.get(run.spelling));
  run.blocked.assign(program_.sequences.size(), 0);
  if ((head & run_is_blocked) != 0) {
    for (std::uint64_t& gaps : run.blocked) VARPULIS_CHECK(from_.get(gaps));
  }
  run.values.resize(first_value_.back());
  for (Value& value : run.values) VARPULIS_CHECK(from_.get(value));
  run.taken.clear();
  std::ranges::fill(last_taken_, none);
  for (auto parts = static_cast<std::uint32_t>(head >> number_at); parts > 0; --parts) {
    VARPULIS_CHECK(get(run.taken.emplace_back()));
    last_taken_[run.taken.back().step] = static_cast<std::uint32_t>(run.taken.size() - 1);
  }
  if (run.taken.empty()) return impossible_runs();
  capture(run);
  return {};
}

bool RunsReader::next_opened(OpenedRun& run) {
  if (!program_.partitioned || program_.slots > 0 || first_value_.back() > 0) return false;
  state::SnapshotReader ahead = from_;
  std::uint64_t head = 0;
  if (!ahead.get_numbers(run.serial, head).ok() || head != std::uint64_t{1} << number_at) return false;
  if (run.serial < serial_ || run.serial >= next_serial_) return false;
  run.has_text = has_text_keys_;
  if (!(has_text_keys_ ? ahead.get(run.text) : ahead.get(run.key)).ok()) {
    has_text_keys_ = false;
    return false;
  }
  constexpr std::uint64_t optional_bits = has_copy | is_relative_reference | has_root | lacks_root;
  if (!ahead.get_numbers(head, run.time, run.position).ok()) return false;
  if ((head & UINT32_MAX & ~optional_bits) != has_place || run.position == unknown_place) return false;
  run.root = (head & lacks_root) != 0 ? unknown_place : run.position;
  if ((head & has_root) != 0 && !ahead.get_numbers(run.root).ok()) return false;
  ReferenceCoder references = event_references_;
  run.row = (head & has_copy) != 0 ? references.get(head) : none;
  if (run.row != none && run.row >= events_.size()) return false;
  event_references_ = references;
  serial_ = run.serial + 1;
  from_ = ahead;
  return true;
}

/// What was not captured may be in the copy that is kept of the event.
void RunsReader::capture(SavedRun& run) const {
  run.captured.assign(program_.slots, Value());
  for (const Source& source : sources_) {
    if (source.value != none) {
      run.captured[source.slot] = run.values[source.value];
      continue;
    }
    if (last_taken_[source.step] == none) continue;
    const TakenEvents& last = run.taken[last_taken_[source.step]];
    const std::uint32_t row = last.kind == TakenEvents::Kind::listed ? lists_[last.list].events[last.to - 1].row : last.row;
    if (row != none) run.captured[source.slot] = events_.value(row, source.field);
  }
}

std::uint32_t RunsReader::keep(const SavedRun& run, std::size_t place) {
  const TakenEvents& event = run.taken[place];
  if (last_taken_[event.step] != place) return keep(event);
  const std::size_t first = first_value_[event.step];
  return events_.keep(event.step, event.row, events_.fields_of(event.step), std::span(run.values).subspan(first, first_value_[event.step + std::size_t{1}] - first));
}

}  // namespace varpulis::pattern
