#include "pattern/runs/runs.h"

#include <algorithm>
#include <cmath>

#include "base/assert.h"
#include "data/array_growth.h"

namespace varpulis::pattern {

using data::Value;

Runs::Runs(const Program& program) : program_(program), items_(program.items()), links_each_(program.items() + 1) {
  tables_.resize(links_each_);
  for (std::uint32_t item = 0; item < items_; ++item) {
    const Condition::Probes& probes = program.condition(item).probes;
    if (probes.count > 0) tables_[item].probes = std::make_unique<ProbeIndex>(item, probes);
    const std::size_t keys = program.condition(item).keys.size();
    if (keys == 0) continue;
    // Beside equalities the partition is one key more.
    tables_[item].width = keys + (program.partitioned ? 1 : 0);
    tables_[item].keys = data::KeyTable(tables_[item].width);
  }
  for (std::size_t place = 1; program.sequences.size() == 1 && place < program.sequences.front().steps.size(); ++place) {
    const std::vector<std::uint32_t>& order = program.sequences.front().steps;
    const Step& before = program.steps[order[place - 1]];
    if (program.steps[order[place]].within && before.min == 1 && before.max == 1) limited_by_time_ |= std::uint64_t{1} << order[place];
  }
  values_of_step_.resize(program.steps.size());
  for (std::uint32_t v = 0; v < program.values.size(); ++v) {
    std::vector<std::uint32_t>& own = values_of_step_[program.values[v].step];
    place_of_value_.push_back(static_cast<std::uint32_t>(own.size()));
    own.push_back(v);
  }
}

// ---- Runs ----

std::uint32_t Runs::open(std::uint32_t partition) {
  std::uint32_t id = free_run_;
  if (id == none) {
    id = static_cast<std::uint32_t>(runs_.size());
    const std::size_t count = runs_.size() + 1;
    data::resize_releasing(runs_, count);
    data::resize_releasing(captured_, count * program_.slots);
    data::resize_releasing(progress_, count * program_.sequences.size());
    data::resize_releasing(last_of_step_, count * program_.steps.size());
    std::ranges::fill(std::span(last_of_step_).last(program_.steps.size()), none);
    data::resize_releasing(values_, count * program_.values.size());
  } else {
    free_run_ = runs_[id].newer;
  }
  runs_[id] = {.serial = serial_++ & Run::serial_max, .live = true, .partition = partition, .older = newest_};
  (newest_ != none ? runs_[newest_].newer : oldest_) = id;
  newest_ = id;
  most_ = std::max<std::uint64_t>(most_, ++live_);
  return id;
}

void Runs::close(std::uint32_t id, Events& events) {
  Run& run = runs_[id];
  VARPULIS_ASSERT(run.live);
  for (std::uint32_t item = 0; item < links_each_; ++item) stop_waiting(id, item);
  if (has_backlog(id)) end_reading(sharing_[id].backlog, sharing_[id].unread, events);
  sharing_.reset(id);
  spellings_.reset(id);
  for (std::uint32_t element = run.last; element != none;) {
    const std::uint32_t previous = elements_[element].previous;
    if (elements_[element].share != none) drop_share(elements_[element].share, events);
    free_element(element, events);
    element = previous;
  }
  for (Value& value : captured(id)) value = Value();
  for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
    progress(id, s) = {};
    set_blocked(id, s, 0);
  }
  std::fill_n(last_of_step_.begin() + static_cast<std::ptrdiff_t>(id * program_.steps.size()), program_.steps.size(), none);
  for (std::size_t v = 0; v < program_.values.size(); ++v) value(id, v).reset();
  if (first_of_partition(run.partition) == none) emptied_.emplace_back(run.partition);
  run.live = false;
  (run.older != none ? runs_[run.older].newer : oldest_) = run.newer;
  (run.newer != none ? runs_[run.newer].older : newest_) = run.older;
  --live_;
  if (id == first_chronological_) {
    // Amortized O(1): this only moves toward newer runs.
    std::uint32_t newer = run.newer;
    while (newer != none && !runs_[newer].is_chronological) newer = runs_[newer].newer;
    first_chronological_ = newer;
  }
  run.newer = std::exchange(free_run_, id);
}

