#include "clients/kafka/kafka_prefetch.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "client/prefetch_setting.h"

namespace varpulis::clients::kafka {
namespace {

constexpr std::size_t kilobyte = 1024, megabyte = kilobyte * kilobyte;
constexpr std::size_t batch_messages_max = 8'192;

bool has_queue_backoff_option() { return rd_kafka_version() >= 0x02020000; }

/// The library validates the text when the first client is opened.
std::size_t size_setting(const Settings& settings, const std::string& name, std::size_t otherwise) {
  const std::string text = settings.get(name);
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

}  // namespace

PrefetchLimits::PrefetchLimits(const Settings& settings, std::size_t partition_count) : partitions(partition_count) {
  // Half of it is for the payload. The library needs about 300 bytes per message in addition.
  const std::size_t budget = size_setting(settings, std::string(client::prefetch_setting), SIZE_MAX);
  const auto share = [&](const std::string& name, std::size_t single, std::size_t total, std::size_t unit_bytes) {
    const std::size_t usual = std::min(partitions == 1 ? single : total, budget / 2 / unit_bytes);
    return std::max<std::size_t>(size_setting(settings, name, usual) / partitions, 1);
  };
  const std::size_t fetch_bytes = std::clamp(budget / 4, megabyte, 4 * megabyte);
  batch_bytes = std::max(fetch_bytes / partitions, 16 * kilobyte);
  messages = share("queued_min_messages", 10'000'000, 262'144, 300);
  bytes = share("queued_max_messages_kbytes", 65'536, 32'768, kilobyte) * kilobyte;
  options = {{"queued.min.messages", std::to_string(messages)},
             {"queued.max.messages.kbytes", std::to_string(bytes / kilobyte)}};

  const auto set_unless = [&](std::initializer_list<const char*> parameters, const char* option, std::size_t value) {
    if (std::ranges::all_of(parameters, [&](const char* name) { return settings.get(name).empty(); }))
      options.emplace_back(option, std::to_string(value));
  };
  if (has_queue_backoff_option()) set_unless({"fetch_queue_backoff_ms"}, "fetch.queue.backoff.ms", 10);
  if (partitions == 1) return;
  // A queue exceeds its limit by up to one fetch.
  set_unless({"max_partition_fetch_bytes", "fetch_message_max_bytes"}, "max.partition.fetch.bytes",
             std::clamp(bytes / 2, 32 * kilobyte, megabyte));
  // One queued message keeps its whole response in memory.
  set_unless({"fetch_max_bytes", "message_max_bytes", "receive_message_max_bytes"}, "fetch.max.bytes", fetch_bytes);
  // Each broker has one fetch in flight. A long poll for idle partitions must end before a full queue runs empty.
  set_unless({"fetch_wait_max_ms"}, "fetch.wait.max.ms", std::clamp<std::size_t>(messages / 2'000, 10, 100));
}

void QueueSignal::watch(rd_kafka_queue_t& queue) {
  const auto notify = [](rd_kafka_t*, void* self) {
    QueueSignal& signal = *static_cast<QueueSignal*>(self);
    const MutexLock lock(signal.mutex_);
    signal.is_set_ = true;
    signal.changed_.notify_one();
  };
  rd_kafka_queue_cb_event_enable(&queue, notify, this);
}

void QueueSignal::wait(std::int64_t wait_ms) {
  MutexLock lock(mutex_);
  changed_.wait_for(lock, std::chrono::milliseconds(wait_ms), [this]() VARPULIS_REQUIRES(mutex_) { return is_set_; });
  is_set_ = false;
}

PartitionQueue::PartitionQueue(Client& client, Owned<rd_kafka_queue_t> queue, QueueSignal& signal)
    : queue_(std::move(queue)), consumer_queue_(rd_kafka_queue_get_consumer(client.get())) {
  rd_kafka_queue_forward(queue_.get(), nullptr);
  signal.watch(*queue_);
}

/// Unread messages keep their partition alive. The library purges the consumer queue when the client closes.
PartitionQueue::~PartitionQueue() { rd_kafka_queue_forward(queue_.get(), consumer_queue_.get()); }

PartitionQueue::Read PartitionQueue::read(const PrefetchLimits& limits, std::vector<rd_kafka_message_t*>& batch) {
  batch.clear();
  std::array<rd_kafka_message_t*, 64> chunk{};
  std::size_t bytes = 0;
  bool has_more = true;
  while (has_more && bytes < limits.batch_bytes && batch.size() < batch_messages_max) {
    const std::ptrdiff_t count = rd_kafka_consume_batch_queue(queue_.get(), 0, chunk.data(), chunk.size());
    for (rd_kafka_message_t* const message : std::span(chunk.data(), count < 0 ? 0 : static_cast<std::size_t>(count))) {
      bytes += message->len + message->key_len;
      batch.push_back(message);
    }
    has_more = count == std::ssize(chunk) && !empty();
  }
  // The library does not report whether a queue was full. The margin covers transaction markers, which it hides.
  constexpr double possibly_full = 0.5, refill_step = 0.25;
  const double fraction = std::max(static_cast<double>(bytes) / static_cast<double>(limits.bytes),
                                   static_cast<double>(batch.size()) / static_cast<double>(limits.messages));
  read_since_empty_ += fraction;
  read_since_refill_ += fraction;
  const bool was_throttled = !has_more && read_since_empty_ >= possibly_full;
  const bool needs_refill = was_throttled || (has_more && read_since_refill_ >= refill_step);
  if (!has_more) read_since_empty_ = 0;
  if (!has_more || needs_refill) read_since_refill_ = 0;
  return {.has_more = has_more, .was_throttled = was_throttled, .needs_refill = needs_refill};
}

/// Before 2.2, a broker thread whose queues are all full sleeps for up to a second. Any request wakes it.
void wake_fetchers(Client& client, rd_kafka_topic_partition_list_t& partitions) {
  if (!has_queue_backoff_option()) rd_kafka_offsets_for_times(client.get(), &partitions, 0);
}

}  // namespace varpulis::clients::kafka
