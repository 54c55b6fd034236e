#include "clients/database/database_table.h"

#include <algorithm>
#include <cmath>
#include <set>

namespace varpulis::clients {
namespace {

/// How the program writes a field that is a time, rather than a text that looks like one.
constexpr std::string_view time_mark = "$time";
/// Takes fields that have no column, as JSON. Tables that are made here have it.
constexpr std::string_view rest_column = "_more";
/// What the engine notes about a result, beside its fields.
constexpr std::string_view marks[] = {"_inferred", "_truncated", "_rounded", "_early", "_partial", "_backfill"};

bool is_time(const Json& value) { return value.is_object() && value.size() == 1 && value.begin().key() == time_mark; }

/// `2026-03-02T09:00:00.123456789Z` as all databases read it: without a zone, which is UTC, and to the microsecond. Other texts as they are.
std::string plain_time(const std::string& text) {
  constexpr std::size_t seconds_end = 19, microseconds_end = 26;
  if (text.size() <= seconds_end || text[10] != 'T' || !text.ends_with('Z')) return text;
  std::string plain = text.substr(0, std::min(text.size() - 1, microseconds_end));
  plain[10] = ' ';
  return plain;
}

/// Times within are texts.
Json plain(const Json& value) { return is_time(value) ? Json(*value.begin()) : value; }

/// The first two members say what the row is and when it came about, under names that leave those of fields alone.
bool is_envelope(std::size_t member, std::string_view name) {
  return member == 0 ? name == "event_type" || name == "_event_type" : member == 1 && (name == "timestamp" || name == "_timestamp");
}

ColumnKind kind_of(const Json& value, bool is_time_of_row) {
  if (is_time_of_row || is_time(value)) return ColumnKind::time;
  if (value.is_boolean()) return ColumnKind::boolean;
  if (value.is_number_integer()) return ColumnKind::integer;
  if (value.is_number()) return ColumnKind::real;
  return value.is_string() ? ColumnKind::text : ColumnKind::json;
}

ColumnKind common_kind(ColumnKind one, ColumnKind other) {
  if (one == other) return one;
  const auto is_number = [](ColumnKind kind) { return kind == ColumnKind::integer || kind == ColumnKind::real; };
  if (is_number(one) && is_number(other)) return ColumnKind::real;
  return one == ColumnKind::json || other == ColumnKind::json ? ColumnKind::json : ColumnKind::text;
}

std::string_view type_of(const Dialect& dialect, ColumnKind kind) {
  switch (kind) {
    case ColumnKind::integer: return dialect.integer;
    case ColumnKind::real: return dialect.real;
    case ColumnKind::boolean: return dialect.boolean;
    case ColumnKind::time: return dialect.time;
    case ColumnKind::json: return dialect.json;
    case ColumnKind::text:
    case ColumnKind::other: return dialect.text;
  }
  return dialect.text;
}

/// The value as the column wants it. What the column cannot hold is left to the database, which says so.
Json fitting(const Json& value, ColumnKind kind) {
  if (value.is_null()) return value;
  if (kind == ColumnKind::json) return as_answer(plain(value));
  if (is_time(value) || (kind == ColumnKind::time && value.is_string())) {
    const std::string text = is_time(value) ? value.begin()->get<std::string>() : value.get<std::string>();
    return kind == ColumnKind::text ? text : plain_time(text);
  }
  constexpr double exact_max = 9'007'199'254'740'992;  // 2^53
  if (kind == ColumnKind::integer && value.is_number_float()) {
    const double number = value.get<double>();
    if (number == std::trunc(number) && std::abs(number) <= exact_max) return static_cast<std::int64_t>(number);
  }
  if (kind == ColumnKind::integer && value.is_boolean()) return value.get<bool>() ? 1 : 0;
  if (kind == ColumnKind::text && !value.is_string()) return as_answer(value);
  return value;
}

}  // namespace

std::size_t DatabaseTable::find(std::string_view column) const {
  const auto is_same = [&](const DatabaseColumn& each) {
    if (!dialect_.ignores_case) return each.name == column;
    return std::ranges::equal(each.name, column, [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); });
  };
  return static_cast<std::size_t>(std::ranges::find_if(columns_, is_same) - columns_.begin());
}

