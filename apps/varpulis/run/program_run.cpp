#include "apps/varpulis/run/program_run.h"

#include <filesystem>

#include "apps/options/input_options.h"
#include "apps/options/thread_options.h"
#include "apps/varpulis/input/history_files.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/table_output.h"
#include "apps/varpulis/text/statistics_table.h"
#include "live/backfill.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t sink_grace = 5 * ns_per_s;  // for connectors to take the last rows after Ctrl-C

OutputStyle output_style(const Invocation& invocation, const Session& session) {
  if (invocation.has("quiet")) return OutputStyle::none;
  const std::string style = invocation.text("output");
  if (invocation.has("json") || style == "json") return OutputStyle::json_lines;
  if (style == "text") return OutputStyle::readable;
  if (style == "table") return OutputStyle::table;
  if (style == "timeline") return OutputStyle::timeline;
  if (style == "listing") return OutputStyle::listing_lines;
  return session.out.is_terminal() ? OutputStyle::readable : OutputStyle::json_lines;
}

std::string short_name(const ProgramText& program) { return std::filesystem::path(program.name).stem().string(); }

}  // namespace

Result<ProgramText> program_of(const Invocation& invocation, Session& session) {
  Result<ProgramText> program = invocation.has("expr") ? ProgramText{.name = "<expr>", .text = invocation.text("expr")}
                                                       : read_rules(invocation.text("file"), invocation, session);
  // Also with a state directory: the end of the files closes all windows.
  if (program) program->input_ends = !is_live(invocation);
  return program;
}

ProgramRun::ProgramRun(const Invocation& invocation, ProgramText program, std::shared_ptr<const plan::Plan> plan,
                       std::string findings, Session& session, LiveScreen* screen)
    : invocation_(invocation),
      session_(session),
      screen_(screen),
      program_(std::move(program)),
      plan_(std::move(plan)),
      findings_(std::move(findings)),
      has_sources_(!plan_->sources.empty() && invocation.positionals.empty()),
      clock_(session.interrupted, sink_grace) {}

int ProgramRun::go() {
  if (const Result<void> opened = open(); !opened) return fail(session_, opened.error());
  for (const std::string& note : instance_->engine().notes()) session_.error.write(fmt::format("warning: {}\n", note));
  const auto start = std::chrono::steady_clock::now();
  const Result<LoopResult> result = loop();
  return finish(result, std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count());
}

Result<void> ProgramRun::open() {
  ResultSink::Options sink_options = shown();
  VARPULIS_TRY(sink_options.table, TableOutput::open(invocation_));
  if (is_live(invocation_) && session_.catch_question != nullptr) questioned_ = &session_.catch_question();
  if (has_sources_) hung_up_ = watch_reload_requests(session_);
  if (invocation_.has("metrics")) {
    VARPULIS_TRY(metrics_, MetricsServer::open(invocation_.text("metrics")));
    // Opening the rest may wait for input or a connector.
    metrics_->start({.program = short_name(program_), .taken = std::chrono::steady_clock::now()});
    tell(fmt::format("metrics are at {}", metrics_->url()));
  }
  if (keeps_bad_records(invocation_))
    dead_letters_.emplace(dead_letter_path(invocation_), dead_letter_options(invocation_));
  VARPULIS_TRY(state_, open_state(invocation_, program_, has_sources_, clock_, session_));
  VARPULIS_CHECK(begin_version());
  sink_.emplace(sink_options, *plan_, session_);
  console_.emplace(*sink_, session_);
  live::Instance::Options options = instance_options(*plan_, *sink_);
  engine::OutputSink& results = add_observers(options);
  VARPULIS_CHECK(open_input_into(options));
  VARPULIS_TRY(instance_, open_instance(plan_, results, *console_, std::move(options)));
  watch_crashes();
  if (invocation_.has("watch")) watch_.emplace(watched_files(program_, invocation_, session_));
  if (metrics_) metrics_->give(numbers());
  return {};
}

