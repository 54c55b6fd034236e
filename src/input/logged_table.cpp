#include "input/logged_table.h"

#include <filesystem>

#include "base/display_width.h"
#include "base/split.h"
#include "codec/bad_record.h"
#include "codec/number.h"
#include "formats/delta/log_files.h"
#include "formats/delta/log_text.h"
#include "formats/delta/spark_log.h"
#include "input/glob.h"
#include "os/file.h"
#include "os/file_system.h"
#include "os/path.h"

namespace varpulis::codec {
namespace {

namespace delta = formats::delta;

Result<std::vector<std::string>> names_in_log(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error))
    names.push_back(entry->path().filename().string());
  if (error) return os::file_error("list", folder, error);
  return names;
}

Result<void> naming_log(std::string_view name, const Result<void>& result) {
  if (result.ok()) return {};
  return Error(result.error().code(), one_line(fmt::format("{}: {}", name, result.error().message())));
}

/// Passes each line, without its line break, to `take`. An empty file has no lines.
Result<void> for_each_log_line(const std::string& path, const std::function<Result<void>(std::string_view)>& take) {
  constexpr std::size_t line_bytes_max = 64U << 20U, chunk_bytes = 64U << 10U;
  const auto [file, unopened] = os::File::open(path);
  if (unopened) return os::file_error("read", path, unopened);
  std::string chunk(chunk_bytes, '\0'), line;
  const auto end_line = [&] {
    if (line.ends_with('\r')) line.pop_back();
    Result<void> taken = take(line);
    line.clear();
    return taken;
  };
  for (std::uint64_t number = 1;;) {
    const auto [size, error] = file.read(chunk);
    if (error) return os::file_error("read", path, error);
    if (size == 0) return line.empty() ? Result<void>() : end_line();
    for (std::string_view rest(chunk.data(), size);; ++number) {
      const std::string_view part = rest.substr(0, rest.find('\n'));
      if (line.size() + part.size() > line_bytes_max)
        return Error(ErrorCode::limit_exceeded,
                     fmt::format("line {} is longer than the limit of {} MB. Hint: copy the whole table again, or "
                                 "export it to plain Parquet files",
                                 number, line_bytes_max >> 20U));
      line += part;
      if (part.size() == rest.size()) break;
      rest.remove_prefix(part.size() + 1);
      VARPULIS_CHECK(end_line());
    }
  }
}

Result<void> read_delta_commit(const std::string& path, delta::LogReplay& replay) {
  bool is_empty = true;
  VARPULIS_CHECK(for_each_log_line(path, [&](std::string_view line) {
    is_empty = false;
    return replay.add_commit_line(line);
  }));
  if (is_empty) return delta::corrupt_log("the commit is empty");
  replay.end_log_file();
  return {};
}

Result<void> read_spark_batch(const std::string& path, std::set<std::string>& uris) {
  bool has_version = false;
  VARPULIS_CHECK(for_each_log_line(path, [&](std::string_view line) {
    return std::exchange(has_version, true) ? delta::apply_spark_entry(line, uris) : delta::check_spark_version(line);
  }));
  return has_version ? Result<void>() : delta::check_spark_version("");
}

Result<void> read_delta_log(const std::string& root, LoggedTable& table) {
  table.log = root + "_delta_log/";
  const std::string& log = table.log;
  VARPULIS_TRY(const auto names, names_in_log(log));
  VARPULIS_TRY(const auto files, delta::delta_log_files(names));
  delta::LogReplay replay;
  for (const std::string& name : files) {
    if (name.ends_with(".parquet")) {
      VARPULIS_CHECK(naming_log(name, replay.add_checkpoint(random_access_to_path(log + name))));
      continue;
    }
    VARPULIS_CHECK(naming_log(name, read_delta_commit(log + name, replay)));
  }
  VARPULIS_TRY(table.snapshot, replay.snapshot());
  table.version = delta::log_number(files.back().substr(0, files.back().find('.'))).value_or(0);
  return {};
}

/// The output may have been moved, so only the partition folders and the name of a file count.
std::string path_in_spark_output(const std::string& root, std::string_view uri) {
  std::vector<std::string_view> levels = split_at(uri, '/');
  std::string path(levels.back()), existing;
  for (levels.pop_back();; levels.pop_back()) {
    if (os::exists(root + path)) existing = path;  // the root itself may be named like a partition
    if (levels.empty() || !is_hive_partition(levels.back())) return existing.empty() ? path : existing;
    path = fmt::format("{}/{}", levels.back(), path);
  }
}

