// `sparkplug`: Sparkplug B messages. The source has already resolved their aliases (formats/sparkplug/sparkplug_births.h).
#include "formats/sparkplug/payload.h"

#include "data/typed_text.h"
#include "formats/shared/message/message_format.h"
#include "formats/shared/message/parsed_message.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::formats {
namespace {

namespace sparkplug = protobuf::sparkplug;

struct SparkplugEvent {
  void add_text(std::string_view name, std::string_view text) {
    codec::ParsedField{.name = name, .text = text}.append_to(fields);
  }
  void add(std::string_view name, const data::Value& value) {
    using Kind = codec::ParsedField::Kind;
    if (value.kind() == data::Kind::text && !data::is_typed_text(value)) return add_text(name, value.as_text());
    if (value.is_number() && std::isfinite(value.as_double())) {
      const codec::Number number{value.bits(), value.kind() == data::Kind::integer};
      return codec::ParsedField{.kind = Kind::number, .name = name, .number = number}.append_to(fields);
    }
    std::string json;
    schema::append_document(json, value, schema::JsonStyle::event);
    codec::ParsedField{.kind = Kind::json, .name = name, .text = json}.append_to(fields);
  }
  /// 0 leaves the time as it is.
  void set_time(std::uint64_t ms, schema::Cursor& status) {
    if (ms > INT64_MAX / ns_per_ms) status.fail("a timestamp is out of range");
    else if (ms > 0) time = format_time({static_cast<std::int64_t>(ms) * ns_per_ms});
  }

  std::string time, fields;
};

class SparkplugMessages final : public codec::MessageFormat {
 public:
  void set_topic(std::string_view topic) override { topic_ = topic; }

  void read(std::string_view payload, codec::MessageRecords& records) override {
    const std::optional<sparkplug::Topic> topic = sparkplug::Topic::parse(topic_);
    if (!topic)
      return records.bad(
          fmt::format("`{}` is not a Sparkplug B topic. Hint: subscribe to spBv1.0/#", codec::excerpt(topic_)),
          payload);
    events_.clear();
    unknown_alias_.reset();
    unknown_sign_.clear();
    std::string buffer;
    const Result<std::string_view> plain = sparkplug::uncompressed(payload, buffer);
    if (!plain)
      return records.bad(fmt::format("invalid Sparkplug B payload on {}: {}", topic_, plain.error().message()),
                         payload);
    schema::Cursor status(*plain);
    SparkplugEvent common;
    const bool is_stale = topic->kind == "NDEATH" &&
                          sparkplug::Fields(*plain, status).find(sparkplug::payload_replaced_session) != nullptr;
    common.add_text("message_type", is_stale ? "STALE_NDEATH" : topic->kind);
    if (topic->kind == "STATE") read_state(*topic, std::move(common), status);
    else read_payload(*topic, std::move(common), status);
    if (status.error != nullptr)
      return records.bad(fmt::format("invalid Sparkplug B payload on {}: {}", topic_, status.error), payload);
    for (const SparkplugEvent& event : events_) records.event({}, event.time, event.fields);
    if (unknown_alias_)
      records.bad(fmt::format("no birth message has declared the metric alias {} on {}. Hint: subscribe to NBIRTH and "
                              "DBIRTH too, and request a rebirth of the node",
                              *unknown_alias_, topic_),
                  payload);
    else if (!unknown_sign_.empty())
      records.bad(fmt::format("no birth message has declared the data type of the metric `{}` on {}, so its sign is "
                              "unknown. Hint: subscribe to NBIRTH and DBIRTH too, and request a rebirth of the node",
                              codec::excerpt(unknown_sign_), topic_),
                  payload);
  }

 private:
  void read_state(const sparkplug::Topic& topic, SparkplugEvent event, schema::Cursor& status) {
    const data::Value state = schema::parse_document(status.rest());
    const data::Value& online = schema::member_of(state, "online");
    if (online.kind() != data::Kind::boolean) return status.fail("expected JSON with the member `online`");
    event.add_text("host", topic.node);
    event.add("online", online);
    events_.push_back(std::move(event));
  }

  void read_payload(const sparkplug::Topic& topic, SparkplugEvent common, schema::Cursor& status) {
    const sparkplug::Fields payload(status.rest(), status);
    common.add_text("group", topic.group);
    common.add_text("node", topic.node);
    if (!topic.device.empty()) common.add_text("device", topic.device);
    if (const auto* const seq = payload.find(sparkplug::payload_seq))
      common.add("seq", data::Value::integer(static_cast<std::int64_t>(seq->bits)));
    // The death of a node is its MQTT will, whose timestamp is that of the connection.
    if (topic.kind != "NDEATH") common.set_time(payload.bits(sparkplug::payload_timestamp), status);
    const std::vector<std::string_view> metrics = payload.repeated(sparkplug::payload_metric);
    const bool is_death = topic.kind.ends_with("DEATH");
    for (const std::string_view bytes : metrics) {
      if (!status.charge(common.fields.size())) return;
      const sparkplug::Fields metric(bytes, status);
      if (!is_death) read_metric(metric, common, status);
      else if (metric.bytes(sparkplug::metric_name) == "bdSeq") common.add("bd_seq", metric_value(metric, status));
    }
    if (is_death || metrics.empty()) events_.push_back(std::move(common));
  }

  void read_metric(const sparkplug::Fields& metric, SparkplugEvent event, schema::Cursor& status) {
    const std::string_view name = status.checked_text(metric.bytes(sparkplug::metric_name));
    if (name.empty()) {
      if (metric.find(sparkplug::metric_alias) == nullptr) status.fail("a metric has neither a name nor an alias");
      unknown_alias_ = metric.bits(sparkplug::metric_alias);
      return;
    }
    if (has_unknown_sign(metric)) {
      unknown_sign_ = name;
      return;
    }
    event.set_time(metric.bits(sparkplug::metric_timestamp), status);
    event.add_text("metric", name);
    event.add("value", metric_value(metric, status));
    event.add("is_historical", data::Value::boolean(metric.bits(sparkplug::metric_is_historical) != 0));
    if (const auto* const properties = metric.find(sparkplug::metric_properties))
      event.add("properties", sparkplug::property_map(properties->bytes, status));
    events_.push_back(std::move(event));
  }

  std::string_view topic_;
  std::vector<SparkplugEvent> events_;  // held until the whole payload is known to be valid
  std::optional<std::uint64_t> unknown_alias_;
  std::string unknown_sign_;  // the name of such a metric
};

}  // namespace

codec::FormatDescriptor sparkplug_format() {
  return {.name = "sparkplug",
          .summary = "[Sparkplug B](../guide/sparkplug.md) over MQTT: an event for each metric and each death message.",
          .is_binary = true,
          .make_message_reader = [](const codec::MessageOptions& /*options*/) -> std::unique_ptr<codec::MessageFormat> {
            return std::make_unique<SparkplugMessages>();
          }};
}

}  // namespace varpulis::formats
