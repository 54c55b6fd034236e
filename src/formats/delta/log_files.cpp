#include "formats/delta/log_files.h"

#include <map>

#include "base/split.h"
#include "formats/delta/log_text.h"
#include "formats/delta/snapshot.h"

namespace varpulis::formats::delta {
namespace {

using NumberedLogFiles = std::map<std::uint64_t, std::string>;

struct LogListing {
  std::vector<std::string> base;  // covers the versions before `next`
  std::uint64_t next = 0, end = 0;
  NumberedLogFiles commits;
};

Result<std::vector<std::string>> base_and_commits(LogListing log) {
  for (; log.next < log.end; ++log.next) {
    const auto commit = log.commits.find(log.next);
    if (commit == log.commits.end()) return corrupt_log(fmt::format("version {} is missing", log.next));
    log.base.push_back(commit->second);
  }
  return std::move(log.base);
}

}  // namespace

Result<std::vector<std::string>> delta_log_files(std::span<const std::string> names) {
  constexpr std::size_t version_digits = 20, uuid_characters = 36;
  LogListing log{.base = {}, .next = 0, .end = 1, .commits = {}};
  std::map<std::pair<std::uint64_t, std::uint64_t>, NumberedLogFiles> checkpoints;  // by version and number of parts
  std::uint64_t v2_end = 0;
  for (const std::string& name : names) {
    const std::vector<std::string_view> words = split_at(name, '.');
    if (words.size() < 2 || words[0].size() != version_digits || !log_number(words[0])) continue;
    const std::uint64_t version = *log_number(words[0]);
    const bool is_commit = words.size() == 2 && words[1] == "json";
    if (!is_commit && words[1] != "checkpoint") continue;
    log.end = std::max(log.end, version + 1);
    if (is_commit) log.commits[version] = name;
    if (words.size() == 4 && words[2].size() == uuid_characters) v2_end = std::max(v2_end, version + 1);
    if (words.back() != "parquet" || (words.size() != 3 && words.size() != 5)) continue;
    const std::uint64_t part = words.size() == 3 ? 1 : log_number(words[2]).value_or(0);
    const std::uint64_t count = words.size() == 3 ? 1 : log_number(words[3]).value_or(0);
    if (part >= 1 && part <= count) checkpoints[{version, count}][part] = name;
  }
  for (const auto& [key, parts] : checkpoints) {
    if (parts.size() != key.second) continue;  // its writer failed, or has not finished
    log.next = key.first + 1;
    log.base.clear();
    for (const auto& part : parts) log.base.push_back(part.second);
  }
  if (v2_end > log.next) return unsupported_feature("V2 checkpoints");
  return base_and_commits(std::move(log));
}

Result<std::vector<std::string>> spark_log_files(std::span<const std::string> names) {
  LogListing log;
  for (const std::string& name : names) {
    const bool is_compact = name.ends_with(".compact");
    const std::optional<std::uint64_t> batch = log_number(is_compact ? name.substr(0, name.rfind('.')) : name);
    if (!batch) continue;
    log.end = std::max(log.end, *batch + 1);
    log.commits[*batch] = name;
    if (!is_compact || *batch < log.next) continue;
    log.next = *batch + 1;
    log.base = {name};
  }
  return base_and_commits(std::move(log));
}

}  // namespace varpulis::formats::delta
