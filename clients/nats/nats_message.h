#pragma once
// Messages of NATS as a source hands them over.
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "clients/nats/nats_connection.h"

namespace varpulis::clients {

[[nodiscard]] inline std::string_view subject_of(const natsMsg* message) { return natsMsg_GetSubject(message); }
[[nodiscard]] inline varpulis_text payload_of(const natsMsg* message) { return {natsMsg_GetData(message), static_cast<std::size_t>(natsMsg_GetDataLength(message))}; }

/// Headers as a member of a JSON object, `"_headers": {"name": "value"}`, with a list where a name comes several times. Empty: it has none.
[[nodiscard]] std::string headers_of(natsMsg* message);

/// What JetStream says of a message, in the subject to which it is acknowledged.
struct JetStreamMark {
  std::uint64_t deliveries = 0, sequence = 0, consumer_sequence = 0;
  std::uint64_t pending = 0;  // undelivered messages when this one was sent
  std::int64_t time = varpulis_no_time;
};
/// Null: the message is not of a stream.
[[nodiscard]] std::optional<JetStreamMark> mark_of(const natsMsg* message);

/// Messages for varpulis_taker, and what their texts point to.
class NatsBatch {
 public:
  void add(NatsMessage message, std::int64_t time, std::string members);
  [[nodiscard]] const std::vector<varpulis_message>& messages() const { return messages_; }
  [[nodiscard]] bool empty() const { return messages_.empty(); }

 private:
  std::vector<NatsMessage> owners_;
  std::deque<std::string> members_;
  std::vector<varpulis_message> messages_;
};

}  // namespace varpulis::clients
