#include "clients/kafka/kafka_sink.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "client/packed_members.h"

namespace varpulis::clients::kafka {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds patience(2);  // since the last answer

/// The library takes the headers over only if it accepts the record.
rd_kafka_resp_err_t produce_with_headers(Client& client, rd_kafka_topic_t* topic, const varpulis_record& record,
                                         std::int32_t partition, void* mark) {
  rd_kafka_headers_t* const headers = rd_kafka_headers_new(1);
  for (std::string_view rest = view(record.headers); !rest.empty();) {
    const std::string_view name = client::unpack_text(rest).value_or("");
    const std::optional<std::string_view> value = client::unpack_text(rest);
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the sizes are passed
    rd_kafka_header_add(headers, name.data(), std::ssize(name), value ? value->data() : nullptr,
                        value ? std::ssize(*value) : 0);
  }
  // The arguments of the RD_KAFKA_V_ macros, which are not portable C++.
  const rd_kafka_resp_err_t error = rd_kafka_producev(
      client.get(), RD_KAFKA_VTYPE_RKT, topic, RD_KAFKA_VTYPE_PARTITION, partition, RD_KAFKA_VTYPE_MSGFLAGS,
      RD_KAFKA_MSG_F_COPY, RD_KAFKA_VTYPE_VALUE, record.payload.data, record.payload.size, RD_KAFKA_VTYPE_KEY,
      record.key.size == 0 ? nullptr : record.key.data, record.key.size, RD_KAFKA_VTYPE_HEADERS, headers,
      RD_KAFKA_VTYPE_OPAQUE, mark, RD_KAFKA_VTYPE_END);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) rd_kafka_headers_destroy(headers);
  return error;
}

}  // namespace

bool is_refusal(rd_kafka_resp_err_t error) {
  return error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE || error == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE || error == RD_KAFKA_RESP_ERR_INVALID_RECORD || error == RD_KAFKA_RESP_ERR_INVALID_MSG;
}

std::string refusal(rd_kafka_resp_err_t error, const varpulis_record& record) {
  if (error == RD_KAFKA_RESP_ERR_INVALID_RECORD || error == RD_KAFKA_RESP_ERR_INVALID_MSG) return rd_kafka_err2str(error);
  return "a row of " + std::to_string(record.payload.size + record.headers.size) +
         " bytes exceeds the message size limit. Hint: raise `message_max_bytes` on the "
         "connector or `max.message.bytes` on the topic";
}

rd_kafka_resp_err_t produce(Client& client, const varpulis_record& record, std::int32_t partition, void* mark) {
  rd_kafka_topic_t* const topic = client.topic(view(record.topic));
  if (topic == nullptr) return rd_kafka_last_error();
  if (record.headers.size > 0) return produce_with_headers(client, topic, record, partition, mark);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): with F_COPY the library only reads it
  char* const payload = const_cast<char*>(record.payload.data);
  const int result = rd_kafka_produce(topic, partition, RD_KAFKA_MSG_F_COPY, payload, record.payload.size,
                                      record.key.size == 0 ? nullptr : record.key.data, record.key.size, mark);
  return result == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : rd_kafka_last_error();
}

std::string why_silent(Client& client, std::string_view topic) {
  std::string cause;
  const Owned<const rd_kafka_metadata_t> known = look_up(client, cause);
  if (known == nullptr) return cause;
  for (const rd_kafka_metadata_topic& each : std::span(known->topics, static_cast<std::size_t>(known->topic_cnt))) {
    if (each.topic != topic || each.err == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    return each.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART
               ? "unknown topic " + std::string(topic) + ". Hint: create the topic, or correct `topic`"
               : "topic " + std::string(topic) + " is not writable: " + rd_kafka_err2str(each.err) +
                     ". Hint: check that the topic is available and that this user may write to it";
  }
  return "the broker has not acknowledged all rows yet";
}

bool read_sink_settings(const Settings& settings, std::int32_t& partition, std::string& cause) {
  if (settings.get("topic").empty())
    cause = "missing parameter `topic`. Hint: add `topic: \"...\"` with the topic to write to";
  const std::string text = settings.get("partition");
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), partition);
  if (!text.empty() && (error != std::errc() || end != text.data() + text.size() || partition < 0))
    cause = "`partition` must be a non-negative 32-bit integer, got " + text;
  return cause.empty();
}

