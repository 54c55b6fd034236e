#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/replay/replay_control.h"
#include "apps/varpulis/run/console_outlets.h"
#include "apps/varpulis/run/run_options.h"
#include "apps/varpulis/run/trace_printer.h"
#include "base/time.h"
#include "formats/json/json_writer.h"
#include "library/run_clock.h"
#include "replay/incident.h"

namespace varpulis::app {
namespace {

/// The recorded events as JSON Lines, for other commands.
Result<int> print_events(codec::EventReader& intake, Session& session) {
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  const std::unique_ptr<codec::OutputWriter> writer = codec::make_json_lines_writer();
  std::string lines;
  for (bool more = true; more && !session.interrupted && session.out.is_open();) {
    VARPULIS_TRY(more, intake.read(builder, 1));
    for (const data::Rows& rows : builder.finish().types) {
      if (!rows.empty()) writer->write(rows, 0, rows.size(), lines);
    }
    session.out.write(std::exchange(lines, {}));
  }
  return exit_fine;
}

/// A time that an option names; none where it is not given. False: it is no time, which was told.
bool read_time(const Invocation& invocation, std::string_view option, std::optional<std::int64_t>& to, Session& session) {
  if (!invocation.has(option)) return true;
  const std::optional<EventTime> time = parse_time(invocation.text(option));
  if (time) to = time->ns;
  else
    session.error.write(fmt::format("Error: --{} must be a timestamp such as 2026-03-02T09:00:00Z, got {}\n", option,
                                    invocation.text(option)));
  return time.has_value();
}

Result<int> export_to_file(replay::Recording& recording, replay::IncidentOptions options, const Invocation& invocation,
                           Session& session) {
  options.masked = invocation.items("mask");
  std::erase(options.masked, "");
  RunClock clock(session.interrupted);
  const replay::ExportContext context{
      .catalog = session.catalog,
      .clock = clock,
      .interrupted = session.interrupted,
      .scratch = session.temporary_directory(),
      .settings = recorded_settings(invocation),
      .input = reader_options(invocation, ""),
      .compile = [&](const ProgramText& program) { return load(program, sema::Purpose::simulate, session); },
      .instance_options = [&](const plan::Plan& plan) { return instance_options_of(invocation, plan); },
      .tell = teller_of(session)};
  VARPULIS_TRY(const std::uint64_t messages, export_incident(recording, options, context));
  session.error.write(
      fmt::format("{0}: exported {1} messages, the program and its initial state; replay with `varpulis replay {0}`\n",
                  options.path, grouped(messages)));
  return exit_fine;
}

/// What does not go together.
std::string_view misuse(const Invocation& invocation) {
  const bool exports = invocation.has("export"), until_match = invocation.text("until") == "match";
  if (!exports && (invocation.has("from") || invocation.has("mask")))
    return "--from and --mask cannot be used without --export. Hint: add "
           "--export FILE";
  if (exports && (invocation.has("events") || invocation.has("step") || until_match))
    return "--export cannot be used with --events, --step or "
           "--until match. Hint: select what to export with --from, --until TIME and --mask";
  if (invocation.has("events") && (invocation.has("step") || until_match))
    return "--events cannot be used with --step or --until match, because "
           "--events does not run the program";
  if (invocation.has("step") && until_match)
    return "--step and --until match cannot be used together. Hint: use --step, then enter `m` to "
           "continue to the next result";
  const bool is_whole_run = !exports && !invocation.has("events") && !invocation.has("step") && !until_match;
  if (invocation.has("html") && !is_whole_run)
    return "--html requires a complete run and cannot be used with --export, --events, --step or "
           "--until match";
  if (invocation.has("report") && !is_whole_run)
    return "--report requires a complete run and cannot be used with --export, --events, --step or "
           "--until match";
  return title_misuse(invocation);
}

Result<int> run_replay(const Invocation& given, Session& session) {
  Invocation invocation = given;
  if (const std::string_view wrong = misuse(given); !wrong.empty()) return usage_error(session, wrong);
  const bool steps = invocation.has("step"), until_match = invocation.text("until") == "match";
  std::optional<std::int64_t> from, until;
  if (!read_time(invocation, "from", from, session) || (!until_match && !read_time(invocation, "until", until, session))) return exit_usage;
  VARPULIS_TRY(const auto recording, load_recording(given.positionals.front(), invocation, session));
  if (invocation.has("export"))
    return export_to_file(*recording, {.path = given.text("export"), .from = from, .until = until}, invocation,
                          session);
  const ProgramText& program = recording->program();
  std::string diagnostics;
  const auto plan = load(program, sema::Purpose::simulate, session, &diagnostics, wants_matches(invocation) || steps || until_match);
  if (!plan) return exit_failed;
  VARPULIS_CHECK(check_drawings(invocation, *plan, session));
  RunClock clock(session.interrupted);
  const auto open_intake = [&](const plan::Plan& of) {
    codec::ReaderOptions input = reader_options(invocation, "");
    use_declarations(input, of);
    return recording->read(of, session.catalog, clock, {.input = input, .until = until});
  };
  if (invocation.has("events")) {
    VARPULIS_TRY(const auto intake, open_intake(*plan));
    return print_events(*intake, session);
  }

  TracePrinter trace(session.out, std::nullopt);
  const std::string style = invocation.text("output");
  ResultSink::Options shown{.style = steps ? OutputStyle::none : style == "timeline" ? OutputStyle::timeline : style == "text" ? OutputStyle::readable : OutputStyle::json_lines,
                            .shows_origins = invocation.has("provenance"),
                            .drawings_max = drawings_max_of(invocation)};
  if (steps) shown.before_output = [&](const data::Rows& rows, std::size_t begin, std::size_t count) { trace.emitted(rows, begin, count); };
  ResultSink sink(shown, *plan, session);
  ResultWatch results(sink, steps ? session.out : session.error);
  ConsoleOutlets console(sink, session);
  live::Instance::Options options = instance_options_of(invocation, *plan);
  options.intake = {.input = reader_options(invocation, ""), .is_replay = true, .until = until};
  RunPages pages(invocation,
                 {.command = "replay", .program = program, .findings = diagnostics, .inputs = invocation.positionals},
                 *plan, sink, options, session);
  if (steps || until_match) options.steps.epoch_size = engine::EpochSize::fixed(1);
  if (steps) {
    options.steps.reads_everything = true;
    options.engine.stage_observer = &trace;
    options.steps.before_epoch = [&](const data::Epoch& epoch) {
      if (epoch.ticks == 0) trace.event(epoch);
      else session.out.write(fmt::format("CLOCK {}, input idle\n", format_time(EventTime{epoch.clock[0]})));
    };
  }
  const live::Instance::Surroundings surroundings{.results = steps || until_match ? results : pages.sink(),
                                                  .catalog = &session.catalog,
                                                  .clock = &clock,
                                                  .console = &console,
                                                  .checkpoints = &recording->start(),
                                                  .journal = &recording->events(),
                                                  .tell = teller_of(session)};
  VARPULIS_TRY(const auto replayed, live::Instance::open(plan, surroundings, std::move(options)));
  live::Instance& instance = *replayed;
  StepQuestions questions(session);
  AskingReader reader(instance.input(),
                      [&] { return steps ? questions.goes_on(results.take()) : !until_match || !results.take(); });
  const auto start = std::chrono::steady_clock::now();
  const Result<LoopResult> result =
      run_loop(instance.deployment(), reader,
               {.stays_open = [&] { return reader.has_stopped() || !instance.intake()->has_seen_end(); }}, session);
  if (until_match && result) {
    session.error.write(reader.has_stopped() ? fmt::format("note: stopped at {}, the first event with a result\n",
                                                           format_time(instance.engine().clock()))
                                             : std::string("note: the recording produced no results\n"));
  }
  InputFindings findings;
  const whynot::Case again = case_of(recording->program_without_state(), open_intake, session);
  return finish_run({.invocation = invocation,
                     .instance = instance,
                     .findings = findings,
                     .sink = sink,
                     .pages = pages,
                     .again = pages.alerts() != nullptr ? &again : nullptr,
                     .inputs = invocation.positionals,
                     .seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count(),
                     .title = program.name},
                    result, session);
}

}  // namespace

Command replay_command() {
  std::vector<Option> options = {
      text_option("until", "TIME|match",
                  "Stop before the first message received after TIME. With match, stop at the first event that "
                  "produces a result and draw the "
                  "match"),
      {.name = "step",
       .summary = "Step through the events and show the effects of each. Commands on standard input: Enter (next "
                  "event), a number (that many "
                  "events), m (next result), q (quit)"},
      file_option("export",
                  "Export the recording to an archive that others can run with `varpulis replay incident.tar.gz`. The "
                  "program's secrets are not "
                  "included"),
      text_option("from", "TIME",
                  "Start time for --export. Earlier messages are replaced by the pipeline's state at that time"),
      {.name = "mask",
       .kind = ValueKind::text,
       .value_name = "FIELDS",
       .summary = "Fields to pseudonymize with --export, such as user,card. Equal values get the same pseudonym",
       .repeated = true},
      {.name = "events",
       .summary =
           "Print the recorded events as JSON Lines, for simulate and other commands, without running the program"},
      {.name = "output",
       .letter = 'o',
       .kind = ValueKind::choice,
       .value_name = "STYLE",
       .default_value = "json",
       .summary = "Output style: JSON Lines, human-readable text with one line per row, or match timelines",
       .choices = {"json", "text", "timeline"}},
  };
  std::vector<Option> all = with_run_options(std::move(options));
  std::erase_if(all, [](const Option& option) { return option.name == "credentials"; });  // nothing is opened
  return {.name = "replay",
          .summary = "Replay a recorded pipeline and reproduce its results",
          .description =
              "`run --record DIR` records the program, its initial state and all input from its connectors. A replay "
              "needs no connectors, so it "
              "can run on another host and produces the same output. Nothing is sent to external systems.",
          .examples = {{"show each match with its events", "varpulis replay recording -o timeline"},
                       {"export ten minutes with pseudonymized fields",
                        "varpulis replay recording --export incident.tar.gz --from 2026-03-02T09:00:00Z --until "
                        "2026-03-02T09:10:00Z --mask user,card"},
                       {"find out why a rule did not match", "varpulis whynot recording --rule Guessed"}},
          .positionals = {{.name = "RECORDING",
                           .summary = "Recording directory, or an archive written by --export",
                           .required = true}},
          .options = std::move(all),
          .failure = "the recording is missing or corrupt",
          .run = &run_replay};
}

}  // namespace varpulis::app
