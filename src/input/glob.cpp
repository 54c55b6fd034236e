#include "input/glob.h"

#include <algorithm>
#include <filesystem>
#include <span>

#include "base/display_width.h"
#include "os/file_system.h"
#include "os/path.h"

namespace varpulis::codec {
namespace {

bool matches_wildcards(std::string_view pattern, std::string_view name) {
  std::size_t at = 0, behind_star = 0, matched_by_star = 0;
  for (std::size_t i = 0; i < name.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      behind_star = ++at;
      matched_by_star = i;
    } else if (at < pattern.size() && (pattern[at] == '?' || pattern[at] == name[i])) {
      ++at;
      ++i;
    } else if (behind_star > 0) {
      at = behind_star;
      i = ++matched_by_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

std::vector<std::string> levels_below_root(const std::string& path) {
  std::vector<std::string> levels;
  for (const std::filesystem::path& part : std::filesystem::path(path.substr(os::root_length(path))))
    levels.push_back(part.string());
  return levels;
}

class FileSearch {
 public:
  explicit FileSearch(const GlobOptions& options) : options_(options) {}

  /// Adds the files below `base` that match `patterns`, one for each level. A matching folder stands for all its files.
  Result<void> add(const std::filesystem::path& base, std::span<const std::string> patterns) {
    const std::string path = base.empty() ? "." : os::with_slashes(base.string());
    if (!options_.follows_links && os::is_link(path)) {
      files.insert(path);
      return {};
    }
    if (!patterns.empty() && !has_wildcard(patterns[0])) return add(base / patterns[0], patterns.subspan(1));
    const auto [status, error] = os::status(path);
    if (error && !os::is_missing(error) && error != std::errc::not_a_directory) return fail("read", path, error);
    if (status.is_regular && patterns.empty()) files.insert(path);
    VARPULIS_CHECK(check_file_count(files.size()));
    if (!status.is_directory || std::ranges::count(ancestors_, status.id) > 0) return {};
    // Several `**` reach one folder in exponentially many ways.
    if (!visited_.emplace(path, patterns.size()).second) return {};
    if (options_.takes_folder) {
      const std::string rest = fmt::format("{}", fmt::join(patterns, "/"));
      VARPULIS_TRY(const bool is_taken, options_.takes_folder(base.empty() ? "" : path, rest));
      if (is_taken) return {};
    }
    if (!patterns.empty() && patterns[0] == "**") VARPULIS_CHECK(add(base, patterns.subspan(1)));
    ancestors_.push_back(status.id);
    VARPULIS_CHECK(add_entries(base, path, patterns));
    ancestors_.pop_back();
    return {};
  }

  std::set<std::string> files;

 private:
  Result<void> add_entries(const std::filesystem::path& base, const std::string& path,
                           std::span<const std::string> patterns) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(path, error), end; !error && entry != end; entry.increment(error)) {
      const std::string name = entry->path().filename().string();
      if (patterns.empty() && (name == "_delta_log" || name == ".hoodie" || name.ends_with(".metadata.json")))
        return Error(ErrorCode::unsupported,
                     fmt::format("{} belongs to a Delta Lake, Hudi or Iceberg table, whose files may contain deleted "
                                 "rows. Hint: export the table to plain Parquet files",
                                 one_line(path)));
      if (is_hidden_from_globs(name)) continue;
      if (patterns.empty() || patterns[0] == "**") VARPULIS_CHECK(add(base / name, patterns));
      else if (matches_wildcards(patterns[0], name)) VARPULIS_CHECK(add(base / name, patterns.subspan(1)));
    }
    return error ? fail("list", path, error) : Result<void>();
  }

  Result<void> fail(std::string_view action, const std::string& path, std::error_code error) const {
    if (options_.unreadable == nullptr) return os::file_error(action, path, error);
    options_.unreadable->push_back(os::file_error(action, path, error));
    return {};
  }

  GlobOptions options_;
  std::set<std::pair<std::string, std::size_t>> visited_;
  std::vector<os::FileId> ancestors_;  // against cycles of links
};

}  // namespace

bool has_wildcard(std::string_view text) { return text.find_first_of("*?") != std::string_view::npos; }

bool is_hive_partition(std::string_view name) {
  return name.find('=') != std::string_view::npos && !name.starts_with('=');
}

bool is_hidden_from_globs(std::string_view name) {
  return name.starts_with('.') || (name.starts_with('_') && !is_hive_partition(name));
}

Result<void> check_file_count(std::size_t count) {
  static constexpr std::size_t files_max = 100'000;
  if (count <= files_max) return {};
  return Error(ErrorCode::limit_exceeded,
               fmt::format("the input has more than {} files. Hint: select fewer with a glob", files_max));
}

Result<std::set<std::string>> files_of_glob(const std::string& glob, const GlobOptions& options) {
  FileSearch search(options);
  VARPULIS_CHECK(search.add(glob.substr(0, os::root_length(glob)), levels_below_root(glob)));
  return std::move(search.files);
}

Result<std::set<std::string>> files_of_folder(const std::string& folder, const GlobOptions& options) {
  FileSearch search(options);
  VARPULIS_CHECK(search.add(folder, {}));
  return std::move(search.files);
}

bool matches_glob(const std::string& glob, const std::string& path) {
  if (os::with_slashes(glob.substr(0, os::root_length(glob))) != path.substr(0, os::root_length(path))) return false;
  const std::vector<std::string> names = levels_below_root(path);
  std::vector<std::string> patterns = levels_below_root(glob);
  std::erase(patterns, "");
  patterns.emplace_back("**");
  std::vector<bool> matched(names.size() + 1);  // whether the patterns so far match that many names
  matched[0] = true;
  for (const std::string& pattern : patterns) {
    const bool is_recursive = pattern == "**";
    std::vector<bool> next = is_recursive ? matched : std::vector<bool>(matched.size());
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (has_wildcard(pattern) && is_hidden_from_globs(names[i])) continue;
      if (is_recursive ? bool{next[i]} : matched[i] && matches_wildcards(pattern, names[i])) next[i + 1] = true;
    }
    matched = std::move(next);
  }
  return matched.back();
}

}  // namespace varpulis::codec
