#include <chrono>
#include <thread>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/demo/climate_display.h"
#include "apps/varpulis/demo/demo_story.h"
#include "apps/varpulis/input/program_file.h"
#include "engine/engine.h"
#include "workloads/climate.h"
#include "workloads/event_epoch.h"

namespace varpulis::app {
namespace {

Result<int> run(const Invocation& invocation, Session& session) {
  if (invocation.has("program")) return print_result(session, std::string(workloads::climate_program()));
  if (invocation.has("write")) {
    const std::string folder = invocation.text("write");
    VARPULIS_CHECK(write_story(folder));
    session.out.write(fmt::format(
        "Wrote a sample rule and events to {}. Run the rule, then find out why the other room raised no alert:\n{}",
        folder, next_steps(folder)));
    return exit_fine;
  }
  const auto plan =
      load({.name = "<demo>", .text = std::string(workloads::climate_program())}, sema::Purpose::simulate, session);
  if (!plan) return exit_failed;

  workloads::ClimateSimulation building({.seed = static_cast<std::uint64_t>(invocation.integer("seed")),
                                         .anomaly_probability = invocation.has("anomalies") ? 0.3 : 0.1,
                                         .degradation_per_tick = invocation.has("degradation") ? 0.01 : 0.0001});
  ClimateDisplay display(session.out, session.out.is_terminal());
  engine::Engine engine(plan, {}, display);
  data::EpochBuilder builder(engine.projection());
  const auto ticks =
      static_cast<std::uint64_t>(invocation.duration_ns("duration") * workloads::climate_ticks_per_second / ns_per_s);
  const auto start = std::chrono::steady_clock::now();
  while (building.ticks() < ticks && !session.interrupted && session.out.is_open()) {
    const std::uint64_t tick = building.ticks();
    for (const workloads::GeneratedEvent& event : building.tick()) workloads::add_event(builder, event);
    engine.feed(builder.finish());
    display.tick(tick);
    if (invocation.has("fast")) continue;
    session.out.flush();
    std::this_thread::sleep_until(start +
                                  std::chrono::milliseconds(1000 * (tick + 1) / workloads::climate_ticks_per_second));
  }
  engine.finish();
  const engine::Statistics statistics = engine.statistics();
  display.close();
  VARPULIS_CHECK(show_story(session));
  session.out.write(
      fmt::format("\nTry next, in any directory:\n  {} demo --write try\n{}\n", program_name, next_steps("try")));
  session.out.write(fmt::format("Demo Complete! {} events, {} alerts in {:.1f} s of simulated time.\n",
                                statistics.events, display.alerts(),
                                static_cast<double>(building.ticks()) / workloads::climate_ticks_per_second));
  return exit_fine;
}

}  // namespace

Command demo_command() {
  return {
      .name = "demo",
      .summary = "Run a demo that detects anomalies in a simulated building",
      .description =
          "Simulates three zones, each with ten readings per second. A built-in program detects zones that are too hot "
          "or too cold, and an HVAC "
          "unit under strain. On a terminal, readings and alerts are charted live. Piped output has one line per "
          "second, plus a line when an "
          "alert starts or ends. The demo ends with a pattern that thresholds cannot detect and suggests next steps. "
          "No input data is required.",
      .examples = {{"run the demo for ten seconds", "varpulis demo"},
                   {"simulate more faults, at full speed", "varpulis demo --anomalies --degradation --fast"},
                   {"print the demo program", "varpulis demo --program"},
                   {"write a sample rule and events to experiment with", "varpulis demo --write try"}},
      .options = {duration_option("duration", "Duration of the simulation, such as 30s, 2m or a number of seconds")
                      .or_letter('d')
                      .or_default("10s"),
                  {.name = "anomalies", .summary = "Generate more anomalies"},
                  {.name = "degradation", .summary = "Simulate rapid wear of the HVAC unit"},
                  {.name = "seed",
                   .kind = ValueKind::integer,
                   .default_value = "1",
                   .summary = "Random seed for the simulation"},
                  {.name = "fast", .summary = "Run as fast as possible instead of in real time"},
                  {.name = "program", .summary = "Print the built-in program and exit"},
                  directory_option("write", "Write the demo's final rule and its events to this directory and exit")},
      .run = &run};
}

}  // namespace varpulis::app
