// Streams of JetStream, asked for messages in portions. Without a durable consumer the program knows how far it has read; with one, the server does.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "base/time.h"
#include "client/nats_subject.h"
#include "client/start_time.h"

#include "clients/nats/nats_connectors.h"
#include "clients/nats/nats_message.h"
#include "clients/nats/nats_stream_sink.h"

namespace varpulis::clients {
namespace {

using Clock = std::chrono::steady_clock;
using JetStream = Handle<jsCtx, &jsCtx_Destroy>;

constexpr std::int64_t ns_per_second = 1'000'000'000;
constexpr std::chrono::seconds request_life{5}, patience{5};
constexpr std::int64_t portion_first = 64, portion_max = 2000, portion_bytes = 4 << 20;
constexpr std::chrono::milliseconds backlog_check_interval{250};
constexpr int inactive_threshold_excess = 10'153;  // an error of servers since 2.10, for which the library has no name yet

/// The latest time up to `ms` that the library can send. It omits the leading zeros of a fraction: 0.05 s becomes 0.5 s.
/// Never 0, which it treats as no time.
std::int64_t encodable_ms(std::int64_t ms) { return std::max<std::int64_t>(ms % 1000 < 100 ? ms - ms % 1000 : ms, 1); }

class StreamSource {
 public:
  static std::unique_ptr<StreamSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause) {
    std::unique_ptr<StreamSource> source(new StreamSource(subscriptions.front(), host));
    cause = source->connection_.wrong();
    for (const Settings& each : subscriptions) {
      Consumer consumer{.stream = each.get("stream"), .filter = each.get("topic", ">"), .durable = each.get("durable"), .begins_at_end = each.get("begin") == "end"};
      if (consumer.stream.empty())
        cause =
            "the `.from` clauses of this connector mix JetStream (with `stream`) and core NATS (without). Hint: "
            "declare a connector for each";
      if ((consumer.stream + consumer.durable).find_first_of(". *>\t") != std::string::npos)
        cause =
            "invalid `stream` or `durable` name. Hint: "
            "remove dots, spaces, `*` and `>`";
      const auto place = std::ranges::find(places, consumer.part(), &Place::part);
      consumer.is_new = place == places.end();
      if (!consumer.is_new) consumer.last = std::strtoull(place->place.c_str(), nullptr, 10);
      consumer.start_ms = std::strtoll(each.get(std::string(client::start_time_setting)).c_str(), nullptr, 10);
      source->is_history_ = !each.get(std::string(client::history_setting)).empty();
      consumer.split = consumer.durable.empty() ? consumer.part() : consumer.part() + " " + consumer.durable;
      if (std::ranges::count(source->consumers_, consumer.split, &Consumer::split) > 0) continue;
      source->consumers_.push_back(std::move(consumer));
    }
    return cause.empty() ? std::move(source) : nullptr;
  }
  ~StreamSource() {
    if (connection_.is_open()) return_unprocessed();
    for (const Consumer& each : consumers_) {
      if (connection_.is_open() && each.durable.empty() && !each.name.empty()) js_DeleteConsumer(streams_.get(), each.stream.c_str(), each.name.c_str(), nullptr, nullptr);
    }
  }
  StreamSource(const StreamSource&) = delete;
  StreamSource& operator=(const StreamSource&) = delete;

  Outcome poll(std::int64_t wait_ms, const Taker& taker) {
    if (!connection_.is_open()) {
      if (Outcome outcome = begin(taker); outcome.result != varpulis_fine) return outcome;
      if (!std::exchange(was_connected_, true)) taker.tell("connected to " + connection_.place());
    }
    const std::uint64_t before = taken_;
    bool has_new_state = taker.is_survey();
    for (Consumer& each : consumers_) {
      const varpulis_split_state previous = each.state;
      if (Outcome outcome = read(each, taker); outcome.result != varpulis_fine) return outcome;
      has_new_state = has_new_state || each.state != previous;
    }
    if (taken_ == before && !has_new_state) wait(wait_ms);
    return {};
  }

