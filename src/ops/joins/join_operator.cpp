#include "ops/joins/join_operator.h"

#include <algorithm>

#include "catalog/late_observer.h"
#include "data/state_size.h"
#include "data/text.h"
#include "ops/joins/join_sharding.h"
#include "ops/joins/stored_fields.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using catalog::Counter;
using catalog::OperatorContext;
using data::Rows;

namespace {

constexpr std::uint32_t none = JoinBuffer::none;
constexpr std::size_t keys_ahead = 16;

bool drops_dominated(const JoinOptions& options) { return !options.all_pairs && !options.bounds && !options.at_expiry; }

}  // namespace

JoinOperator::JoinOperator(std::shared_ptr<const JoinPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type)
    : plan_(std::move(plan)),
      roots_(roots),
      type_(std::move(type)),
      keys_(plan_->sources.front().key.size()),
      buffer_(plan_->width()),
      unmatched_(buffer_),
      latest_(plan_->width(), rows_),
      is_in_order_(plan_->joins_latest()),
      input_(*plan_, keys_, rows_),
      results_(*plan_, rows_),
      partners_(plan_->width(), none),
      result_rows_(plan_->width(), none) {
  rows_.reserve(plan_->width());
  for (std::size_t s = 0; s < plan_->width(); ++s) {
    rows_.emplace_back([shared = plan_, s](std::string_view field) { return shared->keeps(s, field); },
                       plan_->of_output.everything);
  }
}

void JoinOperator::begin_batch(const Rows& rows, OperatorContext& context) {
  begin_monitoring(context);
  batch_ = &rows;
  arrivals_ = {};
  next_arrival_ = 0;
  if (!rows.empty()) {
    if (is_logged_) leave_log();
    arrivals_ = input_.arrivals(rows, context);
    for (JoinArrival& each : context.epoch.outliers.empty() ? std::span<JoinArrival>() : arrivals_)
      each.is_outlier = context.epoch.is_outlier(rows.position(each.index), {each.time});
  }
  foreign_ = foreign_times(arrivals_, rows, context);
  if (rows.empty()) return;
  if (plan_->joins_latest()) choose_way(arrivals_, foreign_);
  if (is_in_order_) latest_.reserve_keys(keys_.id_end());
  else buffer_.reserve_keys(keys_.id_end());
}

void JoinOperator::take_rows(std::uint32_t, std::uint32_t end, OperatorContext& context) {
  time_ = std::max(time_, context.time.ns);
  for (; next_arrival_ < arrivals_.size() && arrivals_[next_arrival_].index < end; ++next_arrival_) {
    if (is_in_order_) take_in_order(arrivals_[next_arrival_]);
    else take_arrival(next_arrival_, context);
  }
}

inline void JoinOperator::take_arrival(std::size_t i, OperatorContext& context) {
  if (i + keys_ahead < arrivals_.size()) buffer_.prefetch(arrivals_[i + keys_ahead].key);
  if (!foreign_.empty()) expire_by_foreign_row(foreign_[i]);
  take(arrivals_[i], *batch_, context);
}

void JoinOperator::end_batch(const Rows& rows, OperatorContext& context, catalog::Emitter& out) {
  if (is_in_order_) {
    emit(rows, context, out);
    if (!arrivals_.empty()) keep_in_order(arrivals_);
    if (!foreign_.empty()) expire_by_foreign_row(foreign_.back());
  } else {
    if (!foreign_.empty()) expire_by_foreign_row(foreign_.back());
    emit(rows, context, out);
    keep_rows(arrivals_);
  }
  budget_warning_.measure(*this, stored_rows(), rows, context);
}

void JoinOperator::advance(catalog::TimeSteps steps, const Rows& rows, OperatorContext& context,
                           catalog::Emitter& out) {
  begin_batch(rows, context);
  if (is_in_order_) {
    for (const JoinArrival& arrival : arrivals_) take_in_order(arrival);
  } else {
    for_each_position(
        steps.first(plan_->follows_time() ? steps.size() : 0), arrivals_.size(),
        [&](std::uint32_t i) { return rows.position(arrivals_[i].index); },
        [&](const catalog::TimeStep& step) { fire_due(step, context.end_of_input); },
        [&](std::uint32_t i) { take_arrival(i, context); });
  }
  end_batch(rows, context, out);
}

