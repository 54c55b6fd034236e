// The way of a JoinOperator in which the latest partner alone counts, while rows come in order of time.
#include <algorithm>

#include "ops/joins/join_operator.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::OperatorContext;
using catalog::RowsOfType;
using data::KeyTable;
using data::Rows;

namespace {

constexpr std::uint32_t none = LatestRows::none;
constexpr std::size_t rows_ahead = 16;  // whose keys' rows are fetched meanwhile

}  // namespace

// ---- From one way to the other ----

/// A row that is earlier than one before it needs the lists, and so do all that come until nothing is left of the time before it.
void JoinOperator::choose_way(std::span<const JoinArrival> arrivals, std::span<const std::int64_t> foreign) {
  if (arrivals.empty()) return;
  bool is_sorted = arrivals.front().time >= greatest_time_ && std::ranges::is_sorted(arrivals, {}, &JoinArrival::time);
  greatest_time_ = std::max(greatest_time_, is_sorted ? arrivals.back().time : std::ranges::max_element(arrivals, {}, &JoinArrival::time)->time);
  is_sorted = is_sorted && std::ranges::none_of(arrivals, &JoinArrival::is_outlier);
  for (std::size_t i = 0; i + 1 < foreign.size(); ++i) is_sorted = is_sorted && foreign[i] <= arrivals[i].time;
  if (!is_sorted) {
    if (is_in_order_) leave_order();
    disordered_until_ = later_by(greatest_time_, plan_->options.window);
  } else if (!is_in_order_ && arrivals.front().time > disordered_until_) {
    go_in_order(earlier_by(arrivals.front().time, plan_->options.window));
  }
}

void JoinOperator::go_in_order(std::int64_t horizon) {
  buffer_.expire(horizon, [this](JoinBuffer::Entry& entry) { drop_expired(entry); });
  latest_.reserve_keys(keys_.id_end());
  std::vector<LatestRows::Held> held;
  buffer_.for_each([&](std::uint32_t id) {
    const JoinBuffer::Entry& entry = buffer_.entry(id);
    if (entry.row != none) held.push_back({.time = entry.time, .key = entry.key, .source = entry.source, .row = entry.row});
    else idle_keys_.push_back(entry.key);
  });
  std::ranges::stable_sort(held, {}, &LatestRows::Held::time);
  for (const LatestRows::Held& each : held) latest_.hold(each);
  buffer_.clear();
  is_in_order_ = true;
}

/// What the latest rows have replaced could not have come into a result any more, nor keep another one out of the buffer.
void JoinOperator::leave_order() {
  buffer_.reserve_keys(keys_.id_end());
  for (const LatestRows::Held& each : latest_.all()) buffer_.add(each.key, each.source, each.time, each.row, 0);
  if (is_monitored_) {
    for (const LatestRows::Held& each : latest_.expired())
      note_expired(short_hash_of(each.key), each.source, each.time);
  }
  latest_.clear();
  is_in_order_ = false;
}

// ---- Rows of all sources together ----

void JoinOperator::take_in_order(const JoinArrival& arrival) {
  LatestRows::Row* const of_key = latest_.of(arrival.key);
  const std::int64_t horizon = earlier_by(arrival.time, plan_->options.window);
  latest_.replace(of_key, arrival.source, {.time = arrival.time, .row = arrival.row});
  bool is_complete = true;
  for (std::size_t s = 0; s < plan_->width(); ++s) {
    result_rows_[s] = LatestRows::is_live(of_key[s], horizon) ? of_key[s].row : none;
    is_complete = is_complete && result_rows_[s] != none;
  }
  if (!is_complete && !plan_->preserves(arrival.source)) return;
  results_.add(result_rows_);
  cause_of_result_.push_back({.index = arrival.index});
  time_of_result_.push_back(arrival.time);
}

void JoinOperator::keep_in_order(std::span<const JoinArrival> arrivals) {
  for (std::uint32_t s = 0; s < plan_->width(); ++s) {
    latest_.keep(
        s, arrivals.size(), [&](std::size_t i) { return arrivals[i].source == s ? arrivals[i].key : none; },
        [&](std::size_t i) { return arrivals[i].row; });
  }
  end_in_order();
}

void JoinOperator::end_in_order() {
  latest_.expire(earlier_by(greatest_time_, plan_->options.window), idle_keys_);
  for (KeptRows& rows : rows_) rows.end();
  if (idle_keys_.size() > idle_keys_max + latest_.size_max()) forget_idle_keys();
}

// ---- Rows of each source by themselves ----

bool JoinOperator::accepts_unmerged_inputs(std::span<const RowsOfType> by_type) {
  if (plan_->logs_pairs()) return offer_to_log(by_type);
  return is_in_order_ && !by_type.empty() &&
         std::ranges::all_of(by_type, [&](const RowsOfType& each) { return each.rows->selection.is_all() && each.rows->time(0).ns >= greatest_time_; });
}

void JoinOperator::process_by_type(std::span<const RowsOfType> by_type, OperatorContext& context, catalog::Emitter& out) {
  if (is_logged_) take_logged(context, out);
  else take_by_type(by_type, context, out);
  budget_warning_.measure(*this, stored_rows(), *by_type.front().rows, context);
}

