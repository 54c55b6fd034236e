#include "formats/delta/lineage.h"

#include <utility>

#include "formats/delta/log_text.h"

namespace varpulis::formats::delta {

Lineage::Lineage(const std::set<std::string>& files, std::set<std::string> origins) : origins_(std::move(origins)) {
  for (const std::string& file : files) open_.emplace(file, file);
}

Result<void> Lineage::add_commit_line(std::string_view line) {
  VARPULIS_TRY(const data::Value actions, actions_of_line(line));
  if (const data::Value& add = member_of(actions, "add"); !add.is_absent())
    commit_.added.emplace_back(percent_decoded(text_member(add, "path")), member_of(add, "dataChange").is_true());
  if (const data::Value& remove = member_of(actions, "remove"); !remove.is_absent())
    commit_.removed.insert(percent_decoded(text_member(remove, "path")));
  if (text_member(member_of(actions, "commitInfo"), "operation") == "RESTORE") commit_.is_restore = true;
  return {};
}

void Lineage::end_commit() {
  const Commit commit = std::exchange(commit_, {});
  std::string descendant;
  for (const auto& [path, changes_data] : commit.added) {
    const auto open = open_.find(path);
    if (open == open_.end()) continue;
    descendant = open->second;
    // Restoring a version, or updating the statistics of a file, adds a file that an earlier commit has written.
    if (!commit.is_restore && (changes_data || !commit.removed.empty())) open_.erase(open);
  }
  if (descendant.empty()) return;
  for (const std::string& path : commit.removed) {
    if (origins_.contains(path)) descent_ = Descent{.origin = path, .file = descendant};
    open_.emplace(path, descendant);
  }
}

}  // namespace varpulis::formats::delta