void JoinOperator::take(JoinArrival& arrival, const Rows& rows, OperatorContext& context) {
  const JoinOptions& options = plan_->options;
  if (!arrival.is_outlier) expire(plan_->follows_time() ? expiry_time(arrival.time) : arrival.time);
  const std::uint64_t position = rows.keys->first_position + rows.position(arrival.index);
  const std::uint32_t entry = buffer_.add(arrival.key, arrival.source, arrival.time, arrival.row, position);
  arrival.entry = entry;
  if (buffer_.list(arrival.key, arrival.source).size > options.rows_safe() &&
      has_too_many(arrival, rows.position(arrival.index), context))
    forget_oldest(arrival, rows, context);
  // A delayed row may be too old for this partner, and then needs an earlier one.
  const bool fits_all_later_rows = !plan_->has_delayed_input || arrival.time <= later_by(time_, options.window);
  if (drops_dominated(options) && fits_all_later_rows) drop_dominated(entry);
  match(arrival, entry);
  if (is_monitored_ && expired_keys_.any_since(arrival.time) && misses_partner(arrival))
    context.evaluation.late_observer->missed_deadline(context.evaluation.stream, rows, arrival.index);
  if (!options.at_expiry || !plan_->preserves(arrival.source) || buffer_.entry(entry).matched) return;
  if (later_by(arrival.time, options.window) < time_) come_out_alone(entry, {.index = arrival.index});
  else await_expiry(entry);
}

void JoinOperator::await_expiry(std::uint32_t entry) {
  std::string text;
  if (plan_->event_time) {
    for (const data::Value& value : keys_.key(buffer_.entry(entry).key)) {
      if (!text.empty()) text += ", ";
      data::append_display(text, value);
    }
  }
  unmatched_.add(entry, std::move(text));
}

/// After the epoch: of its rows only those live on that may still come into a result, as copies.
void JoinOperator::keep_rows(std::span<const JoinArrival> arrivals) {
  for (std::size_t s = 0; s < rows_.size(); ++s) {
    kept_entries_.clear();
    kept_ids_.clear();
    for (const JoinArrival& arrival : arrivals) {
      // The entry may stand for a later row by now, which then is found under its own arrival.
      if (arrival.source != s || buffer_.entry(arrival.entry).row != arrival.row || buffer_.entry(arrival.entry).source != s) continue;
      if (!buffer_.entry(arrival.entry).live) continue;
      kept_entries_.push_back(arrival.entry);
      kept_ids_.push_back(arrival.row);
    }
    rows_[s].keep(kept_ids_);
    for (std::size_t i = 0; i < kept_ids_.size(); ++i) buffer_.entry(kept_entries_[i]).row = kept_ids_[i];
    rows_[s].end();
  }
  if (idle_keys_.size() > idle_keys_max + buffer_.keys()) forget_idle_keys();
}

// ---- What leaves ----

/// With JoinPlan::follows_time(), what an arriving row says of the windows of others. As in every join partners are forgotten by the times of the
/// rows that arrive, not by stream time: one that comes late still finds those of its own time. Rows that wait to come out by themselves stay
/// until they do.
std::int64_t JoinOperator::expiry_time(std::int64_t arrival) {
  const std::uint32_t first = unmatched_.first();
  const std::int64_t time = std::min(time_, arrival);
  return first == none ? time : std::min(time, later_by(buffer_.entry(first).time, plan_->options.window));
}

/// Drops the rows whose window has passed at `time`.
void JoinOperator::expire(std::int64_t time) {
  buffer_.expire(earlier_by(time, plan_->options.window), [this](JoinBuffer::Entry& entry) { drop_expired(entry); });
}

void JoinOperator::expire_by_foreign_row(std::int64_t time) {
  if (!is_in_order_) return expire(plan_->options.at_expiry ? expiry_time(time) : time);
  latest_.expire(earlier_by(time, plan_->options.window), idle_keys_);
  for (KeptRows& rows : rows_) rows.end();
}

/// Gives up what an entry that leaves its list keeps.
void JoinOperator::drop(JoinBuffer::Entry& entry) {
  if (entry.row != none) rows_[entry.source].erase(entry.row);
  entry.row = none;
  if (buffer_.rows_of_key(entry.key) == 1) idle_keys_.push_back(entry.key);
}