Ran DatabaseTable::look_up(DatabaseSession& session, std::span<const Json> rows, bool may_create) {
  const Statement question("SELECT * FROM " + dialect_.table(name_) + " WHERE 1 = 0");
  Rows found;
  Ran ran = session.run(question, &found);
  if (ran.how == Ran::How::no_table) {
    const std::string creation = this->creation(rows);
    if (!may_create)
      return {.how = Ran::How::failed,
              .cause = "table " + name_ + " does not exist and `create: false` is set. Hint: run " + creation};
    ran = session.run(creation);
    // Another process may have made it at the same moment.
    if (const Ran again = session.run(question, &found); again.is_fine()) ran = again;
    if (!ran.is_fine())
      ran.cause = "table " + name_ + " does not exist and cannot be created: " + ran.cause +
                  ". Hint: create the table manually: " + creation;
  }
  if (!ran.is_fine()) return ran;
  columns_ = std::move(found.columns);
  rest_ = find(rest_column);
  if (rest_ == columns_.size()) {
    rest_ = find("data");
    if (rest_ < columns_.size() && columns_[rest_].kind != ColumnKind::json) rest_ = columns_.size();
  }
  ran = check_keys(session);
  if (!ran.is_fine()) forget();
  return ran;
}

/// Where any unique index replaces rows, one of them has to be that of the key: else every row would be a new one.
Ran DatabaseTable::check_keys(DatabaseSession& session) const {
  if (keys_.empty()) return {};
  for (const std::string& key : keys_) {
    if (find(key) == columns_.size())
      return {.how = Ran::How::failed,
              .cause = "table " + name_ + " has no column `" + key +
                       "`, which is listed in `key`. Hint: add the column or correct `key`"};
  }
  if (dialect_.has_upsert_keys) return {};
  const std::size_t point = name_.find('.');
  Statement question("SELECT INDEX_NAME, COLUMN_NAME FROM information_schema.STATISTICS WHERE NON_UNIQUE = 0 AND TABLE_SCHEMA = ");
  if (point == std::string::npos) question.add("DATABASE()");
  else question.bind(name_.substr(0, point));
  question.add(" AND TABLE_NAME = ").bind(name_.substr(point == std::string::npos ? 0 : point + 1));
  Rows found;
  const Ran ran = session.run(question, &found);
  if (!ran.is_fine()) return ran;
  std::set<std::string> names;
  for (const std::vector<Json>& row : found.cells) names.insert(value_text(row[0]));
  const bool is_unique = std::ranges::any_of(names, [&](const std::string& index) {
    std::set<std::size_t> indexed, wanted;
    for (const std::vector<Json>& row : found.cells) {
      if (value_text(row[0]) == index) indexed.insert(find(value_text(row[1])));
    }
    for (const std::string& key : keys_) wanted.insert(find(key));
    return indexed == wanted;
  });
  if (is_unique) return {};
  return {.how = Ran::How::failed, .cause = unique_index()};
}

std::string DatabaseTable::unique_index() const {
  std::string list;
  for (const std::string& key : keys_) list += (list.empty() ? "" : ", ") + dialect_.column(key);
  return "the `key` columns have no unique index. Hint: run CREATE UNIQUE INDEX " +
         dialect_.column(name_.substr(name_.find('.') + 1) + "_key") + " ON " + dialect_.table(name_) + " (" + list +
         ")";
}

std::string DatabaseTable::creation(std::span<const Json> rows) const {
  std::vector<std::pair<std::string, ColumnKind>> columns;
  for (const Json& row : rows) {
    std::size_t member = 0;
    for (const auto& [name, value] : row.items()) {
      const bool is_of_row = is_envelope(member++, name);
      // Without a value its type is unknown: it goes with the rest until a column is added.
      if (value.is_null() || std::ranges::find(marks, name) != std::end(marks) || name == rest_column) continue;
      const ColumnKind kind = kind_of(value, is_of_row && member == 2);
      const auto known = std::ranges::find(columns, name, [](const auto& column) -> const std::string& { return column.first; });
      if (known == columns.end()) columns.emplace_back(name, kind);
      else known->second = common_kind(known->second, kind);
    }
  }
  std::string text = "CREATE TABLE " + dialect_.table(name_) + " (", key_list;
  for (const auto& [name, kind] : columns) {
    const bool is_key = std::ranges::find(keys_, name) != keys_.end();
    text += dialect_.column(name) + " " + std::string(is_key && kind == ColumnKind::text ? dialect_.key_text : type_of(dialect_, kind)) + ", ";
  }
  text += dialect_.column(rest_column) + " " + std::string(dialect_.json);
  for (const std::string& key : keys_) key_list += (key_list.empty() ? "" : ", ") + dialect_.column(key);
  if (!key_list.empty()) text += ", PRIMARY KEY (" + key_list + ")";
  return text + ")" + std::string(dialect_.table_options);
}