  void confirm(std::uint64_t number) {
    for (; !unconfirmed_.empty() && unconfirmed_.front().number <= number; unconfirmed_.pop_front()) safe_.push_back(std::move(unconfirmed_.front().reply));
    static_cast<void>(acknowledge());
  }

 private:
  struct Consumer {
    std::string stream, filter, durable;
    bool begins_at_end = false, is_new = true;
    std::int64_t start_ms = 0;               // of `start_time`; 0: there is none
    std::uint64_t last_before_creation = 0;  // sequence in the stream, if this source created the consumer by time
    std::uint64_t last = 0;  // sequence in the stream that was taken
    std::string name = {};   // that the server knows it by
    std::string inbox_name = {};
    NatsSubscription inbox = nullptr;
    std::uint64_t last_of_consumer = 0;
    std::int64_t wanted = 0;  // messages that were asked for and have not come
    std::int64_t portion = portion_first;
    // What the server allows in one request: `max_batch` and `max_expires` of the consumer, which has the server's `max_request_batch` without them.
    std::int64_t portion_allowed = portion_max;
    std::chrono::nanoseconds life = request_life;
    bool is_pushed = false;    // it sends by itself, and cannot be asked
    std::string trouble = {};  // that was told
    bool takes_all = false;    // of the stream: its sequence has gaps only where messages were removed
    std::uint64_t first = 0;   // sequence in the stream, when it was last asked
    Clock::time_point may_look = {};
    Clock::time_point asked = {}, may_ask = {};

    std::string split = {};
    varpulis_split_state state = varpulis_behind;  // as last reported
    bool is_behind = true;
    bool is_stale = true;  // the server may have messages that it could not send, because no request was open
    Clock::time_point active = {}, checked = {};  // last delivery or pause; last check_backlog()
    // The result of wait(), for the next round.
    NatsMessage awaited = nullptr;
    natsStatus awaited_status = NATS_TIMEOUT;

    [[nodiscard]] bool starts_by_time() const { return start_ms > 0 && (is_new || !durable.empty()); }
    /// Such a message is delivered because encodable_ms() rounds down.
    [[nodiscard]] bool precedes_start(const JetStreamMark& mark) const {
      return mark.sequence <= last_before_creation && mark.time < start_ms * ns_per_ms;
    }
    [[nodiscard]] bool has_queued() const {
      std::uint64_t count = 0;
      return awaited_status != NATS_TIMEOUT || natsSubscription_QueuedMsgs(inbox.get(), &count) != NATS_OK || count > 0;
    }
    natsStatus next(natsMsg*& message) {
      if (awaited_status == NATS_TIMEOUT) return natsSubscription_NextMsg(&message, inbox.get(), 0);
      message = awaited.release();
      return std::exchange(awaited_status, NATS_TIMEOUT);
    }
    [[nodiscard]] std::string part() const { return stream + " " + filter; }
  };
  struct Unconfirmed {
    std::uint64_t number, sequence;
    const Consumer* consumer;
    std::string reply;
  };

  StreamSource(const Settings& settings, const Host& host) : connection_(settings, host) {}

  /// On each new connection.
  Outcome begin(const Taker& taker) {
    if (Outcome outcome = connection_.open(); outcome.result != varpulis_fine) return outcome;
    jsCtx* made = nullptr;
    const natsStatus status = natsConnection_JetStream(&made, connection_.get(), nullptr);
    streams_.reset(made);
    if (status != NATS_OK || !acknowledge()) return lost(status);
    for (const Consumer& each : consumers_) taker.set_state(each.split, varpulis_behind);
    for (Consumer& each : consumers_) {
      if (Outcome outcome = begin(each, taker); outcome.result != varpulis_fine) return outcome;
    }
    return {};
  }

