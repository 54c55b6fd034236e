#include "cluster/tasks/deferred_snapshots.h"

#include <mutex>

namespace varpulis::cluster {
namespace {

constexpr std::size_t snapshot_chunk_bytes = 2U << 20U;  // a larger message would delay the network threads

}  // namespace

struct DeferredSnapshots::Entry {
  std::shared_ptr<live::EngineSnapshot> source;
  std::once_flag serialized;
  Result<std::string> bytes = std::string();
};

void DeferredSnapshots::add(std::uint64_t sequence, std::shared_ptr<live::EngineSnapshot> source) {
  auto entry = std::make_shared<Entry>();
  entry->source = std::move(source);
  const MutexLock lock(mutex_);
  entries_.emplace(sequence, std::move(entry));
}

std::shared_ptr<DeferredSnapshots::Entry> DeferredSnapshots::find(std::uint64_t sequence) {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(sequence);
  return found == entries_.end() ? nullptr : found->second;
}

Result<SnapshotChunk> DeferredSnapshots::read(std::uint64_t sequence, std::uint64_t offset) {
  const std::shared_ptr<Entry> entry = find(sequence);
  if (!entry) return Error(ErrorCode::not_found, fmt::format("the task has discarded snapshot {}", sequence));
  std::call_once(entry->serialized, [&entry] { entry->bytes = entry->source->read(); });
  const std::string_view all = entry->bytes ? *entry->bytes : std::string_view();
  const std::string_view rest = all.substr(std::min<std::uint64_t>(offset, all.size()));
  if (rest.size() <= snapshot_chunk_bytes) {
    const MutexLock lock(mutex_);
    entries_.erase(sequence);
  }
  if (!entry->bytes) return entry->bytes.error();
  return SnapshotChunk{.bytes = std::string(rest.substr(0, snapshot_chunk_bytes)), .total_bytes = all.size()};
}

void DeferredSnapshots::clear() {
  const MutexLock lock(mutex_);
  for (const auto& [sequence, entry] : entries_) entry->source->cancel();
  entries_.clear();
}

}  // namespace varpulis::cluster
