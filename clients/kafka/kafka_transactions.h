#pragma once
#include <chrono>
#include <span>

#include "clients/kafka/kafka_client.h"

namespace varpulis::clients::kafka {

/// Rows as records in transactions. Each also commits the number of its last row, as the offset of a group that has no other use, so that after a
/// kill it is known which ones are there.
class TransactionalSink {
 public:
  static constexpr std::size_t records_max = 100'000;
  static constexpr std::int64_t gather_ms = 1'000;

  static std::unique_ptr<TransactionalSink> open(const Settings& settings, const Host& host, std::string& cause);
  Outcome last_number(std::string_view run, std::uint64_t& last);
  Outcome send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken);

 private:
  /// To the records of a transaction.
  struct Answers {
    std::size_t missing = 0;
    rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;  // the first one
  };
  enum class Verdict : std::uint8_t { committed, refused, failed };

  TransactionalSink(const Settings& settings, const Host& host) : settings_(settings), host_(host) {}
  [[nodiscard]] std::unique_ptr<Client> connect(const std::string& id, std::string& cause) const;
  [[nodiscard]] Outcome begin_run();
  [[nodiscard]] Outcome read_number(std::uint64_t& last, std::string& writer) const;
  /// Commits all records with the number of the last one, or none.
  [[nodiscard]] Verdict commit(std::span<const varpulis_record> records, std::uint64_t last, Outcome& outcome);
  [[nodiscard]] rd_kafka_resp_err_t hand_over(std::span<const varpulis_record> records);
  [[nodiscard]] Verdict take_back(rd_kafka_resp_err_t why, std::span<const varpulis_record> records, std::uint64_t last, Outcome& outcome);
  [[nodiscard]] Verdict fail(const rd_kafka_error_t& error, Outcome& outcome);
  [[nodiscard]] Outcome taken_over() const;
  /// Whether it may go on behind the process that has committed the last number.
  [[nodiscard]] Outcome check_writer(const std::string& writer) const;
  [[nodiscard]] Owned<rd_kafka_topic_partition_list_t> place(std::uint64_t number) const;
  [[nodiscard]] bool has_time() const { return std::chrono::steady_clock::now() - begin_ < timeout_; }

  const Settings settings_;
  const Host host_;
  std::int32_t partition_ = RD_KAFKA_PARTITION_UA;
  std::chrono::milliseconds timeout_{};          // of a transaction
  std::string writer_;                           // tells this process from others that take the program up
  std::string id_;                               // of the transactions, and of the group
  std::chrono::steady_clock::time_point begin_;  // of the transaction
  bool is_ready_ = false, has_written_ = false;
  Answers answers_;
  std::unique_ptr<Client> client_;
};

}  // namespace varpulis::clients::kafka
