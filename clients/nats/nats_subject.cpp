// Subjects alone. NATS keeps nothing: a disconnected subscriber misses what is published.
#include <algorithm>
#include <utility>

#include "client/nats_subject.h"

#include "clients/heartbeat.h"
#include "clients/nats/nats_connectors.h"
#include "clients/nats/nats_message.h"

namespace varpulis::clients {
namespace {

constexpr std::size_t messages_max = 4096;
constexpr int waiting_max = 1'000'000, waiting_bytes_max = 256 << 20;  // in the library, while the program has no room

class SubjectSource {
 public:
  static std::unique_ptr<SubjectSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& /*places*/, std::string& cause) {
    std::unique_ptr<SubjectSource> source(new SubjectSource(subscriptions.front(), host));
    cause = source->connection_.wrong();
    for (const Settings& each : subscriptions) {
      if (!each.get("stream").empty())
        cause =
            "the `.from` clauses of this connector mix JetStream (with `stream`) and core NATS (without). "
            "Hint: declare a connector for each";
      source->subscriptions_.push_back({.subject = each.get("topic", ">"), .group = each.get("queue_group"), .handle = nullptr});
    }
    return cause.empty() ? std::move(source) : nullptr;
  }

  Outcome poll(std::int64_t wait_ms, const Taker& taker) {
    if (!connection_.is_open()) {
      if (Outcome outcome = begin(); outcome.result != varpulis_fine) return outcome;
      if (!std::exchange(was_connected_, true)) taker.tell("connected to " + connection_.place());
    }
    // Each subject has a queue of its own, and only one can be waited for.
    constexpr std::int64_t slice_ms = 5;
    const std::int64_t slice = subscriptions_.size() == 1 ? wait_ms : std::min(wait_ms, slice_ms);
    NatsBatch batch;
    for (std::int64_t waited = 0; batch.empty() && waited <= wait_ms; waited += std::max<std::int64_t>(slice, 1)) {
      for (std::size_t i = 0; i < subscriptions_.size(); ++i) {
        if (const natsStatus status = take(i, i == 0 && batch.empty() ? slice : 0, batch); status != NATS_TIMEOUT && status != NATS_OK) {
          if (!batch.empty()) taker.take(batch.messages());
          return lost(status);
        }
      }
    }
    if (batch.empty()) return heartbeat_.is_ping_due() ? ping() : Outcome();
    heartbeat_.heard();
    taker.take(batch.messages());
    tell_dropped(taker);
    return {};
  }
  void confirm(std::uint64_t /*number*/) {}

 private:
  struct Subscription {
    std::string subject, group;
    NatsSubscription handle;
    std::int64_t dropped = 0;
  };

  SubjectSource(const Settings& settings, const Host& host) : connection_(settings, host) {}

  Outcome begin() {
    if (Outcome outcome = connection_.open(); outcome.result != varpulis_fine) return outcome;
    for (Subscription& each : subscriptions_) {
      natsSubscription* made = nullptr;
      const natsStatus status = each.group.empty() ? natsConnection_SubscribeSync(&made, connection_.get(), each.subject.c_str())
                                                   : natsConnection_QueueSubscribeSync(&made, connection_.get(), each.subject.c_str(), each.group.c_str());
      each.handle.reset(made);
      each.dropped = 0;
      if (status != NATS_OK) return lost(status);
      natsSubscription_SetPendingLimits(made, waiting_max, waiting_bytes_max);
    }
    // With the answer the server has the subscriptions, or has refused one of them.
    const natsStatus status = natsConnection_FlushTimeout(connection_.get(), 2000);
    return status == NATS_OK ? Outcome() : lost(status);
  }

  /// A timeout leaves the connection open, because reconnecting loses messages. The library closes it after 20 to 30 s.
  Outcome ping() {
    const natsStatus status = natsConnection_FlushTimeout(connection_.get(), Heartbeat::timeout_ms);
    if (status == NATS_TIMEOUT) return unresponsive(connection_.place());
    if (status != NATS_OK) return lost(status);
    heartbeat_.heard();
    return {};
  }

