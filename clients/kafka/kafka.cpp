// Kafka topics as sources and sinks, by librdkafka. A part of its own: varpulis loads it when a connector asks for it.
#include "clients/kafka/kafka_sink.h"
#include "clients/kafka/kafka_source.h"
#include "clients/kafka/kafka_transactions.h"

namespace varpulis::clients::kafka {
namespace {

varpulis_result reach(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
  const auto tell = [&](varpulis_result result, const std::string& text) {
    take(to, text.data(), text.size());
    return result;
  };
  const Settings given(settings->settings, settings->count);
  std::string cause;
  const std::unique_ptr<Client> client = Client::open(given, Host(*host), Client::Use::connection_test, {}, cause);
  if (client == nullptr) return tell(varpulis_never, cause);
  const std::string name = given.get("topic");
  const Owned<rd_kafka_topic_t> topic(name.empty() ? nullptr : rd_kafka_topic_new(client->get(), name.c_str(), nullptr));
  const Owned<const rd_kafka_metadata_t> known = look_up(*client, cause);
  if (known == nullptr) return tell(varpulis_not_now, cause);
  std::string text = "connected to " + std::string(known->orig_broker_name);
  for (int i = 0; i < known->topic_cnt; ++i) {
    const rd_kafka_metadata_topic& each = known->topics[i];
    if (each.topic != name) continue;
    if (each.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      text.append(", but cannot access topic ").append(name).append(": ").append(rd_kafka_err2str(each.err));
      return tell(varpulis_not_now, text);
    }
    text += "; the topic " + name + " has " + std::to_string(each.partition_cnt) + (each.partition_cnt == 1 ? " partition" : " partitions");
  }
  return tell(varpulis_fine, text);
}

constexpr varpulis_connector connector = {.source = nullptr, .sink = &sink_client<Sink>, .reach = &reach};
constexpr varpulis_connector source = {.source = &source_client<Source>, .sink = nullptr, .reach = &reach};
constexpr varpulis_connector transactions = {.source = nullptr, .sink = &sink_client<TransactionalSink>, .reach = &reach};

}  // namespace
}  // namespace varpulis::clients::kafka

const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  using namespace varpulis::clients;
  if (view(type) == "kafka") return &kafka::connector;
  if (view(type) == "kafka, packed members") return &kafka::source;
  return view(type) == "kafka, exactly once" ? &kafka::transactions : nullptr;
}
