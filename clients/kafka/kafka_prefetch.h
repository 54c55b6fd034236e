#pragma once
// The queues into which librdkafka prefetches messages: one per partition, so that each can be read at its own pace.
#include <condition_variable>
#include <vector>

#include "clients/kafka/kafka_client.h"

namespace varpulis::clients::kafka {

/// The library applies its limits to each queue, so the connector's budget is divided among the partitions.
struct PrefetchLimits {
  PrefetchLimits(const Settings& settings, std::size_t partition_count);

  std::size_t partitions;
  std::size_t messages = 0, bytes = 0;  // at which the library stops fetching for a queue
  std::size_t batch_bytes = 0;          // to read from a queue in one round
  Client::Fixed options;
};

/// Lets one thread wait for many queues. Must outlive their client.
class QueueSignal {
 public:
  void watch(rd_kafka_queue_t& queue);
  /// Returns early if a queue has become non-empty since the last call.
  void wait(std::int64_t wait_ms);

 private:
  Mutex mutex_;
  std::condition_variable changed_;
  bool is_set_ VARPULIS_GUARDED_BY(mutex_) = false;
};

class PartitionQueue {
 public:
  struct Read {
    bool has_more = false;
    bool was_throttled = false;  // now empty, but fetching may have stopped meanwhile: the cached end offset is stale
    bool needs_refill = false;   // see wake_fetchers()
  };

  /// Create it before assigning the partition.
  PartitionQueue(Client& client, Owned<rd_kafka_queue_t> queue, QueueSignal& signal);
  ~PartitionQueue();
  PartitionQueue(const PartitionQueue&) = delete;
  PartitionQueue& operator=(const PartitionQueue&) = delete;

  [[nodiscard]] bool empty() const { return rd_kafka_queue_length(queue_.get()) == 0; }
  /// Replaces `batch` with the next messages and errors, without waiting. The caller destroys them.
  [[nodiscard]] Read read(const PrefetchLimits& limits, std::vector<rd_kafka_message_t*>& batch);

 private:
  Owned<rd_kafka_queue_t> queue_, consumer_queue_;
  double read_since_empty_ = 0, read_since_refill_ = 0;  // as fractions of the queue's limit
};

/// Makes the library notice that the queues of these partitions have room again. Does not wait.
void wake_fetchers(Client& client, rd_kafka_topic_partition_list_t& partitions);

}  // namespace varpulis::clients::kafka
