#include "connect/mqtt_sink.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <iterator>
#include <map>

#include "base/mutex.h"
#include "connect/addressed_rows.h"
#include "connect/loaded_lookup.h"
#include "connect/mqtt_settings.h"
#include "connect/row_format.h"
#include "mqtt/topic_filter.h"
#include "os/process.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

/// The connection that all `.to` of one declared connector share.
class Publisher final : mqtt::ClientEvents {
 public:
  explicit Publisher(mqtt::ClientOptions options) : client_(network(), std::move(options), {}, *this) { client_.start(); }

  std::optional<std::uint64_t> publish(std::string_view topic, std::string_view payload, std::uint8_t qos, bool retain) {
    return client_.publish(topic, payload, qos, retain);
  }
  /// The broker has all publications up to this one.
  [[nodiscard]] std::uint64_t done() const { return done_; }
  [[nodiscard]] std::string state() const { return client_.state(); }
  /// Publications since the last call that will never arrive.
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() {
    const MutexLock lock(mutex_);
    return std::exchange(refusals_, {});
  }
  [[nodiscard]] catalog::SinkHealth health() {
    const MutexLock lock(mutex_);
    return health_;
  }

 private:
  static constexpr int failures_max = 5;

  void connected(bool /*session_present*/) override {
    const MutexLock lock(mutex_);
    health_.is_cut_off = false;
    failures_in_a_row_ = 0;
  }
  void disconnected(const std::string& /*cause*/, std::chrono::milliseconds /*retry_in*/) override {
    const MutexLock lock(mutex_);
    ++health_.failures;
    health_.is_cut_off = ++failures_in_a_row_ >= failures_max;
  }
  void received(std::span<const mqtt::Message> /*messages*/) override {}
  void published(std::uint64_t number) override { done_ = number; }
  void refused(std::uint64_t /*number*/, const std::string& payload, const std::string& cause) override {
    const MutexLock lock(mutex_);
    refusals_.push_back({.record = payload, .cause = cause});
  }
  void warned(const std::string& /*what*/) override {}

  std::atomic<std::uint64_t> done_ = 0;
  Mutex mutex_;
  std::vector<catalog::Refusal> refusals_ VARPULIS_GUARDED_BY(mutex_);
  catalog::SinkHealth health_ VARPULIS_GUARDED_BY(mutex_);
  int failures_in_a_row_ VARPULIS_GUARDED_BY(mutex_) = 0;
  mqtt::Client client_;  // last: its events use the rest
};

std::string connection_of(const catalog::ConnectorSettings& settings) {
  std::string text = settings.connector;
  for (const std::string_view name : {"url", "host", "client_id", "username"}) text += fmt::format("\n{}", text_of(settings, name));
  if (const data::Value* const port = settings.find("port"); port != nullptr && port->kind() == data::Kind::integer) text += fmt::format("\n{}", port->as_integer());
  return text;
}

Result<std::shared_ptr<Publisher>> publisher_of(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  static Mutex mutex;
  static std::map<std::string, std::weak_ptr<Publisher>> open VARPULIS_GUARDED_BY(mutex);
  VARPULIS_TRY(mqtt::ClientOptions options,
               mqtt_options(settings, host.identity.empty() ? std::string()
                                                            : fmt::format("{}-{}", os::process_id(), host.identity)));
  options.egress = catalog::egress_of(host.permissions);
  // The source of the same connector has a connection of its own, which would end with a second one of that name.
  options.client_id += "-out";
  const MutexLock lock(mutex);
  std::weak_ptr<Publisher>& known = open[fmt::format("{}\n{}", host.identity, connection_of(settings))];
  std::shared_ptr<Publisher> publisher = known.lock();
  if (!publisher) known = publisher = std::make_shared<Publisher>(std::move(options));
  return publisher;
}

