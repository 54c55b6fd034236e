#include "apps/varpulis/run/program_run.h"

#include <filesystem>

#include <unistd.h>

#include "apps/varpulis/input/input_options.h"
#include "apps/varpulis/text/listing.h"
#include "apps/varpulis/text/statistics_table.h"
#include "sema/secret_places.h"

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

/// Whether some stream takes events of the input as they come, not under `.watermark`.
bool goes_by_arrival(const plan::Plan& plan) {
  return std::ranges::any_of(plan.stages,
                             [](const plan::Stage& stage) { return stage.depth == 0 && !stage.settings.event_time; });
}

std::string short_name(const ProgramText& program) { return std::filesystem::path(program.name).stem().string(); }

}  // namespace

Result<ProgramText> program_of(const Invocation& invocation) {
  if (invocation.has("expr")) return ProgramText{.name = "<expr>", .text = invocation.text("expr")};
  VARPULIS_TRY(std::string text, read_program(invocation.text("file")));
  return ProgramText{.name = invocation.text("file"), .text = std::move(text)};
}

ProgramRun::ProgramRun(const Invocation& invocation, ProgramText program, std::shared_ptr<const plan::Plan> plan,
                       std::string findings, Session& session, LiveScreen* screen)
    : invocation_(invocation),
      session_(session),
      screen_(screen),
      program_(std::move(program)),
      plan_(std::move(plan)),
      running_(plan_),
      findings_(std::move(findings)),
      has_sources_(!plan_->sources.empty() && invocation.positionals.empty()),
      clock_(session.interrupted),
      sink_clock_(session.interrupted, sink_grace) {}

int ProgramRun::go() {
  if (const Result<void> opened = open(); !opened) return fail(session_, opened.error());
  for (const std::string& note : deployment_->engine().notes())
    session_.error.write(fmt::format("warning: {}\n", note));
  const auto start = std::chrono::steady_clock::now();
  const Result<LoopResult> result = loop();
  return finish(result, std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count());
}

Result<void> ProgramRun::open() {
  if (is_live(invocation_) && session_.catch_question != nullptr) questioned_ = &session_.catch_question();
  if (has_sources_) {
    // Where a terminal is, the signal means that it was closed.
    const bool is_service = ::isatty(STDIN_FILENO) == 0 && !session_.out.is_terminal() && !session_.error.is_terminal();
    if (is_service && session_.catch_hangup != nullptr) hung_up_ = &session_.catch_hangup();
  }
  if (invocation_.has("metrics")) {
    VARPULIS_TRY(metrics_, MetricsServer::open(invocation_.text("metrics")));
    // Opening the rest may wait for somebody.
    metrics_->start({.program = short_name(program_), .taken = std::chrono::steady_clock::now()});
    tell(fmt::format("metrics are at {}", metrics_->url()));
  }
  const auto cleaned = [secrets = session_.secrets](std::string_view cause) { return secrets == nullptr ? std::string(cause) : secrets->hidden(cause); };
  if (keeps_bad_records(invocation_)) dead_letters_.emplace(dead_letter_path(invocation_), dead_letter_options(invocation_, cleaned));
  Output& told = output_style(invocation_, session_) == OutputStyle::json_lines ? session_.error : session_.out;
  host_ = {.show = [&told](std::string_view text) { told.write(text); },
           .tell = [this](std::string_view text) { tell(text); }};
  VARPULIS_TRY(state_, RunState::open(invocation_, program_, has_sources_, session_));
  receipts_ = state_->receipts(clock_, cleaned);
  VARPULIS_CHECK(finish_earlier_version());
  VARPULIS_CHECK(open_inputs());
  VARPULIS_CHECK(open_outputs());
  deploy();
  if (invocation_.has("watch")) watch_.emplace(files_of(program_, session_));
  if (metrics_) metrics_->give(numbers());
  return {};
}

