#include "input/file_set.h"

#include <algorithm>
#include <filesystem>

#include "base/display_width.h"
#include "input/format_guess.h"
#include "input/glob.h"
#include "input/live_files.h"
#include "input/opened_input.h"
#include "input/partitions.h"
#include "input/shared_time.h"
#include "input/table_files.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

ReaderOptions file_of_input(const ReaderOptions& input, const std::string& path, const PathInTable& logged) {
  ReaderOptions file = input;
  file.path = path;
  file.expands_path = false;
  if (logged.table) file.table.logged = std::make_shared<const PathInTable>(logged);
  return file;
}

/// The sheets that `--sheet '*'` selects. Empty without that option, or if the file is not a workbook.
Result<std::vector<std::string>> selected_sheets(const ReaderOptions& file) {
  if (file.table.sheet != "*") return std::vector<std::string>();
  const RandomAccessPtr bytes = random_access_to_path(file.path);
  VARPULIS_TRY(const std::string front, bytes->read(0, std::min<std::uint64_t>(bytes->size(), Input::front_bytes_max)));
  const FormatDescriptor* const format = file.format != nullptr ? file.format : detect_table(*file.formats, front);
  if (format == nullptr || format->sheet_names == nullptr) return std::vector<std::string>();
  return format->sheet_names(bytes);
}

/// Adds the file, or each of its selected sheets, to `all`, and their indexes to `set`.
Result<void> add_to_set(const ReaderOptions& file, std::vector<ReaderOptions>& all, std::vector<std::size_t>& set) {
  Result<std::vector<std::string>> sheets = selected_sheets(file);
  if (!sheets) return std::move(sheets).error().during("reading " + one_line(file.path));
  const bool has_sheets = !sheets->empty();
  if (!has_sheets) sheets->push_back(file.table.sheet);
  for (std::string& sheet : *sheets) {
    set.push_back(all.size());
    TableOptions& table = all.emplace_back(file).table;
    table.sheet = std::move(sheet);
    table.names_sheet = has_sheets;
  }
  return {};
}

/// Returns the files of the set.
std::vector<ReaderOptions*> harmonize_files(std::vector<ReaderOptions>& all, const std::vector<std::size_t>& set) {
  static constexpr std::size_t open_files_max = 128, chunk_bytes_of_closed = Input::front_bytes_max;
  std::vector<ReaderOptions*> files;
  for (const std::size_t index : set) {
    ReaderOptions& file = *files.emplace_back(&all[index]);
    if (all.size() <= open_files_max) continue;
    file.keeps_file_open = false;
    file.chunk_bytes = std::min(file.chunk_bytes, chunk_bytes_of_closed);
  }
  assign_partitions(files);
  return files;
}

}  // namespace

bool is_file_set(const ReaderOptions& input) {
  if (!input.expands_path || input.text || input.table.file || input.path == "-") return false;
  const auto [status, error] = os::status(input.path);
  return error ? has_wildcard(input.path) : status.is_directory || status.is_regular;
}

Result<std::vector<ReaderOptions>> expand_file_sets(std::span<const ReaderOptions> inputs) {
  static constexpr std::size_t chunk_bytes_of_many = 64U << 10U;
  std::vector<ReaderOptions> result;
  // Single files form the first set, because a shell may have expanded a glob.
  std::vector<std::vector<std::size_t>> sets(1);
  LoggedTables tables;
  for (const ReaderOptions& input : inputs) {
    if (!is_file_set(input)) {
      result.push_back(input);
      continue;
    }
    const os::FileStatus status = os::status(input.path).value;
    if (status.is_regular) {
      VARPULIS_TRY(const PathInTable logged, tables.find_file(input.path));
      VARPULIS_CHECK(add_to_set(file_of_input(input, input.path, logged), result, sets.front()));
      continue;
    }
    VARPULIS_TRY(const auto files, live_files_of(input.path, tables));
    sets.emplace_back();
    for (const auto& [path, logged] : files) {
      ReaderOptions file = file_of_input(input, path, logged);
      file.chunk_bytes = std::min(input.chunk_bytes, chunk_bytes_of_many);
      if (status.is_directory) file.table.folder = input.path;
      VARPULIS_CHECK(add_to_set(file, result, sets.back()));
    }
  }
  std::vector<std::vector<ReaderOptions*>> files_of_sets;
  files_of_sets.reserve(sets.size());
  for (const std::vector<std::size_t>& set : sets) files_of_sets.push_back(harmonize_files(result, set));
  assign_table_files(result, inputs.size() == 1);
  for (const std::vector<ReaderOptions*>& files : files_of_sets) share_time_column(files);
  put_untimed_files_first(result);
  return result;
}

std::string event_type_of_table(const ReaderOptions& input) {
  std::string of_file = event_type_of_path(input.path);
  const bool is_part = of_file.starts_with("part-") || hive_partitions(input.path).size() > 0;
  if (input.table.folder.empty() && !is_part) return of_file;
  std::error_code error;
  std::filesystem::path folder =
      std::filesystem::absolute(input.table.folder.empty() ? input.path : input.table.folder + "/", error);
  if (error) return of_file;
  folder = folder.lexically_normal().parent_path();
  while (is_hive_partition(folder.filename().string())) folder = folder.parent_path();
  return event_type_of_path(folder.generic_string());
}

}  // namespace varpulis::codec
