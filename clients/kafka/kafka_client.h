#pragma once
// What sources and sinks of Kafka share: a client of librdkafka, made from the settings of a connector.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <librdkafka/rdkafka.h>

#include "base/mutex.h"
#include "clients/connector.h"
#include "clients/kafka/kafka_tokens.h"

namespace varpulis::clients::kafka {

struct Release {
  void operator()(rd_kafka_conf_t* it) const { rd_kafka_conf_destroy(it); }
  void operator()(rd_kafka_topic_t* it) const { rd_kafka_topic_destroy(it); }
  void operator()(rd_kafka_queue_t* it) const { rd_kafka_queue_destroy(it); }
  void operator()(rd_kafka_message_t* it) const { rd_kafka_message_destroy(it); }
  void operator()(rd_kafka_event_t* it) const { rd_kafka_event_destroy(it); }
  void operator()(rd_kafka_error_t* it) const { rd_kafka_error_destroy(it); }
  void operator()(rd_kafka_topic_partition_list_t* it) const { rd_kafka_topic_partition_list_destroy(it); }
  void operator()(rd_kafka_consumer_group_metadata_t* it) const { rd_kafka_consumer_group_metadata_destroy(it); }
  void operator()(const rd_kafka_metadata_t* it) const { rd_kafka_metadata_destroy(it); }
};
template <typename T>
using Owned = std::unique_ptr<T, Release>;

/// A client, and what is known of its connections.
class Client {
 public:
  enum class Use : std::uint8_t { source, sink, connection_test };
  /// What is fixed by the source or sink, and wins over the settings.
  using Fixed = std::vector<std::pair<std::string, std::string>>;

  /// As rd_kafka_conf_set_dr_msg_cb() wants it: gets the fate of records, in rd_kafka_poll().
  using Reports = void (*)(rd_kafka_t* client, const rd_kafka_message_t* record, void* unused);

  /// Null: `cause` says what is wrong with the settings. Does not wait for a connection.
  static std::unique_ptr<Client> open(const Settings& settings, const Host& host, Use use, const Fixed& fixed, std::string& cause, Reports reports = nullptr);
  /// Does not wait for records that are on their way, or for the group.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  [[nodiscard]] rd_kafka_t* get() const { return client_; }
  /// Valid until the next call; that is cheap where it names the same topic. Null: rd_kafka_last_error() says why.
  [[nodiscard]] rd_kafka_topic_t* topic(std::string_view name);
  /// Since the last call no broker could be reached.
  [[nodiscard]] bool was_cut_off();
  /// A connection has failed since forget_trouble().
  [[nodiscard]] bool has_trouble();
  /// Why the other side cannot be reached or does not do what it is asked, as far as that is known; else the words for `error`.
  [[nodiscard]] std::string why(rd_kafka_resp_err_t error);
  /// The same for what a call gave.
  [[nodiscard]] std::string why(const rd_kafka_error_t& error);
  /// All is well: what went wrong before explains nothing that comes.
  void forget_trouble();

 private:
  explicit Client(const Host& host) : host_(host) {}
  static int connect(int socket, const sockaddr* address, int size, const char* broker, void* self);
  void note(rd_kafka_resp_err_t error, std::string_view reason);

  const Host host_;
  Mutex mutex_;
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_);
  std::string refusal_ VARPULIS_GUARDED_BY(mutex_);  // an address that this program may not reach
  bool is_cut_off_ VARPULIS_GUARDED_BY(mutex_) = false;
  rd_kafka_t* client_ = nullptr;
  std::unique_ptr<TokenSubscription> tokens_;  // null: the host supplies none
  std::string topic_name_;
  Owned<rd_kafka_topic_t> topic_;  // of that name
};

/// How long a call may wait for an answer.
inline constexpr int answer_ms = 1'000;

/// What a broker knows of the topics that the client has. Null after saying why not in `cause`.
[[nodiscard]] Owned<const rd_kafka_metadata_t> look_up(Client& client, std::string& cause, int timeout_ms = answer_ms);

}  // namespace varpulis::clients::kafka