bool Runs::mark_chronological(std::uint32_t id) {
  if (first_chronological_ == none) first_chronological_ = id;
  else if (start_of(id) < chronological_until_) return false;
  chronological_until_ = start_of(id);
  runs_[id].is_chronological = true;
  return true;
}

std::vector<std::uint32_t> Runs::in_order() const {
  std::vector<std::uint32_t> ids;
  ids.reserve(live_);
  for (std::uint32_t id = oldest_; id != none; id = runs_[id].newer) ids.push_back(id);
  return ids;
}

std::uint32_t Runs::new_element() {
  ++live_elements_;
  if (free_element_ == none) {
    data::resize_releasing(elements_, elements_.size() + 1);
    return static_cast<std::uint32_t>(elements_.size() - 1);
  }
  const std::uint32_t id = free_element_;
  free_element_ = elements_[id].previous;
  return id;
}

void Runs::free_element(std::uint32_t element, Events& events) {
  if (elements_[element].row != none) events.release(elements_[element].row);
  elements_[element] = StoredElement{.previous = std::exchange(free_element_, element)};
  --live_elements_;
}

void Runs::begin_run(std::uint32_t id, std::uint32_t event, const Events& events) {
  if (program_.shows_partition) set_partition_value(id, events.partition_column->value(event));
}

/// Stores the spelling only if it can differ from the partition's key, as 1.0 does from 1.
void Runs::set_partition_value(std::uint32_t id, const Value& spelling) {
  const auto is_canonical = [](const Value& each) {
    return each.kind() == data::Kind::integer || each.is_absent() ||
           (each.kind() == data::Kind::text && each.as_amount() == nullptr);
  };
  spellings_.reset(id);
  const Value& key = partition_value(id);
  if (key.kind() != spelling.kind() || !is_canonical(key) || !is_canonical(spelling)) spellings_.edit(id) = spelling;
}

void Runs::take(std::uint32_t id, std::uint32_t step, std::uint32_t event, Events& events) {
  leave(id, events);
  for (const std::uint32_t slot : program_.steps[step].slots) captured(id)[slot] = events.slot(slot, event);
  if (runs_[id].first == none) begin_run(id, event, events);
  const Element taken{.row = events.keep(step, event),
                      .step = step,
                      .time = events.times[event],
                      .root = events.roots[event],
                      .position = events.positions[event]};
  const std::uint32_t element = restore_element(id, taken, events);
  if (step == sliding_step_ && program_.shows_partition) add_spelling(id, events.partition_column->value(event));
  if (taken.row != none) recent_.push_back(element);
}

void Runs::put(std::uint32_t id, std::uint32_t element) {
  Run& run = runs_[id];
  elements_[element].previous = run.last;
  run.last = element;
  if (run.first == none) run.first = element;
  last_of_step_[id * program_.steps.size() + elements_[element].step] = element;
}

std::uint32_t Runs::restore_element(std::uint32_t id, const Element& taken, Events& events) {
  if (taken.step == sliding_step_) return add_to_first_step(id, taken, events);
  const std::uint32_t element = new_element();
  store(element, taken);
  put(id, element);
  ++runs_[id].taken;
  for (const std::uint32_t v : values_of(taken.step)) {
    const SequenceValue& of = program_.values[v];
    value(id, v).add(of, of.of_field && taken.row != none ? events.argument(v, taken.row) : Value(), element);
  }
  return element;
}

void Runs::settle(const Events& events) {
  for (const std::uint32_t element : recent_) {
    if (elements_[element].row != none) elements_[element].row = events.settled(elements_[element].row);
  }
  recent_.clear();
}

void Runs::elements_of(std::uint32_t run, std::vector<std::uint32_t>& into) const { elements_of(run, none, into); }

void Runs::elements_of(std::uint32_t run, std::uint32_t step, std::vector<std::uint32_t>& into) const {
  into.clear();
  for (std::uint32_t element = runs_[run].last; element != none; element = elements_[element].previous) {
    if (step != none && elements_[element].step != step) continue;
    if (elements_[element].share == none) {
      into.push_back(element);
      continue;
    }
    const Share& share = shares_[elements_[element].share];
    for (std::uint64_t at = end_of(share); at-- > share.from;) into.push_back(event_at(share, at));
  }
  std::ranges::reverse(into);
}

