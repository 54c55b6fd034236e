#pragma once
#include <chrono>
#include <deque>
#include <span>

#include "clients/kafka/kafka_client.h"
#include "clients/kafka/kafka_window.h"

namespace varpulis::clients::kafka {

/// Rows as records, by a producer that retries without doubling or reordering them. A restart after a kill sends the
/// last ones again.
class Sink {
 public:
  static constexpr std::size_t records_max = 16'384;
  static constexpr std::int64_t gather_ms = 0;

  static std::unique_ptr<Sink> open(const Settings& settings, const Host& host, std::string& cause);
  Outcome send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken);

 private:
  /// What became of a record.
  struct Fate {
    bool is_sent = false;  // and there is no answer yet
    bool is_done = false;
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
  };

  Sink(const Settings& settings, const Host& host) : settings_(settings), host_(host) {}
  static void note(rd_kafka_t* client, const rd_kafka_message_t* record, void* unused);
  [[nodiscard]] std::size_t done() const;
  /// Until the window has room, or no answer has come by `end`, which each answer puts off.
  void wait_for_room(Window& window, std::chrono::steady_clock::time_point& end);
  /// Hands over those that are not on their way, and waits for the answers. False: none came for a while.
  [[nodiscard]] bool try_all(std::span<const varpulis_record> records);

  const Settings settings_;
  const Host host_;
  std::int32_t partition_ = RD_KAFKA_PARTITION_UA;
  std::deque<Fate> fates_;  // of the records from number first_ on
  std::uint64_t first_ = 1;
  std::unique_ptr<Client> client_;
};

/// Whether it is the record that is at fault: the broker will never take it.
[[nodiscard]] bool is_refusal(rd_kafka_resp_err_t error);
/// In words for the program's author.
[[nodiscard]] std::string refusal(rd_kafka_resp_err_t error, const varpulis_record& record);
/// Hands a record over; its fate comes with `mark`.
[[nodiscard]] rd_kafka_resp_err_t produce(Client& client, const varpulis_record& record, std::int32_t partition, void* mark);
/// Why records get no answer.
[[nodiscard]] std::string why_silent(Client& client, std::string_view topic);
/// The parameter `partition`. False after saying in `cause` what is wrong with it, or with others of a sink.
[[nodiscard]] bool read_sink_settings(const Settings& settings, std::int32_t& partition, std::string& cause);

}  // namespace varpulis::clients::kafka