void JoinOperator::drop_expired(JoinBuffer::Entry& entry) {
  if (is_monitored_ && entry.row != none) note_expired(short_hash_of(entry.key), entry.source, entry.time);
  drop(entry);
}

void JoinOperator::remove(std::uint32_t id) {
  drop(buffer_.entry(id));
  buffer_.remove(id);
}

/// Of a key with more rows than are guaranteed. Its latest row serves as a sample for the size of all.
bool JoinOperator::has_too_many(const JoinArrival& arrival, std::uint32_t position, const OperatorContext& context) {
  const JoinBuffer::List& list = buffer_.list(arrival.key, arrival.source);
  if (list.size > plan_->options.rows_max.value_or(UINT64_MAX) || buffer_.entry(list.oldest).row == none) return true;
  const data::KeptRows& kept = rows_[arrival.source];
  constexpr std::uint64_t entry_bytes = 96;
  std::uint64_t bytes = entry_bytes;
  for (std::uint32_t field = 0; field < kept.fields().size(); ++field) {
    if (const data::Value value = kept.value(field, arrival.row); !value.is_missing()) bytes += data::state_size(value);
  }
  // The number of superseded rows in the lists depends on epoch boundaries.
  if (!drops_dominated(plan_->options)) account_.record(buffer_.size() * bytes, position, context);
  return buffer_.size() > account_.limit(position, context) / context.evaluation.task_count / bytes;
}

void JoinOperator::forget_oldest(const JoinArrival& arrival, const Rows& rows, OperatorContext& context) {
  const std::uint32_t oldest = buffer_.list(arrival.key, arrival.source).oldest;
  JoinBuffer::Entry& entry = buffer_.entry(oldest);
  // A row without kept fields could not have come into a result any more.
  if (entry.row != none) {
    context.effects.count(Counter::join_buffer_full);
    const std::optional<std::uint64_t> cap = plan_->options.rows_max;
    const std::string limit = cap && buffer_.list(arrival.key, arrival.source).size > *cap
                                  ? fmt::format("`max_per_key: {}`", *cap)
                                  : fmt::format("its memory budget of {} MB",
                                                account_.limit(rows.position(arrival.index), context) / 1'000'000);
    context.effects.warn_once(
        rows, arrival.index, "full",
        fmt::format(
            "the join reached {} and evicts the oldest rows of `{}` of busy keys, so pairs are lost. Hint: raise the "
            "limit, or shorten the window",
            limit, plan_->sources[arrival.source].type));
  }
  const bool comes_out = plan_->options.at_expiry && plan_->preserves(arrival.source) && !entry.matched;
  if (comes_out) come_out_alone(oldest, {.index = arrival.index});
  else remove(oldest);
}

/// Rows that arrived before one of the same time or later can never be the latest again: their fields are given up.
void JoinOperator::drop_dominated(std::uint32_t newest) {
  const std::int64_t time = buffer_.entry(newest).time;
  for (std::uint32_t id = buffer_.entry(newest).older; id != none; id = buffer_.entry(id).older) {
    JoinBuffer::Entry& entry = buffer_.entry(id);
    if (entry.row == none || entry.time > time) return;
    rows_[entry.source].erase(entry.row);
    entry.row = none;
  }
}

void JoinOperator::forget_idle_keys() {
  std::erase_if(idle_keys_, [this](std::uint32_t key) { return is_in_order_ ? latest_.has_rows(key) : buffer_.rows_of_key(key) > 0; });
  if (is_in_order_) latest_.forget(idle_keys_);
  keys_.erase(idle_keys_);
  idle_keys_.clear();
}

// ---- Results ----

void JoinOperator::match(const JoinArrival& arrival, std::uint32_t entry) {
  partners_[arrival.source] = entry;
  if (plan_->options.all_pairs) match_all(arrival, 0);
  else match_latest(arrival);
}

void JoinOperator::match_latest(const JoinArrival& arrival) {
  bool complete = true;
  for (std::size_t s = 0; s < plan_->width(); ++s) {
    if (s != arrival.source) partners_[s] = last_fitting(arrival, buffer_.list(arrival.key, s).newest);
    complete = complete && partners_[s] != none;
  }
  if (complete || (plan_->preserves(arrival.source) && !plan_->options.at_expiry)) add_result({.index = arrival.index});
}

