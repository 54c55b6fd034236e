// The cost of one message from a source to columns, for the same orders as JSON, Avro and Protobuf.
#include <benchmark/benchmark.h>

#include "engine/compile.h"
#include "formats/register.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/framing.h"
#include "formats/shared/schema/language.h"
#include "functions/register.h"
#include "live/intake.h"
#include "ops/register.h"

namespace varpulis {
namespace {

constexpr std::int64_t first_ms = 1'772'442'000'000;
constexpr std::size_t batch_size = 1000, batch_count = 16;

constexpr std::string_view avro_definition = R"([{"type": "record", "name": "Order", "fields": [
  {"name": "timestamp", "type": "long"}, {"name": "order_id", "type": "long"}, {"name": "customer", "type": "string"},
  {"name": "product", "type": "string"}, {"name": "quantity", "type": "int"}, {"name": "price", "type": "double"},
  {"name": "express", "type": "boolean"}, {"name": "country", "type": ["null", "string"]}]}])";
constexpr std::string_view protobuf_definition = R"({"path": [0], "top": [0], "messages": [{"name": "Order", "fields": [
  {"name": "timestamp", "number": 1, "type": 3, "default": 0}, {"name": "order_id", "number": 2, "type": 3, "default": 0},
  {"name": "customer", "number": 3, "type": 9, "default": ""}, {"name": "product", "number": 4, "type": 9, "default": ""},
  {"name": "quantity", "number": 5, "type": 5, "default": 0}, {"name": "price", "number": 6, "type": 1, "default": 0},
  {"name": "express", "number": 7, "type": 8, "default": 0}, {"name": "country", "number": 8, "type": 9}]}]})";

catalog::SourcePort* feed = nullptr;

struct FeedSource final : catalog::Source {
  Result<void> start(const std::vector<catalog::SourcePlace>& /*places*/, catalog::SourcePort& port) override {
    feed = &port;
    return {};
  }
  void resume() override {}
  void confirm(std::uint64_t /*number*/) override {}
};

struct FixedClock final : Clock {
  std::int64_t now() override { return 0; }
  std::int64_t date() override { return first_ms * ns_per_ms; }
  bool wait_until(std::int64_t /*moment*/) override { return true; }
};

catalog::Catalog feed_catalog() {
  static constexpr catalog::SourceSupport support = {
      .open = [](const auto& /*subscriptions*/, const auto& /*host*/) -> Result<std::unique_ptr<catalog::Source>> {
        return std::unique_ptr<catalog::Source>(std::make_unique<FeedSource>());
      },
      .matches = nullptr};
  catalog::Catalog all;
  formats::register_formats(all);
  ops::register_operators(all);
  functions::register_functions(all);
  all.add(catalog::ConnectorDescriptor{
      .name = "feed", .parameters = {{.name = "schema"}, {.name = "schema_registry"}}, .sources = &support});
  return all;
}

/// JSON if there is no codec.
std::vector<std::string> orders(const schema::SchemaPtr& codec) {
  std::vector<std::string> payloads(batch_size * batch_count);
  for (std::int64_t i = 0; std::string& payload : payloads) {
    const std::int64_t mixed = ++i * 2'654'435'761 % 1'000'003;
    payload = fmt::format(R"({{"timestamp":{},"order_id":{},"customer":"user-{}","product":"catalog/item-{:06}",)"
                          R"("quantity":{},"price":{}.{:02},"express":{},"country":"{}"}})",
                          first_ms + i, 5'000'000 + i, mixed % 20'000, mixed, 1 + mixed % 12, mixed % 900, mixed % 97,
                          mixed % 5 == 0, mixed % 3 == 0 ? "DK" : "FR");
    if (!codec) continue;
    const data::Value row = schema::parse_document(std::exchange(payload, {}));
    schema::append_frame(payload, 1);
    VARPULIS_ASSERT(codec->encode(row, true, payload).ok());
  }
  return payloads;
}

void messages(benchmark::State& state, std::string_view format, std::string_view operators) {
  const catalog::Catalog extensions = feed_catalog();
  const schema::Language* const language = extensions.formats().find(format, codec::FormatUse::source)->schemas;
  const std::string_view definition = format == "avro" ? avro_definition : protobuf_definition;
  const std::vector<std::string> payloads =
      orders(language == nullptr ? nullptr : language->open(definition, {}).value());
  std::vector<catalog::SourceMessage> all(payloads.size());
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = {.payload = payloads[i], .topic = "orders"};

  const std::string program = fmt::format("connector In = feed(format: \"{}\"{})\nstream S = Order.from(In) {}", format,
                                          language == nullptr ? "" : R"(, schema_registry: "unused")", operators);
  const auto plan = engine::compile("main.vpl", program, extensions, {.purpose = sema::Purpose::run}).plan;
  FixedClock clock;
  const std::unique_ptr<live::Intake> intake = live::Intake::open(*plan, extensions, clock, {}).value();
  VARPULIS_ASSERT(intake->start().ok());
  VARPULIS_ASSERT(
      feed->take({}, {.part = schema::registry_part(1), .text = fmt::format("{}\n{}", format, definition)}));

  data::EpochBuilder builder(plan->projection);
  data::Epoch epoch;
  for (std::size_t batch = 0; state.KeepRunningBatch(batch_size); ++batch) {
    VARPULIS_ASSERT(feed->take(std::span(all).subspan(batch % batch_count * batch_size, batch_size), {}));
    VARPULIS_ASSERT(intake->read(builder, batch_size).ok() && builder.events() == batch_size);
    builder.finish(epoch);
  }
  state.SetItemsProcessed(state.iterations());
}

constexpr std::string_view two_fields = ".where(price > 890) .emit(customer: customer)", all_fields = ".emit()";
BENCHMARK_CAPTURE(messages, two_fields_json, "json", two_fields);
BENCHMARK_CAPTURE(messages, two_fields_avro, "avro", two_fields);
BENCHMARK_CAPTURE(messages, two_fields_protobuf, "protobuf", two_fields);
BENCHMARK_CAPTURE(messages, all_fields_json, "json", all_fields);
BENCHMARK_CAPTURE(messages, all_fields_avro, "avro", all_fields);
BENCHMARK_CAPTURE(messages, all_fields_protobuf, "protobuf", all_fields);

}  // namespace
}  // namespace varpulis
