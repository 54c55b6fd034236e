#pragma once
#include <chrono>
#include <deque>
#include <map>
#include <span>

#include "client/task_share.h"
#include "clients/heartbeat.h"
#include "clients/kafka/kafka_client.h"

namespace varpulis::clients::kafka {

/// Messages of topics. How far each partition was read is known to the program, which deals them out: no other group
/// member changes that.
class Source {
 public:
  static std::unique_ptr<Source> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause);
  ~Source();
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;

  Outcome poll(std::int64_t wait_ms, const Taker& taker);
  void confirm(std::uint64_t number);
  void look(const Taker& taker);

 private:
  using Time = std::chrono::steady_clock::time_point;
  struct Topic {
    std::string name;
    Owned<rd_kafka_topic_t> handle;  // makes the client ask for it
    std::int32_t only = RD_KAFKA_PARTITION_UA;
    bool begins_at_end = true;       // of what it has when it is read for the first time
    bool accepts_loss = false;
    bool is_known = false;           // partitions that are new from now on are read from their beginning
    std::string trouble = {};        // that was told
    bool was_missing = false;        // while it was read
    int partition_count = 0;         // in the latest metadata
  };
  struct Partition {
    Topic* topic;
    std::int32_t id;
    std::string name;               // as a part of the source: "orders/3"
    std::int64_t next;              // offset
    std::int64_t confirmed, committed;  // the same: what is safe, and what the group has taken
    std::int64_t end = 0;           // was reached: the marks that end transactions have offsets too, and are no messages
  };
  using Partitions = std::map<std::pair<const Topic*, std::int32_t>, Partition>;
  /// Messages of one partition that were handed over at once.
  struct Taken {
    std::uint64_t last;  // number
    Partition* partition;
    std::int64_t next;
  };

  Source() = default;
  bool add(const Settings& subscription, std::string& cause);
  [[nodiscard]] Outcome ping();
  [[nodiscard]] Outcome find_partitions(const Taker& taker, int timeout_ms);
  [[nodiscard]] Outcome begin(std::vector<Partition>& found, const Taker& taker);
  [[nodiscard]] Outcome find_begin(std::vector<Partition>& found, const Taker& taker);
  [[nodiscard]] Outcome assign(const Partition& partition);
  [[nodiscard]] Outcome hand_over(std::span<rd_kafka_message_t* const> messages, const Taker& taker);
  void take(Partition& partition, std::span<rd_kafka_message_t* const> messages, const Taker& taker);
  [[nodiscard]] Outcome look_into(const rd_kafka_message_t& failure, const Taker& taker);
  [[nodiscard]] Outcome go_on_behind_loss(Partition& partition, const Taker& taker);
  [[nodiscard]] Partition* partition_of(const rd_kafka_message_t& message);
  void tell_behind(const Partition& partition, std::int64_t end, const Taker& taker) const;
  void commit();
  void note_commits(const Taker* taker, int wait_ms);

  std::string group_;
  client::TaskShare share_;
  std::map<std::string, std::int64_t> places_;  // of an earlier run, by the names of partitions
  std::unique_ptr<Client> client_;
  Owned<rd_kafka_queue_t> messages_, commits_;
  std::vector<std::unique_ptr<Topic>> topics_;
  Partitions partitions_;
  Heartbeat heartbeat_;
  bool has_to_look_ = true;
  std::chrono::milliseconds look_interval_{30'000};
  Time next_look_, next_note_, next_renewal_;
  bool has_state_ = false;      // of its own, with the places
  bool is_committing_ = false;  // an answer is to come
  std::string commit_trouble_;  // that was told

  std::deque<Taken> taken_;  // and not confirmed
  std::uint64_t count_ = 0;  // of messages
  // Kept for their memory.
  std::vector<rd_kafka_message_t*> batch_;
  std::vector<varpulis_message> given_;
  std::string members_;
  std::vector<std::size_t> ends_;
};

}  // namespace varpulis::clients::kafka
