// What a program costs that does nothing but this: consumes JSON from Kafka, parses it by simdjson, takes the readings
// above 9 degrees and produces three of their fields, in the bytes and with the client settings of our connector.
// bench/live_connectors.py runs it beside ours, and ends it when all results are with the broker.
//
// usage: kafka_loop BROKER FROM_TOPIC TO_TOPIC
#include <librdkafka/rdkafka.h>
#include <simdjson.h>

#include <array>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

constexpr std::size_t messages_max = 8'192;
constexpr int wait_ms = 5, answer_ms = 10'000;
constexpr std::string_view stream = "Warm";

[[noreturn]] void fail(const char* what) {
  std::fprintf(stderr, "kafka_loop: %s\n", what);
  std::_Exit(1);
}

void check(rd_kafka_resp_err_t error) {
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) fail(rd_kafka_err2str(error));
}

rd_kafka_t* open_client(rd_kafka_type_t type, std::initializer_list<std::pair<const char*, const char*>> settings) {
  std::array<char, 512> said{};
  rd_kafka_conf_t* const configuration = rd_kafka_conf_new();
  for (const auto& [name, value] : settings) {
    if (rd_kafka_conf_set(configuration, name, value, said.data(), said.size()) != RD_KAFKA_CONF_OK) fail(said.data());
  }
  if (type == RD_KAFKA_PRODUCER) {
    rd_kafka_conf_set_dr_msg_cb(configuration,
                                [](rd_kafka_t*, const rd_kafka_message_t* record, void*) { check(record->err); });
  }
  rd_kafka_t* const client = rd_kafka_new(type, configuration, said.data(), said.size());
  if (client == nullptr) fail(said.data());
  return client;
}

/// All partitions of the topic, from their beginning on.
rd_kafka_queue_t* consume(const char* broker, const char* topic) {
  rd_kafka_t* const client = open_client(RD_KAFKA_CONSUMER, {{"bootstrap.servers", broker},
                                                             {"group.id", "loop"},
                                                             {"enable.auto.commit", "false"},
                                                             {"enable.auto.offset.store", "false"},
                                                             {"queued.min.messages", "10000000"},
                                                             {"queued.max.messages.kbytes", "65536"}});
  const rd_kafka_metadata_t* known = nullptr;
  check(rd_kafka_metadata(client, 0, rd_kafka_topic_new(client, topic, nullptr), &known, answer_ms));
  rd_kafka_topic_partition_list_t* const partitions = rd_kafka_topic_partition_list_new(1);
  for (int i = 0; i < known->topics[0].partition_cnt; ++i) {
    rd_kafka_topic_partition_list_add(partitions, topic, i)->offset = 0;
  }
  check(rd_kafka_assign(client, partitions));
  return rd_kafka_queue_get_consumer(client);
}

/// Makes the result of a message.
class Rule {
 public:
  /// Empty: the message has none. Valid until the next call.
  [[nodiscard]] std::string_view result_of(const rd_kafka_message_t& message) {
    // The parser reads beyond the end of its text.
    json_.reserve(message.len + simdjson::SIMDJSON_PADDING);
    json_.assign(static_cast<const char*>(message.payload), message.len);
    simdjson::ondemand::document event;
    std::int64_t id = 0;
    std::string_view machine;
    double celsius = 0;
    if (parser_.iterate(json_.data(), json_.size(), json_.capacity()).get(event) != simdjson::SUCCESS ||
        event["id"].get_int64().get(id) != simdjson::SUCCESS ||
        event["machine"].get_string().get(machine) != simdjson::SUCCESS ||
        event["celsius"].get_double().get(celsius) != simdjson::SUCCESS) {
      fail("a message is no reading");
    }
    if (celsius <= 9) return {};
    begin_result(rd_kafka_message_timestamp(&message, nullptr));
    append_number(id);
    result_.append(R"(, "machine": ")").append(machine).append(R"(", "celsius": )");
    append_number(celsius);
    result_ += '}';
    return result_;
  }

 private:
  /// Up to the value of the first field. It stays for messages of the same millisecond.
  void begin_result(std::int64_t time_ms) {
    if (std::exchange(time_ms_, time_ms) == time_ms) return result_.resize(front_bytes_);
    const std::time_t seconds = time_ms / 1000;
    std::tm parts{};
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%FT%T", ::gmtime_r(&seconds, &parts));
    result_.assign(R"({"event_type": ")").append(stream).append(R"(", "timestamp": ")").append(text.data());
    if (time_ms % 1000 != 0) result_.append(".").append(std::to_string(1000 + time_ms % 1000), 1);
    result_ += R"(Z", "id": )";
    front_bytes_ = result_.size();
  }
  template <typename Number>
  void append_number(Number number) {
    std::array<char, 32> digits{};
    result_.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
  }

  simdjson::ondemand::parser parser_;
  std::string json_, result_;
  std::int64_t time_ms_ = -1;
  std::size_t front_bytes_ = 0;
};

void produce(rd_kafka_t* client, rd_kafka_topic_t* topic, std::string_view result) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): with F_COPY the library only reads it
  char* const payload = const_cast<char*>(result.data());
  while (rd_kafka_produce(topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY, payload, result.size(), stream.data(),
                          stream.size(), nullptr) != 0) {
    if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL) check(rd_kafka_last_error());
    rd_kafka_poll(client, wait_ms);
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 4) fail("usage: kafka_loop BROKER FROM_TOPIC TO_TOPIC");
  rd_kafka_t* const producer = open_client(RD_KAFKA_PRODUCER, {{"bootstrap.servers", arguments[1]},
                                                               {"compression.type", "lz4"},
                                                               {"linger.ms", "5"},
                                                               {"batch.size", "65536"},
                                                               {"message.timeout.ms", "30000"},
                                                               {"enable.idempotence", "true"}});
  rd_kafka_topic_t* const results = rd_kafka_topic_new(producer, arguments[3], nullptr);
  rd_kafka_queue_t* const queue = consume(arguments[1], arguments[2]);
  std::vector<rd_kafka_message_t*> messages(messages_max);
  Rule rule;
  for (;;) {
    const ssize_t came = rd_kafka_consume_batch_queue(queue, wait_ms, messages.data(), messages.size());
    if (came < 0) check(rd_kafka_last_error());
    for (rd_kafka_message_t* const message : std::span(messages).first(static_cast<std::size_t>(came))) {
      check(message->err);
      if (const std::string_view result = rule.result_of(*message); !result.empty()) produce(producer, results, result);
      rd_kafka_message_destroy(message);
    }
    rd_kafka_poll(producer, 0);
  }
}
