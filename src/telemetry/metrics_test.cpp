#include "telemetry/metrics.h"

#include <gtest/gtest.h>

#include "os/text_file.h"

namespace varpulis::telemetry {
namespace {

std::string text_of(std::span<const ProgramNumbers> programs, ProcessNumbers process = {}) { return metrics_text(programs, process); }

void expect_lines(const std::string& text, std::initializer_list<std::string_view> lines) {
  for (const std::string_view line : lines)
    EXPECT_NE(("\n" + text).find(fmt::format("\n{}\n", line)), std::string::npos) << line << " is not in\n" << text;
}

ProgramNumbers program(std::string pipeline, std::string tenant, std::uint64_t rows, std::size_t streams = 1) {
  ProgramNumbers numbers;
  numbers.program = "rules";
  numbers.pipeline = std::move(pipeline);
  numbers.tenant_id = std::move(tenant);
  for (std::size_t i = 0; i < streams; ++i) {
    engine::StreamStatistics& stream = numbers.engine.streams.emplace_back();
    stream.name = fmt::format("S{}", i);
    stream.rows_in = rows;
  }
  return numbers;
}

TEST(Metrics, page_is_up_to_date) {
  const auto page = os::read_file("docs/reference/metrics.md");
  ASSERT_TRUE(page.ok());
  EXPECT_EQ(*page, metrics_page()) << "write it anew: varpulis manual --format metrics > docs/reference/metrics.md";
}

TEST(Metrics, a_connector_with_several_connections_is_one_series) {
  ProgramNumbers run;
  run.program = "line\nend \xff";
  run.connector_types = {{"Bus", "mqtt"}};
  run.live.input.connectors = {{.name = "Bus", .is_connected = true}};
  run.live.sinks = {{.connector = "Bus", .sent = 2, .state = {}},
                    {.connector = "Bus", .sent = 3, .state = {}, .is_failing = true}};
  expect_lines(text_of({&run, 1}),
               {R"(varpulis_sink_events_total{sink="Bus",result="sent"} 5)", R"(varpulis_connector_healthy{connector="Bus",connector_type="mqtt"} 0)",
                R"(varpulis_events_errors_total{pipeline="line\nend ?",stage="input"} 0)"});
}

TEST(Metrics, programs_are_told_apart_by_their_labels) {
  std::vector<ProgramNumbers> programs = {program("a", "t1", 1), program("a", "t2", 2), program("b", "t1", 3)};
  programs[0].measured.steps.add(0.3);
  programs[1].queue_pressure = 0.25;
  const std::string text = text_of(programs);
  expect_lines(text, {R"(varpulis_events_processed{pipeline="a",tenant_id="t1",stream="S0"} 1)",
                      R"(varpulis_events_processed{pipeline="a",tenant_id="t2",stream="S0"} 2)",
                      R"(varpulis_events_processed{pipeline="b",tenant_id="t1",stream="S0"} 3)",
                      R"(varpulis_events_errors_total{pipeline="a",tenant_id="t1",stage="input"} 0)",
                      R"(varpulis_processing_latency_seconds_bucket{pipeline="a",tenant_id="t1",le="0.1"} 0)",
                      R"(varpulis_processing_latency_seconds_bucket{pipeline="a",tenant_id="t1",le="0.5"} 1)",
                      R"(varpulis_processing_latency_seconds_count{pipeline="a",tenant_id="t1"} 1)",
                      R"(varpulis_queue_pressure_ratio{pipeline="a",tenant_id="t2",stream="_all"} 0.25)"});
  EXPECT_EQ(text.find("_other"), std::string::npos);
}

TEST(Metrics, programs_beyond_the_limit_are_summed) {
  std::vector<ProgramNumbers> programs = {program("first", "t", 1, streams_max), program("second", "t", 5, 2), program("third", "u", 7)};
  programs[1].live.checkpoint_age = 3'000'000'000;
  programs[2].live.checkpoint_age = 9'000'000'000;
  programs[1].measured.steps.add(0.3);
  programs[2].measured.steps.add(0.7);
  programs[1].live.sinks = {{.connector = "Bus", .sent = 2, .state = {}}};
  expect_lines(text_of(programs),
               {R"(varpulis_events_processed{pipeline="first",tenant_id="t",stream="S9999"} 1)",
                R"(varpulis_events_processed{pipeline="_other",tenant_id="_other",stream="_other"} 17)",
                R"(varpulis_checkpoint_age_seconds{pipeline="_other",tenant_id="_other"} 9)",
                R"(varpulis_processing_latency_seconds_count{pipeline="_other",tenant_id="_other"} 2)",
                R"(varpulis_sink_events_total{pipeline="_other",tenant_id="_other",sink="_other",result="sent"} 2)", "varpulis_programs_summed 2"});
}

TEST(Metrics, one_program_is_never_summed) {
  const ProgramNumbers large = program("", "", 1, streams_max + 1);
  const std::string text = text_of({&large, 1});
  expect_lines(text, {R"(varpulis_events_processed{stream="S10000"} 1)"});
  EXPECT_EQ(text.find("varpulis_programs_summed"), std::string::npos);
}

TEST(Metrics, a_server_tells_of_tenants_and_requests) {
  ServerNumbers server;
  server.tenants = {{.tenant_id = "t1", .events = 12, .events_per_second = 1.5, .pipelines = 2}};
  server.websocket_connections = 3;
  server.requests.add("/pipelines/{id}", "GET", 200, 0.002);
  server.requests.add("/pipelines/{id}", "GET", 404, 0.2);
  expect_lines(
      text_of({}, {.version = "1.2.3", .now = {}, .usage = {}, .server = server}),
      {R"(varpulis_tenant_events_total{tenant_id="t1"} 12)", R"(varpulis_tenant_events_rate{tenant_id="t1"} 1.5)",
       R"(varpulis_tenant_pipelines_active{tenant_id="t1"} 2)", "varpulis_ws_connections 3",
       R"(varpulis_http_requests_total{route="/pipelines/{id}",method="GET",status="404"} 1)",
       R"(varpulis_http_request_duration_seconds_bucket{route="/pipelines/{id}",method="GET",le="0.1"} 1)",
       R"(varpulis_http_request_duration_seconds_count{route="/pipelines/{id}",method="GET"} 2)", R"(varpulis_build_info{version="1.2.3"} 1)"});
}

TEST(Metrics, tenants_beyond_the_limit_are_summed) {
  ServerNumbers server;
  for (int i = 0; i < 2'003; ++i) server.tenants.push_back({.tenant_id = fmt::format("t{}", i), .events = 2});
  expect_lines(text_of({}, {.version = {}, .now = {}, .usage = {}, .server = server}),
               {R"(varpulis_tenant_events_total{tenant_id="t1999"} 2)", R"(varpulis_tenant_events_total{tenant_id="_other"} 6)"});
}

TEST(RequestCounts, what_clients_invent_is_no_series) {
  RequestCounts counts;
  counts.add("", "GET", 404, 0);
  counts.add("/health", "BREW", 405, 0);
  for (std::size_t i = 0; i < 2 * RequestCounts::routes_max; ++i) counts.add(fmt::format("/{}", i), "GET", 200, 0);
  EXPECT_TRUE(counts.routes().contains({"_other", "GET"}));
  EXPECT_TRUE(counts.routes().contains({"/health", "_other"}));
  EXPECT_EQ(counts.routes().size(), RequestCounts::routes_max + 1);
  EXPECT_EQ(counts.routes().at({"_other", "_other"}).seconds.count(), RequestCounts::routes_max + 2);
}

TEST(Histogram, counts_below_each_bound) {
  static constexpr double bounds[] = {0.1, 1};
  Histogram histogram(bounds);
  for (const double value : {0.05, 0.1, 0.5, 7.0}) histogram.add(value);
  EXPECT_EQ(histogram.up_to(0), 2U);
  EXPECT_EQ(histogram.up_to(1), 3U);
  EXPECT_EQ(histogram.count(), 4U);
  EXPECT_DOUBLE_EQ(histogram.sum(), 7.65);
}

}  // namespace
}  // namespace varpulis::telemetry