  /// Takes what there is under one subject. Two subscriptions may match a message, which then comes twice: the first counts.
  natsStatus take(std::size_t index, std::int64_t wait_ms, NatsBatch& batch) {
    while (batch.messages().size() < messages_max) {
      natsMsg* next = nullptr;
      if (const natsStatus status = natsSubscription_NextMsg(&next, subscriptions_[index].handle.get(), wait_ms); status != NATS_OK) return status;
      NatsMessage message(next);
      wait_ms = 0;
      const auto first = subscriptions_.size() == 1 ? subscriptions_.begin() : std::ranges::find_if(subscriptions_, [&](const Subscription& each) {
        return client::matches_nats_subject(each.subject, subject_of(next));
      });
      if (first != subscriptions_.begin() + static_cast<std::ptrdiff_t>(index)) continue;
      std::string headers = headers_of(next);
      batch.add(std::move(message), varpulis_no_time, std::move(headers));
    }
    return NATS_OK;
  }

  void tell_dropped(const Taker& taker) {
    for (Subscription& each : subscriptions_) {
      std::int64_t dropped = 0;
      if (natsSubscription_GetDropped(each.handle.get(), &dropped) != NATS_OK || dropped == each.dropped) continue;
      taker.tell(std::to_string(dropped - each.dropped) + " messages on subject " + each.subject +
                 " were dropped because they arrived faster than the "
                 "pipeline consumed them. Hint: read from JetStream (`stream`) to avoid loss");
      each.dropped = dropped;
    }
  }

  Outcome lost(natsStatus status) {
    for (Subscription& each : subscriptions_) each.handle.reset();
    return connection_.fail(status);
  }

  NatsConnection connection_;
  std::vector<Subscription> subscriptions_;  // go before their connection
  bool was_connected_ = false;
  Heartbeat heartbeat_;
};

class SubjectSink {
 public:
  static constexpr std::size_t records_max = 4096;
  static constexpr std::int64_t gather_ms = 0;

  static std::unique_ptr<SubjectSink> open(const Settings& settings, const Host& host, std::string& cause) {
    std::unique_ptr<SubjectSink> sink(new SubjectSink(settings, host));
    cause = sink->connection_.wrong().empty() ? refusal_of_subject(sink->subject_) : sink->connection_.wrong();
    return cause.empty() ? std::move(sink) : nullptr;
  }

  Outcome send(std::span<const varpulis_record> records, std::uint64_t /*first*/, std::size_t& taken) {
    if (!connection_.is_open()) {
      if (Outcome outcome = connection_.open(); outcome.result != varpulis_fine) return outcome;
    }
    std::size_t count = 0;
    natsStatus status = NATS_OK;
    for (; count < records.size() && status == NATS_OK; ++count) {
      const std::string_view payload = view(records[count].payload);
      status = natsConnection_Publish(connection_.get(), subject_.c_str(), payload.data(), static_cast<int>(payload.size()));
    }
    const bool is_too_large = status == NATS_MAX_PAYLOAD;
    if (is_too_large) --count;
    if (is_too_large || status == NATS_OK) status = natsConnection_FlushTimeout(connection_.get(), 2000);
    if (status != NATS_OK) return connection_.fail(status);
    taken = count;
    return is_too_large ? Outcome{.text = "the row exceeds the NATS server's `max_payload` of " +
                                          std::to_string(natsConnection_GetMaxPayload(connection_.get())) + " bytes"}
                        : Outcome();
  }

 private:
  SubjectSink(const Settings& settings, const Host& host) : connection_(settings, host), subject_(subject_of_rows(settings, host)) {}

  NatsConnection connection_;
  std::string subject_;
};

}  // namespace

const varpulis_connector nats_subject_connector = {.source = &source_client<SubjectSource>, .sink = &sink_client<SubjectSink>, .reach = &reach_nats};

}  // namespace varpulis::clients
