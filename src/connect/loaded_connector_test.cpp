// Connectors of loadable parts against a part of the test's own, which fails now and then.
#include <gtest/gtest.h>

#include <chrono>
#include <random>
#include <thread>

#include <fmt/format.h>

#include "base/mutex.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"

namespace varpulis::connect {
namespace {

using std::chrono::milliseconds;

/// What the other side has.
struct Table {
  Mutex mutex;
  std::vector<std::string> rows;
  std::string run;
  std::uint64_t last = 0;
  std::minstd_rand random{1};
  bool fails = false;

  bool one_in(unsigned count) { return fails && random() % count == 0; }
};
Table* table = nullptr;

varpulis_result told(varpulis_result result, std::string_view text, varpulis_take_text take, void* to) {
  take(to, text.data(), text.size());
  return result;
}

constexpr varpulis_sink_client numbered = {
    .open = [](const varpulis_settings*, const varpulis_host*, varpulis_take_text, void*) -> void* { return table; },
    .last_number =
        [](void*, varpulis_text run, std::uint64_t* last, varpulis_take_text, void*) {
          const MutexLock lock(table->mutex);
          if (table->run != text_of(run)) table->last = 0;
          table->run = text_of(run);
          *last = table->last;
          return varpulis_fine;
        },
    .send =
        [](void*, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken,
           varpulis_take_text take, void* to) {
          const MutexLock lock(table->mutex);
          if (table->one_in(4)) return told(varpulis_not_now, "busy", take, to);
          for (std::size_t i = 0; i < count; ++i) {
            const std::string row(text_of(records[i].payload));
            if (row.find("\"bad\"") != std::string::npos) {
              *taken = i;
              return told(varpulis_fine, "no number", take, to);
            }
            table->rows.push_back(fmt::format("{}/{} {}", text_of(records[i].topic), text_of(records[i].key), row));
            table->last = first + i;
          }
          // It was stored, and the sink does not learn of it.
          if (table->one_in(4)) return told(varpulis_not_now, "connection lost", take, to);
          *taken = count;
          return varpulis_fine;
        },
    .close = [](void*) {},
    .records_max = 3,
    .gather_ms = 0,
};

catalog::ConnectorSettings settings() {
  return {.connector = "Store", .type = "test", .parameters = {{"topic", data::Value::text("a\nb")}}};
}

/// Lines as encode() makes them.
std::string lines_of(int begin, int end) {
  std::string lines;
  for (int i = begin; i < end; ++i) lines += fmt::format("a\\nb\x1fk{}\x1f{{\"v\": {}}}\n", i % 2, i);
  return lines;
}

void wait_until_done(catalog::Sink& sink, std::uint64_t count) {
  while (sink.make_durable().value() < count) {
    sink.hurry();
    std::this_thread::sleep_for(milliseconds(1));
  }
}

TEST(LoadedSink, brings_each_row_once_where_the_other_side_keeps_numbers) {
  constexpr int count = 60;
  std::vector<std::string> expected;
  for (int i = 0; i < count; ++i) expected.push_back(fmt::format("a\nb/k{} {{\"v\": {}}}", i % 2, i));
  Table rows;
  table = &rows;
  // A run is killed somewhere, and the next one begins where a checkpoint was, with the same rows.
  std::string place;
  int checkpoint = 0;
  std::minstd_rand random(5);
  while (checkpoint < count) {
    const std::unique_ptr<catalog::Sink> sink = make_loaded_sink(numbered, settings(), {}).value();
    if (place.empty()) place = sink->place().value();
    else ASSERT_TRUE(sink->go_back(place).ok());
    const int end = std::min(count, checkpoint + 1 + static_cast<int>(random() % 20));
    for (int i = checkpoint; i < end; ++i) ASSERT_EQ(sink->write({.lines = lines_of(i, i + 1), .count = 1})->taken, 1U);
    if (random() % 2 == 0) {
      std::this_thread::sleep_for(milliseconds(random() % 3));
      continue;  // killed
    }
    wait_until_done(*sink, static_cast<std::uint64_t>(end - checkpoint));
    checkpoint = end;
    place = sink->place().value();
  }
  EXPECT_EQ(rows.rows, expected);
}

TEST(LoadedSink, goes_on_after_failures_and_passes_over_what_is_refused) {
  Table rows;
  rows.fails = true;
  table = &rows;
  const std::unique_ptr<catalog::Sink> sink = make_loaded_sink(numbered, settings(), {}).value();
  const std::string bad = "a\x1f\x1f{\"bad\": 1}\n";
  ASSERT_EQ(sink->write({.lines = lines_of(0, 2) + bad + lines_of(2, 4), .count = 5})->taken, 5U);
  wait_until_done(*sink, 5);
  EXPECT_EQ(rows.rows.size(), 4U);
  const std::vector<catalog::Refusal> refusals = sink->take_refusals();
  ASSERT_EQ(refusals.size(), 1U);
  EXPECT_EQ(refusals[0].record, "{\"bad\": 1}");
  EXPECT_EQ(refusals[0].cause, "no number");
}

TEST(LoadedSink, commits_no_row_after_a_rejected_one_until_the_refusal_is_confirmed) {
  Table rows;
  table = &rows;
  std::string warnings;
  const catalog::SinkHost host{.tell = [&warnings](std::string_view text) { warnings += text; },
                               .confirms_refusals = true};
  std::unique_ptr<catalog::Sink> sink = make_loaded_sink(numbered, settings(), host).value();
  const std::string bad = "a\x1f\x1f{\"bad\": 1}\n";
  ASSERT_EQ(sink->write({.lines = lines_of(0, 1) + bad + bad + lines_of(1, 2), .count = 4})->taken, 4U);
  wait_until_done(*sink, 2);
  sink->confirm_refusals();  // has no effect on a refusal that was not taken
  EXPECT_EQ(sink->take_refusals().size(), 1U);
  EXPECT_EQ(sink->make_durable().value(), 2U);
  sink->confirm_refusals();
  wait_until_done(*sink, 3);
  const std::string place = sink->place().value();
  sink.reset();
  EXPECT_EQ(rows.last, 1U);

  // The destination's number lacks the two rejected rows, which is no sign of a restore.
  sink = make_loaded_sink(numbered, settings(), host).value();
  ASSERT_TRUE(sink->go_back(place).ok());
  ASSERT_EQ(sink->write({.lines = lines_of(1, 2), .count = 1})->taken, 1U);
  wait_until_done(*sink, 1);
  EXPECT_EQ(rows.last, 4U);
  EXPECT_EQ(warnings, "");
}

TEST(LoadedSink, reports_a_restored_destination_on_the_thread_of_the_pipeline) {
  Table rows;
  table = &rows;
  std::vector<std::thread::id> reporters;
  const catalog::SinkHost host{.tell = [&](std::string_view) { reporters.push_back(std::this_thread::get_id()); }};
  const std::unique_ptr<catalog::Sink> sink = make_loaded_sink(numbered, settings(), host).value();
  ASSERT_TRUE(sink->go_back("run 5").ok());
  ASSERT_EQ(sink->write({.lines = lines_of(0, 1), .count = 1})->taken, 1U);
  wait_until_done(*sink, 1);
  EXPECT_EQ(reporters, std::vector{std::this_thread::get_id()});
}

/// Gives the numbers behind the place, three at a time, until ten.
struct Counter {
  std::uint64_t next = 0, confirmed = 0;
};
constexpr varpulis_source_client counting = {
    .open = [](const varpulis_settings*, std::size_t, const varpulis_host*, const varpulis_place* places, std::size_t count, varpulis_take_text, void*) -> void* {
      return new Counter{.next = count == 0 ? 0 : std::stoull(std::string(text_of(places[0].place)))};
    },
    .poll = [](void* source, std::int64_t, const varpulis_taker* taker, varpulis_take_text take, void* to) {
      Counter& counter = *static_cast<Counter*>(source);
      if (counter.next >= 10) return told(varpulis_never, "that is all", take, to);
      std::vector<std::string> payloads;
      std::vector<varpulis_message> messages;
      for (int i = 0; i < 3; ++i) payloads.push_back(fmt::format("{}", counter.next++));
      for (const std::string& payload : payloads) messages.push_back({.payload = part_text(payload), .topic = part_text("t"), .time = 5, .members = part_text("\"_key\": 1")});
      const std::string place = fmt::format("{}", counter.next);
      taker->take(taker->to, messages.data(), messages.size(), {.part = part_text("all"), .place = part_text(place)});
      return varpulis_fine;
    },
    .confirm = [](void* source, std::uint64_t number) { static_cast<Counter*>(source)->confirmed = number; },
    .look = [](void* source, const varpulis_taker* taker) { taker->behind(taker->to, part_text("all"), 10 - static_cast<Counter*>(source)->next); },
    .close = [](void* source) { delete static_cast<Counter*>(source); },
};

class Taken final : public catalog::SourcePort {
 public:
  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    const MutexLock lock(mutex);
    for (const catalog::SourceMessage& each : messages) texts += fmt::format("{}:{}:{}:{} ", each.payload, each.topic, each.time, each.members);
    last = place.text;
    if (resumed_early != nullptr) resumed_early->resume();
    return false;  // there is never room for more
  }
  void end(std::optional<Error> cause) override {
    const MutexLock lock(mutex);
    failure = cause ? cause->message() : "";
    has_ended = true;
  }
  void tell(std::string_view) override {}
  void set_lag(std::string_view part, std::uint64_t messages) override {
    const MutexLock lock(mutex);
    lag = fmt::format("{} {}", part, messages);
  }

