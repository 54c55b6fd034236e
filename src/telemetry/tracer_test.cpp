#include "telemetry/tracer.h"

#include <set>
#include <thread>

#include <gtest/gtest.h>

#include "live/testing/clock.h"
#include "telemetry/testing/kept_records.h"

namespace varpulis::telemetry {
namespace {

using testing::KeptRecords;

TEST(Tracer, spans_of_one_trace_know_their_parents) {
  KeptRecords kept;
  live::testing::TestClock clock;
  clock.date_at_start = 1'000;
  Tracer tracer(kept, clock, Sampler(), {1, 2});
  Span request = tracer.begin("GET", SpanKind::server, nullptr);
  clock.pass(5);
  {
    Span work = tracer.begin("deploy", SpanKind::internal, request.context());
    clock.date_at_start += 1'000'000;  // the system's clock is set
    clock.pass(7);
    work.fail("no such program");
  }
  request.set_name("GET /pipelines");
  request.set("status", std::int64_t{404});
  request.set("status", std::int64_t{500});
  request.end();
  request.end();
  ASSERT_EQ(kept.spans.size(), 2U);
  const SpanRecord &child = kept.spans[0], &root = kept.spans[1];
  EXPECT_EQ(child.context.trace_id, root.context.trace_id);
  EXPECT_EQ(child.parent, root.context.span_id);
  EXPECT_EQ(child.failure, "no such program");
  EXPECT_EQ(child.begin, 1'005);
  EXPECT_EQ(child.end, 1'012);
  EXPECT_FALSE(root.parent);
  EXPECT_EQ(root.name, "GET /pipelines");
  ASSERT_EQ(root.attributes.size(), 1U);
  EXPECT_EQ(std::get<std::int64_t>(root.attributes[0].value), 500);
}

TEST(Tracer, goes_on_with_a_trace_from_elsewhere) {
  KeptRecords kept;
  live::testing::TestClock clock;
  Tracer tracer(kept, clock, Sampler(), {1, 2});
  std::optional<TraceContext> parent = read_trace_context("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "v=1");
  ASSERT_TRUE(parent);
  const Span span = tracer.begin("in", SpanKind::server, &*parent, true);
  EXPECT_EQ(span.context()->trace_id, parent->trace_id);
  EXPECT_NE(span.context()->span_id, parent->span_id);
  EXPECT_EQ(span.context()->state, "v=1");
  parent->is_sampled = false;
  const Span left_out = tracer.begin("in", SpanKind::server, &*parent, true);
  EXPECT_FALSE(left_out.is_recorded());
  EXPECT_TRUE(left_out.context()->trace_parent().ends_with("-00"));
}

TEST(Tracer, without_a_sink_the_trace_goes_through) {
  Tracer tracer;
  const std::optional<TraceContext> parent = read_trace_context("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "");
  ASSERT_TRUE(parent);
  EXPECT_EQ(tracer.begin("in", SpanKind::server, &*parent, true).context()->trace_parent(), parent->trace_parent());
  EXPECT_EQ(tracer.begin("in", SpanKind::server, nullptr).context(), nullptr);
}

TEST(Tracer, ids_of_all_threads_differ) {
  KeptRecords kept;
  live::testing::TestClock clock;
  Tracer tracer(kept, clock, Sampler(), {1, 2});
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&tracer] {
      for (int j = 0; j < 1'000; ++j) tracer.begin("work", SpanKind::internal, nullptr).set("j", std::int64_t{j});
    });
  for (std::thread& thread : threads) thread.join();
  std::set<TraceId> traces;
  std::set<SpanId> spans;
  for (const SpanRecord& span : kept.spans) {
    traces.insert(span.context.trace_id);
    spans.insert(span.context.span_id);
  }
  EXPECT_EQ(traces.size(), 4'000U);
  EXPECT_EQ(spans.size(), 4'000U);
}

TEST(Tracer, attributes_are_bounded_and_counted) {
  KeptRecords kept;
  live::testing::TestClock clock;
  Tracer tracer(kept, clock, Sampler(), {1, 2});
  Span span = tracer.begin("work", SpanKind::internal, nullptr);
  for (std::size_t i = 0; i < Span::attributes_max + 3; ++i) span.set(fmt::format("a{}", i), true);
  span.end();
  EXPECT_EQ(kept.spans.at(0).attributes.size(), Span::attributes_max);
  EXPECT_EQ(kept.spans.at(0).attributes_left_out, 3U);
}

TEST(Sampler, takes_the_share_that_it_is_told) {
  KeptRecords kept;
  live::testing::TestClock clock;
  const Result<Sampler> quarter = Sampler::parse("parentbased_traceidratio", "0.25");
  ASSERT_TRUE(quarter.ok());
  Tracer tracer(kept, clock, *quarter, {3, 4});
  for (int i = 0; i < 10'000; ++i) tracer.begin("work", SpanKind::internal, nullptr).end();
  EXPECT_NEAR(static_cast<double>(kept.spans.size()), 2'500, 200);
}

TEST(Sampler, asks_the_parent_where_it_is_told_to) {
  TraceContext parent;
  const auto wants = [&parent](std::string_view name, std::string_view argument = "") {
    const Result<Sampler> sampler = Sampler::parse(name, argument);
    EXPECT_TRUE(sampler.ok()) << name;
    return sampler.ok() && sampler->wants(parent.trace_id, &parent);
  };
  EXPECT_FALSE(wants(""));
  EXPECT_FALSE(wants("parentbased_always_on"));
  EXPECT_TRUE(wants("always_on"));
  parent.is_sampled = true;
  EXPECT_TRUE(wants("parentbased_always_off"));
  EXPECT_FALSE(wants("always_off"));
  EXPECT_FALSE(wants("traceidratio", "0"));
  EXPECT_TRUE(wants("traceidratio", "1"));
}

TEST(Sampler, refuses_what_it_does_not_know) {
  EXPECT_FALSE(Sampler::parse("jaeger_remote", "").ok());
  for (const std::string_view share : {"2", "-0.1", "half", "nan", "0.5x"}) EXPECT_FALSE(Sampler::parse("traceidratio", share).ok()) << share;
}

}  // namespace
}  // namespace varpulis::telemetry