Result<void> ProgramRun::open_inputs() {
  if (invocation_.has("record")) {
    if (!has_sources_) {
      return Error(ErrorCode::invalid_argument,
                   "--record keeps what connectors give, and the events are not from one; files and pipes can be kept "
                   "as they are");
    }
    VARPULIS_TRY(recording_, Recording::begin(invocation_.text("record"), program_, invocation_, session_));
    recording_->listen(*plan_);
  }
  codec::BadRecords* const bad_records = dead_letters_ ? &*dead_letters_ : nullptr;
  if (!has_sources_) {
    if (!plan_->sources.empty())
      session_.error.write("note: the events are those of the files; the connectors of .from are not asked\n");
    reads_ahead_ = can_read_ahead(invocation_, event_paths(invocation_)) && !invocation_.has("watch");
    const auto open = [this](codec::BadRecords* to) { return open_files(invocation_, *plan_, to, session_); };
    VARPULIS_TRY(reader_, open_input(open, bad_records, reads_ahead_));
    return {};
  }
  live::Intake::Options options{.input = {}};
  state_->set(options);
  options.receipts = receipts_.get();
  if (recording_) options.recording = &recording_->journal();
  VARPULIS_TRY(std::unique_ptr<live::Intake> intake,
               open_connectors(invocation_, *plan_, bad_records, std::move(options), clock_, session_));
  intake_ = intake.get();
  reader_ = std::move(intake);
  crashes_ = state_->watch(*intake_);
  return {};
}

Result<void> ProgramRun::open_outputs() {
  VARPULIS_TRY(connectors_, live::SinkPorts::open(*plan_, session_.catalog, host_, sink_clock_, live::Patience::of_ports, receipts_.get()));
  sink_.emplace(shown(*connectors_), *plan_, session_);
  outlets_.emplace(*sink_, &*connectors_, dead_letters_ ? &*dead_letters_ : nullptr, session_);
  return {};
}

ResultSink::Options ProgramRun::shown(live::SinkPorts& connectors) const {
  return {.style = output_style(invocation_, session_),
          .shows_origins = invocation_.has("provenance"),
          .drawings_max = drawings_max_of(invocation_),
          .has_readable_times = invocation_.text("times") == "text",
          .connectors = &connectors};
}

engine::OutputSink& ProgramRun::first_sink() {
  engine::OutputSink* first = &*sink_;
  if (invocation_.has("report")) {
    report_.emplace(invocation_.text("report"),
                    report::RunFacts{.command = "run",
                                     .title = invocation_.text("title"),
                                     .program_name = program_.name,
                                     .program_text = sema::without_secrets(program_.text, session_.catalog),
                                     .inputs = invocation_.positionals,
                                     .diagnostics = findings_},
                    *plan_, *first, true);
    first = &report_->sink();
  }
  if (invocation_.has("html")) first = &alerts_.emplace(invocation_.text("html"), *plan_, *first, nullptr).sink();
  if (metrics_) first = &meter_.emplace(*first);
  if (screen_ != nullptr) first = &last_result_.emplace(*first);
  return *first;
}

void ProgramRun::deploy() {
  engine::OutputSink& first = first_sink();
  engine::EngineOptions engine_options = engine_options_of(invocation_);
  engine_options.use_contexts = true;
  if (alerts_) engine_options.stage_observer = alerts_->observer();
  live::Deployment::Options options = deployment_options_of(invocation_, *plan_);
  options.answers_at_once = options.is_live = is_live(invocation_);
  if (reads_ahead_) leave_thread_to_reader(engine_options, options, *plan_);
  if (report_ || alerts_ || meter_) {
    options.before_epoch = [this](const data::Epoch& epoch) {
      if (report_) report_->look_at(epoch);
      if (alerts_) alerts_->look_at(epoch);
      if (meter_) meter_->look_at(epoch, running_->projection);
    };
  }
  if (meter_) options.after_checkpoint = [this](std::int64_t ns) { meter_->meter().add_checkpoint(ns); };
  deployment_.emplace(std::make_unique<engine::Engine>(plan_, engine_options, first),
                      live::Surroundings{.clock = &clock_, .outlets = &*outlets_, .checkpoints = state_->checkpoints()},
                      std::move(options));
}

