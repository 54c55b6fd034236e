// Follows a topic that is deleted and created again while a Source reads it.
#include <algorithm>

#include "clients/kafka/kafka_source.h"

namespace varpulis::clients::kafka {

/// The library would otherwise resume at the old offsets, and so skip the first messages of a new topic.
void Source::suspend(Topic& topic) {
  topic.was_missing = true;
  const Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1));
  for (const auto& [key, partition] : partitions_) {
    if (partition.topic == &topic) rd_kafka_topic_partition_list_add(list.get(), topic.name.c_str(), partition.id);
  }
  topic.is_suspended = list->cnt > 0;
  // A failure leaves them assigned, until resume_topics() replaces the client.
  const Owned<rd_kafka_error_t> error(topic.is_suspended ? rd_kafka_incremental_unassign(client_->get(), list.get())
                                                         : nullptr);
}

/// A new client has none of the library's state about the deleted partitions.
Outcome Source::resume_topics(const Taker& taker) {
  const auto has_returned = [](const Topic& topic) { return topic.is_suspended && topic.trouble.empty(); };
  if (std::ranges::none_of(topics_, [&](const std::unique_ptr<Topic>& each) { return has_returned(*each); })) return {};
  if (Outcome outcome = replace_client(); outcome.result != varpulis_fine) return outcome;
  for (auto& [key, partition] : partitions_) {
    if (!has_returned(*partition.topic) || partition.is_deleted()) continue;
    if (Outcome outcome = rewind_if_recreated(partition, taker); outcome.result != varpulis_fine) return outcome;
  }
  // Only now may they be fetched: the failure of a fetch at an old offset would rewind them a second time.
  for (const std::unique_ptr<Topic>& topic : topics_) {
    if (!has_returned(*topic)) continue;
    topic->is_suspended = false;
    for (auto& [key, partition] : partitions_) {
      if (partition.topic != topic.get()) continue;
      if (const Outcome outcome = assign(partition); outcome.result != varpulis_fine) return never(outcome.text);
    }
  }
  return {};
}

/// The protocol version has no topic ids, and metadata may omit a topic that still exists. But in the old topic, no
/// message before the next offset is newer than those that were read. A shorter new topic also fails the next fetch.
Outcome Source::rewind_if_recreated(Partition& partition, const Taker& taker) {
  if (partition.latest_time < 0) return {};
  const Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(list.get(), partition.topic->name.c_str(), partition.id)->offset =
      partition.latest_time + 1;
  rd_kafka_resp_err_t error = rd_kafka_offsets_for_times(client_->get(), list.get(), 2 * answer_ms);
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = list->elems[0].err;
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(partition.name + ": " + client_->why(error));
  const std::int64_t first_newer = list->elems[0].offset;
  return first_newer >= 0 && first_newer < partition.next ? go_on_behind_loss(partition, taker) : Outcome();
}

}  // namespace varpulis::clients::kafka
