#include "server/health/key_conflicts.h"

#include <set>

namespace varpulis::server {

std::vector<hosting::Cause> key_conflicts(const std::string& pipeline, std::span<const hosting::Numbers> tasks) {
  std::vector<hosting::Cause> causes;
  std::map<std::string_view, std::unordered_map<std::uint64_t, std::uint32_t>> owners;  // by sample, then hash
  std::set<std::string_view> reported;
  for (std::uint32_t task = 0; task < tasks.size(); ++task) {
    for (const live::KeySample& sample : tasks[task].key_samples) {
      auto& owner_of = owners[sample.declarations];
      for (const std::uint64_t hash : sample.hashes) {
        const std::uint32_t owner = owner_of.try_emplace(hash, task).first->second;
        if (owner == task || !reported.insert(sample.declarations).second) continue;
        std::string message = fmt::format(
            "tasks {} and {} have received the same key despite {}, so results may be missing or false. Hint: make all "
            "producers partition by that field with the same hash function, or deploy a new pipeline without "
            "`partitioned_by`",
            hosting::task_id(pipeline, owner), hosting::task_id(pipeline, task), sample.declarations);
        causes.push_back({.code = "wrong_partitioning", .message = std::move(message), .connector = sample.connector});
      }
    }
  }
  return causes;
}

}  // namespace varpulis::server
