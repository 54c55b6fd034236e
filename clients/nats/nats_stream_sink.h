#pragma once
#include "clients/nats/nats_connection.h"

namespace varpulis::clients {

/// Rows for a stream of JetStream, each with an id of run and number: the server drops those that come again within the stream's duplicate window.
class NatsStreamSink {
 public:
  static constexpr std::size_t records_max = 1000;
  static constexpr std::int64_t gather_ms = 0;

  static std::unique_ptr<NatsStreamSink> open(const Settings& settings, const Host& host, std::string& cause);
  Outcome last_number(std::string_view run, std::uint64_t& last);
  Outcome send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken);

 private:
  NatsStreamSink(const Settings& settings, const Host& host);
  Outcome begin();
  [[nodiscard]] natsStatus publish(const varpulis_record& record, std::uint64_t number, std::size_t index);
  Outcome lost(natsStatus status);

  NatsConnection connection_;
  std::string stream_, subject_, run_, inbox_name_;
  std::uint64_t sent_ = 0;  // calls of send(): answers to an earlier one may still come
  NatsSubscription inbox_;
};

}  // namespace varpulis::clients
