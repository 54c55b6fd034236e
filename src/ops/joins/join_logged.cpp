// The way of a JoinOperator that makes all pairs of two sources, while their rows come unmerged and in order of time.
#include <algorithm>

#include "ops/joins/join_operator.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

// ---- From one way to the other ----

/// Whether the log takes the epoch. If it does not, advance() is called, which goes back to the lists.
bool JoinOperator::offer_to_log(std::span<const catalog::RowsOfType> by_type) {
  logged_sources_ = {};
  std::int64_t first = INT64_MAX;
  for (const catalog::RowsOfType& each : by_type) {
    const data::Rows& rows = *each.rows;
    const std::size_t source = *rows.type == plan_->sources[0].type ? 0 : 1;
    const std::size_t column = rows.batch->schema->find(plan_->sources[source].key.front());
    if (!rows.selection.is_all() || column == data::Schema::npos || !rows.batch->columns[column]->all_present())
      return false;
    logged_sources_[source] = {
        .rows = &rows, .keys = rows.batch->columns[column].get(), .column = column, .hashes = {}};
    first = std::min(first, rows.time(0).ns);
  }
  if (by_type.empty() || (!is_logged_ && !enter_log(first))) return false;
  if (log_.size() > 0 && log_[log_.end() - 1].time > first) return false;
  for (LoggedSource& source : logged_sources_) {
    if (source.rows == nullptr) continue;
    source.hashes = keys_.hashes({&source.rows->batch->columns[source.column], 1}, source.rows->size());
    if (!log_.announce(source.hashes, plan_->options.rows_safe())) return false;
  }
  return true;
}

/// Changing the way costs as much as all live rows, so it is tried once in a window at most.
bool JoinOperator::enter_log(std::int64_t time) {
  if (time < next_log_time_) return false;
  next_log_time_ = later_by(later_by(time, plan_->options.window), 1);
  bool fits_log = true;
  buffer_.for_each([&](std::uint32_t id) {
    const JoinBuffer::Entry& entry = buffer_.entry(id);
    const std::span<const data::Value> key = keys_.key(entry.key);
    const std::uint64_t hash = data::KeyTable::hash(key);
    fits_log = fits_log && (log_.size() == 0 || log_[log_.end() - 1].time <= entry.time) &&
               log_.announce({&hash, 1}, plan_->options.rows_safe());
    if (!fits_log) return;
    log_.add({.time = entry.time,
              .key = key.front(),
              .hash = PairLog::short_hash(hash),
              .fields = entry.row,
              .source = entry.source});
  });
  if (!fits_log) {
    log_.clear();
    return false;
  }
  buffer_.clear();
  keys_.clear();
  idle_keys_.clear();
  is_logged_ = true;
  return true;
}

void JoinOperator::leave_log() {
  for (std::uint64_t number = log_.begin(); number < log_.end(); ++number) {
    const PairLog::Row& row = log_[number];
    const std::uint32_t key = keys_.find_or_add({&row.key, 1}).id;
    buffer_.reserve_keys(keys_.id_end());
    buffer_.add(key, row.source, row.time, row.fields, 0);
  }
  log_.clear();
  is_logged_ = false;
}

// ---- An epoch ----

void JoinOperator::take_logged(catalog::OperatorContext& context, catalog::Emitter& out) {
  begin_monitoring(context);
  const std::uint64_t first = log_.end();
  for (std::size_t s = 0; s < logged_sources_.size(); ++s) {
    if (const data::Rows* const rows = logged_sources_[s].rows) rows_[s].begin(rows->batch, rows->selection);
  }
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  log_rows(*keys);
  if (!keys->position.empty()) {
    number_results(*keys, context);
    out.emit(results_.take(std::move(keys), type_, context));
  }
  keep_logged(std::max(first, log_.begin()));
  logged_sources_ = {};
}

/// Takes the rows of both sources by position.
void JoinOperator::log_rows(data::Keys& results) {
  std::array<std::uint32_t, 2> next{};
  const auto position_of = [&](std::size_t s) {
    const LoggedSource& source = logged_sources_[s];
    return next[s] < source.hashes.size() ? source.rows->keys->position[next[s]] : UINT32_MAX;
  };
  for (std::size_t left = logged_sources_[0].hashes.size() + logged_sources_[1].hashes.size(); left > 0; --left) {
    const std::uint32_t s = position_of(1) < position_of(0) ? 1 : 0;
    const LoggedSource& source = logged_sources_[s];
    const std::uint32_t i = next[s]++;
    const std::int64_t time = source.rows->keys->time[i];
    log_.expire(earlier_by(time, plan_->options.window), [this](const PairLog::Row& row) {
      if (is_monitored_) note_expired(row.hash, row.source, row.time);
      rows_[row.source].erase(row.fields);
    });
    const PairLog::Row& row = log_.add({.time = time,
                                        .key = source.keys->value(i),
                                        .hash = PairLog::short_hash(source.hashes[i]),
                                        .fields = KeptRows::id_of(i),
                                        .source = s});
    if (!log_.is_live(row.partner) && !plan_->preserves(s)) continue;
    add_logged_results(row);
    results.position.resize(results_.size(), source.rows->keys->position[i]);
    results.time.resize(results_.size(), time);
  }
}

/// The row with each of its partners, the oldest first, or alone if it has none.
void JoinOperator::add_logged_results(const PairLog::Row& row) {
  partners_of_row_.clear();
  for (std::uint64_t at = row.partner; log_.is_live(at); at = log_[at].older)
    partners_of_row_.push_back(log_[at].fields);
  if (partners_of_row_.empty()) partners_of_row_.push_back(KeptRows::none);
  const std::size_t before = results_.size();
  results_.resize(before + partners_of_row_.size());
  std::fill_n(results_.rows_of(row.source) + before, partners_of_row_.size(), row.fields);
  std::ranges::reverse_copy(partners_of_row_, results_.rows_of(1 - row.source) + before);
}

/// The results of one row are one current list.
void JoinOperator::number_results(data::Keys& results, catalog::OperatorContext& context) {
  const std::size_t count = results.position.size();
  results.root.resize(count);
  roots_.next(results.root.data(), count);
  if (std::ranges::adjacent_find(results.position) == results.position.end()) return;
  results.list.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    const bool goes_on = i > 0 && results.position[i] == results.position[i - 1];
    results.list[i] = goes_on ? results.list[i - 1] : context.next_list++;
  }
}

/// The rows from `first` on outlive their epoch, as copies.
void JoinOperator::keep_logged(std::uint64_t first) {
  for (std::uint32_t s = 0; s < rows_.size(); ++s) {
    kept_ids_.clear();
    for (std::uint64_t number = first; number < log_.end(); ++number) {
      if (log_[number].source == s) kept_ids_.push_back(log_[number].fields);
    }
    rows_[s].keep(kept_ids_);
    std::size_t next = 0;
    for (std::uint64_t number = first; number < log_.end(); ++number) {
      if (log_[number].source == s) log_[number].fields = kept_ids_[next++];
    }
    rows_[s].end();
  }
}

// ---- State ----

void JoinOperator::save_logged(state::SnapshotWriter& to) const {
  state::begin_table(to, state::TableKind::keyed, log_.size());
  for (std::uint64_t number = log_.begin(); number < log_.end(); ++number) {
    const PairLog::Row& row = log_[number];
    save_plain_row({&row.key, 1}, row.source, row.time, row.fields, to);
  }
}

}  // namespace varpulis::ops