/// Puts together all combinations of the sources from `source` on.
void JoinOperator::match_all(const JoinArrival& arrival, std::size_t source) {
  if (source == plan_->width()) {
    add_result({.index = arrival.index});
    return;
  }
  if (source == arrival.source) {
    match_all(arrival, source + 1);
    return;
  }
  std::uint32_t partner = first_fitting(arrival, oldest_candidate(arrival, source));
  if (partner == none) {
    partners_[source] = none;
    if (plan_->preserves(arrival.source) && !plan_->options.at_expiry) match_all(arrival, source + 1);
    return;
  }
  for (; partner != none; partner = first_fitting(arrival, buffer_.entry(partner).newer)) {
    partners_[source] = partner;
    match_all(arrival, source + 1);
  }
}

/// Whether the two may join, as far as that does not follow from the partner being live.
bool JoinOperator::fits(const JoinArrival& arrival, std::uint32_t partner) const {
  const JoinOptions& options = plan_->options;
  const std::int64_t other = buffer_.entry(partner).time;
  if (plan_->has_delayed_input && buffer_.entry(partner).row == none) return false;
  if (plan_->follows_time() &&
      (other < earlier_by(arrival.time, options.window) || other > later_by(arrival.time, options.window)))
    return false;
  if (!options.bounds) return true;
  const std::int64_t first = arrival.source == 0 ? arrival.time : other;
  const std::int64_t second = arrival.source == 0 ? other : arrival.time;
  return second >= earlier_by(first, options.bounds->before) && second <= later_by(first, options.bounds->after);
}

/// No earlier partner is within the bounds.
std::int64_t JoinOperator::earliest_partner(const JoinArrival& arrival) const {
  const std::optional<JoinOptions::Bounds>& bounds = plan_->options.bounds;
  return bounds ? earlier_by(arrival.time, arrival.source == 0 ? bounds->before : bounds->after) : INT64_MIN;
}

/// Bounds may exclude most rows of a busy key, so the search starts at its newest row.
std::uint32_t JoinOperator::oldest_candidate(const JoinArrival& arrival, std::size_t source) const {
  const JoinBuffer::List& list = buffer_.list(arrival.key, source);
  if (!plan_->options.bounds) return list.oldest;
  const std::int64_t earliest = earliest_partner(arrival);
  std::uint32_t candidate = none;
  for (std::uint32_t id = list.newest; id != none && !buffer_.is_all_before(buffer_.entry(id), earliest);
       id = buffer_.entry(id).older)
    candidate = id;
  return candidate;
}

/// The partner itself or the next newer one that fits.
std::uint32_t JoinOperator::first_fitting(const JoinArrival& arrival, std::uint32_t partner) const {
  while (partner != none && !fits(arrival, partner)) partner = buffer_.entry(partner).newer;
  return partner;
}

/// The partner itself or the next older one that fits.
std::uint32_t JoinOperator::last_fitting(const JoinArrival& arrival, std::uint32_t partner) const {
  for (; partner != none && !fits(arrival, partner); partner = buffer_.entry(partner).older) {
    if (buffer_.is_all_before(buffer_.entry(partner), earliest_partner(arrival))) return none;
  }
  return partner;
}

void JoinOperator::add_result(const Cause& cause) {
  std::int64_t time = EventTime::min().ns;
  for (std::size_t s = 0; s < partners_.size(); ++s) {
    result_rows_[s] = none;
    if (partners_[s] == none) continue;
    JoinBuffer::Entry& entry = buffer_.entry(partners_[s]);
    entry.matched = true;
    result_rows_[s] = entry.row;
    time = std::max(time, entry.time);
  }
  results_.add(result_rows_);
  cause_of_result_.push_back(cause);
  time_of_result_.push_back(time);
}

/// A row that found no partner in its window leaves as a result.
void JoinOperator::come_out_alone(std::uint32_t entry, const Cause& cause) {
  std::ranges::fill(partners_, none);
  partners_[buffer_.entry(entry).source] = entry;
  if (cause.index == Cause::no_row) expired_positions_.push_back(buffer_.entry(entry).position);
  if (const JoinBuffer::Entry& own = buffer_.entry(entry);
      is_monitored_ && later_by(own.time, plan_->options.window) < time_)
    note_expired(short_hash_of(own.key), own.source, own.time);
  add_result(cause);
  remove(entry);
}