  Outcome begin(Consumer& consumer, const Taker& taker) {
    consumer.wanted = 0;
    consumer.last_of_consumer = 0;
    consumer.may_ask = {};
    consumer.is_behind = false;  // read() checks it before reporting
    consumer.is_stale = true;
    consumer.awaited.reset();
    consumer.awaited_status = NATS_TIMEOUT;
    jsErrCode error = static_cast<jsErrCode>(0);
    jsStreamInfo* info = nullptr;
    if (const natsStatus status = js_GetStreamInfo(&info, streams_.get(), consumer.stream.c_str(), nullptr, &error); status != NATS_OK) return refused(consumer, status, error);
    const std::uint64_t first = info->State.FirstSeq, last = info->State.LastSeq;
    const jsStreamConfig& config = *info->Config;
    consumer.takes_all = consumer.filter == ">" || (config.SubjectsLen == 1 && consumer.filter == config.Subjects[0]);
    consumer.first = first;
    jsStreamInfo_Destroy(info);
    if (consumer.durable.empty() && !consumer.starts_by_time()) find_place(consumer, first, last, taker);
    if (const natsStatus status = make_consumer(consumer, last, error); status != NATS_OK)
      return refused(consumer, status, error);
    if (consumer.durable.empty() && consumer.starts_by_time()) report_start(consumer, taker);
    if (consumer.is_pushed) {
      static_cast<void>(lost(NATS_OK));
      return not_now(connection_.place() + ": the consumer " + consumer.name +
                     " is push-based, which is not supported. Hint: set `durable` to a "
                     "pull consumer, or to a new name that the pipeline may create");
    }
    natsInbox* inbox = nullptr;
    natsSubscription* made = nullptr;
    natsStatus status = natsInbox_Create(&inbox);
    if (status == NATS_OK) {
      consumer.inbox_name = inbox;
      natsInbox_Destroy(inbox);
      status = natsConnection_SubscribeSync(&made, connection_.get(), consumer.inbox_name.c_str());
      consumer.inbox.reset(made);
    }
    // It holds what was asked for and no more.
    if (status == NATS_OK) status = natsSubscription_SetPendingLimits(made, -1, -1);
    return status == NATS_OK ? Outcome() : lost(status);
  }

  static void find_place(Consumer& consumer, std::uint64_t first, std::uint64_t last, const Taker& taker) {
    if (std::exchange(consumer.is_new, false)) {
      consumer.last = consumer.begins_at_end ? last : 0;
      taker.take({}, consumer.part(), std::to_string(consumer.last));
    } else if (consumer.last > last) {
      taker.tell("the stream " + consumer.stream + " ends at " + std::to_string(last) +
                 ", but was already read up to " + std::to_string(consumer.last) +
                 ": the stream was recreated; reading from the beginning");
      consumer.last = 0;
    } else if (consumer.last > 0 && first > consumer.last + 1) {
      tell_removed(consumer, first, taker);
    }
  }
  /// After the server has found the sequence for the start time.
  void report_start(Consumer& consumer, const Taker& taker) const {
    consumer.is_new = false;
    const bool is_truncated = consumer.first > 1 && consumer.last < consumer.first;
    if (is_history_ && (consumer.last > 0 || is_truncated))
      taker.take({}, std::string(client::older_messages_part) + consumer.part(),
                 std::string(is_truncated ? client::older_messages_deleted : client::older_messages_skipped));
    if (is_truncated)
      taker.tell("the server has removed the oldest messages of stream " + consumer.stream +
                 ", possibly including some after the start time. Hint: raise the stream's limits");
    taker.take({}, consumer.part(), std::to_string(consumer.last));
  }
  void report_skipped(const Consumer& consumer, const Taker& taker) const {
    if (is_history_)
      taker.take({}, std::string(client::older_messages_part) + consumer.part(),
                 std::string(client::older_messages_skipped));
    taker.take({}, consumer.part(), std::to_string(consumer.last));
  }
  static void tell_removed(const Consumer& consumer, std::uint64_t next, const Taker& taker) {
    taker.tell("the retention limits of stream " + consumer.stream + " removed the messages between " +
               std::to_string(consumer.last) + " and " + std::to_string(next) +
               " before they were read. Hint: raise the stream's limits");
  }
  /// Limits also overtake a program that runs and is behind. Other gaps are messages that were deleted or superseded, and there may be many of these.
  void look_into_gap(Consumer& consumer, std::uint64_t next, const Taker& taker) {
    if (!consumer.takes_all || next <= consumer.first || Clock::now() < consumer.may_look) return;
    consumer.may_look = Clock::now() + std::chrono::seconds(1);
    jsStreamInfo* info = nullptr;
    if (js_GetStreamInfo(&info, streams_.get(), consumer.stream.c_str(), nullptr, nullptr) != NATS_OK) return;
    consumer.first = info->State.FirstSeq;
    jsStreamInfo_Destroy(info);
    if (consumer.first > consumer.last + 1) tell_removed(consumer, next, taker);
  }

