#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/run/run_options.h"
#include "apps/varpulis/text/forecast_table.h"
#include "base/json_writer.h"
#include "engine/statistics_json.h"
#include "input/ordering.h"

namespace varpulis::app {
namespace {

std::string report_json(const engine::Statistics& statistics) {
  JsonList streams;
  for (const engine::StreamStatistics& stream : statistics.streams) {
    if (!stream.forecasts) continue;
    streams.add(JsonObject().set("name", stream.name).set_json("forecasts", engine::forecasts_json(*stream.forecasts)));
  }
  return JsonObject().set("events", statistics.events).set("streams", streams).text() + "\n";
}

Result<int> run(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const std::string text, read_program(invocation.text("program")));
  const auto plan = load({.name = invocation.text("program"), .text = text}, sema::Purpose::simulate, session);
  if (!plan) return exit_failed;
  codec::OrderingOptions ordering{.temporary_directory = session.temporary_directory()};
  ordering.note = [&](std::string_view note) { session.error.write(fmt::format("note: {}\n", note)); };
  codec::ReaderOptions input = reader_options(invocation, invocation.text("events"));
  use_declarations(input, *plan);
  VARPULIS_TRY(std::unique_ptr<codec::EventReader> reader, codec::open_ordered_reader(input, ordering));
  ResultSink sink({.style = OutputStyle::none}, *plan, session);
  live::Deployment deployment(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, sink), {}, {});
  const Result<LoopResult> result = run_loop(deployment, *reader, {}, session);
  InputFindings().tell(*reader, session);
  if (!result) return fail(session, result.error());
  const engine::Statistics statistics = deployment.engine().statistics();
  const auto forecasts = [](const engine::StreamStatistics& stream) { return stream.forecasts.has_value(); };
  if (std::ranges::none_of(statistics.streams, forecasts))
    return fail(session, "the program has no forecasts. Hint: add `.forecast(...)` to a pattern");
  session.out.write(invocation.has("json") ? report_json(statistics) : forecast_report(statistics));
  session.out.flush();
  return exit_fine;
}

}  // namespace

Command forecast_report_command() {
  std::vector<Option> options = {
      {.name = "program",
       .letter = 'p',
       .kind = ValueKind::file,
       .value_name = "FILE",
       .summary = "Program file",
       .required = true},
      {.name = "events",
       .letter = 'e',
       .kind = ValueKind::file,
       .summary = "Event file (.evt, JSON Lines or CSV), or - for standard input",
       .required = true},
      {.name = "json", .summary = "Print one JSON object"},
  };
  options.push_back(equal_times_option());
  for (Option& option : input_options()) {
    if (option.name != "dead-letter") options.push_back(std::move(option));
  }
  return {.name = "forecast-report",
          .summary = "Run a program over an event file and report the accuracy of its forecasts",
          .description =
              "For each stream with .forecast, reports the Brier score compared with always predicting the base rate, "
              "a reliability table (70 to "
              "80% of the forecasts between 70 and 80% should come true), and the coverage of the conformal intervals "
              "(target: 90%). All "
              "forecasts after the warm-up with a known outcome are included, regardless of `confidence`. No output is "
              "sent to connectors.",
          .examples = {{"evaluate forecasts on historical events",
                        "varpulis forecast-report -p rules.vpl -e history.jsonl"},
                       {"pipe the report to another tool",
                        "varpulis forecast-report -p rules.vpl -e history.jsonl --json | jq .streams"}},
          .options = std::move(options),
          .failure = "the program is invalid or has no forecasts, or a file cannot be read",
          .run = &run};
}

}  // namespace varpulis::app