std::unique_ptr<Sink> Sink::open(const Settings& settings, const Host& host, std::string& cause) {
  std::unique_ptr<Sink> sink(new Sink(settings, host));
  if (!read_sink_settings(settings, sink->partition_, cause)) return nullptr;
  sink->client_ = Client::open(settings, host, Client::Use::sink, {}, cause, &note);
  return sink->client_ == nullptr ? nullptr : std::move(sink);
}

void Sink::note(rd_kafka_t* /*client*/, const rd_kafka_message_t* record, void* /*unused*/) {
  Fate& fate = *static_cast<Fate*>(record->_private);
  fate = {.is_sent = false, .is_done = record->err == RD_KAFKA_RESP_ERR_NO_ERROR, .error = record->err};
}

std::size_t Sink::done() const {
  return static_cast<std::size_t>(std::find_if(fates_.begin(), fates_.end(), [](const Fate& each) { return !each.is_done; }) - fates_.begin());
}

void Sink::wait_for_room(Window& window, Clock::time_point& end) {
  while (window.is_full()) {
    const Fate& oldest = fates_[window.oldest()];
    if (!oldest.is_sent) {
      window.drop_oldest();
      continue;
    }
    if (Clock::now() > end) return;
    rd_kafka_poll(client_->get(), 50);
    if (oldest.is_done) end = Clock::now() + patience;
  }
}

bool Sink::try_all(std::span<const varpulis_record> records) {
  Clock::time_point end = Clock::now() + patience;
  Window window(*client_, records, partition_ != RD_KAFKA_PARTITION_UA);
  for (std::size_t i = 0; i < records.size(); ++i) {
    wait_for_room(window, end);
    window.add(i);
    if (i == fates_.size()) fates_.emplace_back();
    Fate& fate = fates_[i];
    if (fate.is_done || fate.is_sent) continue;
    fate = {.is_sent = true};
    rd_kafka_resp_err_t error = produce(*client_, records[i], partition_, &fate);
    while (error == RD_KAFKA_RESP_ERR__QUEUE_FULL && Clock::now() < end) {
      rd_kafka_poll(client_->get(), 10);
      error = produce(*client_, records[i], partition_, &fate);
    }
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) fate = {.error = error};
  }
  const auto count_waiting = [&] { return static_cast<std::size_t>(std::count_if(fates_.begin(), fates_.end(), [](const Fate& each) { return each.is_sent; })); };
  for (std::size_t waiting = count_waiting(); waiting > 0;) {
    // Behind a full call more rows are waiting, so its last batch does not linger. Else the library gives all answers
    // that there are, and waits only for the first.
    if (records.size() == records_max) rd_kafka_flush(client_->get(), 50);
    else rd_kafka_poll(client_->get(), 50);
    const std::size_t left = count_waiting();
    if (left < waiting) end = Clock::now() + patience;
    else if (Clock::now() > end) return false;
    waiting = left;
  }
  return true;
}

Outcome Sink::send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken) {
  if (client_ == nullptr) {
    std::string cause;
    client_ = Client::open(settings_, host_, Client::Use::sink, {}, cause, &note);
    if (client_ == nullptr) return not_now(cause);
  }
  for (; first_ < first && !fates_.empty(); ++first_) fates_.pop_front();
  first_ = first;
  const bool is_answered = try_all(records);
  taken = std::min(done(), records.size());
  if (taken == records.size()) {
    client_->forget_trouble();
    return {};
  }
  if (!is_answered) return not_now(why_silent(*client_, view(records[taken].topic)));
  // Others that went with it in one batch are refused with it.
  while (taken < records.size() && is_refusal(fates_[taken].error)) {
    if (!try_all(records.subspan(0, taken + 1))) return not_now(why_silent(*client_, view(records[taken].topic)));
    if (!fates_[taken].is_done) return is_refusal(fates_[taken].error) ? Outcome{.text = refusal(fates_[taken].error, records[taken])} : not_now(client_->why(fates_[taken].error));
    taken = std::min(done(), records.size());
  }
  if (taken == records.size()) return {};
  Outcome outcome = not_now(client_->why(fates_[taken].error));
  // After some errors a producer takes nothing any more.
  if (rd_kafka_fatal_error(client_->get(), nullptr, 0) != RD_KAFKA_RESP_ERR_NO_ERROR) {
    client_ = nullptr;
    for (Fate& each : fates_) each.is_sent = false;
  }
  return outcome;
}

}  // namespace varpulis::clients::kafka