Result<void> read_spark_log(const std::string& root, delta::Snapshot& snapshot) {
  const std::string log = root + "_spark_metadata/";
  VARPULIS_TRY(const auto names, names_in_log(log));
  VARPULIS_TRY(const auto files, delta::spark_log_files(names));
  std::set<std::string> uris;
  for (const std::string& name : files) VARPULIS_CHECK(naming_log(name, read_spark_batch(log + name, uris)));
  for (const std::string& uri : uris) snapshot.files.try_emplace(path_in_spark_output(root, uri));
  return {};
}

Result<void> read_table_log(const std::string& root, LoggedTable& table) {
  VARPULIS_CHECK(table.is_delta ? read_delta_log(root, table) : read_spark_log(root, table.snapshot));
  for (const auto& [path, file] : table.snapshot.files) {
    if (!os::stays_inside(path))
      return delta::unsupported_feature(fmt::format("files outside the table (`{}`)", excerpt(path)));
  }
  return {};
}

bool is_iceberg_root(const std::string& root) {
  const Result<std::vector<std::string>> names = names_in_log(root + "metadata");
  return names.ok() && std::ranges::any_of(*names, [](const std::string& name) {
           return (name.ends_with(".metadata.json") || name.ends_with(".metadata.json.gz")) &&
                  is_digit(name[name.starts_with('v') ? 1 : 0]);
         });
}

/// `root` ends with a slash. Null: it is not the root of a table.
Result<std::shared_ptr<LoggedTable>> logged_table_at(const std::string& root) {
  const bool is_delta = os::exists(root + "_delta_log");
  if (is_delta || os::exists(root + "_spark_metadata")) {
    auto table = std::make_shared<LoggedTable>();
    table->name = fmt::format("{} {}", is_delta ? "Delta Lake table" : "Spark output", one_line(root));
    table->is_delta = is_delta;
    VARPULIS_CHECK(naming_log(table->name, read_table_log(root, *table)));
    return table;
  }
  const bool is_hudi = os::exists(root + ".hoodie");
  if (!is_hudi && !is_iceberg_root(root)) return std::shared_ptr<LoggedTable>();
  return Error(ErrorCode::unsupported,
               fmt::format("{} is an Apache {} table, which is not supported: its files may contain deleted rows. "
                           "Hint: export the table to plain Parquet files",
                           one_line(root), is_hudi ? "Hudi" : "Iceberg"));
}

}  // namespace

Result<void> LoggedTable::trace(delta::Lineage& lineage) const {
  const auto add_line = [&lineage](std::string_view line) { return lineage.add_commit_line(line); };
  for (std::uint64_t end = version + 1; end > 0 && lineage.untraced() != nullptr && !lineage.descent(); --end) {
    const std::string commit = fmt::format("{:020}.json", end - 1);
    if (!os::exists(log + commit)) break;
    VARPULIS_CHECK(naming_log(name, naming_log(commit, for_each_log_line(log + commit, add_line))));
    lineage.end_commit();
    if (end == 1) lineage.end_log();
  }
  return {};
}

const formats::delta::LiveFile* PathInTable::live_file() const {
  if (!table) return nullptr;
  const auto found = table->snapshot.files.find(path);
  return found == table->snapshot.files.end() ? nullptr : &found->second;
}

Result<PathInTable> LoggedTables::find_resolved(const std::string& folder) {
  if (const auto known = folders_.find(folder); known != folders_.end()) return known->second;
  PathInTable found;
  VARPULIS_TRY(found.table, logged_table_at(folder));
  if (!found.table && folder.size() > os::root_length(folder)) {
    const std::size_t offset = os::name_offset(std::string_view(folder).substr(0, folder.size() - 1));
    const std::string name = folder.substr(offset);
    // Hidden folders, such as the log itself, hold no rows of the table.
    if (offset > 0 && !is_hidden_from_globs(name)) {
      VARPULIS_TRY(found, find_resolved(folder.substr(0, offset)));
      if (found.table) found.path += name;
    }
  }
  folders_.emplace(folder, found);
  return found;
}

Result<PathInTable> LoggedTables::find_folder(const std::string& path) {
  std::string folder = os::resolved_path(path.empty() ? "." : path);
  if (folder.empty()) return PathInTable();
  if (!folder.ends_with('/')) folder += '/';
  return find_resolved(folder);
}

Result<PathInTable> LoggedTables::find_file(const std::string& path) {
  const std::size_t offset = os::name_offset(path);
  VARPULIS_TRY(PathInTable found, find_folder(path.substr(0, offset)));
  if (found.table) found.path += path.substr(offset);
  return found;
}

}  // namespace varpulis::codec
