#pragma once
// Runs a program over made-up events and records all that it gives, tells and counts.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/testing/every_extension.h"

namespace varpulis::engine::testing {

/// Outputs as text, by stream.
class Record : public OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      const std::string line = fmt::format("{} {}\n", rows.time(i).ns, data::display(data::Value::map(data::row_as_map(*rows.batch, rows.row(i)))));
      told[std::string(rows.type_of(i))] += line;
      in_order += fmt::format("{} {}", rows.type_of(i), line);
    }
  }
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view stream, std::string_view message) override { told[std::string(stream)] += fmt::format("warning: {}\n", message); }
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  std::map<std::string, std::string> told;
  std::string in_order;  // outputs of all streams
};

struct Outcome {
  std::map<std::string, std::string> told;
  std::string in_order;
  std::map<std::string, std::string> counts;  // by stream: rows in and out of it and of each operator, and its counters
};

inline Outcome outcome_of(const Engine& engine, const Record& record) {
  Outcome outcome{.told = record.told, .in_order = record.in_order, .counts = {}};
  for (const StreamStatistics& stream : engine.statistics().streams) {
    std::string& text = outcome.counts[stream.name];
    text =
        fmt::format("{} {} {} [{}]", stream.rows_in, stream.rows_out, stream.outputs, fmt::join(stream.counters, " "));
    for (const OperatorStatistics& each : stream.operators)
      text += fmt::format(" {}-{} ({}, {})", each.rows_in, each.rows_out, each.state.rows, each.state.most_rows);
  }
  return outcome;
}

/// `add_event(builder, i)` adds the i-th event; after each `restart_every` epochs another engine goes on.
template <typename AddEvent>
Outcome run(const std::string& program, std::size_t events, AddEvent add_event, std::uint32_t epoch_size, const EngineOptions& options,
            std::size_t restart_every = SIZE_MAX, const CompileOptions& compile_options = {}) {
  const Compilation compilation = compile("main.vpl", program, every_extension(), compile_options);
  EXPECT_NE(compilation.plan, nullptr);
  Record record;
  auto engine = std::make_unique<Engine>(compilation.plan, options, record);
  data::EpochBuilder builder(engine->projection());
  std::size_t epochs = 0;
  for (std::size_t i = 0; i < events; ++i) {
    add_event(builder, i);
    if (builder.positions() < epoch_size) continue;
    engine->feed(builder.finish());
    if (++epochs % restart_every != 0) continue;
    const std::string snapshot = engine->save();
    engine = std::make_unique<Engine>(compilation.plan, options, record);
    EXPECT_TRUE(engine->load(snapshot));
  }
  if (builder.positions() > 0) engine->feed(builder.finish());
  engine->finish();
  return outcome_of(*engine, record);
}

}  // namespace varpulis::engine::testing