  natsStatus make_consumer(Consumer& consumer, std::uint64_t last, jsErrCode& error) {
    jsConsumerConfig config;
    jsConsumerInfo* info = nullptr;
    jsConsumerConfig_Init(&config);
    if (consumer.filter != ">") config.FilterSubject = consumer.filter.c_str();
    if (consumer.durable.empty()) {
      config.DeliverPolicy = consumer.last > 0 ? js_DeliverByStartSequence : js_DeliverAll;
      if (consumer.last > 0) config.OptStartSeq = consumer.last + 1;
      config.AckPolicy = js_AckNone;
      config.InactiveThreshold = 300 * ns_per_second;
      config.MemoryStorage = true;
      config.Replicas = 1;
    } else {
      consumer.name = consumer.durable;
      // One that exists already stays as it is.
      if (look_up(consumer)) return NATS_OK;
      config.Durable = consumer.durable.c_str();
      config.DeliverPolicy = consumer.begins_at_end ? js_DeliverNew : js_DeliverAll;
      config.AckPolicy = js_AckExplicit;
      config.MaxAckPending = 10 * portion_max;
    }
    if (consumer.starts_by_time()) {
      config.DeliverPolicy = js_DeliverByStartTime;
      config.OptStartTime = encodable_ms(consumer.start_ms) * ns_per_ms;
      consumer.last_before_creation = last;
    }
    const auto add = [&] { return js_AddConsumer(&info, streams_.get(), consumer.stream.c_str(), &config, nullptr, &error); };
    natsStatus status = add();
    if (status != NATS_OK && (error == JSConsumerMaxPendingAckExcessErr || static_cast<int>(error) == inactive_threshold_excess)) {
      // Server, account or stream allow less. Without a wish of ours the server takes a value within its limits.
      config.MaxAckPending = config.InactiveThreshold = 0;
      status = add();
    }
    if (status == NATS_OK && consumer.starts_by_time()) consumer.last = info->Delivered.Stream;
    if (status == NATS_OK) adopt(consumer, info);
    return status;
  }

  /// False: the server does not know it, or does not answer.
  bool look_up(Consumer& consumer) {
    jsConsumerInfo* info = nullptr;
    if (js_GetConsumerInfo(&info, streams_.get(), consumer.stream.c_str(), consumer.name.c_str(), nullptr, nullptr) != NATS_OK) return false;
    adopt(consumer, info);
    return true;
  }
  static void adopt(Consumer& consumer, jsConsumerInfo* info) {
    const Handle<jsConsumerInfo, &jsConsumerInfo_Destroy> owner(info);
    const jsConsumerConfig& config = *info->Config;
    consumer.name = info->Name;
    consumer.is_pushed = config.DeliverSubject != nullptr && config.DeliverSubject[0] != '\0';
    consumer.portion_allowed = config.MaxRequestBatch > 0 ? std::min(config.MaxRequestBatch, portion_max) : portion_max;
    consumer.portion = std::min(consumer.portion, consumer.portion_allowed);
    consumer.life = request_life;
    if (config.MaxRequestExpires > 0) consumer.life = std::min(consumer.life, std::chrono::nanoseconds(config.MaxRequestExpires));
  }

