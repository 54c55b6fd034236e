#include "clients/nats/nats_stream_sink.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>

#include <nlohmann/json.hpp>

#include "clients/nats/nats_connectors.h"
#include "clients/nats/nats_message.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::milliseconds patience{5000};

struct Refusal {
  int code = 0;
  std::string cause;
};

/// `{"stream": "ORDERS", "seq": 7}`, or `{"error": {"err_code": 10054, "description": "..."}}`. Nothing: it is stored.
std::optional<Refusal> refusal_in(const natsMsg* answer) {
  const std::string_view payload = view(payload_of(answer));
  if (payload.find("\"error\"") == std::string_view::npos) return std::nullopt;
  const nlohmann::json read = nlohmann::json::parse(payload, nullptr, false);
  if (!read.is_object() || !read.contains("error") || !read["error"].is_object()) return Refusal{.cause = std::string(payload)};
  return Refusal{.code = read["error"].value("err_code", 0), .cause = read["error"].value("description", std::string(payload))};
}

}  // namespace

std::unique_ptr<NatsStreamSink> NatsStreamSink::open(const Settings& settings, const Host& host, std::string& cause) {
  std::unique_ptr<NatsStreamSink> sink(new NatsStreamSink(settings, host));
  cause = sink->connection_.wrong().empty() ? refusal_of_subject(sink->subject_) : sink->connection_.wrong();
  return cause.empty() ? std::move(sink) : nullptr;
}

NatsStreamSink::NatsStreamSink(const Settings& settings, const Host& host) : connection_(settings, host), stream_(settings.get("stream")), subject_(subject_of_rows(settings, host)) {}

Outcome NatsStreamSink::last_number(std::string_view run, std::uint64_t& last) {
  run_ = run;
  last = varpulis_unknown_number;
  return {};
}

Outcome NatsStreamSink::begin() {
  if (Outcome outcome = connection_.open(); outcome.result != varpulis_fine) return outcome;
  natsInbox* inbox = nullptr;
  if (const natsStatus status = natsInbox_Create(&inbox); status != NATS_OK) return lost(status);
  inbox_name_ = inbox;
  natsInbox_Destroy(inbox);
  natsSubscription* made = nullptr;
  const natsStatus status = natsConnection_SubscribeSync(&made, connection_.get(), (inbox_name_ + ".>").c_str());
  inbox_.reset(made);
  return status == NATS_OK ? Outcome() : lost(status);
}

natsStatus NatsStreamSink::publish(const varpulis_record& record, std::uint64_t number, std::size_t index) {
  const std::string reply = inbox_name_ + "." + std::to_string(sent_) + "." + std::to_string(index);
  natsMsg* made = nullptr;
  natsStatus status = natsMsg_Create(&made, subject_.c_str(), reply.c_str(), record.payload.data, static_cast<int>(record.payload.size));
  const NatsMessage message(made);
  if (status == NATS_OK) status = natsMsgHeader_Set(made, "Nats-Msg-Id", (run_ + "-" + std::to_string(number)).c_str());
  if (status == NATS_OK) status = natsMsgHeader_Set(made, "Nats-Expected-Stream", stream_.c_str());
  return status == NATS_OK ? natsConnection_PublishMsg(connection_.get(), made) : status;
}

Outcome NatsStreamSink::send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken) {
  if (!connection_.is_open()) {
    if (Outcome outcome = begin(); outcome.result != varpulis_fine) return outcome;
  }
  ++sent_;
  std::size_t count = 0;
  natsStatus status = NATS_OK;
  for (; count < records.size() && status == NATS_OK; ++count) status = publish(records[count], first + count, count);
  const bool is_too_large = status == NATS_MAX_PAYLOAD;
  if (is_too_large) --count;
  else if (status != NATS_OK) return lost(status);

  const std::string mine = inbox_name_ + "." + std::to_string(sent_) + ".";
  const auto end = std::chrono::steady_clock::now() + patience;
  std::vector<bool> is_stored(count);
  std::size_t refused = count;
  Refusal refusal;
  for (std::size_t answers = 0; answers < count;) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end - std::chrono::steady_clock::now()).count();
    natsMsg* next = nullptr;
    status = natsSubscription_NextMsg(&next, inbox_.get(), std::max<std::int64_t>(left, 0));
    const NatsMessage answer(next);
    if (status != NATS_OK) break;
    const std::string_view subject = subject_of(next);
    std::size_t index = 0;
    if (!subject.starts_with(mine) || std::from_chars(subject.data() + mine.size(), subject.data() + subject.size(), index).ec != std::errc() || index >= count) continue;
    ++answers;
    const std::optional<Refusal> cause = refusal_in(next);
    is_stored[index] = !cause;
    if (!cause || index >= refused) continue;
    refused = index;
    refusal = *cause;
  }
  while (taken < count && is_stored[taken]) ++taken;
  if (status == NATS_NO_RESPONDERS) {
    static_cast<void>(lost(status));
    return not_now(connection_.place() + ": no stream captures subject `" + subject_ +
                   "`. Hint: create a stream with this subject, or remove `stream`");
  }
  if (taken == count && is_too_large)
    return {.text = "the row exceeds the NATS server's `max_payload` of " +
                    std::to_string(natsConnection_GetMaxPayload(connection_.get())) + " bytes"};
  if (taken == count) return {};
  if (taken != refused) return lost(status == NATS_OK ? NATS_TIMEOUT : status);
  // Only this record is too large for the stream; the other refusals are of the stream.
  return refusal.code == JSStreamMessageExceedsMaximumErr ? Outcome{.text = refusal.cause} : not_now(connection_.place() + ": " + refusal.cause);
}

Outcome NatsStreamSink::lost(natsStatus status) {
  inbox_.reset();
  return connection_.fail(status);
}

}  // namespace varpulis::clients
