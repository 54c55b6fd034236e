#include "ops/windows/argument_rings.h"

#include "data/column_builder.h"
#include "data/container_bytes.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::WindowScript;
using catalog::WindowStep;

namespace {

constexpr std::size_t rings_in_cache = 16;
constexpr std::size_t slides_ahead = 4;
constexpr std::uint8_t sliding = WindowStep::add | WindowStep::emit;

}  // namespace

void ArgumentRings::Ring::grow() {
  data::Buffer<std::uint64_t> bigger(std::max<std::size_t>(4, words_.size() * 2));
  for (std::uint32_t i = 0; i < size_; ++i) bigger[i] = (*this)[i];
  words_ = std::move(bigger);
  head_ = 0;
}

/// Words from a place of the ring on, to which they may wrap around.
void ArgumentRings::Ring::read(std::uint32_t from, std::size_t count, std::uint64_t* to) const {
  const std::size_t until_end = std::min<std::size_t>(count, words_.size() - from);
  std::copy_n(&words_[from], until_end, to);
  if (count > until_end) std::copy_n(words_.data(), count - until_end, to + until_end);
}

void ArgumentRings::Ring::write(std::uint32_t from, std::size_t count, const std::uint64_t* words) {
  const std::size_t until_end = std::min<std::size_t>(count, words_.size() - from);
  std::copy_n(words, until_end, &words_[from]);
  if (count > until_end) std::copy_n(words + until_end, count - until_end, words_.data());
}

void ArgumentRings::Ring::slide(const std::uint64_t* joining, std::size_t count, std::uint64_t* leaving) {
  const std::size_t held = std::min<std::size_t>(count, size_);
  read(head_, held, leaving);
  if (count > held) std::copy_n(joining, count - held, leaving + held);  // joined and left since
  head_ = static_cast<std::uint32_t>(head_ + held) & mask();
  write(static_cast<std::uint32_t>(head_ + size_ - held) & mask(), held, joining + count - held);
}

ArgumentRings::Moved ArgumentRings::follow(const WindowScript& script, std::span<const std::uint32_t> joining, const data::ColumnPtr& column) {
  if (words_only_ && column && !takes(*column)) turn_to_values();
  return words_only_ ? follow_words(script, joining, column) : follow_values(script, joining, column);
}

std::uint64_t ArgumentRings::bytes() const {
  return data::nested_bytes(rings_, [](const Ring& ring) { return data::allocation_bytes(ring.bytes()); }) +
         data::nested_bytes(general_, data::value_deque_bytes);
}

bool ArgumentRings::takes(const data::Column& column) {
  if (column.kind != data::ColumnKind::number || column.numbers == data::Numbers::mixed || !column.complete()) return column.rows == 0;
  if (values_ == 0) numbers_ = column.numbers;
  return column.numbers == numbers_;
}

void ArgumentRings::turn_to_values() {
  words_only_ = false;
  general_.resize(rings_.size());
  for (std::size_t slot = 0; slot < rings_.size(); ++slot) {
    for (std::uint32_t i = 0; i < rings_[slot].size(); ++i) {
      const std::uint64_t word = rings_[slot][i];
      general_[slot].push_back(numbers_ == data::Numbers::integers ? data::Value::integer(static_cast<std::int64_t>(word))
                                                                   : data::Value::real(std::bit_cast<double>(word)));
    }
  }
  rings_ = {};
}

data::ColumnPtr ArgumentRings::column_of(data::Buffer<std::uint64_t> words) const {
  auto column = std::make_shared<data::Column>();
  column->kind = data::ColumnKind::number;
  column->numbers = numbers_;
  column->rows = static_cast<std::uint32_t>(words.size());
  column->words = std::move(words);
  return column;
}

ArgumentRings::Moved ArgumentRings::follow_words(const WindowScript& script, std::span<const std::uint32_t> joining, const data::ColumnPtr& column) {
  if (script.slots > rings_.size()) rings_.resize(script.slots);
  const bool in_order = joining.empty();
  data::Buffer<std::uint64_t> added(in_order ? 0 : script.added), evicted(script.evicted);
  const std::uint64_t* const arrived = column ? column->words.data() : nullptr;
  std::size_t joined = 0, left = 0;
  const std::vector<WindowStep>& steps = script.steps;
  if (in_order && !script.slides.empty()) {
    for (std::size_t i = 0; i < script.slides.size(); ++i) {
      if (i + slides_ahead < script.slides.size()) rings_[script.slides[i + slides_ahead].slot].prefetch();
      const auto& [slot, rows] = script.slides[i];
      rings_[slot].slide(arrived + joined, rows, &evicted[joined]);
      joined += rows;
    }
    return {.added = column, .evicted = column_of(std::move(evicted))};
  }
  const bool many_rings = rings_.size() > rings_in_cache;
  for (std::size_t at = 0; at < steps.size(); ++at) {
    const WindowStep& step = steps[at];
    if (many_rings && at + fetch_ahead < steps.size()) {
      __builtin_prefetch(&rings_[steps[at + fetch_ahead].slot]);
      rings_[steps[at + fetch_ahead / 2].slot].prefetch();
    }
    Ring& ring = rings_[step.slot];
    if (in_order && step.evictions == 1 && ring.size() > 0 && at + 1 < steps.size() && steps[at + 1].slot == step.slot) {
      const auto slides = [&](const WindowStep& each) { return each.slot == step.slot && each.evictions == 1 && (each.what | WindowStep::emit) == sliding; };
      std::size_t end = at;
      while (end < steps.size() && slides(steps[end])) ++end;
      if (end > at) {
        ring.slide(arrived + joined, end - at, &evicted[left]);
        joined += end - at;
        left += end - at;
        at = end - 1;
        continue;
      }
    }
    if ((step.what & WindowStep::add) != 0) {
      std::uint64_t word = 0;
      if (in_order) {
        word = arrived[joined];
      } else {
        word = joining[joined] == WindowChanges::rotated ? ring.front() : arrived[joining[joined]];
        added[joined] = word;
      }
      ++joined;
      ring.push(word);
    }
    for (std::uint32_t i = 0; i < step.evictions; ++i) evicted[left++] = ring.pop();
    if ((step.what & WindowStep::clear) != 0) {
      values_ -= ring.size();
      ring.clear();
    }
  }
  values_ += joined;
  values_ -= left;
  return {.added = in_order ? column : column_of(std::move(added)), .evicted = column_of(std::move(evicted))};
}