void JoinOperator::fire_due(const catalog::TimeStep& step, bool end_of_input) {
  time_ = std::max(time_, step.time.ns);
  for (auto due = next_deadline(); due && due->reached({time_}, end_of_input); due = next_deadline()) {
    come_out_alone(unmatched_.first(), {.position = step.position, .deadline = due->time.ns, .inferred = step.inferred});
  }
}

std::optional<catalog::Deadline> JoinOperator::next_deadline() {
  const std::uint32_t first = unmatched_.first();
  if (first == none) return std::nullopt;
  const JoinBuffer::Entry& entry = buffer_.entry(first);
  return catalog::Deadline{.time = {later_by(entry.time, plan_->options.window)},
                           .inclusive = false,
                           .first = plan_->event_time ? entry.time : static_cast<std::int64_t>(entry.position),
                           .first_text = unmatched_.first_text()};
}

EventTime JoinOperator::deadline_lower_bound() {
  const std::uint32_t first = unmatched_.first();
  return first == none ? EventTime::max() : EventTime{later_by(buffer_.entry(first).time, plan_->options.window)};
}

void JoinOperator::take_deadline(const catalog::Firing& firing, OperatorContext& context) {
  time_ = std::max(time_, context.time.ns);
  come_out_alone(unmatched_.first(), {.position = firing.position, .deadline = firing.deadline.ns, .inferred = firing.inferred});
}

EventTime JoinOperator::output_time_lower_bound() {
  const std::uint32_t first = unmatched_.first();
  return first == none ? EventTime::max() : EventTime{buffer_.entry(first).time};
}

void JoinOperator::finish(OperatorContext& context, catalog::Emitter& out) {
  for (std::uint32_t first = unmatched_.first(); first != none; first = unmatched_.first()) come_out_alone(first, {});
  emit({}, context, out);
  keep_rows({});
}

void JoinOperator::emit(const Rows& rows, OperatorContext& context, catalog::Emitter& out) {
  if (!cause_of_result_.empty()) {
    Rows results = results_.take(keys_of_results(rows, context), type_, context);
    for (std::size_t i = 0, expired = 0; context.notes != nullptr && expired < expired_positions_.size(); ++i) {
      if (cause_of_result_[i].index != Cause::no_row) continue;
      context.notes->add(results.keys->list[i], {time_of_result_[i]},
                         static_cast<std::int64_t>(expired_positions_[expired++]));
    }
    cause_of_result_.clear();
    time_of_result_.clear();
    expired_positions_.clear();
    out.emit(std::move(results));
  }
}

data::KeysPtr JoinOperator::keys_of_results(const Rows& rows, OperatorContext& context) {
  const std::size_t count = cause_of_result_.size();
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  keys->position.resize(count);
  keys->time.resize(count);
  keys->root.resize(count);
  const bool numbered = rows.keys && !rows.keys->list.empty();
  // Other calls can have results at the position of a deadline.
  bool lists = numbered || !expired_positions_.empty();
  bool deadlines = rows.keys && !rows.keys->deadline.empty();
  bool flags = rows.keys && !rows.keys->flags.empty();
  for (std::size_t i = 0; i < count; ++i) {
    const Cause& cause = cause_of_result_[i];
    const bool by_row = cause.index != Cause::no_row;
    keys->position[i] = by_row ? rows.position(cause.index) : cause.position;
    keys->time[i] = time_of_result_[i];
    keys->root[i] = roots_.next();
    lists = lists || (i > 0 && keys->position[i] == keys->position[i - 1]);
    deadlines = deadlines || cause.deadline != EventTime::max().ns;
    flags = flags || cause.inferred;
  }
  if (lists) keys->list.resize(count);
  if (deadlines) keys->deadline.resize(count);
  if (flags) keys->flags.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    const Cause& cause = cause_of_result_[i];
    const bool by_row = cause.index != Cause::no_row;
    // The results of one row are one current list.
    const bool goes_on = by_row && i > 0 && cause.index == cause_of_result_[i - 1].index;
    if (lists) keys->list[i] = numbered && by_row ? rows.list(cause.index) : goes_on ? keys->list[i - 1] : context.next_list++;
    if (deadlines) keys->deadline[i] = by_row ? rows.deadline(cause.index) : cause.deadline;
    if (flags) keys->flags[i] = by_row ? rows.flags(cause.index) : cause.inferred ? data::Keys::inferred : std::uint8_t{0};
  }
  return keys;
}

