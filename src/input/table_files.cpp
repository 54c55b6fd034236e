#include "input/table_files.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "data/any_case.h"
#include "input/file_set.h"
#include "input/format_guess.h"
#include "input/record_source.h"
#include "input/table_probes.h"

namespace varpulis::codec {
namespace {

/// The names that can give a file to a table, the strongest first.
std::vector<std::string> table_names_of(const ReaderOptions& file) {
  if (!file.decode.event_type.empty()) return {file.decode.event_type};
  std::vector<std::string> names{event_type_of_table(file), event_type_of_path(file.path)};
  if (!file.table.folder.empty()) {
    const std::filesystem::path below = std::filesystem::path(file.path).lexically_relative(file.table.folder);
    if (below.has_parent_path()) names.push_back(below.begin()->string());
  }
  const data::Value* const partition = file.table.partitions ? file.table.partitions->find("event_type") : nullptr;
  if (partition != nullptr && partition->kind() == data::Kind::text) names.emplace_back(partition->as_text());
  if (file.table.names_sheet) names.push_back(file.table.sheet);
  return names;
}

std::optional<QueriedTable> table_named_by(const ReaderOptions& file) {
  const std::vector<QueriedTable>& tables = file.sql.tables;
  if (tables.empty()) return std::nullopt;
  for (const std::string& name : table_names_of(file)) {
    const std::string wanted = file.decode.event_type.empty() ? data::any_case_name(name) : name;
    if (const auto table = data::find_name(tables, wanted, &QueriedTable::type); table != tables.end()) return *table;
  }
  return std::nullopt;
}

/// Null unless --time-field names a field.
TimeWords* given_time_field(ReaderOptions& file) {
  const auto given = std::ranges::find_if(file.times, [](const TimeWords& words) {
    return words.event.empty() && !words.field.empty() && words.field != "none";
  });
  return given == file.times.end() ? nullptr : &*given;
}

struct TableFiles {
  QueriedTable table;
  bool is_named = true;
  std::vector<ReaderOptions*> files = {};
};

std::vector<TableFiles> files_by_table(std::vector<ReaderOptions>& files, bool is_one_input) {
  std::vector<TableFiles> groups;
  for (ReaderOptions& file : files) {
    std::optional<QueriedTable> table = table_named_by(file);
    if (!table) continue;
    auto group = std::ranges::find(groups, *table, &TableFiles::table);
    if (group == groups.end()) group = groups.insert(group, {.table = std::move(*table)});
    group->files.push_back(&file);
  }
  if (!groups.empty() || !is_one_input) return groups;
  const ReaderOptions& first = files.front();
  if (first.only_table.empty() || first.sql.tables.size() != 1 || !first.decode.event_type.empty()) return groups;
  groups.push_back({.table = first.sql.tables.front(), .is_named = false});
  for (ReaderOptions& file : files) groups.back().files.push_back(&file);
  return groups;
}

/// Whether all rows of the files belong to their table.
bool belong_to_table(const TableFiles& group) {
  std::string other;
  for (const ReaderOptions* const file : group.files) {
    TypeSearch found = search_type(*file, group.table);
    if (found.may_have_type) return false;
    if (other.empty()) other = std::move(found.other_type);
  }
  if (!group.is_named && !other.empty())
    group.files.front()->sql.note =
        fmt::format("no row has the type `{}`, so all rows belong to that table, including those of type `{}`",
                    group.table.type, excerpt(other));
  return true;
}

void settle_optional_times(ReaderOptions& file, const QueriedTable* table) {
  for (std::size_t i = 0; i < file.times.size() && can_be_read_twice(file); ++i) {
    const TimeWords& words = file.times[i];
    if (words.need == TimeNeed::optional && (table == nullptr || table->type == words.event))
      settle_optional_time(file, i, nullptr);
  }
}

void give_to_table(ReaderOptions& file, const QueriedTable& table, bool has_all_rows) {
  const bool has_other_tables = file.only_table.empty();
  if (has_all_rows) {
    file.only_table = table.type;
    file.decode.ignores_type_members = true;
  }
  settle_optional_times(file, has_all_rows ? &table : nullptr);
  if (!has_other_tables) return;
  if (TimeWords* const given = given_time_field(file)) {
    // The option is meant for the tables without a time column.
    const bool has_column = std::ranges::any_of(file.times, [&table](const TimeWords& words) {
      return words.event == table.type && words.need == TimeNeed::required;
    });
    if (has_all_rows && has_column && file.decode.event_type.empty()) given->field.clear();
    return;
  }
  file.decode.event_type = table.type;
  if (!table.is_untimed) return;
  file.decode.finds_time = false;
  if (has_all_rows) file.times.push_back({.event = table.type, .need = TimeNeed::none});
}

}  // namespace

void settle_optional_time(ReaderOptions& file, std::size_t index, std::unique_ptr<ByteSource> source) {
  if (lacks_time_column(file, file.times[index], std::move(source))) file.sql.keeps_order = true;
  else file.times[index].need = TimeNeed::required;
}

void assign_table_files(std::vector<ReaderOptions>& files, bool is_one_input) {
  if (std::ranges::all_of(files, [](const ReaderOptions& file) { return file.sql.tables.empty(); })) return;
  for (const TableFiles& group : files_by_table(files, is_one_input)) {
    const bool has_all_rows = belong_to_table(group);
    for (ReaderOptions* const file : group.files) {
      give_to_table(*file, group.table, has_all_rows);
      file->sql.tables.clear();
    }
  }
  for (ReaderOptions& file : files) {
    if (!std::exchange(file.sql.tables, {}).empty()) settle_optional_times(file, nullptr);
  }
}

void put_untimed_files_first(std::vector<ReaderOptions>& files) {
  std::ranges::stable_partition(files, [](const ReaderOptions& file) {
    return std::ranges::count(file.times, TimeNeed::none, &TimeWords::need) > 0;
  });
}

}  // namespace varpulis::codec
