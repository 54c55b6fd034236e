#pragma once
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>

#include "client/append_times.h"
#include "client/task_share.h"
#include "clients/heartbeat.h"
#include "clients/kafka/kafka_client.h"
#include "clients/kafka/kafka_prefetch.h"

namespace varpulis::clients::kafka {

/// False unless the text is a non-negative integer.
bool read_number(std::string_view text, std::int64_t& number);
/// "1 topic", "2 topics"
[[nodiscard]] std::string count_of(std::int64_t count, std::string_view thing);
/// The topics that this user may describe, except Kafka's own. No result: `cause` says why.
[[nodiscard]] std::optional<std::set<std::string>> list_topics(Client& client, std::string& cause, int timeout_ms);
[[nodiscard]] std::string no_matching_topic(const std::string& pattern);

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
  /// The parameters of a `.from`.
  struct Subscription {
    std::string name;  // of a topic, or a pattern
    std::int32_t only = RD_KAFKA_PARTITION_UA;
    bool begins_at_end = true;       // of what it has when it is read for the first time
    bool accepts_loss = false;
    bool ignores_group = false;    // when choosing the initial offsets
    std::int64_t start_ms = 0;     // of `start_time`; 0: there is none
    std::int64_t tables = -1;      // client::changelog_setting; negative: it fills no table
    client::TaskShare share = {};  // the partitions to read
  };
  struct Topic : Subscription {
    explicit Topic(const Subscription& subscription) : Subscription(subscription) {}

    Owned<rd_kafka_topic_t> handle;  // makes the client ask for it
    bool is_matched = false;         // only a pattern selects it
    bool is_known = false;           // partitions that are new from now on are read from their beginning
    std::string trouble;             // that was told
    bool was_missing = false;        // while it was read
    bool is_suspended = false;       // it was missing, and its partitions have not been assigned again
    int partition_count = 0;         // in the latest metadata
    bool is_unreadable = false;      // it may exist, but its metadata is an error

    /// The name of the place that stores `tables`.
    [[nodiscard]] std::string tables_part() const { return name + "/(tables)"; }
  };
  struct Pattern {
    Subscription subscription;
    bool has_topic = false;

    /// The name of a place that exists once the first topics have offsets. Later ones are read from their beginning.
    [[nodiscard]] std::string part() const { return subscription.name + "/"; }
  };
  struct Partition {
    Topic* topic;
    std::int32_t id;
    std::string name;               // as a part of the source: "orders/3"
    std::int64_t next;              // offset
    std::int64_t confirmed, committed;  // the same: what is safe, and what the group has taken
    std::int64_t end = 0;           // was reached: the marks that end transactions have offsets too, and are no messages

    std::unique_ptr<PartitionQueue> queue = nullptr;
    std::int64_t latest_time = -1;  // the greatest timestamp of the messages that were taken, in ms
    client::AppendTimes append_times = {};
    std::vector<Owned<rd_kafka_message_t>> unjudged = {};  // they precede the queue, and wait for their successors
    std::int32_t leader = -1;
    std::int64_t readable_end = 0;  // at the last query; excludes open transactions
    bool is_end_stale = true;
    bool is_unresponsive = false;  // the last query failed
    bool is_at_eof = false;
    varpulis_split_state state = varpulis_behind;  // as last reported

    [[nodiscard]] bool is_deleted() const { return id >= topic->partition_count && !topic->is_unreadable; }
  };
  using Partitions = std::map<std::pair<const Topic*, std::int32_t>, Partition>;
  /// Messages of one partition that were handed over at once.
  struct Taken {
    std::uint64_t last;  // number
    Partition* partition;
    std::int64_t next;
  };

  Source(Settings settings, Host host)
      : settings_(std::move(settings)), host_(std::move(host)), limits_(settings_, 1) {}
  bool open_client(std::string& cause);
  [[nodiscard]] Outcome resize_queues(std::size_t partition_count);
  [[nodiscard]] Outcome replace_client();
  [[nodiscard]] Outcome find_partitions(const Taker& taker, int timeout_ms);
  [[nodiscard]] Outcome begin(std::vector<Partition>& found, const Taker& taker);
  [[nodiscard]] Outcome find_begin(std::vector<Partition>& found, const Taker& taker);
  void report_skipped_history(const std::vector<Partition>& found, const Taker& taker) const;
  [[nodiscard]] Outcome assign(Partition& partition);
  [[nodiscard]] Outcome hand_over(const Taker& taker);
  void take(Partition& partition, std::span<rd_kafka_message_t* const> messages, const Taker& taker);
  void skip_to_end(Partition& partition, const Taker& taker);
  [[nodiscard]] Outcome look_into(const rd_kafka_message_t& failure, const Taker& taker);
  [[nodiscard]] Outcome go_on_behind_loss(Partition& partition, const Taker& taker);
  [[nodiscard]] Partition* partition_of(const rd_kafka_message_t& message);
  void tell_behind(const Partition& partition, std::int64_t end, const Taker& taker) const;
  void commit();
  void note_commits(const Taker* taker, int wait_ms);