  catalog::Source* resumed_early = nullptr;
  Mutex mutex;
  std::string texts VARPULIS_GUARDED_BY(mutex);
  std::string last VARPULIS_GUARDED_BY(mutex);
  std::string failure VARPULIS_GUARDED_BY(mutex);
  std::string lag VARPULIS_GUARDED_BY(mutex);
  bool has_ended VARPULIS_GUARDED_BY(mutex) = false;
};

TEST(LoadedSource, hands_over_messages_from_a_place_and_pauses) {
  Taken taken;
  const std::unique_ptr<catalog::Source> source = make_loaded_source(counting, {settings()}, {});
  ASSERT_TRUE(source->start({{.part = "all", .text = "6"}}, taken).ok());
  const auto wait_for = [&](std::string_view place) {
    for (;; std::this_thread::sleep_for(milliseconds(1))) {
      const MutexLock lock(taken.mutex);
      if (taken.last == place) return;
    }
  };
  wait_for("9");
  source->confirm(3);
  std::this_thread::sleep_for(milliseconds(5));  // a chance to deliver too much
  {
    const MutexLock lock(taken.mutex);
    EXPECT_EQ(taken.texts, "6:t:5:\"_key\": 1 7:t:5:\"_key\": 1 8:t:5:\"_key\": 1 ");
  }
  for (;; std::this_thread::sleep_for(milliseconds(1))) {
    const MutexLock lock(taken.mutex);
    if (taken.lag == "all 1") break;  // although no more messages are asked for
  }
  source->resume();
  wait_for("12");
  source->resume();
  for (;; std::this_thread::sleep_for(milliseconds(1))) {
    const MutexLock lock(taken.mutex);
    if (taken.has_ended) break;
  }
  const MutexLock lock(taken.mutex);
  EXPECT_EQ(taken.failure, "that is all");
}

TEST(LoadedSource, continues_if_it_is_resumed_before_take_returns) {
  Taken taken;
  const std::unique_ptr<catalog::Source> source = make_loaded_source(counting, {settings()}, {});
  taken.resumed_early = source.get();
  ASSERT_TRUE(source->start({}, taken).ok());
  for (;; std::this_thread::sleep_for(milliseconds(1))) {
    const MutexLock lock(taken.mutex);
    ASSERT_EQ(taken.lag, "") << "only a paused source reports this lag";
    if (taken.has_ended) break;
  }
}

}  // namespace
}  // namespace varpulis::connect