  /// Asks early enough that the server never waits for us.
  natsStatus ask(Consumer& consumer) {
    const Clock::time_point now = Clock::now();
    if (consumer.wanted > consumer.portion / 2 || now < consumer.may_ask) return NATS_OK;
    const std::string request = "{\"batch\": " + std::to_string(consumer.portion) + ", \"expires\": " + std::to_string(consumer.life.count()) + "}";
    const std::string subject = "$JS.API.CONSUMER.MSG.NEXT." + consumer.stream + "." + consumer.name;
    consumer.wanted += consumer.portion;
    consumer.asked = now;
    return natsConnection_PublishRequestString(connection_.get(), subject.c_str(), consumer.inbox_name.c_str(), request.c_str());
  }

  /// Only one queue can be waited for, so the others are checked between slices.
  void wait(std::int64_t wait_ms) {
    const auto expected =
        std::ranges::find_if(consumers_, [](const Consumer& each) { return each.is_behind && each.wanted > 0; });
    Consumer& consumer = expected == consumers_.end() ? consumers_.front() : *expected;
    const std::int64_t slice_ms = consumers_.size() == 1 ? wait_ms : std::min<std::int64_t>(wait_ms, 5);
    for (; wait_ms > 0 && std::ranges::none_of(consumers_, &Consumer::has_queued); wait_ms -= slice_ms) {
      natsMsg* message = nullptr;
      consumer.awaited_status = natsSubscription_NextMsg(&message, consumer.inbox.get(), slice_ms);
      consumer.awaited.reset(message);
    }
  }

  /// A paused consumer requests nothing, but takes what it has requested: the server would otherwise redeliver it.
  Outcome read(Consumer& consumer, const Taker& taker) {
    const bool is_paused = taker.is_paused(consumer.split);
    if (consumer.has_queued()) consumer.active = Clock::now();
    if (Outcome outcome = take(consumer, is_paused, taker); outcome.result != varpulis_fine) return outcome;
    const Clock::time_point now = Clock::now();
    consumer.is_stale = consumer.is_stale || is_paused || taker.is_survey();
    consumer.state = varpulis_behind;
    if (is_paused) return {};
    if (const natsStatus status = ask(consumer); status != NATS_OK) return lost(status);  // before wait()
    // Pending messages can expire, or go to another client of a durable consumer.
    const bool is_overdue = now - std::max(consumer.active, consumer.checked) >= backlog_check_interval;
    if (!consumer.has_queued() && (consumer.is_behind ? is_overdue : consumer.is_stale)) {
      if (const natsStatus status = check_backlog(consumer); status != NATS_OK) return lost(status);
    }
    if (!consumer.is_behind && !consumer.is_stale && !consumer.has_queued()) consumer.state = varpulis_caught_up;
    taker.set_state(consumer.split, consumer.state);
    return {};
  }

  natsStatus check_backlog(Consumer& consumer) {
    consumer.checked = Clock::now();
    if (std::exchange(consumer.is_stale, false)) consumer.active = consumer.checked;
    consumer.is_behind = false;
    if (!may_inspect_) return NATS_OK;
    jsConsumerInfo* info = nullptr;
    const natsStatus status =
        js_GetConsumerInfo(&info, streams_.get(), consumer.stream.c_str(), consumer.name.c_str(), nullptr, nullptr);
    if (status != NATS_OK) {
      // A user who may only pull relies on the counts in the messages.
      const char* reason = nullptr;
      may_inspect_ = natsConnection_GetLastError(connection_.get(), &reason) != NATS_NOT_PERMITTED;
      return may_inspect_ ? status : NATS_OK;
    }
    const Handle<jsConsumerInfo, &jsConsumerInfo_Destroy> owner(info);
    const bool is_in_flight = consumer.durable.empty() && info->Delivered.Consumer > consumer.last_of_consumer;
    // A count that a whole request has not reduced must not stall the pipeline.
    const bool is_credible = info->NumAckPending > 0 || consumer.checked - consumer.active < request_life + patience;
    consumer.is_behind = (info->NumPending > 0 || is_in_flight) && is_credible;
    return NATS_OK;
  }