  // kafka_topics.cpp
  bool subscribe(const Settings& subscription, std::string& cause);
  /// Returns the existing topic of that name, if any. Null: `cause` says why it cannot be read.
  Topic* add_topic(const Subscription& wanted, std::string& cause);
  [[nodiscard]] Outcome match_patterns(const Taker& taker, int timeout_ms);
  void report_vanished_topics(const std::set<std::string>& existing, const Taker& taker) const;
  void settle_patterns(const Taker& taker);
  /// A message about a pattern that has never matched; empty if there is none.
  [[nodiscard]] std::string unmatched_pattern() const;

  // kafka_start_time.cpp
  [[nodiscard]] Outcome seek_start_times(std::vector<Partition>& found, const Taker& taker);

  // kafka_recreation.cpp
  void suspend(Topic& topic);
  [[nodiscard]] Outcome resume_topics(const Taker& taker);
  [[nodiscard]] Outcome rewind_if_recreated(Partition& partition, const Taker& taker);

  // kafka_splits.cpp
  [[nodiscard]] static Owned<rd_kafka_topic_partition_list_t> end_request(const std::vector<Partition*>& partitions);
  [[nodiscard]] Outcome read_round(std::int64_t wait_ms, const Taker& taker);
  [[nodiscard]] Outcome read(Partition& partition, std::vector<Partition*>& to_refill, const Taker& taker);
  [[nodiscard]] bool expects_successors(const Partition& partition, const rd_kafka_message_t& last) const;
  void estimate_append_times(Partition& partition);
  void suspect_burst(const Taker& taker);
  [[nodiscard]] varpulis_split_state state_of(const Partition& partition) const;
  [[nodiscard]] Outcome refresh_ends(const Taker& taker);
  [[nodiscard]] rd_kafka_resp_err_t query_ends(const std::vector<Partition*>& partitions, int timeout_ms);
  [[nodiscard]] bool update_leaders(std::span<const rd_kafka_metadata_topic> topics, const Taker& taker);

  const Settings settings_;
  const Host host_;
  PrefetchLimits limits_;
  QueueSignal signal_;
  std::string group_;
  client::TaskShare share_;
  std::map<std::string, std::int64_t> places_;  // of an earlier run, by the names of partitions
  std::unique_ptr<Client> client_;
  Owned<rd_kafka_queue_t> messages_, commits_;
  std::vector<std::unique_ptr<Topic>> topics_;
  std::vector<Pattern> patterns_;
  std::optional<std::set<std::string>> listed_;  // the topics that have been compared with the patterns
  Partitions partitions_;
  Heartbeat heartbeat_;
  bool has_to_look_ = true;
  // The events of a new partition are late by the time that it takes to find it.
  std::chrono::milliseconds look_interval_{1'000};
  std::chrono::milliseconds renewal_interval_{30'000};  // brokers keep offsets for a minute at least
  Time next_look_, next_note_, next_renewal_;
  Time ends_queried_, next_burst_check_;
  Time watch_leaders_until_;  // after a connection failure
  bool has_stale_ends_ = false, has_unresponsive_leader_ = false;
  bool has_state_ = false;      // of its own, with the places
  bool is_history_ = false;     // see client::history_setting
  bool is_committing_ = false;  // an answer is to come
  std::string commit_trouble_;  // that was told

  std::deque<Taken> taken_;  // and not confirmed
  std::uint64_t count_ = 0;  // of messages
  // Kept for their memory.
  std::vector<rd_kafka_message_t*> batch_;
  std::vector<std::int64_t> append_times_;  // of batch_, in ms; negative: unknown
  std::vector<varpulis_message> given_;
  std::string members_;
  std::vector<std::size_t> ends_;
};

}  // namespace varpulis::clients::kafka