/// Publishes each row as a message.
class MqttSink final : public catalog::Sink {
 public:
  MqttSink(std::shared_ptr<Publisher> publisher, AddressedRows rows, std::uint8_t qos, bool retain) : publisher_(std::move(publisher)), rows_(std::move(rows)), qos_(qos), retain_(retain) {}

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override { rows_.write(rows, begin, count, lines); }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    std::string_view rest = records.lines;
    std::deque<std::string> unescaped;
    for (std::size_t i = 0; i < records.count; ++i) {
      const std::size_t end = rest.find('\n');
      const AddressedRows::Record record = rows_.read(rest.substr(0, end), unescaped);
      if (may_publish_to(record.topic)) {
        const std::optional<std::uint64_t> number = publisher_->publish(record.topic, record.text, qos_, retain_);
        if (!number) return SinkAnswer{.outcome = SinkAnswer::Outcome::try_again, .taken = i, .cause = publisher_->state()};
        last_ = *number;
      } else {
        refusals_.emplace_back(durable_ + numbers_.size(),
                               catalog::Refusal{.record = std::string(record.text), .cause = why_not_});
      }
      numbers_.push_back(last_);
      rest.remove_prefix(end + 1);
    }
    return SinkAnswer{.taken = records.count};
  }
  Result<std::uint64_t> make_durable() override {
    for (const std::uint64_t done = publisher_->done(); !numbers_.empty() && numbers_.front() <= done; numbers_.pop_front()) ++durable_;
    return durable_;
  }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return publisher_->state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override {
    std::vector<catalog::Refusal> all = publisher_->take_refusals();
    // A row that is not confirmed yet would be rejected again after a crash.
    for (; !refusals_.empty() && refusals_.front().first < durable_; refusals_.pop_front())
      all.push_back(std::move(refusals_.front().second));
    return all;
  }
  [[nodiscard]] catalog::SinkHealth health() const override { return publisher_->health(); }

 private:
  /// Whether it is a topic: one that is made of an event may be anything.
  [[nodiscard]] bool may_publish_to(std::string_view topic) {
    if (has_topic_ && topic == topic_) return why_not_.empty();
    has_topic_ = true;
    topic_ = topic;
    const Result<void> checked = mqtt::check_topic(topic_);
    why_not_ = checked ? std::string() : checked.error().message();
    return why_not_.empty();
  }

  std::shared_ptr<Publisher> publisher_;
  AddressedRows rows_;
  std::uint8_t qos_;
  bool retain_;
  std::uint64_t last_ = 0;  // number of the last publication
  std::deque<std::uint64_t> numbers_;  // what last_ was after each row that the broker does not have yet
  std::uint64_t durable_ = 0;
  bool has_topic_ = false;
  std::string topic_, why_not_;  // of the last row
  std::deque<std::pair<std::uint64_t, catalog::Refusal>> refusals_;  // with the index of the row
};

std::string topic_of(const catalog::ConnectorSettings& settings) {
  const std::string_view topic = text_of(settings, "topic");
  return topic.empty() ? fmt::format("{}-output", settings.connector) : std::string(topic);
}

}  // namespace

Result<void> check_mqtt_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(row_writer(settings));
  return {};
}

std::string target_of_mqtt(const catalog::ConnectorSettings& settings) { return fmt::format("{}\n{}{}", connection_of(settings), topic_of(settings), format_mark(settings)); }

Result<std::unique_ptr<catalog::Sink>> open_mqtt_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  std::string topic = topic_of(settings);
  if (Result<void> checked = mqtt::check_topic(topic); !checked)
    return std::move(checked).error().during(fmt::format("opening connector {}", settings.connector));
  VARPULIS_TRY(const std::uint8_t qos, mqtt_qos(settings));
  VARPULIS_TRY(std::unique_ptr<codec::OutputWriter> writer, row_writer(settings));
  VARPULIS_TRY(std::shared_ptr<Publisher> publisher, publisher_of(settings, host));
  const data::Value* const retain = settings.find("retain");
  const bool retains = retain != nullptr && retain->kind() == data::Kind::boolean && retain->as_boolean();
  catalog::ConnectorSettings addressed = settings;
  std::erase_if(addressed.parameters, [](const auto& parameter) { return parameter.first == "topic"; });
  addressed.parameters.emplace_back("topic", data::Value::text(topic));
  return std::unique_ptr<catalog::Sink>(std::make_unique<MqttSink>(std::move(publisher), AddressedRows(addressed, std::move(writer)), qos, retains));
}

}  // namespace varpulis::connect