bool Runs::holds_root(std::uint32_t run, std::uint64_t root, std::uint64_t from) const {
  for (std::uint32_t element = runs_[run].last; element != none; element = elements_[element].previous) {
    if (elements_[element].share == none) {
      if (elements_[element].position < from) return false;
      if (this->element(element).root == root) return true;
      continue;
    }
    const Share& share = shares_[elements_[element].share];
    for (std::uint64_t at = end_of(share); at-- > share.from;) {
      const Element shared = this->element(event_at(share, at));
      if (shared.position < from) return false;
      if (shared.root == root) return true;
    }
  }
  return false;
}

// ---- Waiting ----

void Runs::wait(std::uint32_t id, std::uint32_t item) {
  Table& table = tables_[item];
  if (table.links[id].previous != none) {
    if (table.probes) table.probes->add(id, runs_[id].serial, list_of(id, item));
    return;
  }
  std::uint32_t list = runs_[id].partition;
  if (table.width > 0) {
    key_.clear();
    if (program_.partitioned) key_.push_back(partitions_.key(runs_[id].partition)[0]);
    for (const Equality& each : program_.condition(item).keys) {
      key_.push_back(captured(id)[each.slot]);
      if (key_.back().is_missing()) return;  // nothing equals it
    }
    list = table.keys.find_or_add(key_).id;
    table.key_of_run.edit(id) = list;
  }
  link(id, item, table.first.edit(list));
  if (const std::uint32_t order = table.lists[list].by_limit; order != none)
    table.places.edit(id) = orders_[order].add(id);
  if (table.probes) table.probes->add(id, runs_[id].serial, list);
}

const std::vector<std::uint32_t>* Runs::probe(std::uint32_t item, std::uint32_t list, std::uint32_t event,
                                              Events& events) {
  constexpr std::size_t short_list = 8;
  Table& table = tables_[item];
  std::uint32_t run = list == none ? none : table.first[list];
  for (std::size_t count = 0; run != none && count < short_list; ++count) run = next(run, item);
  if (run == none) return nullptr;
  table.probes->update(captured_, program_.slots, events);
  probed_.clear();
  if (!table.probes->find(list, event, events, probed_)) return nullptr;
  std::ranges::sort(probed_, {}, [this](std::uint32_t each) -> std::uint64_t { return runs_[each].serial; });
  probed_.erase(std::ranges::unique(probed_).begin(), probed_.end());
  return &probed_;
}

void Runs::order_by_limit(std::uint32_t item, std::uint32_t list) {
  List& own = tables_[item].lists.edit(list);
  if (free_orders_.empty()) {
    own.by_limit = static_cast<std::uint32_t>(orders_.size());
    orders_.emplace_back();
  } else {
    own.by_limit = free_orders_.back();
    free_orders_.pop_back();
  }
  for (std::uint32_t run = tables_[item].first[list]; run != none; run = next(run, item))
    tables_[item].places.edit(run) = orders_[own.by_limit].add(run);
}

/// Rounded to a double neither side of a comparison comes to lie on the wrong side of the other one. What is no number is compared in full.
double Runs::number_of(std::uint32_t item, std::uint32_t event, const Events& events) const {
  if (!program_.condition(item).limit) return -static_cast<double>(events.times[event]);
  const Condition::Limit& limit = *program_.condition(item).limit;
  const Value value = events.value_of_key(limit.column, event);
  const double number = value.is_number() ? value.as_double() : std::nan("");
  return std::isnan(number) ? -RunsByLimit::always : limit.negated ? -number : number;
}

double Runs::limit_of(std::uint32_t item, std::uint32_t run, Events& events) const {
  if (!program_.condition(item).limit) {
    std::uint32_t before = runs_[run].last;
    while (elements_[before].step == item) before = elements_[before].previous;
    std::int64_t latest = 0;
    if (__builtin_add_overflow(elements_[before].time, *program_.steps[item].within, &latest)) return RunsByLimit::always;
    return -static_cast<double>(latest);
  }
  const Value value = events.limit(item, captured(run));
  const double number = value.is_number() ? value.as_double() : std::nan("");
  return std::isnan(number) ? RunsByLimit::always : program_.condition(item).limit->negated ? -number : number;
}

