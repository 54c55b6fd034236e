#include "input/file_set.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <set>

#include "codec/utf8.h"
#include "input/format_guess.h"
#include "input/glob.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

std::string hive_unescaped(std::string_view text) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned byte = 0;
    const char* const digits = &text[i] + 1;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    result += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return is_utf8(result) ? result : std::string(text);
}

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

}  // namespace

bool is_file_set(const ReaderOptions& input) {
  if (!input.expands_path || input.text || input.path == "-") return false;
  const auto [status, error] = os::status(input.path);
  return error ? has_wildcard(input.path) : status.is_directory;
}

Result<std::vector<ReaderOptions>> expand_file_sets(std::span<const ReaderOptions> inputs) {
  static constexpr std::size_t chunk_bytes_of_many = 64U << 10U;
  std::vector<ReaderOptions> result;
  for (const ReaderOptions& input : inputs) {
    if (!is_file_set(input)) {
      result.push_back(input);
      continue;
    }
    const bool is_folder = os::exists(input.path);
    VARPULIS_TRY(const std::set<std::string> files,
                 is_folder ? files_of_folder(input.path) : files_of_glob(input.path));
    if (files.empty())
      return Error(ErrorCode::not_found, fmt::format("no files found in {}. Hint: check the path", input.path));
    for (const std::string& path : files) {
      ReaderOptions& file = result.emplace_back(input);
      file.path = path;
      file.expands_path = false;
      file.chunk_bytes = std::min(input.chunk_bytes, chunk_bytes_of_many);
      if (is_folder) file.table.folder = input.path;
    }
  }
  return result;
}

data::Map hive_partitions(std::string_view path) {
  data::Map fields;
  for (const std::filesystem::path& part : std::filesystem::path(path).parent_path()) {
    const std::string name = part.string();
    const std::size_t equals = name.find('=');
    if (is_hive_partition(name) && is_utf8(name))
      fields.set(hive_unescaped(name.substr(0, equals)),
                 hive_value(name.substr(0, equals), hive_unescaped(name.substr(equals + 1))));
    else fields = {};
  }
  return fields;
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
