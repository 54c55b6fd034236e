#include "table/table.h"

#include <algorithm>
#include <charconv>

#include "data/compare.h"

namespace varpulis::table {
namespace {

/// Free histories keep their memory for reuse, up to about the changes of a large batch.
constexpr std::size_t free_histories_max = 16'384;

bool is_spelled_alike(const data::Value& value, const data::Value& key) {
  if (value.kind() != key.kind()) return false;
  if (value.kind() == data::Kind::integer) return value.as_integer() == key.as_integer();
  return value.kind() == data::Kind::text && value.as_amount() == nullptr && key.as_amount() == nullptr &&
         value.as_text() == key.as_text();
}

/// Among equal times, an insert from an earlier batch precedes all events that are still to come.
Instant instant_of_insert(const Row& row) { return {.time = row.time, .sequence = Instant::events_begin}; }

bool is_plain_text(const data::Value& value) {
  return value.kind() == data::Kind::text && value.as_amount() == nullptr;
}

bool spells_message_key(const data::Value& key, const data::Value& message_key) {
  if (!is_plain_text(message_key)) return false;
  if (key.kind() == data::Kind::integer) return message_key.as_text() == std::to_string(key.as_integer());
  return is_plain_text(key) && key.as_text() == message_key.as_text();
}

}  // namespace

Row Table::select(std::uint32_t id, const Reading& reading) const {
  const Entry& entry = entries_[id];
  if (reading.is_by_time && is_recent_insert(entry) && reading.point.as_of < instant_of_insert(entry.row)) return {};
  const Row& row = entry.history == none ? entry.row : histories_[entry.history].versions.select(reading);
  // The table's own time may not have reached the expiry, if its changes are rare.
  return settings_.expiry && expires_at(row) <= reading.point.as_of.time ? Row() : row;
}

data::Map Table::fields(std::uint32_t id, const Row& row) const {
  const std::vector<std::string>& names = layout(row).names;
  data::Map map;
  map.reserve(names.size());
  for (std::uint32_t field = 0; field < names.size(); ++field) map.set(names[field], value(id, row, field));
  return map;
}

std::int64_t Table::expires_at(const Row& row) const {
  std::int64_t time = 0;
  return !settings_.expiry || __builtin_add_overflow(row.time, *settings_.expiry, &time) ? INT64_MAX : time;
}

std::optional<std::int64_t> Table::watermark() const {
  if (!settings_.disorder) return std::nullopt;
  std::int64_t time = 0;
  return __builtin_sub_overflow(time_, *settings_.disorder, &time) ? INT64_MIN : time;
}

Row Table::make_row(std::uint32_t id, std::span<const std::string_view> names, std::span<data::Value> values,
                    std::int64_t time) {
  const auto is_key = [&](std::uint32_t field) { return is_spelled_alike(values[field], key(id)); };
  const Layout* const last = last_layout_ == none ? nullptr : &rows_.layout(last_layout_);
  if (last == nullptr || !std::ranges::equal(last->names, names) ||
      (last->key_field != none && !is_key(last->key_field))) {
    Layout layout{.names = {names.begin(), names.end()}};
    for (std::uint32_t field = 0; field < names.size() && layout.key_field == none; ++field) {
      if (is_key(field)) layout.key_field = field;
    }
    last_layout_ = rows_.id_of(layout);
  }
  const Row row = rows_.add(last_layout_, time);
  auto cell = rows_.cells(row).begin();
  for (std::uint32_t field = 0; field < values.size(); ++field) {
    if (field != layout(row).key_field) *cell++ = std::move(values[field]);
  }
  return row;
}

data::Value Table::message_key_of(std::uint32_t id) const {
  if (!entries_[id].is_message_key) return message_keys_.of(id);
  return key(id).kind() == data::Kind::integer ? data::Value::text(std::to_string(key(id).as_integer())) : key(id);
}

std::vector<std::uint32_t> Table::written_under(const data::Value& message_key) const {
  std::vector<std::uint32_t> ids = message_keys_.rows_of(message_key);
  if (!is_plain_text(message_key)) return ids;
  const auto consider = [&](const data::Value& candidate) {
    const std::uint32_t id = entries_.find(std::span(&candidate, 1));
    if (id != none && entries_[id].is_message_key && spells_message_key(key(id), message_key)) ids.push_back(id);
  };
  consider(message_key);
  const std::string_view text = message_key.as_text();
  if (std::int64_t number = 0; std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc())
    consider(data::Value::integer(number));
  return ids;
}

void Table::set_current(std::uint32_t id, const Row& row, const data::Value& message_key) {
  size_ = size_ + (row.exists() ? 1 : 0) - (current(id).exists() ? 1 : 0);
  entries_[id].row = row;
  entries_[id].is_message_key = row.exists() && spells_message_key(key(id), message_key);
  message_keys_.assign(id, row.exists() && !entries_[id].is_message_key ? message_key : data::Value());
  if (!settings_.expiry) return;
  // The hash orders equal times alike after a restart, without being stored.
  if (row.exists()) entries_.set_deadline(id, {.time = expires_at(row), .order = data::hash(key(id))});
  else entries_.clear_deadline(id);
}

void Table::put(std::uint32_t id, const Row& row, const Point& point, const data::Value& message_key) {
  const Row before = current(id);
  const bool has_versions = settings_.has_lookups || entries_[id].history != none;
  if (has_versions) {
    const bool is_insert = settings_.disorder && entries_[id].history == none && !before.exists() && row.exists();
    History& history = open_history(id).versions;
    history.add({.row = row, .point = point}, watermark());
    if (is_insert) inserted_.push_back(id);
    else add_unsettled(id, history.versions().back().point.as_of.time);
  }
  entries_[id].is_insert = false;
  set_current(id, row, message_key);
  if (has_versions) return;
  rows_.remove(before);
  if (!row.exists()) entries_.erase(id);
}

Table::OpenHistory& Table::open_history(std::uint32_t id) {
  Entry& entry = entries_[id];
  if (entry.history != none) return histories_[entry.history];
  if (free_histories_.empty()) {
    free_histories_.push_back(static_cast<std::uint32_t>(histories_.size()));
    histories_.emplace_back();
  }
  entry.history = free_histories_.back();
  free_histories_.pop_back();
  OpenHistory& history = histories_[entry.history];
  const bool was_absent = settings_.disorder && is_recent_insert(entry);
  history.versions.reset(was_absent ? Row() : entry.row);
  if (was_absent) {
    history.versions.add({.row = entry.row, .point = {.as_of = instant_of_insert(entry.row)}}, INT64_MIN);
    add_unsettled(id, entry.row.time);
  }
  return history;
}

void Table::add_unsettled(std::uint32_t id, std::int64_t time) {
  ++histories_[entries_[id].history].unsettled;
  unsettled_.push({.time = settings_.disorder ? time : INT64_MIN, .serial = versions_added_++, .slot = id});
}

void Table::close_history(std::uint32_t id) {
  const std::uint32_t history = std::exchange(entries_[id].history, none);
  if (free_histories_.size() >= free_histories_max) histories_[history] = {};
  free_histories_.push_back(history);
  if (!current(id).exists()) entries_.erase(id);
}

/// A table that is loaded before its readers start would otherwise have a history for every row.
void Table::settle_inserts(bool is_compact) {
  for (const std::uint32_t id : inserted_) {
    const std::span<const Version> versions = histories_[entries_[id].history].versions.versions();
    const Instant as_of = versions[1].point.as_of;
    const bool is_of_event = as_of.sequence >= Instant::events_begin && as_of.sequence < Instant::events_end;
    if (is_compact && versions.size() == 2 && is_of_event && as_of.time == current(id).time) {
      entries_[id].is_insert = true;
      close_history(id);
    } else {
      add_unsettled(id, as_of.time);
    }
  }
  inserted_.clear();
}

void Table::settle(const Readers& readers) {
  settled_clock_ = readers.clock;
  settle_inserts(!readers.hold_rows);
  // Not beyond the watermark, so that a change that is not late finds all versions around it.
  std::optional<std::int64_t> limit = watermark();
  if (limit) limit = std::min(*limit, readers.horizon);
  horizon_ = limit.value_or(INT64_MAX);
  while (!unsettled_.empty() && (!limit || unsettled_.front().time < *limit)) {
    const std::uint32_t id = unsettled_.front().slot;
    unsettled_.pop();
    OpenHistory& history = histories_[entries_[id].history];
    // Pruning visits all versions, so it waits until half of them can go.
    if (2 * std::size_t{--history.unsettled} >= history.versions.versions().size()) continue;
    if (!limit && history.unsettled > 0) continue;
    history.versions.prune(limit, rows_);
    if (history.unsettled == 0 && history.versions.is_trivial()) close_history(id);
  }
  if (histories_.size() > free_histories_max && free_histories_.size() == histories_.size()) {
    histories_ = std::vector<OpenHistory>();
    free_histories_ = std::vector<std::uint32_t>();
    unsettled_ = {};
  }
  rows_.drop_unused_layouts();
  last_layout_ = none;
}

std::uint64_t Table::resident_bytes() const {
  const std::uint64_t versions =
      data::sampled_bytes(histories_.size(), [this](std::size_t i) { return histories_[i].versions.resident_bytes(); });
  return entries_.resident_bytes() + rows_.resident_bytes() + message_keys_.resident_bytes() +
         data::array_bytes(histories_) + versions + unsettled_.size() * sizeof(data::DeadlineQueue::Entry);
}

}  // namespace varpulis::table