  /// Otherwise the next run would get these messages only after `ack_wait`, behind newer ones.
  void return_unprocessed() {
    std::vector<std::string> replies;
    replies.reserve(unconfirmed_.size());
    for (Unconfirmed& each : unconfirmed_) replies.push_back(std::move(each.reply));
    for (Consumer& each : consumers_) {
      if (each.durable.empty() || each.inbox == nullptr) continue;
      for (natsMsg* next = nullptr; each.next(next) == NATS_OK;) {
        const NatsMessage message(next);
        if (mark_of(next)) replies.emplace_back(natsMsg_GetReply(next));
      }
      each.inbox.reset();
    }
    for (const std::string& reply : replies) natsConnection_PublishString(connection_.get(), reply.c_str(), "-NAK");
  }

  Outcome take(Consumer& consumer, bool is_paused, const Taker& taker) {
    NatsBatch batch;
    natsStatus status = is_paused ? NATS_OK : ask(consumer);
    Outcome outcome;
    std::size_t largest = 1;
    while (status == NATS_OK && outcome.result == varpulis_fine && batch.messages().size() < static_cast<std::size_t>(portion_max)) {
      natsMsg* next = nullptr;
      status = consumer.next(next);
      if (status != NATS_OK) break;
      NatsMessage message(next);
      const std::optional<JetStreamMark> mark = mark_of(next);
      if (!mark) {
        take_status(consumer, next, taker);
        continue;
      }
      consumer.wanted = std::max<std::int64_t>(consumer.wanted - 1, 0);
      consumer.is_behind = mark->pending > 0;
      consumer.is_stale = consumer.is_stale || consumer.wanted == 0;
      if (consumer.durable.empty()) {
        if (mark->consumer_sequence != ++consumer.last_of_consumer)
          outcome = not_now("messages of stream " + consumer.stream +
                            " are missing from the delivery sequence. Hint: if this recurs, check the network and the "
                            "NATS server log for slow consumers");
        if (outcome.result != varpulis_fine) break;
        if (consumer.last > 0 && mark->sequence > consumer.last + 1) look_into_gap(consumer, mark->sequence, taker);
        consumer.last = mark->sequence;
      } else if (mark->deliveries > 1 && is_on_the_way(consumer, mark->sequence)) {
        continue;
      }
      const bool is_early = consumer.precedes_start(*mark);
      if (is_early && consumer.durable.empty() && batch.empty()) report_skipped(consumer, taker);
      if (is_early || !is_first_match(consumer, subject_of(next))) {
        if (!consumer.durable.empty()) safe_.emplace_back(natsMsg_GetReply(next));
        continue;
      }
      ++taken_;
      if (!consumer.durable.empty()) unconfirmed_.push_back({.number = taken_, .sequence = mark->sequence, .consumer = &consumer, .reply = natsMsg_GetReply(next)});
      largest = std::max(largest, payload_of(next).size);
      std::string members = "\"_sequence\": " + std::to_string(mark->sequence);
      if (const std::string headers = headers_of(next); !headers.empty()) members += ", " + headers;
      batch.add(std::move(message), mark->time, std::move(members));
    }
    if (!batch.empty()) {
      consumer.portion = std::clamp<std::int64_t>(
          portion_bytes / static_cast<std::int64_t>(largest * consumers_.size()), 1, consumer.portion_allowed);
      taker.take(batch.messages(), consumer.split, consumer.durable.empty() ? std::to_string(consumer.last) : "");
    }
    if (outcome.result != varpulis_fine) {
      connection_.close();
      return outcome;
    }
    // The server has forgotten the consumer: it was restarted, or it was idle for too long.
    if (status == NATS_NO_RESPONDERS) return begin(consumer, taker);
    if (status != NATS_OK && status != NATS_TIMEOUT) return lost(status);
    if (batch.empty() && consumer.wanted > 0 && Clock::now() > consumer.asked + request_life + patience) return lost(NATS_TIMEOUT);
    return {};
  }