void JoinOperator::take_by_type(std::span<const RowsOfType> by_type, OperatorContext& context, catalog::Emitter& out) {
  const data::Epoch& epoch = context.epoch;
  std::vector<std::uint32_t> source_of_type(epoch.types.size(), none);
  std::vector<data::Buffer<std::uint32_t>> keys(plan_->width());
  std::vector<const Rows*> rows(plan_->width(), nullptr);
  std::size_t count = 0;
  for (const RowsOfType& each : by_type) {
    const auto source = static_cast<std::uint32_t>(std::ranges::find(plan_->sources, *each.rows->type, &catalog::JoinSource::type) - plan_->sources.begin());
    const auto type = static_cast<std::size_t>(std::ranges::find(epoch.types, each.rows->batch, &Rows::batch) - epoch.types.begin());
    VARPULIS_ASSERT(source < rows.size() && type < source_of_type.size() && rows[source] == nullptr);
    source_of_type[type] = source;
    rows[source] = each.rows;
    count += each.rows->size();
  }
  for (std::uint32_t s = 0; s < rows.size(); ++s) {
    if (rows[s] != nullptr) keys[s] = input_.keys(s, *rows[s], context);
  }
  latest_.reserve_keys(keys_.id_end());

  auto result_keys = std::make_shared<data::Keys>();
  result_keys->first_position = epoch.first_position;
  result_keys->position.resize(count);
  result_keys->time.resize(count);
  results_.resize(count);
  count = match_by_type(epoch, source_of_type, keys, rows, *result_keys);
  result_keys->position.resize(count);
  result_keys->time.resize(count);
  results_.resize(count);
  if (count > 0) {
    result_keys->root.resize(count);
    roots_.next(result_keys->root.data(), count);
    out.emit(results_.take(std::move(result_keys), type_, context));
  }
  for (std::uint32_t s = 0; s < rows.size(); ++s) {
    if (rows[s] == nullptr) continue;
    latest_.keep(
        s, keys[s].size(), [&](std::size_t i) { return keys[s][i]; }, [](std::size_t i) { return KeptRows::id_of(static_cast<std::uint32_t>(i)); });
  }
  end_in_order();
}

/// Goes through the epoch by position and writes the results; how many there are.
std::size_t JoinOperator::match_by_type(const data::Epoch& epoch, std::span<const std::uint32_t> source_of_type,
                                        std::span<const data::Buffer<std::uint32_t>> keys, std::span<const Rows* const> rows, data::Keys& results) {
  struct Source {
    const std::uint32_t* key = nullptr;
    const std::int64_t* time = nullptr;
    std::uint32_t* result = nullptr;  // its rows of the results
    std::uint32_t next = 0, end = 0;
    bool comes_out_alone = false;
  };
  std::vector<Source> sources(rows.size());
  for (std::size_t s = 0; s < sources.size(); ++s) {
    sources[s].result = results_.rows_of(s);
    sources[s].comes_out_alone = plan_->preserves(s);
    if (rows[s] == nullptr) continue;
    sources[s].key = keys[s].data();
    sources[s].time = rows[s]->keys->time.data();
    sources[s].end = static_cast<std::uint32_t>(keys[s].size());
  }
  const std::uint64_t window = plan_->options.window;
  std::int64_t last = greatest_time_;  // rows without key let no time pass
  std::size_t count = 0;
  for (std::uint32_t position = 0; position < epoch.positions; ++position) {
    const std::uint32_t type = epoch.type_of_position[position];
    const std::uint32_t s = type < source_of_type.size() ? source_of_type[type] : none;
    if (s == none) continue;
    Source& source = sources[s];
    const std::uint32_t i = source.next++;
    if (i + rows_ahead < source.end && source.key[i + rows_ahead] != KeyTable::none) __builtin_prefetch(latest_.of(source.key[i + rows_ahead]), 1);
    if (source.key[i] == KeyTable::none) continue;
    LatestRows::Row* const of_key = latest_.of(source.key[i]);
    const std::int64_t time = source.time[i];
    const std::int64_t horizon = earlier_by(time, window);
    last = time;
    latest_.replace(of_key, s, {.time = time, .row = KeptRows::id_of(i)});
    bool is_complete = true;
    for (std::size_t other = 0; other < sources.size(); ++other) {
      const bool is_live = LatestRows::is_live(of_key[other], horizon);
      sources[other].result[count] = is_live ? of_key[other].row : none;
      is_complete = is_complete && is_live;
    }
    results.position[count] = position;
    results.time[count] = time;
    count += static_cast<std::size_t>(is_complete || source.comes_out_alone);
  }
  greatest_time_ = last;
  return count;
}

// ---- State ----

/// As the lists are saved: in order of arrival, which is that of time.
void JoinOperator::save_in_order(state::SnapshotWriter& to) const {
  const std::vector<LatestRows::Held> all = latest_.all();
  state::begin_table(to, state::TableKind::keyed, all.size());
  for (const LatestRows::Held& each : all) save_plain_row(keys_.key(each.key), each.source, each.time, each.row, to);
}

/// A row of a join in which none comes out at the end of its window.
void JoinOperator::save_plain_row(std::span<const data::Value> key, std::uint32_t source, std::int64_t time,
                                  std::uint32_t fields, state::SnapshotWriter& to) const {
  const state::Record record(to, {.key = key, .order = {0, time}});
  to.put(std::uint64_t{source});
  to.put(time);
  to.put(std::uint64_t{0});  // its position, and whether it has found a partner: neither matters
  to.put(false);
  save_key(key, to);
  to.put(true);
  to.put(data::Value::map(rows_[source].map(fields)));
}

}  // namespace varpulis::ops
