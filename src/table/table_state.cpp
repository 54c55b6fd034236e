// The saved form of a table: its times, its layouts, and one record for each key.
#include "table/table.h"

namespace varpulis::table {
namespace {

Error corrupt_table(std::string_view what) {
  return {ErrorCode::invalid_data, fmt::format("corrupt snapshot: a table has {}", what)};
}

Result<Layout> load_layout(state::SnapshotReader& from) {
  std::uint64_t fields = 0, key_field = 0;
  VARPULIS_CHECK(from.get_numbers(fields, key_field));
  if (key_field != Row::none && key_field >= fields) return corrupt_table("a key field that its rows lack");
  Layout layout{.names = {}, .key_field = static_cast<std::uint32_t>(key_field)};
  for (; fields > 0; --fields) VARPULIS_CHECK(from.get(layout.names.emplace_back()));
  return layout;
}

}  // namespace

void Table::save_row(const Row& row, state::SnapshotWriter& to) const {
  to.put(row.time);
  to.put(row.exists());
  if (!row.exists()) return;
  state::put_reference(to, state::TableKind::lists, row.layout);
  for (const data::Value& cell : rows_.cells(row)) to.put(cell);
}

void Table::save(state::SnapshotWriter& to) const {
  state::put_max(to, time_);
  state::put_max(to, settled_clock_);
  state::begin_table(to, state::TableKind::lists, rows_.layout_end());
  for (std::uint32_t id = 0; id < rows_.layout_end(); ++id) {
    const state::Record record(to);
    to.put(std::uint64_t{rows_.layout(id).names.size()});
    to.put(std::uint64_t{rows_.layout(id).key_field});
    for (const std::string& name : rows_.layout(id).names) to.put(name);
  }
  entries_.save(to, [&](std::uint32_t id) {
    const Entry& entry = entries_[id];
    to.put(message_key_of(id));
    to.put(entry.history != none);
    if (entry.history == none) {
      to.put(is_recent_insert(entry));
      return save_row(entry.row, to);
    }
    const History& history = histories_[entry.history].versions;
    to.put(std::uint64_t{history.versions().size()});
    for (const Version& version : history.versions()) save_row(version.row, to);
    history.save_order(to);
  });
}

Result<Row> Table::load_row(std::span<const std::uint32_t> layouts, state::SnapshotReader& from) {
  Row row;
  bool exists = false;
  VARPULIS_CHECK(from.get(row.time));
  VARPULIS_CHECK(from.get(exists));
  if (!exists) return row;
  std::uint64_t saved_layout = 0;
  VARPULIS_CHECK(from.get(saved_layout));
  if (saved_layout >= layouts.size()) return corrupt_table("a row with unknown fields");
  row = rows_.add(layouts[saved_layout], row.time);
  for (data::Value& cell : rows_.cells(row)) VARPULIS_CHECK(from.get(cell));
  return row;
}

Result<void> Table::load_key(std::uint32_t id, std::span<const std::uint32_t> layouts, state::SnapshotReader& from) {
  data::Value message_key;
  bool has_versions = false;
  VARPULIS_CHECK(from.get(message_key));
  VARPULIS_CHECK(from.get(has_versions));
  if (current(id).exists() || entries_[id].history != none) return corrupt_table("a key twice");
  if (!has_versions) {
    VARPULIS_CHECK(from.get(entries_[id].is_insert));
    VARPULIS_TRY(const Row row, load_row(layouts, from));
    set_current(id, row, message_key);
    return {};
  }
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  std::vector<Row> rows;
  for (; count > 0; --count) {
    VARPULIS_TRY(const Row row, load_row(layouts, from));
    rows.push_back(row);
  }
  History& history = open_history(id).versions;
  VARPULIS_CHECK(history.load_order(rows, from));
  for (const Version& version : history.versions()) add_unsettled(id, version.point.as_of.time);
  set_current(id, rows.back(), message_key);
  return {};
}

Result<void> Table::load(state::SnapshotReader& from) {
  *this = Table(settings_);
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get_numbers(time_, settled_clock_, count));
  std::vector<std::uint32_t> layouts;  // by saved id
  for (; count > 0; --count) {
    VARPULIS_TRY(const Layout loaded, load_layout(from));
    layouts.push_back(rows_.id_of(loaded));
  }
  return entries_.load(from, [&](std::uint32_t id) { return load_key(id, layouts, from); });
}

}  // namespace varpulis::table