// ---- State ----

catalog::StateUsage JoinOperator::usage() const {
  catalog::StateUsage usage{
      .keys = buffer_.keys() + latest_.keys() + log_.keys(),
      .rows = stored_rows(),
      .bytes = keys_.resident_bytes() + buffer_.bytes() + unmatched_.bytes() + latest_.bytes() + log_.bytes()};
  for (const KeptRows& rows : rows_) usage.bytes += rows.resident_bytes();
  return usage;
}

void JoinOperator::save(state::SnapshotWriter& to) const {
  roots_.save(to);
  state::put_max(to, time_);
  if (is_in_order_) save_in_order(to);
  else if (is_logged_) save_logged(to);
  else save_lists(to);
  account_.save(to);
  save_stored_fields(*plan_, to);
}

void JoinOperator::save_lists(state::SnapshotWriter& to) const {
  state::begin_table(to, state::TableKind::keyed, buffer_.size());
  buffer_.for_each([&](std::uint32_t id) {
    const JoinBuffer::Entry& entry = buffer_.entry(id);
    // The order of arrival across keys matters only for unmatched rows; the fast paths store no positions.
    const auto position = static_cast<std::int64_t>(plan_->options.at_expiry ? entry.position : 0);
    const state::Record record(to, {.key = keys_.key(entry.key), .order = {position, entry.time}});
    to.put(std::uint64_t{entry.source});
    to.put(entry.time);
    to.put(entry.position);
    to.put(entry.matched);
    save_key(keys_.key(entry.key), to);
    to.put(entry.row != none);
    if (entry.row != none) to.put(data::Value::map(rows_[entry.source].map(entry.row)));
  });
}

Result<void> JoinOperator::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  if (!is_in_order_) buffer_.reserve_rows(2 * from.capped(count));
  else if (keys_.size() == 0) keys_.reserve(from.capped(count));
  std::vector<data::Value> key(keys_.width());
  for (std::uint64_t i = 0; i < count; ++i) {
    std::uint64_t source = 0;
    std::int64_t time = 0;
    std::uint64_t position = 0;
    bool matched = false;
    bool has_fields = false;
    VARPULIS_CHECK(from.get(source));
    VARPULIS_CHECK(from.get(time));
    VARPULIS_CHECK(from.get(position));
    VARPULIS_CHECK(from.get(matched));
    VARPULIS_CHECK(load_key(key, from));
    VARPULIS_CHECK(from.get(has_fields));
    if (source >= plan_->width())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: a join row refers to an unknown source");
    std::uint32_t row = none;
    if (has_fields) {
      data::Value fields;
      VARPULIS_CHECK(from.get(fields));
      if (fields.kind() != data::Kind::map)
        return Error(ErrorCode::invalid_data, "corrupt snapshot: a join row is not a map");
      row = rows_[source].keep(fields.as_map());
    }
    const std::uint32_t id = keys_.find_or_add(key).id;
    greatest_time_ = std::max(greatest_time_, time);
    if (is_in_order_) {
      // The rows of save_in_order() bypass the lists, which would double the memory during recovery.
      latest_.reserve_keys(keys_.id_end());
      if (has_fields && position == 0 && !matched && time == greatest_time_ && latest_.of(id)[source].row == none) {
        latest_.hold({.time = time, .key = id, .source = static_cast<std::uint32_t>(source), .row = row});
        continue;
      }
      leave_order();
    }
    buffer_.reserve_keys(keys_.id_end());
    const std::uint32_t entry = buffer_.add(id, static_cast<std::uint32_t>(source), time, row, position);
    buffer_.entry(entry).matched = matched;
    if (plan_->options.at_expiry && plan_->preserves(source) && !matched) await_expiry(entry);
  }
  disordered_until_ = later_by(greatest_time_, plan_->options.window);
  if (!is_in_order_ && plan_->joins_latest() && buffer_.has_latest_only()) go_in_order(EventTime::min().ns);
  VARPULIS_CHECK(account_.load(from, 0));
  return load_stored_fields(*plan_, rows_, from);
}

}  // namespace varpulis::ops