/// Adds the run at the end of a list.
void Runs::link(std::uint32_t id, std::uint32_t item, std::uint32_t& first) {
  LazyArray<Link>& links = tables_[item].links;
  std::uint32_t last = id;
  if (first == none) {
    first = id;
  } else {
    last = std::exchange(links.edit(first).previous, id);
    links.edit(last).next = id;
  }
  links.edit(id) = {.next = none, .previous = last};
}

void Runs::unlink(std::uint32_t id, std::uint32_t item, std::uint32_t& first) {
  LazyArray<Link>& links = tables_[item].links;
  const Link own = std::exchange(links.edit(id), {});
  (id == first ? first : links.edit(own.previous).next) = own.next;
  if (first != none) links.edit(own.next != none ? own.next : first).previous = own.previous;
}

void Runs::stop_waiting(std::uint32_t id, std::uint32_t item) {
  const std::uint32_t list = list_of(id, item);
  if (list == none) return;
  const std::uint32_t shared = repetition_of(id);
  if (shared != none && repetitions_[shared].step == item) return unlink(id, item, repetitions_[shared].first);
  Table& table = tables_[item];
  unlink(id, item, table.first.edit(list));
  if (table.probes) table.probes->remove(id);
  if (const std::uint32_t order = table.lists[list].by_limit; order != none) {
    orders_[order].remove(table.places[id]);
    if (table.first[list] == none) free_orders_.push_back(std::exchange(table.lists.edit(list).by_limit, none));
  }
  forget_unused(item, list);
}

/// Lets go of a key for which nothing waits.
void Runs::forget_unused(std::uint32_t item, std::uint32_t list) {
  const List& own = tables_[item].lists[list];
  if (tables_[item].width > 0 && tables_[item].first[list] == none && own.repetition == none && own.backlog == none)
    tables_[item].keys.erase(list);
}

/// The list of those that wait for an item with the event's key, or none.
std::uint32_t Runs::list_for(std::uint32_t item, std::uint32_t event, std::uint32_t partition, const Events& events) const {
  const Table& table = tables_[item];
  if (table.width == 0) return partition;
  const Events::Lookup& lookup = events.lookups[item];
  const std::uint32_t list = table.keys.find(lookup.columns, event, lookup.hashes[event]);
  return list == data::KeyTable::none ? none : list;
}

std::uint32_t Runs::first_waiting(std::uint32_t item, std::uint32_t event, std::uint32_t partition, const Events& events) const {
  const std::uint32_t list = list_for(item, event, partition, events);
  return list == none ? none : tables_[item].first[list];
}

void Runs::list_ending() {
  links_each_ = ending() + 1;
  tables_.resize(links_each_);
}

std::uint32_t Runs::ending_repetition(std::uint32_t partition, std::uint32_t step) const {
  const std::size_t at = partition * program_.steps.size() + step;
  const std::uint32_t id = at < ending_repetitions_.size() ? ending_repetitions_[at] : none;
  // It may have gone with its runs.
  const bool is_there = id != none && repetitions_[id].live && repetitions_[id].partition == partition && repetitions_[id].step == step;
  return is_there ? id : none;
}

void Runs::set_ending_repetition(std::uint32_t partition, std::uint32_t step, std::uint32_t repetition) {
  const std::size_t at = partition * program_.steps.size() + step;
  if (at >= ending_repetitions_.size()) {
    if (repetition == none) return;
    ending_repetitions_.resize((partition + 1) * program_.steps.size(), none);
  }
  ending_repetitions_[at] = repetition;
}

void Runs::forget_empty_partitions() {
  std::erase_if(emptied_, [this](std::uint32_t partition) { return first_of_partition(partition) != none; });
  partitions_.erase(emptied_);
  emptied_.clear();
}

}  // namespace varpulis::pattern