Result<void> ProgramRun::open_input_into(live::Instance::Options& options) {
  if (invocation_.has("record")) {
    if (!has_sources_) {
      return Error(ErrorCode::invalid_argument,
                   "--record requires input from a .from connector. Hint: omit --record; to repeat a run over a file "
                   "or pipe, save a copy of the "
                   "input");
    }
    VARPULIS_TRY(const live::ProgramFiles files, version_of(program_, session_));
    VARPULIS_TRY(recording_, replay::Recording::begin(invocation_.text("record"), files, session_.catalog,
                                                      recorded_settings(invocation_), teller_of(session_)));
    recording_->listen(*plan_);
    options.intake->recording = &recording_->events();
  }
  if (invocation_.has("backfill")) {
    const auto history = [this](EventTime not_after) {
      return open_history(invocation_, *plan_, dead_letters_ ? &*dead_letters_ : nullptr, session_, not_after);
    };
    options.backfill =
        std::make_shared<live::Backfill>(live::Backfill::Files{.open = history,
                                                               .sends_alerts = invocation_.has("backfill-alerts"),
                                                               .has_intake = has_sources_,
                                                               .not_after = EventTime{clock_.date() + ns_per_day}});
  }
  if (has_sources_) return {};
  if (!plan_->sources.empty())
    session_.error.write("note: reading events from the specified files; the .from connectors are not opened\n");
  std::shared_ptr<const codec::ParallelReading> parallel;
  // A program that takes over may read other fields than those that were decoded ahead.
  if (!invocation_.has("watch") && !options.backfill) {
    parallel = parallel_reading(invocation_, plan_);
    sink_->use_pool(parallel->pool);
  }
  VARPULIS_TRY(options.reader,
               open_files(invocation_, *plan_, dead_letters_ ? &*dead_letters_ : nullptr, session_, parallel));
  return {};
}

ResultSink::Options ProgramRun::shown() const {
  return {.style = output_style(invocation_, session_),
          .shows_origins = invocation_.has("provenance"),
          .drawings_max = drawings_max_of(invocation_),
          .has_readable_times = invocation_.text("times") == "text",
          .has_connectors = true};
}

live::Instance::Options ProgramRun::instance_options(const plan::Plan& plan, ResultSink& sink) const {
  live::Instance::Options options = instance_options_of(invocation_, plan);
  options.engine.use_contexts = true;
  options.steps.answers_at_once = options.steps.is_live = is_live(invocation_);
  if (has_sources_) options.intake = intake_options_of(invocation_);
  options.opens_sinks = true;
  if (invocation_.has("provenance")) options.rows_for_sinks = std::bind_front(&ResultSink::with_origins, &sink);
  return options;
}

Result<std::unique_ptr<live::Instance>> ProgramRun::open_instance(std::shared_ptr<const plan::Plan> plan,
                                                                  engine::OutputSink& results, ConsoleOutlets& console,
                                                                  live::Instance::Options options) {
  Output& shown_on = output_style(invocation_, session_) == OutputStyle::json_lines ? session_.error : session_.out;
  live::Instance::Surroundings surroundings{.results = results,
                                            .catalog = &session_.catalog,
                                            .clock = &clock_,
                                            .console = &console,
                                            .dead_letters = dead_letters_ ? &*dead_letters_ : nullptr,
                                            .tell = teller_of(session_),
                                            .show = [&shown_on](std::string_view text) { shown_on.write(text); }};
  if (state_) state_->set(surroundings, options);
  return live::Instance::open(std::move(plan), std::move(surroundings), std::move(options));
}

engine::OutputSink& ProgramRun::add_observers(live::Instance::Options& options) {
  if (metrics_) {
    options.steps.before_epoch = [this](const data::Epoch& epoch) {
      meter_->look_at(epoch, instance_->plan()->projection);
    };
    options.steps.after_checkpoint = [this](std::int64_t ns) { meter_->meter().add_checkpoint(ns); };
  }
  const RunPages::About about{.command = "run",
                              .program = program_,
                              .findings = findings_,
                              .inputs = invocation_.positionals,
                              .tells_clock = true};
  engine::OutputSink* first = &pages_.emplace(invocation_, about, *plan_, *sink_, options, session_).sink();
  if (metrics_) first = &meter_.emplace(*first);
  if (screen_ != nullptr) first = &last_result_.emplace(*first);
  return *first;
}

void ProgramRun::watch_crashes() {
  if (std::optional<live::CrashNote> note = state_ ? state_->crash_note(*instance_) : std::nullopt)
    crashes_.emplace(std::move(*note));
}

