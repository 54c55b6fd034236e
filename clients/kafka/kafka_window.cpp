#include "clients/kafka/kafka_window.h"

#include <array>
#include <charconv>

namespace varpulis::clients::kafka {
namespace {

constexpr std::size_t framing_bytes = 16;  // of a record in its batch, rounded up

std::size_t bytes_of(const varpulis_record& record) {
  return record.key.size + record.payload.size + record.headers.size + framing_bytes;
}

std::size_t number_of(const Client& client, const char* option) {
  std::array<char, 32> text{};
  std::size_t size = text.size(), number = 0;
  rd_kafka_conf_get(rd_kafka_conf(client.get()), option, text.data(), &size);
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

Window::Window(const Client& client, std::span<const varpulis_record> records, bool is_one_partition)
    : records_(records),
      is_one_partition_(is_one_partition),
      bytes_max_(number_of(client, "max.in.flight.requests.per.connection") * number_of(client, "batch.size")) {}

void Window::add(std::size_t index) {
  const varpulis_record &record = records_[index], &before = records_[index == 0 ? 0 : index - 1];
  // Records without a key are spread over the partitions.
  const bool is_same_key = record.key.size > 0 && view(record.key) == view(before.key);
  if (view(record.topic) != view(before.topic) || !(is_one_partition_ || is_same_key)) {
    oldest_ = index;
    bytes_ = 0;
  }
  bytes_ += bytes_of(record);
}

void Window::drop_oldest() { bytes_ -= bytes_of(records_[oldest_++]); }

}  // namespace varpulis::clients::kafka
