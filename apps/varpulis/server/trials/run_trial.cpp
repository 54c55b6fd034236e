#include "apps/options/absent_types.h"
#include "apps/varpulis/server/trials/preview_results.h"
#include "apps/varpulis/server/trials/trial_kinds.h"
#include "engine/loss_report.h"
#include "input/ordering.h"
#include "server/output_events.h"
#include "vpl/render_json.h"

namespace varpulis::app {
namespace {

struct TriedRun {
  PreviewResults results;
  TrialBadRecords bad_records = {};
  engine::Statistics statistics = {};
  std::vector<std::string> notes = {};
  std::vector<std::string> event_types = {};
};

Result<void> run_tried(const Trial& trial, const std::shared_ptr<const plan::Plan>& plan, TriedRun& run) {
  run.results.collector().use(plan);
  engine::Engine engine(plan, {}, run.results);
  run.statistics = engine.statistics();
  const codec::ReaderOptions input = trial.input(*plan, run.bad_records);
  if (input.text.value_or("").empty()) return {};
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_ordered_reader(input));
  const auto begin_epoch = [&run](const data::Epoch& epoch) { run.results.collector().begin_epoch(epoch); };
  VARPULIS_TRY(run.event_types, run_through(engine, *plan, *reader, begin_epoch));
  run.statistics = engine.statistics();
  for (const codec::Finding& finding : reader->findings()) run.notes.push_back(finding.text);
  for (const auto& more :
       {absent_types(engine.projection(), run.event_types), run.results.warnings, engine::loss_report(run.statistics)})
    run.notes.insert(run.notes.end(), more.begin(), more.end());
  return {};
}

JsonList tried_streams(const engine::Statistics& statistics) {
  JsonList streams;
  for (const engine::StreamStatistics& each : statistics.streams) {
    if (each.name.find('#') != std::string::npos) continue;  // a part of another one
    JsonObject stream;
    stream.set("name", each.name).set("rows_in", each.rows_in).set("rows_out", each.rows_out);
    streams.add(stream.set("results", each.outputs));
  }
  return streams;
}

JsonList tried_operators(const engine::Statistics& statistics) {
  JsonList operators;
  for (const engine::StreamStatistics& stream : statistics.streams) {
    for (const engine::OperatorStatistics& each : stream.operators) {
      JsonObject counts;
      counts.set("stream", stream.name).set("text", each.text);
      operators.add(counts.set("rows_in", each.rows_in).set("rows_out", each.rows_out));
    }
  }
  return operators;
}

}  // namespace

Result<TrialAnswer> try_run(const Trial& trial) {
  constexpr std::int64_t listed_default = 1'000, long_list = 10'000;
  constexpr std::size_t long_list_bytes_max = std::size_t{24} << 20U;
  VARPULIS_TRY(const std::optional<std::int64_t> limit, trial.body.number_if_given("limit"));
  const engine::Compilation compilation = trial.compile_to_run(true);
  const std::int64_t listed_max = limit.value_or(listed_default);
  TriedRun run{.results = PreviewResults(static_cast<std::uint64_t>(listed_max),
                                         listed_max > long_list ? long_list_bytes_max : TrialResults::bytes_max)};
  Result<void> done = compilation.plan ? check_triable(*compilation.plan) : Result<void>();
  if (done && compilation.plan) done = run_tried(trial, compilation.plan, run);

  std::string results;
  server::append_output_events(results, run.results.lines, run.results.type_members);
  JsonObject answer;
  answer.set("ok", compilation.plan != nullptr && done.ok());
  answer.set_json("diagnostics", vpl::render_json(compilation.diagnostics, compilation.sources));
  if (!done) answer.set("error", done.error().message());
  answer.set("events", run.statistics.events)
      .set_json("results", results)
      .set("result_count", run.results.result_count)
      .set("alerts", run.results.alerts)
      .set("alert_count", run.results.alert_count)
      .set("stored_alerts", run.results.store().listed)
      .set("stored_alert_count", run.results.store().count)
      .set("streams", tried_streams(run.statistics))
      .set("operators", tried_operators(run.statistics))
      .set("event_types", JsonList::of(run.event_types))
      .set("bad_records", run.bad_records.json())
      .set("bad_record_count", run.bad_records.count)
      .set("notes", JsonList::of(run.notes))
      .set("truncated", run.results.is_cut);
  return TrialAnswer{.rest = answer.text()};
}

}  // namespace varpulis::app
