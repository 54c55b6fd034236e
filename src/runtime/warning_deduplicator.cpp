#include "runtime/warning_deduplicator.h"

#include <charconv>
#include <unordered_map>

namespace varpulis::runtime {

bool WarningDeduplicator::admit(const WarningTopic& topic) {
  if (topic.which < 0) return seen_.emplace(topic.stage, topic.op, topic.text).second;
  const auto seen = [&](int which) { return Seen(topic.stage, topic.op, fmt::format("{}: {}", topic.text, which)); };
  const bool is_new = seen_.insert(seen(topic.which)).second;
  return is_new && seen_.contains(seen(1 - topic.which));
}

void WarningDeduplicator::save(const plan::Plan& plan, state::SnapshotWriter& to) const {
  to.put(std::uint64_t{seen_.size()});
  for (const auto& [stage, op, text] : seen_) {
    to.put(plan.stages[stage].name);
    to.put(std::uint64_t{op});
    to.put(text);
  }
}

Result<void> WarningDeduplicator::load(const plan::Plan& plan, state::SnapshotReader& from) {
  seen_.clear();
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get(size));
  std::unordered_map<std::string_view, std::uint32_t> ranks;
  if (size > 0) {
    for (const plan::Stage& stage : plan.stages) ranks.emplace(stage.name, stage.rank);
  }
  for (; size > 0; --size) {
    std::string stream, text;
    std::uint64_t op = 0;
    VARPULIS_CHECK(from.get(stream));
    VARPULIS_CHECK(from.get(op));
    VARPULIS_CHECK(from.get(text));
    if (const auto found = ranks.find(stream); found != ranks.end()) seen_.emplace(found->second, static_cast<std::uint32_t>(op), std::move(text));
  }
  return {};
}

Result<void> WarningDeduplicator::load_release_0_1(state::SnapshotReader& from) {
  seen_.clear();
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get(size));
  for (; size > 0; --size) {
    std::string key;  // "stage:op:text"
    VARPULIS_CHECK(from.get(key));
    std::uint32_t stage = 0, op = 0;
    const char* const end = key.data() + key.size();
    const char* at = std::from_chars(key.data(), end, stage).ptr;
    if (at != end) at = std::from_chars(at + 1, end, op).ptr;
    if (at == end) return Error(ErrorCode::invalid_data, "the snapshot is corrupt: a stored warning has no operator");
    seen_.emplace(stage, op, std::string(at + 1, end));
  }
  return {};
}

}  // namespace varpulis::runtime
