#include "apps/varpulis/server/trials/trial_kinds.h"
#include "base/json_writer.h"
#include "formats/core_formats.h"

namespace varpulis::app {
namespace {

std::string playground_diagnostics(const engine::Compilation& compilation) {
  JsonList list;
  for (const Diagnostic& each : compilation.diagnostics.all()) {
    const vpl::Position begin = compilation.sources.position(each.at.file, each.at.begin);
    const vpl::Position end = compilation.sources.position(each.at.file, each.at.end);
    const std::string_view severity = each.severity == Severity::error     ? "error"
                                      : each.severity == Severity::warning ? "warning"
                                                                           : "note";
    JsonObject one;
    one.set("severity", severity).set("message", each.message).set("code", each.code);
    one.set("start_line", begin.line).set("start_col", begin.column);
    one.set("end_line", end.line).set("end_col", end.column);
    if (!each.help.empty()) one.set("hint", each.help);
    list.add(one);
  }
  return list.text();
}

/// The number of events that the program took.
Result<std::uint64_t> run_in_playground(const Trial& trial, const std::shared_ptr<const plan::Plan>& plan,
                                        TrialResults& results) {
  constexpr std::uint64_t fuel = 1'000'000;  // instructions of one call of a user function
  VARPULIS_CHECK(check_triable(*plan));
  TrialBadRecords bad_records;
  codec::ReaderOptions input = trial.input(*plan, bad_records);
  input.format = &codec::evt_format();
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(input));
  engine::EngineOptions options;
  options.function_limits.fuel = fuel;
  engine::Engine engine(plan, options, results);
  if (const auto ran = run_through(engine, *plan, *reader); !ran) return ran.error();
  if (bad_records.listed.empty()) return engine.events();
  const auto& [line, cause] = bad_records.listed.front();
  return Error(
      ErrorCode::invalid_data,
      fmt::format(
          "invalid event at line {}: {}. Hint: write one event per line, such as `@5s Reading {{celsius: 31.5}}`", line,
          cause));
}

}  // namespace

Result<TrialAnswer> try_in_playground(const Trial& trial) {
  const engine::Compilation compilation = trial.compile(trial.source, sema::Purpose::simulate);
  JsonObject head;
  head.set("ok", compilation.plan != nullptr).set_json("diagnostics", playground_diagnostics(compilation));
  if (!compilation.plan || trial.body.json("events").empty()) return TrialAnswer{.head = head.text()};
  TrialResults results(UINT64_MAX);
  VARPULIS_TRY(const std::uint64_t events, run_in_playground(trial, compilation.plan, results));
  head.set("events_processed", events).set("truncated", results.is_cut);
  return TrialAnswer{.head = head.text(), .rest = std::move(results.lines)};
}

}  // namespace varpulis::app