Result<LoopResult> ProgramRun::loop() {
  LoopOptions options{.checkpoints = state_->checkpoints(),
                      .findings = is_live(invocation_) ? &findings_told_ : nullptr,
                      .between_steps = [this] { between_steps(); },
                      .draws_progress = screen_ != nullptr};
  if (recording_) {
    options.after_resume = [this] {
      if (const Result<void> kept = recording_->keep_start(*deployment_, *intake_); !kept) tell(kept.error().message());
    };
  }
  if (screen_ != nullptr) {
    options.line = &screen_->line();
    status_.emplace(*deployment_, intake_, *connectors_, *last_result_);
    if (is_live(invocation_)) options.status = [this] { return status_->text(); };
  }
  // The changed program may be the one that mends the address of a sink.
  connectors_->stop_waiting_when([this] { return has_change(); });
  Result<LoopResult> result = run_loop(*deployment_, *reader_, options, session_);
  connectors_->stop_waiting_when(nullptr);
  if (!result && intake_ != nullptr) result = state_->with_remedy(result.error(), *intake_);
  if (recording_ && result && result->finished) {
    if (const Result<void> noted = intake_->note_end(); !noted) tell(noted.error().message());
  }
  return result;
}

void ProgramRun::between_steps() {
  if (intake_ != nullptr) std::ranges::for_each(intake_->news(), [this](const std::string& news) { tell(news); });
  if (intake_ != nullptr) std::ranges::for_each(clock_news(), [this](const std::string& news) { tell(news); });
  if (meter_) meter_->end_step();
  if (metrics_ && metrics_->is_asked()) metrics_->give(numbers());
  if (questioned_ != nullptr && questioned_->exchange(false)) {
    const std::string live = live_statistics_text(live_statistics());
    session_.error.write(statistics_table(deployment_->engine().statistics()) + (live.empty() ? live : "\n" + live));
    session_.error.flush();
  }
  if (!has_change()) return;
  take_over_changes(is_change_asked_);
  is_change_asked_ = has_file_changed_ = false;
}

int ProgramRun::finish(const Result<LoopResult>& result, double seconds) {
  const whynot::Case again{
      .name = program_.name,
      .text = program_.text,
      .read_file = [](const std::string& imported) { return read_program(imported); },
      .open_events = [this](const plan::Plan& of) { return open_files(invocation_, of, nullptr, session_); },
      .catalog = session_.catalog};
  const bool runs_again = alerts_ && !watch_ && can_run_again(event_paths(invocation_), *plan_);
  return finish_run(
      {.invocation = invocation_,
       .deployment = *deployment_,
       .reader = *reader_,
       .findings = findings_told_,
       .sink = *sink_,
       .connectors = &*connectors_,
       .dead_letters = dead_letters_ ? &*dead_letters_ : nullptr,
       .report = report_ ? &*report_ : nullptr,
       .alerts = alerts_ ? &*alerts_ : nullptr,
       .again = runs_again ? &again : nullptr,
       .plan = *running_,
       .inputs = invocation_.positionals,
       .seconds = seconds,
       .title = program_.name,
       .could_be_sorted = invocation_.text("order") != "time" && goes_by_arrival(*running_),
       .live = intake_ == nullptr ? std::function<LiveStatistics()>() : [this] { return live_statistics(); }},
      result, session_);
}

void ProgramRun::tell(std::string_view text) {
  session_.error.write(fmt::format("note: {}\n", text));
  session_.error.flush();
}

LiveStatistics ProgramRun::live_statistics() {
  LiveStatistics statistics;
  if (intake_ != nullptr) statistics.input = intake_->statistics();
  statistics.sinks = connectors_->statistics();
  if (state_->journal() != nullptr) {
    statistics.journal = state_->journal()->statistics();
    if (statistics.journal->syncs > 0) statistics.sync_age = clock_.now() - statistics.journal->last_sync_at;
  }
  if (state_->checkpoints() != nullptr) statistics.checkpoint_age = newest_age(state_->checkpoints()->path());
  return statistics;
}

telemetry::ProgramNumbers ProgramRun::numbers() {
  telemetry::ProgramNumbers numbers{.program = short_name(program_),
                                    .engine = deployment_->engine().statistics(),
                                    .read = reader_->counts(),
                                    .live = live_statistics(),
                                    .connector_types = {},
                                    .measured = meter_->meter().measured(),
                                    .taken = std::chrono::steady_clock::now()};
  for (const sema::BoundSource& source : running_->sources) numbers.connector_types[source.connector] = source.type;
  for (const sema::BoundSink& sink : running_->sinks) numbers.connector_types[sink.connector] = sink.type;
  return numbers;
}

}  // namespace varpulis::app
