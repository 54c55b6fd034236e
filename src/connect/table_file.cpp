#include "connect/table_file.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "catalog/sql_names.h"
#include "catalog/table.h"
#include "codec/utf8.h"
#include "connect/table.h"
#include "data/any_case.h"
#include "input/opened_input.h"
#include "table/file_key.h"
#include "table/table.h"

namespace varpulis::connect {
namespace {

/// Collects rows, and counts those that it cannot use.
class KeyedRows {
 public:
  void add(const data::Value& key, std::span<const std::string_view> names, std::span<data::Value> values) {
    if (key.is_absent()) {
      ++missing_;
      return;
    }
    const std::uint32_t id = rows_->find_or_add(table::file_key(key));
    if (!rows_->current(id).exists()) rows_->put(id, rows_->make_row(id, names, values, 0));
    else if (repeated_++ == 0) first_repeated_ = data::display(key);
  }
  [[nodiscard]] std::shared_ptr<const table::Table> rows() const { return rows_; }
  [[nodiscard]] Result<void> check_unique() const {
    if (repeated_ == 0) return {};
    return Error(
        ErrorCode::invalid_data,
        fmt::format("key `{}` occurs in several rows, and a join with a file finds only one. Hint: compare more "
                    "columns, or pass the file as input and join it by its name",
                    first_repeated_));
  }
  [[nodiscard]] std::string oddities() const { return key_oddities(missing_, repeated_, first_repeated_); }

 private:
  std::shared_ptr<table::Table> rows_ = std::make_shared<table::Table>();
  std::uint64_t missing_ = 0, repeated_ = 0;
  std::string first_repeated_;
};

/// Absent if a part is.
data::Value key_of_fields(const data::Map& fields, std::span<const std::string> key_columns) {
  data::Array parts;
  for (const std::string& column : key_columns) {
    const data::Value* const cell = fields.find(column);
    if (cell == nullptr || cell->is_absent()) return {};
    parts.push_back(*cell);
  }
  return parts.size() == 1 ? parts.front() : data::Value::array(std::move(parts));
}

/// SQL names a column in any case.
std::vector<std::string> spelled_as_in(const Table& source, std::span<const std::string> columns) {
  std::vector<std::string> names(columns.begin(), columns.end());
  const data::Map first = source.size() > 0 ? source.row(0) : data::Map();
  for (std::string& name : names) {
    const auto found = data::find_name(first.entries(), data::any_case_name(name), &data::Map::Entry::first);
    if (found != first.entries().end()) name = found->first;
  }
  return names;
}

Result<catalog::TableFile> read_keyed_file(std::string bytes, const TablePath& file,
                                           std::span<const std::string> written_keys, bool is_for_sql) {
  VARPULIS_TRY(const std::shared_ptr<const Table> source, Table::read(std::move(bytes), file));
  const std::vector<std::string> key_columns =
      is_for_sql ? spelled_as_in(*source, written_keys) : std::vector(written_keys.begin(), written_keys.end());
  for (const std::string& column : key_columns) VARPULIS_CHECK(source->check_columns(column, {}));
  KeyedRows keyed;
  std::vector<std::string_view> names;
  std::vector<data::Value> values;
  for (std::size_t row = 0; row < source->size(); ++row) {
    const data::Map fields = source->row(row);
    names.clear();
    values.clear();
    for (const auto& [name, value] : fields.entries()) {
      names.emplace_back(name);
      values.push_back(value);
    }
    keyed.add(key_of_fields(fields, key_columns), names, values);
  }
  if (is_for_sql) VARPULIS_CHECK(keyed.check_unique());
  // Keys are compared as strings, so their type does not matter.
  catalog::TableFile result{
      .rows = keyed.rows(), .content = nullptr, .warnings = source->warnings([&](const std::string& column) {
        return std::ranges::count(key_columns, column) == 0;
      })};
  if (source->size() == 0 && !result.warnings.empty())
    return Error(ErrorCode::invalid_data, fmt::format("the file has no valid row: {}. Hint: its first line must be the "
                                                      "header of a CSV file, or a JSON object",
                                                      result.warnings.front()));
  if (std::string oddities = keyed.oddities(); !oddities.empty()) result.warnings.push_back(std::move(oddities));
  return result;
}

bool has_columns(const TablePath& file, std::string_view bytes) {
  static constexpr std::string_view extensions[] = {".csv", ".tsv", ".json", ".jsonl", ".ndjson"};
  std::string path = file.path;
  std::ranges::transform(path, path.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  std::filesystem::path name = path;
  if (name.extension() == ".gz" || name.extension() == ".zst") name = name.stem();
  return std::ranges::count(extensions, name.extension().string()) > 0 ||
         codec::detect_table(*file.formats, bytes) != nullptr;
}

Result<catalog::TableFile> read_list_file(std::string bytes, const TablePath& file) {
  if (has_columns(file, bytes))
    return Error(ErrorCode::invalid_argument,
                 "the file has columns, but the table has no key. Hint: add `.key(column)`, or use a text file with "
                 "one value per line");
  VARPULIS_TRY(const std::string text, table_text(std::move(bytes)));
  KeyedRows keyed;
  std::string_view rest = text;
  for (std::uint64_t number = 1; !rest.empty(); ++number) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    if (!codec::is_utf8(line) || line.find('\0') != std::string_view::npos)
      return Error(ErrorCode::invalid_data,
                   fmt::format("line {} is not valid UTF-8 text. Hint: save the file as UTF-8", number));
    // Files that were concatenated have a mark in the middle.
    std::string_view entry = codec::without_byte_order_mark(line);
    entry.remove_prefix(std::min(entry.find_first_not_of(" \t\r"), entry.size()));
    entry = entry.substr(0, entry.find_last_not_of(" \t\r") + 1);
    if (entry.empty()) continue;
    data::Value value = data::Value::text(entry);
    keyed.add(data::Value(value), std::span(&catalog::list_field, 1), std::span(&value, 1));
  }
  return catalog::TableFile{.rows = keyed.rows(), .content = nullptr, .warnings = {}};
}

}  // namespace

Result<catalog::TableFile> read_table_file(const catalog::ConnectorSettings& settings,
                                           const catalog::PermissionsPtr& permissions,
                                           std::span<const std::string> key_columns) {
  const TablePath file = table_path_of(settings, permissions);
  VARPULIS_TRY(std::string bytes, bytes_of(file));
  const bool is_for_sql = settings.find(catalog::sql_prefix) != nullptr;
  auto content = file.content ? file.content : std::make_shared<const std::string>(bytes);
  VARPULIS_TRY(catalog::TableFile result, key_columns.empty()
                                              ? read_list_file(std::move(bytes), file)
                                              : read_keyed_file(std::move(bytes), file, key_columns, is_for_sql));
  // A failed export would otherwise look like a list on which nothing is.
  if (result.rows->size() == 0) result.warnings.emplace_back("the table has no rows");
  result.content = std::move(content);
  return result;
}

}  // namespace varpulis::connect
