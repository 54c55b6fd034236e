#pragma once
#include <functional>
#include <memory>

#include "data/batch.h"
#include "os/thread_pool.h"

namespace varpulis::codec {

/// How large files are decoded on a thread pool. The epochs depend on these sizes, but never on the number of threads.
/// Such a reader requires an empty builder and the same projection in each read().
struct ParallelReading {
  std::shared_ptr<os::ThreadPool> pool;
  /// Called on any thread for an epoch whose position and clock are not final yet. May be null.
  std::function<void(data::Epoch&)> precompute = nullptr;
  std::size_t epoch_events_min = 32;  // smaller epochs are joined, because each one visits all streams
  std::size_t block_bytes = std::size_t{1} << 20U;
  std::uint64_t input_bytes_min = std::uint64_t{4} << 20U;  // smaller inputs do not use the pool
};

}  // namespace varpulis::codec
