#pragma once
// A random partitionable program, its input, and the rows that one engine produces for it.
#include "data/text.h"
#include "engine/engine.h"
#include "engine/testing/random_programs.h"
#include "plan/task_split.h"
#include "sim/testing/plans.h"

namespace varpulis::sim::testing {

/// Records rows as the simulated sink does.
class SinkRows final : public engine::OutputSink {
 public:
  void output(const data::Rows&, std::size_t, std::size_t) override {}
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view, std::string_view) override {}
  void write(std::size_t, const data::Rows& written, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i)
      rows.push_back(data::display(data::Value::map(data::row_as_map(*written.batch, written.row(i)))));
  }

  std::vector<std::string> rows;
};

struct TaskWorkload {
  /// Has at least one row.
  explicit TaskWorkload(std::uint64_t seed) {
    engine::random_programs::Generator generator(static_cast<std::uint32_t>(seed));
    events = generator.events();
    for (engine::random_programs::Event& event : events) event.time_ms += 1'600'000'000'000;
    while (rows.empty()) {
      source = "connector O = other()\n";
      for (const char each : generator.program()) source += each == '\n' ? " .to(O)\n" : std::string(1, each);
      if (plan::check_task_split(*plans().of(source), {})) rows = rows_of_one_engine();
    }
    has_tasks = !plan::runs_in_merging_task_alone(*plans().of(source));
  }

  [[nodiscard]] std::vector<std::string> rows_of_one_engine() const {
    SinkRows sink;
    engine::Engine single(plans().of(source), {}, sink);
    data::EpochBuilder builder(single.projection());
    for (const engine::random_programs::Event& event : events) add_event(builder, event);
    single.feed(builder.finish());
    return std::move(sink.rows);
  }

  std::string source;
  std::vector<engine::random_programs::Event> events;
  std::vector<std::string> rows;
  bool has_tasks = false;  // false: the program runs in the merging task alone
};

}  // namespace varpulis::sim::testing