  /// The end of a request: nothing came in its time, or the server refuses it.
  void take_status(Consumer& consumer, natsMsg* message, const Taker& taker) {
    constexpr std::chrono::milliseconds pause{100};
    const char *status = nullptr, *pending = nullptr, *description = nullptr;
    if (natsMsgHeader_Get(message, "Status", &status) != NATS_OK) return;
    const std::int64_t missing = natsMsgHeader_Get(message, "Nats-Pending-Messages", &pending) == NATS_OK ? std::strtoll(pending, nullptr, 10) : consumer.wanted;
    consumer.wanted = std::max<std::int64_t>(consumer.wanted - missing, 0);
    if (std::string_view(status) == "408") {
      consumer.trouble.clear();
      return;
    }
    consumer.may_ask = Clock::now() + pause;
    const std::string words = natsMsgHeader_Get(message, "Description", &description) == NATS_OK ? description : "";
    // The limits of a consumer can be changed while it is read.
    if (words.starts_with("Exceeded MaxRequest")) static_cast<void>(look_up(consumer));
    const std::string trouble = connection_.place() + " ended a pull request for stream " + consumer.stream + " with " +
                                status + " " + words + "; retrying";
    if (std::exchange(consumer.trouble, trouble) != trouble) taker.tell(trouble);
  }

  /// The server sends again what takes long to be confirmed.
  [[nodiscard]] bool is_on_the_way(const Consumer& consumer, std::uint64_t sequence) const {
    return std::ranges::any_of(unconfirmed_, [&](const Unconfirmed& each) { return each.consumer == &consumer && each.sequence == sequence; });
  }
  /// Two consumers of a stream may get the same message: the first counts.
  [[nodiscard]] bool is_first_match(const Consumer& consumer, std::string_view subject) const {
    if (consumers_.size() == 1) return true;
    return &*std::ranges::find_if(consumers_, [&](const Consumer& each) { return each.stream == consumer.stream && client::matches_nats_subject(each.filter, subject); }) == &consumer;
  }

  /// False: the connection broke, and it is done with the next one.
  bool acknowledge() {
    if (safe_.empty()) return true;
    if (!connection_.is_open()) return false;
    natsStatus status = NATS_OK;
    for (std::size_t i = 0; i < safe_.size() && status == NATS_OK; ++i) status = natsConnection_PublishString(connection_.get(), safe_[i].c_str(), "+ACK");
    if (status == NATS_OK) status = natsConnection_FlushTimeout(connection_.get(), 2000);
    if (status == NATS_OK) safe_.clear();
    return status == NATS_OK;
  }

  Outcome refused(const Consumer& consumer, natsStatus status, jsErrCode error) {
    Outcome outcome = lost(status);
    if (error == JSStreamNotFoundErr)
      outcome.text = connection_.place() + ": stream " + consumer.stream +
                     " does not exist. Hint: check the name, or create the stream";
    if (error == JSConsumerWQRequiresExplicitAckErr || error == JSConsumerPullRequiresAckErr)
      outcome.text = connection_.place() + ": the stream " + consumer.stream +
                     " requires explicit "
                     "acknowledgments, as work queues do. Hint: set `durable` to a consumer name";
    if (error == JSNotEnabledErr || error == JSNotEnabledForAccountErr || status == NATS_NO_RESPONDERS)
      outcome.text = connection_.place() +
                     ": JetStream is not enabled. "
                     "Hint: enable it on the NATS server, or remove `stream`";
    return outcome;
  }
  Outcome lost(natsStatus status) {
    for (Consumer& each : consumers_) each.inbox.reset();
    streams_.reset();
    return connection_.fail(status);
  }

  NatsConnection connection_;
  JetStream streams_;
  std::vector<Consumer> consumers_;
  bool was_connected_ = false;
  bool is_history_ = false;  // see client::history_setting
  bool may_inspect_ = true;  // the user may request consumer info
  std::uint64_t taken_ = 0;
  std::deque<Unconfirmed> unconfirmed_;
  std::vector<std::string> safe_;  // acknowledgements that the server may not have
};

}  // namespace

const varpulis_connector nats_stream_connector = {.source = &source_client<StreamSource>, .sink = &sink_client<NatsStreamSink>, .reach = &reach_nats};

}  // namespace varpulis::clients
