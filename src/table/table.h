#pragma once
#include <optional>
#include <vector>

#include "state/keyed_store.h"
#include "table/history.h"
#include "table/message_keys.h"
#include "table/row_store.h"

namespace varpulis::table {

struct Settings {
  bool has_lookups = false;  // so replaced rows are kept until settle()
  /// In ns: how far changes may be out of order for lookups by time. None: there are no such lookups.
  std::optional<std::uint64_t> disorder = std::nullopt;
  /// In ns: a row is absent from this long after its timestamp.
  std::optional<std::uint64_t> expiry = std::nullopt;
};

/// The latest row of each key (README.md). A key is one value, and is known by its id in keys(). Reading is thread-safe.
class Table {
 public:
  static constexpr std::uint32_t none = state::StoredKeys::none;

  explicit Table(Settings settings = {}) : settings_(settings) {}

  /// Includes deleted keys that still have versions.
  [[nodiscard]] const state::StoredKeys& keys() const { return entries_; }
  [[nodiscard]] const data::Value& key(std::uint32_t id) const { return entries_.key(id).front(); }
  /// The number of current rows.
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] const Row& current(std::uint32_t id) const { return entries_[id].row; }
  /// False: every lookup sees current().
  [[nodiscard]] bool varies(std::uint32_t id) const {
    return entries_[id].history != none || settings_.expiry || is_recent_insert(entries_[id]);
  }
  [[nodiscard]] Row select(std::uint32_t id, const Reading& reading) const;
  void prefetch_row(std::uint32_t id) const {
    __builtin_prefetch(&entries_[id].row);
    __builtin_prefetch(&entries_[id].history);
  }

  // `row` is an existing row of the key `id`.
  [[nodiscard]] const Layout& layout(const Row& row) const { return rows_.layout(row.layout); }
  /// `field`: an index into Layout::names.
  [[nodiscard]] const data::Value& value(std::uint32_t id, const Row& row, std::uint32_t field) const {
    const std::uint32_t key_field = layout(row).key_field;
    return field == key_field ? key(id) : rows_.cells(row)[field - (field > key_field ? 1U : 0U)];
  }
  [[nodiscard]] data::Map fields(std::uint32_t id, const Row& row) const;
  void prefetch_values(const Row& row) const {
    const std::span<const data::Value> cells = rows_.cells(row);
    if (cells.empty()) return;
    __builtin_prefetch(&cells.front());
    __builtin_prefetch(&cells.back());
  }

  /// A key that is added must get a put().
  [[nodiscard]] std::uint32_t find_or_add(std::span<const data::ColumnPtr> column, std::size_t row,
                                          std::uint64_t hash) {
    return entries_.find_or_add(column, row, hash).id;
  }
  [[nodiscard]] std::uint32_t find_or_add(const data::Value& key) {
    return entries_.find_or_add(std::span(&key, 1)).id;
  }
  /// Stores values for put(). `values` are those of `names`; a field with the value of the key is not stored twice.
  [[nodiscard]] Row make_row(std::uint32_t id, std::span<const std::string_view> names, std::span<data::Value> values,
                             std::int64_t time);
  /// Replaces the row of a key. An absent `row` deletes it, after which the id may be free.
  void put(std::uint32_t id, const Row& row, const Point& point = {}, const data::Value& message_key = {});
  /// The keys whose rows were last written under this message key.
  [[nodiscard]] std::vector<std::uint32_t> written_under(const data::Value& message_key) const;

  /// The stream time of the changes, which never goes back.
  [[nodiscard]] std::int64_t time() const { return time_; }
  void advance(std::int64_t time) { time_ = std::max(time_, time); }
  /// The key whose row expires first, or `none`.
  [[nodiscard]] std::uint32_t next_expiring() { return entries_.next_due(); }
  /// The maximum for a table without expiry.
  [[nodiscard]] std::int64_t expires_at(const Row& row) const;
  /// What the readers can still ask for after a batch. All their later lookups are at later positions.
  struct Readers {
    std::int64_t horizon = INT64_MAX;  // lookups by time are at or after it
    std::int64_t clock = INT64_MIN;    // the engine clock
    bool hold_rows = true;             // some lookups are for rows that have already arrived
  };
  /// Between batches: removes the versions that no reader needs.
  void settle(const Readers& readers);
  /// That of the last settle().
  [[nodiscard]] std::int64_t settled_clock() const { return settled_clock_; }

  [[nodiscard]] std::uint64_t resident_bytes() const;
  /// Between batches.
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Entry {
    Row row;
    std::uint32_t history = none;  // in `histories_`, which then owns the row
    bool is_message_key = false;   // the key spells the message key, which `message_keys_` then omits
    bool is_insert = false;        // in place of a history: the key was absent before the time of its row
  };
  struct OpenHistory {
    History versions;
    std::uint32_t unsettled = 0;  // its entries in `unsettled_`
  };

  [[nodiscard]] std::optional<std::int64_t> watermark() const;
  [[nodiscard]] bool is_recent_insert(const Entry& entry) const {
    return entry.is_insert && entry.row.time >= horizon_;
  }
  void settle_inserts(bool is_compact);
  [[nodiscard]] data::Value message_key_of(std::uint32_t id) const;
  void set_current(std::uint32_t id, const Row& row, const data::Value& message_key);
  OpenHistory& open_history(std::uint32_t id);
  void add_unsettled(std::uint32_t id, std::int64_t time);
  void close_history(std::uint32_t id);

  void save_row(const Row& row, state::SnapshotWriter& to) const;
  [[nodiscard]] Result<Row> load_row(std::span<const std::uint32_t> layouts, state::SnapshotReader& from);
  [[nodiscard]] Result<void> load_key(std::uint32_t id, std::span<const std::uint32_t> layouts,
                                      state::SnapshotReader& from);

  Settings settings_;
  state::KeyedStore<Entry> entries_;
  RowStore rows_;
  MessageKeys message_keys_;
  std::size_t size_ = 0;
  std::int64_t time_ = INT64_MIN, settled_clock_ = INT64_MIN;
  std::uint32_t last_layout_ = none;  // of make_row()
  std::vector<OpenHistory> histories_;
  std::vector<std::uint32_t> free_histories_;
  data::DeadlineQueue unsettled_;  // one entry for each version that was added, by its time
  std::uint64_t versions_added_ = 0;
  std::vector<std::uint32_t> inserted_;  // by this batch; their first versions are not in `unsettled_` yet
  std::int64_t horizon_ = INT64_MIN;     // of the last settle()
};

}  // namespace varpulis::table