ArgumentRings::Moved ArgumentRings::follow_values(const WindowScript& script, std::span<const std::uint32_t> joining, const data::ColumnPtr& column) {
  if (script.slots > general_.size()) general_.resize(script.slots);
  data::ColumnBuilder added, evicted;
  std::size_t joined = 0, left = 0;
  const bool in_order = joining.empty();
  for (const WindowStep& step : script.steps) {
    std::deque<data::Value>& ring = general_[step.slot];
    if ((step.what & WindowStep::add) != 0) {
      const std::uint32_t row = in_order ? static_cast<std::uint32_t>(joined) : joining[joined];
      data::Value value = row == WindowChanges::rotated ? ring.front() : column->value(row);
      if (!in_order) added.value(joined, value);
      ring.push_back(std::move(value));
      ++joined;
    }
    for (std::uint32_t i = 0; i < step.evictions; ++i) {
      evicted.value(left++, ring.front());
      ring.pop_front();
    }
    if ((step.what & WindowStep::clear) != 0) {
      values_ -= ring.size();
      ring.clear();
    }
  }
  values_ += joined;
  values_ -= left;
  return {.added = in_order ? column : added.finish(joined), .evicted = evicted.finish(left)};
}

data::ColumnPtr ArgumentRings::all() const {
  if (words_only_) {
    data::Buffer<std::uint64_t> words;
    for (const Ring& ring : rings_) {
      for (std::uint32_t i = 0; i < ring.size(); ++i) words.push_back(ring[i]);
    }
    return column_of(std::move(words));
  }
  data::ColumnBuilder values;
  std::size_t row = 0;
  for (const auto& ring : general_) {
    for (const data::Value& value : ring) values.value(row++, value);
  }
  return values.finish(row);
}

void ArgumentRings::save(state::SnapshotWriter& to) const {
  const bool is_integer = numbers_ == data::Numbers::integers;
  const bool has_integers = state::in_any_shard(to, values_ > 0 && is_integer);
  const bool has_reals = state::in_any_shard(to, values_ > 0 && !is_integer);
  const bool as_words = !state::in_any_shard(to, !words_only_ || (has_integers && has_reals));
  to.put(as_words);
  to.put(!has_reals);
  if (words_only_) {
    return state::put_slots(to, rings_, [&](const Ring& ring) {
      to.put(std::uint64_t{ring.size()});
      for (std::uint32_t i = 0; i < ring.size(); ++i) {
        if (as_words) to.put(ring[i]);
        else if (is_integer) to.put(data::Value::integer(static_cast<std::int64_t>(ring[i])));
        else to.put(data::Value::real(std::bit_cast<double>(ring[i])));
      }
    });
  }
  state::put_slots(to, general_, [&](const std::deque<data::Value>& ring) {
    to.put(std::uint64_t{ring.size()});
    for (const data::Value& value : ring) to.put(value);
  });
}

Result<void> ArgumentRings::load(state::SnapshotReader& from) {
  rings_.clear();
  general_.clear();
  values_ = 0;
  bool integers = false;
  VARPULIS_CHECK(from.get(words_only_));
  VARPULIS_CHECK(from.get(integers));
  numbers_ = integers ? data::Numbers::integers : data::Numbers::reals;
  std::uint64_t slots = 0;
  VARPULIS_CHECK(from.get(slots));
  for (std::uint64_t slot = 0; slot < slots; ++slot) {
    std::uint64_t size = 0;
    VARPULIS_CHECK(from.get(size));
    words_only_ ? static_cast<void>(rings_.emplace_back()) : static_cast<void>(general_.emplace_back());
    for (std::uint64_t i = 0; i < size; ++i) {
      if (words_only_) {
        std::uint64_t word = 0;
        VARPULIS_CHECK(from.get(word));
        rings_.back().push(word);
      } else {
        VARPULIS_CHECK(from.get(general_.back().emplace_back()));
      }
    }
    values_ += size;
  }
  return {};
}

}  // namespace varpulis::ops