Result<LoopResult> ProgramRun::loop() {
  LoopOptions options{.checkpoints = state_ ? &state_->checkpoints() : nullptr,
                      .findings = is_live(invocation_) ? &findings_told_ : nullptr,
                      .between_steps = [this] { return between_steps(); },
                      .draws_progress = screen_ != nullptr};
  if (recording_) {
    options.after_resume = [this] {
      if (const Result<void> kept = recording_->keep_start(*instance_); !kept) tell(kept.error().message());
    };
  }
  if (screen_ != nullptr) {
    options.line = &screen_->line();
    status_.emplace(*instance_, *last_result_);
    const auto status = [this, start = std::chrono::steady_clock::now()] {
      if (!instance_->backfill().is_active()) return status_->text();
      const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
      return "backfill " +
             progress_text(instance_->deployment().events(), elapsed.count(), instance_->input().progress());
    };
    if (is_live(invocation_)) options.status = status;
  }
  Result<LoopResult> result = run_loop(instance_->deployment(), instance_->input(), options, session_);
  if (!result && state_ && has_sources_) result = state_->with_remedy(result.error(), *instance_->intake());
  if (recording_ && result && result->finished) {
    if (const Result<void> noted = instance_->intake()->note_end(); !noted) tell(noted.error().message());
  }
  return result;
}

Result<void> ProgramRun::between_steps() {
  // The history has just ended. After this checkpoint, recovery does not need its files.
  if (instance_->backfill().is_history() && !instance_->backfill().is_active()) VARPULIS_CHECK(instance_->save());
  if (has_sources_) std::ranges::for_each(clock_news(), [this](const std::string& news) { tell(news); });
  if (meter_) meter_->end_step();
  if (metrics_ && metrics_->is_asked()) metrics_->give(numbers());
  if (questioned_ != nullptr && questioned_->exchange(false)) {
    const std::string live = live_statistics_text(live_statistics());
    session_.error.write(statistics_table(instance_->engine().statistics()) + (live.empty() ? live : "\n" + live));
    session_.error.flush();
  }
  VARPULIS_CHECK(take_over_changes());
  // The next step may wait for input indefinitely.
  if (is_live(invocation_)) session_.error.flush();
  return {};
}

int ProgramRun::finish(const Result<LoopResult>& result, double seconds) {
  const auto reopen = [this](const plan::Plan& of) { return open_files(invocation_, of, nullptr, session_); };
  const whynot::Case again = case_of({.name = program_.name, .text = program_.text}, reopen, session_);
  const bool runs_again = pages_->alerts() != nullptr && !watch_ && can_run_again(event_paths(invocation_), *plan_);
  return finish_run({.invocation = invocation_,
                     .instance = *instance_,
                     .findings = findings_told_,
                     .sink = *sink_,
                     .pages = *pages_,
                     .dead_letters = dead_letters_ ? &*dead_letters_ : nullptr,
                     .again = runs_again ? &again : nullptr,
                     .inputs = invocation_.positionals,
                     .seconds = seconds,
                     .title = program_.name,
                     .could_be_sorted = !sorts_input(invocation_, *plan_) && goes_by_arrival(*instance_->plan()),
                     .live = !has_sources_ ? std::function<LiveStatistics()>() : [this] { return live_statistics(); }},
                    result, session_);
}

void ProgramRun::tell(std::string_view text) { teller_of(session_)(Severity::note, text); }

LiveStatistics ProgramRun::live_statistics() {
  LiveStatistics statistics;
  if (has_sources_) statistics.input = instance_->intake()->statistics();
  statistics.sinks = instance_->sink_statistics();
  statistics.quality = instance_->source_quality();
  if (!state_) return statistics;
  if (state_->journal() != nullptr) {
    statistics.journal = state_->journal()->statistics();
    if (statistics.journal->syncs > 0) statistics.sync_age = clock_.now() - statistics.journal->last_sync_at;
  }
  statistics.checkpoint_age = newest_age(state_->checkpoints().path());
  return statistics;
}

telemetry::ProgramNumbers ProgramRun::numbers() {
  telemetry::ProgramNumbers numbers{.program = short_name(program_),
                                    .engine = instance_->engine().statistics(),
                                    .read = instance_->input().counts(),
                                    .live = live_statistics(),
                                    .connector_types = {},
                                    .measured = meter_->meter().measured(),
                                    .taken = std::chrono::steady_clock::now()};
  for (const sema::BoundSource& source : instance_->plan()->sources)
    numbers.connector_types[source.connector] = source.type;
  for (const sema::BoundSink& sink : instance_->plan()->sinks) numbers.connector_types[sink.connector] = sink.type;
  return numbers;
}

}  // namespace varpulis::app
