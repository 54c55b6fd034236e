#include "input/partitions.h"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "base/display_width.h"
#include "base/time_zone.h"
#include "codec/utf8.h"
#include "data/typed_text.h"
#include "formats/delta/log_text.h"
#include "formats/shared/table/table_file.h"
#include "input/glob.h"
#include "input/logged_table.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

bool is_calendar_partition(std::string_view key) {
  static constexpr std::string_view units[] = {"year", "quarter", "month", "week", "day", "hour", "minute", "second"};
  return std::ranges::find(units, key) != std::end(units);
}

/// Leading zeros are padding in `month=03`, but part of the value in `id=007`.
data::Value hive_value(std::string_view key, const std::string& text) {
  if (text == "__HIVE_DEFAULT_PARTITION__") return data::Value::null();
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return data::Value::text(text);
  return is_calendar_partition(key) || std::to_string(number) == text ? data::Value::integer(number)
                                                                      : data::Value::text(text);
}

struct HiveFolder {
  std::string key, text;
  data::Value value;
};

std::vector<HiveFolder> hive_folders(std::string_view path) {
  std::vector<HiveFolder> folders;
  for (const std::filesystem::path& part : std::filesystem::path(path).parent_path()) {
    const std::string name = part.string();
    if (!is_hive_partition(name) || !is_utf8(name)) {
      folders.clear();
      continue;
    }
    const std::string key = name.substr(0, name.find('='));
    const std::string text = formats::delta::percent_decoded(name.substr(key.size() + 1));
    folders.push_back({formats::delta::percent_decoded(key), text, hive_value(key, text)});
  }
  return folders;
}

data::Value typed_hive_value(const HiveFolder& folder, bool is_text_key) {
  if (folder.key == "event_type") return folder.value;  // only a plain string names a type
  const bool is_true = folder.text == "true" || folder.text == "True";
  if (is_true || folder.text == "false" || folder.text == "False")
    return data::typed_text(folder.text, data::Value::boolean(is_true));
  return is_text_key && folder.value.is_number() ? data::typed_text(folder.text, folder.value) : folder.value;
}

data::Map typed_hive_partitions(std::string_view path, const std::set<std::string>& text_keys) {
  data::Map fields;
  for (const HiveFolder& folder : hive_folders(path))
    fields.set(folder.key, typed_hive_value(folder, text_keys.contains(folder.key)));
  return fields;
}

/// A part of a Delta table is also a Hive folder, and rules may rely on either type of a partition.
data::Value with_hive_reading(const data::Value& logged, const data::Value* hive) {
  if (hive == nullptr || hive->is_null() || logged.is_null()) return logged;
  const data::Value& typed =
      data::for_calculation(logged.kind() == data::Kind::text && !data::is_typed_text(logged) ? *hive : logged);
  const data::Value& text = logged.kind() == data::Kind::text ? logged : *hive;
  if (typed.kind() == data::Kind::text || text.kind() != data::Kind::text) return logged;
  return data::typed_text(text.as_text(), typed);
}

void apply_time_zone(const ReaderOptions& file, data::Map& fields) {
  const formats::delta::LiveFile* const live = file.table.logged ? file.table.logged->live_file() : nullptr;
  if (live == nullptr || file.decode.time_zone == nullptr) return;
  for (const std::string& key : live->local_times) {
    const data::Value time =
        data::Value::timestamp(file.decode.time_zone->to_utc(live->partitions.find(key)->as_time()));
    const data::Value* const field = fields.find(key);
    const bool has_text = field != nullptr && field->kind() == data::Kind::text;
    fields.set(key, has_text ? data::typed_text(field->as_text(), time) : time);
  }
}

}  // namespace

data::Map hive_partitions(std::string_view path) {
  data::Map fields;
  for (const HiveFolder& folder : hive_folders(path)) fields.set(folder.key, folder.value);
  return fields;
}

void assign_partitions(std::span<ReaderOptions* const> files) {
  std::set<std::string> text_keys;
  for (const ReaderOptions* const file : files) {
    for (const HiveFolder& folder : hive_folders(file->path)) {
      if (folder.value.kind() == data::Kind::text) text_keys.insert(folder.key);
    }
  }
  for (ReaderOptions* const file : files) {
    data::Map& fields = file->table.partitions.emplace(typed_hive_partitions(file->path, text_keys));
    const formats::delta::LiveFile* const live = file->table.logged ? file->table.logged->live_file() : nullptr;
    if (live == nullptr) continue;
    const bool is_whole_table = !file->table.folder.empty() && os::exists(file->table.folder + "/_delta_log");
    for (const auto& [key, value] : live->partitions.entries())
      fields.set(key, is_whole_table ? value : with_hive_reading(value, fields.find(key)));
  }
}

data::Map constant_fields(const ReaderOptions& file) {
  data::Map fields = file.table.partitions ? *file.table.partitions : typed_hive_partitions(file.path, {});
  apply_time_zone(file, fields);
  if (file.table.names_sheet) fields.set("_sheet", data::Value::text(file.table.sheet));
  if (!file.table.logged || !file.table.file) return fields;
  std::set<std::string_view> present = {"event_type"};  // which is not a field
  for (const ArrowField& column : file.table.file->columns()) present.insert(column.name);
  for (const std::string& column : file.table.logged->table->snapshot.columns) {
    if (!present.contains(column) && fields.find(column) == nullptr) fields.set(column, data::Value::null());
  }
  return fields;
}

void report_unparsed_partitions(const ReaderOptions& file, Faults& faults) {
  const formats::delta::LiveFile* const live = file.table.logged ? file.table.logged->live_file() : nullptr;
  if (live == nullptr) return;
  const std::string& table = file.table.logged->table->name;
  for (const std::string& key : live->unparsed_times) {
    faults.tell(
        fmt::format("partition-time {} {}", table, key),
        fmt::format("{}: the value `{}` of partition `{}` is not a time in the years 1678 to 2261 and is read as "
                    "a string. Hint: compare it with a string, or correct it in the table",
                    table, excerpt(live->partitions.find(key)->as_text()), one_line(key)));
  }
}

}  // namespace varpulis::codec
