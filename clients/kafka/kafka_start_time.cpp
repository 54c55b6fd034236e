// Finds the initial offsets of a Source with `start_time`.
#include <array>

#include "client/start_time.h"
#include "clients/kafka/kafka_source.h"

namespace varpulis::clients::kafka {

Outcome Source::seek_start_times(std::vector<Partition>& found, const Taker& taker) {
  std::vector<Partition*> wanted;
  for (Partition& each : found) {
    if (each.next < 0 && each.topic->start_ms > 0 && !each.topic->is_known) wanted.push_back(&each);
  }
  if (wanted.empty()) return {};
  // The end is asked for first, so that no message can be written between it and a search that finds none.
  const auto ends = end_request(wanted), starts = end_request(wanted), oldest = end_request(wanted);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    starts->elems[i].offset = wanted[i]->topic->start_ms;
    oldest->elems[i].offset = RD_KAFKA_OFFSET_BEGINNING;
  }
  for (rd_kafka_topic_partition_list_t* const list : std::array{ends.get(), starts.get(), oldest.get()}) {
    rd_kafka_resp_err_t error = rd_kafka_offsets_for_times(client_->get(), list, 2 * answer_ms);
    for (int i = 0; i < list->cnt && error == RD_KAFKA_RESP_ERR_NO_ERROR; ++i) error = list->elems[i].err;
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(client_->why(error));
  }
  std::string truncated;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    Partition& partition = *wanted[i];
    partition.next = starts->elems[i].offset >= 0 ? starts->elems[i].offset : ends->elems[i].offset;
    if (partition.next <= 0) continue;
    const bool is_truncated = partition.next <= oldest->elems[i].offset;
    if (is_truncated) truncated += (truncated.empty() ? "" : ", ") + partition.name;
    if (is_history_)
      taker.take({}, std::string(client::older_messages_part) + partition.name,
                 std::string(is_truncated ? client::older_messages_deleted : client::older_messages_skipped));
  }
  if (!truncated.empty())
    taker.tell("the broker has deleted the oldest messages of " + truncated +
               ", possibly including some after the start time. Hint: raise the topic's `retention.ms`");
  return {};
}

}  // namespace varpulis::clients::kafka
