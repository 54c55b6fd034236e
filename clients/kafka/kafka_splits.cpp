// Reads the partitions of a Source in rounds, and determines which of them have unread messages.
#include <algorithm>
#include <utility>

#include "clients/kafka/kafka_source.h"

namespace varpulis::clients::kafka {
namespace {

constexpr std::chrono::milliseconds end_offset_lifetime(50);
constexpr std::chrono::seconds burst_check_interval(1), leader_retry_interval(5);
constexpr std::int64_t burst_span_ms = 250;

bool is_data(const rd_kafka_message_t* message) { return message->err == RD_KAFKA_RESP_ERR_NO_ERROR; }

std::int64_t time_span_ms(const std::vector<rd_kafka_message_t*>& batch) {
  const auto first = std::ranges::find_if(batch, is_data);
  if (first == batch.end()) return 0;
  const auto time = [](const rd_kafka_message_t* message) {
    return std::max<std::int64_t>(rd_kafka_message_timestamp(message, nullptr), 0);
  };
  return time(*std::find_if(batch.rbegin(), batch.rend(), is_data)) - time(*first);
}

}  // namespace

Owned<rd_kafka_topic_partition_list_t> Source::end_request(const std::vector<Partition*>& partitions) {
  Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (const Partition* const each : partitions)
    rd_kafka_topic_partition_list_add(list.get(), each->topic->name.c_str(), each->id)->offset = RD_KAFKA_OFFSET_END;
  return list;
}

Outcome Source::read_round(std::int64_t wait_ms, const Taker& taker) {
  Outcome outcome;
  bool has_progress = taker.is_survey();
  // Errors that belong to no partition queue.
  if (rd_kafka_message_t* const message = rd_kafka_consume_queue(messages_.get(), 0)) {
    batch_.assign(1, message);
    append_times_.assign(1, rd_kafka_message_timestamp(message, nullptr));
    outcome = hand_over(taker);
    has_progress = true;
  }
  std::vector<Partition*> to_refill;
  for (auto& [key, partition] : partitions_) {
    if (outcome.result == varpulis_never) return outcome;
    const bool is_complete = !partition.unjudged.empty() && !expects_successors(partition, *partition.unjudged.back());
    const bool is_readable = (is_complete || !partition.queue->empty()) && !taker.is_paused(partition.name);
    if (is_readable) {
      if (Outcome result = read(partition, to_refill, taker); result.result != varpulis_fine)
        outcome = std::move(result);
    }
    const varpulis_split_state state = state_of(partition);
    if (std::exchange(partition.state, state) == state && !is_readable && !taker.is_survey()) continue;
    taker.set_state(partition.name, state);
    has_progress = true;
  }
  if (!to_refill.empty()) wake_fetchers(*client_, *end_request(to_refill));
  // The next round reads what arrives, because it is a survey if the process was suspended here.
  if (!has_progress) signal_.wait(wait_ms);
  return outcome;
}

Outcome Source::read(Partition& partition, std::vector<Partition*>& to_refill, const Taker& taker) {
  const PartitionQueue::Read result = partition.queue->read(limits_, batch_);
  if (result.needs_refill && partition.leader >= 0) to_refill.push_back(&partition);
  if (result.was_throttled && std::chrono::steady_clock::now() - ends_queried_ > end_offset_lifetime)
    partition.is_end_stale = has_stale_ends_ = true;
  if (partition.state == varpulis_caught_up && (result.has_more || time_span_ms(batch_) >= burst_span_ms))
    suspect_burst(taker);
  estimate_append_times(partition);
  const bool ends_with_data = !batch_.empty() && is_data(batch_.back()) && partition.unjudged.empty();
  Outcome outcome = hand_over(taker);
  if (ends_with_data && !result.has_more && state_of(partition) == varpulis_behind) {
    // The position includes a final transaction marker. EOF would report it only after a long poll.
    const auto position = end_request({&partition});
    if (rd_kafka_position(client_->get(), position.get()) == RD_KAFKA_RESP_ERR_NO_ERROR)
      partition.end = std::max(partition.end, position->elems[0].offset);
    if (outcome.result != varpulis_never) skip_to_end(partition, taker);
  }
  return outcome;
}

/// Whether another message or an EOF is about to be fetched.
bool Source::expects_successors(const Partition& partition, const rd_kafka_message_t& last) const {
  if (!is_data(&last) || partition.leader < 0 || partition.is_unresponsive || partition.topic->is_suspended)
    return false;
  std::int64_t low = 0, high = 0;
  rd_kafka_get_watermark_offsets(client_->get(), partition.topic->name.c_str(), partition.id, &low, &high);
  return last.offset + 1 < std::max(high, partition.readable_end);
}

/// Puts the unjudged messages before batch_, and takes those off its end that need more successors.
void Source::estimate_append_times(Partition& partition) {
  constexpr std::size_t unjudged_bytes_max = 1U << 20U;
  batch_.insert(batch_.begin(), partition.unjudged.size(), nullptr);
  std::ranges::transform(partition.unjudged, batch_.begin(), [](auto& each) { return each.release(); });
  partition.unjudged.clear();
  append_times_.clear();
  for (const rd_kafka_message_t* const message : batch_)
    append_times_.push_back(rd_kafka_message_timestamp(message, nullptr));
  const std::size_t judged = partition.append_times.correct(append_times_, false);
  const std::span rest = std::span(batch_).subspan(judged);
  if (rest.empty()) return;
  std::size_t bytes = 0;
  for (const rd_kafka_message_t* const message : rest) bytes += message->len;
  if (bytes > unjudged_bytes_max || !std::ranges::all_of(rest, is_data) ||
      !expects_successors(partition, *rest.back())) {
    static_cast<void>(partition.append_times.correct(std::span(append_times_).subspan(judged), true));
    return;
  }
  for (rd_kafka_message_t* const message : rest) partition.unjudged.emplace_back(message);
  batch_.resize(judged);
}

/// A sudden backlog in one partition suggests one in the others, whose fetch responses may not have arrived yet.
void Source::suspect_burst(const Taker& taker) {
  const Time now = std::chrono::steady_clock::now();
  if (partitions_.size() == 1 || now < next_burst_check_) return;
  next_burst_check_ = now + burst_check_interval;
  for (auto& [key, partition] : partitions_) {
    if (partition.state != varpulis_caught_up) continue;
    partition.is_end_stale = has_stale_ends_ = true;
    partition.state = varpulis_behind;
    taker.set_state(partition.name, partition.state);
  }
}

varpulis_split_state Source::state_of(const Partition& partition) const {
  if (!partition.queue->empty() || !partition.unjudged.empty()) return varpulis_behind;
  if (partition.is_deleted()) return varpulis_caught_up;
  if (partition.leader < 0 || partition.is_unresponsive) return varpulis_unreachable;
  const std::int64_t position = std::max(partition.next, partition.end);
  if (partition.is_end_stale || position < partition.readable_end) return varpulis_behind;
  // The high watermark includes open transactions, so it only counts while an EOF is still to come.
  if (partition.is_at_eof) return varpulis_caught_up;
  std::int64_t low = 0, high = 0;
  rd_kafka_get_watermark_offsets(client_->get(), partition.topic->name.c_str(), partition.id, &low, &high);
  return position < high ? varpulis_behind : varpulis_caught_up;
}

/// Also the ping: the library notices an unresponsive broker only after `socket.timeout.ms`. An offset request goes to
/// the leader of each partition, whereas any broker may serve metadata. Its timeout closes no connection.
Outcome Source::refresh_ends(const Taker& taker) {
  const bool is_retry_due =
      has_unresponsive_leader_ && std::chrono::steady_clock::now() - ends_queried_ > leader_retry_interval;
  if (!taker.is_survey() && !has_stale_ends_ && !is_retry_due && !heartbeat_.is_ping_due()) return {};
  std::vector<Partition*> all;
  std::map<std::int32_t, std::vector<Partition*>> by_leader;
  rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
  for (auto& [key, partition] : partitions_) {
    if (partition.leader >= 0) {
      all.push_back(&partition);
      by_leader[partition.leader].push_back(&partition);
    } else if (!partition.is_deleted()) {
      error = RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
    }
  }
  const bool expects_failure = has_unresponsive_leader_ && by_leader.size() > 1;
  if (!all.empty()) error = expects_failure ? RD_KAFKA_RESP_ERR__TIMED_OUT : query_ends(all, Heartbeat::timeout_ms);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR && by_leader.size() > 1) {
    // One failure hides all responses, and the other leaders must remain readable.
    for (const auto& [leader, partitions] : by_leader) {
      if (query_ends(partitions, answer_ms) == RD_KAFKA_RESP_ERR_NO_ERROR) error = RD_KAFKA_RESP_ERR_NO_ERROR;
    }
  }
  has_unresponsive_leader_ = std::ranges::any_of(all, &Partition::is_unresponsive);
  has_stale_ends_ = error != RD_KAFKA_RESP_ERR_NO_ERROR;
  has_to_look_ = has_stale_ends_ || has_unresponsive_leader_;
  if (has_stale_ends_) return not_now("a partition leader is unavailable: " + client_->why(error));
  ends_queried_ = std::chrono::steady_clock::now();
  heartbeat_.heard();
  return {};
}

