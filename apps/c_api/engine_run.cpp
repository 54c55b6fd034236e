#include "apps/c_api/engine_run.h"

#include "apps/options/absent_types.h"
#include "apps/options/engine_options.h"
#include "apps/options/program_changes.h"
#include "apps/options/thread_options.h"
#include "base/split.h"
#include "engine/loss_report.h"

namespace varpulis::c_api {
namespace {

engine::EngineOptions with_late_observer(engine::EngineOptions options, live::LateEvents& observer) {
  options.late_observer = &observer;
  return options;
}

}  // namespace

EngineRun::EngineRun(CompiledProgram program, const app::Invocation& options)
    : program_(std::move(program)),
      deployment_(std::make_unique<engine::Engine>(
                      program_.plan, with_late_observer(app::engine_options_of(options), late_events_), sink_),
                  {},
                  {.epoch_size = app::epoch_size_of(options, program_.plan->stages.size(),
                                                    engine::epoch_events_max(*program_.plan)),
                   .before_epoch = [this](const data::Epoch& epoch) { observe_order(epoch); }}),
      limits_state_(options.has("max-state-memory")),
      options_(options) {
  for (const std::string& note : deployment_.engine().notes()) sink_.warning({}, note);
  if (!program_.plan->sources.empty()) sink_.note("the .from connectors are not opened");
}

Result<void> EngineRun::load(std::string_view state) {
  if (const Result<void> loaded = deployment_.load(state); !loaded)
    return Error(ErrorCode::invalid_data, fmt::format("cannot load the state: {}", loaded.error().message()));
  if (const std::string changes = app::changes_text(deployment_.resumed().changes, false); !changes.empty())
    sink_.warning({}, fmt::format("the program has changed since the state was saved:\n{}", changes));
  return {};
}

Result<void> EngineRun::feed(std::span<const varpulis_input> inputs, const app::Invocation& options) {
  Result<void> result;
  if (!inputs.empty()) {
    const bool is_whole = options.has("complete") && deployment_.engine().next_position() == 0;
    // Evictions depend on the memory that rows occupy.
    const bool may_skip = is_whole && !limits_state_;
    // The threads end with the call, so that the host can fork.
    const bool has_files = std::ranges::all_of(inputs, [](const auto& each) { return !each.stream && !each.data; });
    const auto parallel = has_files ? app::parallel_reading(options_, program_.plan) : nullptr;
    const bool sorts = options.has("order") ? options.text("order") == "time" : program_.plan->sql.needs_time_order;
    VARPULIS_TRY(const auto reader, open_inputs(inputs, *program_.plan, {.sorts = sorts, .is_whole = is_whole},
                                                input_types_, may_skip ? &skipped_ : nullptr, parallel));
    begins_input_ = true;
    result = read_all(*reader);
    deployment_.drain();
    report_input(*reader);
    report_late_events();
  }
  if (options.has("complete")) finish();
  return result;
}

void EngineRun::report_late_events() {
  const auto origin = [&engine = deployment_.engine()](std::uint64_t position) {
    const bool has_ticks = engine.events() != engine.next_position();
    return has_ticks ? std::string() : fmt::format("event {} of the input", position + 1);
  };
  for (const std::string& text : late_events_.take_notes(origin)) sink_.warning({}, text);
}

Result<void> EngineRun::read_all(codec::EventReader& reader) {
  using Step = live::Deployment::Step;
  for (Step step = Step::went_on; step == Step::went_on;) {
    if (should_stop && should_stop())
      return Error(ErrorCode::cancelled, fmt::format("interrupted after {} events", deployment_.events()));
    VARPULIS_CHECK(sink_.tables.check_limits());
    VARPULIS_TRY(step, deployment_.step(reader));
  }
  return {};
}

/// A reader counts only the steps back within its own input.
void EngineRun::observe_order(const data::Epoch& epoch) {
  if (epoch.ticks > 0) return;
  const data::Rows& first = epoch.types[epoch.type_of_position[0]];
  const data::Rows& last = epoch.types[epoch.type_of_position.back()];
  if (std::exchange(begins_input_, false) && !first.empty() && last_time_ && first.time(0) < *last_time_)
    ++read_counts_.times_back;
  if (!last.empty()) last_time_ = last.time(last.size() - 1);
}

void EngineRun::report_input(const codec::EventReader& reader) {
  read_counts_ += reader.counts();
  const std::size_t reported = findings_.size();
  codec::add_findings(findings_, reader.findings());
  for (const codec::Finding& finding : std::span(findings_).subspan(reported)) {
    if (finding.severity == Severity::note) sink_.note(finding.text);
    else sink_.warning({}, finding.text);
  }
}

Result<void> EngineRun::advance_time(EventTime time) {
  if (time == EventTime::max())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the time {} is out of range. Hint: to end the input, call finish", time.ns));
  // As in a live run, the clock starts with the first event.
  if (deployment_.builder().next_position() > 0) deployment_.builder().tick(time);
  deployment_.feed();
  deployment_.drain();
  return {};
}

void EngineRun::finish() {
  const engine::Engine& engine = deployment_.engine();
  // A restored engine does not know the types of its earlier events.
  if (engine.events() == deployment_.events()) {
    for (const std::string& text : app::absent_types(engine.projection(), deployment_.types_occurred()))
      sink_.warning({}, text);
  }
  deployment_.finish();
  report_late_events();
}

Outputs EngineRun::take_outputs() {
  return {.collected = std::exchange(sink_.tables, {}).finish(),
          .drawings = std::exchange(sink_.drawings, {}),
          .declared = program_.outputs,
          .input_types = input_types_};
}

app::RunSummary EngineRun::totals_of(const engine::Statistics& statistics) const {
  app::RunSummary totals{.events = statistics.events,
                         .outputs = statistics.outputs,
                         .read = read_counts_,
                         .could_be_sorted = app::goes_by_arrival(*program_.plan),
                         .losses = engine::loss_report(statistics)};
  for (const auto& [sink, rows] : sink_.unsent)
    totals.losses.push_back(fmt::format("{} rows for the connector {} were not sent: an embedded engine opens no sinks",
                                        rows, program_.plan->sinks[sink].connector));
  return totals;
}

std::string EngineRun::summary() const {
  engine::Statistics statistics = deployment_.engine().statistics();
  skipped_.add_to(statistics);
  const app::RunSummary totals = totals_of(statistics);
  JsonObject object;
  object.set_json("counters", app::summary_json(totals, statistics)).set("text", app::summary_text(totals));
  // Nearly every pattern has these counts, and they indicate no problem.
  for (engine::StreamStatistics& stream : statistics.streams) {
    for (const catalog::Counter usual : {catalog::Counter::left_open, catalog::Counter::timed_out})
      stream.counters.at(static_cast<std::size_t>(usual)) = 0;
  }
  const std::string text = app::summary_text(totals_of(statistics));
  JsonList warnings;
  for (const std::string_view line : split_at(std::string_view(text).substr(text.find('\n')), '\n')) {
    if (!line.empty()) warnings.add(line.substr(line.find_first_not_of(' ')));
  }
  return object.set("warnings", warnings).text();
}

}  // namespace varpulis::c_api
