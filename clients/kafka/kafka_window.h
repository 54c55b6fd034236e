#pragma once
// How many records for one partition the library gets ahead of their answers: no more than its requests in flight can
// carry. With more it is no faster, and its thread spins until the broker answers (seen in librdkafka 2.0.2), which
// takes a whole core from a program that writes as fast as the broker stores.
#include <span>

#include "clients/kafka/kafka_client.h"

namespace varpulis::clients::kafka {

/// Over the records of one call, which are added in their order. It counts the last ones that go to the same partition.
class Window {
 public:
  /// `records` outlive it. `is_one_partition`: their keys do not choose it.
  Window(const Client& client, std::span<const varpulis_record> records, bool is_one_partition);

  void add(std::size_t index);
  [[nodiscard]] bool is_full() const { return bytes_ > bytes_max_; }
  /// Of the records that count, while is_full().
  [[nodiscard]] std::size_t oldest() const { return oldest_; }
  /// It has its answer.
  void drop_oldest();

 private:
  std::span<const varpulis_record> records_;
  bool is_one_partition_;
  std::size_t bytes_max_;
  std::size_t oldest_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace varpulis::clients::kafka