std::string DatabaseTable::missing_column(std::string_view field, const Json& value) const {
  return "table " + name_ + " has no column for the field `" + std::string(field) + "`. Hint: run ALTER TABLE " +
         dialect_.table(name_) + " ADD COLUMN " + dialect_.column(field) + " " +
         std::string(type_of(dialect_, kind_of(value, false))) + ", or ADD COLUMN " + dialect_.column(rest_column) +
         " " + std::string(dialect_.json) + " for all such fields";
}

std::string DatabaseTable::place(const Json& row, PlacedRow& placed) const {
  Json rest = Json::object();
  std::size_t member = 0;
  for (const auto& [name, value] : row.items()) {
    const bool is_of_row = is_envelope(member++, name);
    const std::size_t column = find(name);
    if (column < columns_.size()) {
      const ColumnKind kind = columns_[column].kind;
      if (dialect_.rounds && kind == ColumnKind::integer && fitting(value, kind).is_number_float()) {
        return "column " + columns_[column].name + " has an integer type and cannot store " + as_answer(value);
      }
      placed.columns.push_back(column);
      placed.values.push_back(fitting(value, kind));
      continue;
    }
    if (is_of_row || value.is_null()) continue;
    if (rest_ < columns_.size()) rest[name] = plain(value);
    else if (std::ranges::find(marks, name) == std::end(marks)) return missing_column(name, value);
  }
  if (!rest.empty()) {
    if (std::ranges::find(placed.columns, rest_) != placed.columns.end()) return missing_column(rest.begin().key(), *rest.begin());
    placed.columns.push_back(rest_);
    placed.values.emplace_back(as_answer(rest));
  }
  for (const std::string& key : keys_) {
    const auto found = std::ranges::find(placed.columns, find(key));
    if (found == placed.columns.end())
      return "the row has no field `" + key +
             "`, which is part of `key`. Hint: emit the field in every row, or "
             "remove it from `key`";
    placed.key += as_answer(placed.values[static_cast<std::size_t>(found - placed.columns.begin())]) + '\n';
  }
  return {};
}

Statement DatabaseTable::insertion(std::span<const PlacedRow> rows) const {
  std::string names, changes;
  const auto is_key = [&](std::size_t column) { return std::ranges::any_of(keys_, [&](const std::string& key) { return find(key) == column; }); };
  for (const std::size_t column : rows.front().columns) {
    const std::string name = dialect_.column(columns_[column].name);
    names += (names.empty() ? "" : ", ") + name;
    if (is_key(column)) continue;
    changes += (changes.empty() ? "" : ", ") + name + " = " + (dialect_.has_upsert_keys ? "excluded." + name : "VALUES(" + name + ")");
  }
  Statement statement("INSERT INTO " + dialect_.table(name_) + " (" + names + ") VALUES ");
  for (const PlacedRow& row : rows) {
    statement.add(&row == rows.data() ? "(" : ", (");
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      if (i > 0) statement.add(", ");
      statement.bind(row.values[i]);
    }
    statement.add(")");
  }
  if (keys_.empty()) return statement;
  std::string key_list;
  for (const std::string& key : keys_) key_list += (key_list.empty() ? "" : ", ") + dialect_.column(columns_[find(key)].name);
  if (!dialect_.has_upsert_keys) {
    const std::string key = dialect_.column(columns_[find(keys_.front())].name);
    return statement.add(" ON DUPLICATE KEY UPDATE " + (changes.empty() ? key + " = " + key : changes));
  }
  return statement.add(" ON CONFLICT (" + key_list + ") DO " + (changes.empty() ? "NOTHING" : "UPDATE SET " + changes));
}

}  // namespace varpulis::clients