rd_kafka_resp_err_t Source::query_ends(const std::vector<Partition*>& partitions, int timeout_ms) {
  const auto ends = end_request(partitions);
  const rd_kafka_resp_err_t error = rd_kafka_offsets_for_times(client_->get(), ends.get(), timeout_ms);
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    Partition& partition = *partitions[i];
    partition.is_unresponsive = error != RD_KAFKA_RESP_ERR_NO_ERROR || ends->elems[i].offset < 0;
    if (partition.is_unresponsive) continue;
    partition.readable_end = ends->elems[i].offset;
    partition.is_end_stale = false;
  }
  return error;
}

/// False: a partition has no leader.
bool Source::update_leaders(std::span<const rd_kafka_metadata_topic> topics, const Taker& taker) {
  bool is_complete = true;
  for (auto& [key, partition] : partitions_) {
    const std::int32_t before = std::exchange(partition.leader, -1);
    for (const rd_kafka_metadata_topic& topic : topics) {
      if (partition.topic->name != topic.topic) continue;
      const std::span known(topic.partitions, static_cast<std::size_t>(partition.topic->partition_count));
      const auto found = std::ranges::find(known, partition.id, &rd_kafka_metadata_partition::id);
      if (found != known.end()) partition.leader = found->leader;
    }
    if (partition.leader >= 0 && partition.leader != before) partition.is_end_stale = has_stale_ends_ = true;
    if (partition.leader >= 0 || !partition.topic->trouble.empty() || partition.is_deleted()) continue;
    is_complete = false;
    if (before >= 0)
      taker.tell("partition " + partition.name + " has no leader. Hint: check the brokers that hold its replicas");
  }
  return is_complete;
}

}  // namespace varpulis::clients::kafka
