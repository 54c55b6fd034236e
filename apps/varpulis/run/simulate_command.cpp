#include <filesystem>
#include <thread>

#include "apps/options/input_options.h"
#include "apps/options/thread_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/run/console_outlets.h"
#include "apps/varpulis/run/run_options.h"
#include "apps/varpulis/run/table_output.h"
#include "apps/varpulis/run/trace_printer.h"
#include "apps/varpulis/text/listing.h"
#include "input/ordering.h"
#include "library/run_clock.h"
#include "os/file_system.h"

namespace varpulis::app {
namespace {

std::string mode_name(const Invocation& invocation) {
  if (invocation.has("timed")) return "timed (real-time replay)";
  return invocation.has("streaming") ? "streaming" : "preload";
}

/// Several of the original's ways to say how fast. Pacing is the only one with an effect; results are the same in all
/// of them.
std::optional<std::string> contradiction(const Invocation& invocation) {
  for (const std::string_view other : {"immediate", "preload", "streaming"}) {
    if (invocation.gave("timed") && invocation.gave(other))
      return fmt::format("--timed and --{} cannot be used together", other);
  }
  if (invocation.gave("json") && invocation.gave("output") && invocation.text("output") != "json")
    return "--json and --output cannot be used together";
  if (invocation.gave("json") && (invocation.gave("verbose") || invocation.gave("quiet")))
    return "--json cannot be used with --verbose or --quiet";
  if (invocation.gave("trace") && invocation.gave("checkpoint-dir"))
    return "--trace and --checkpoint-dir cannot be used together";
  if (const std::string_view wrong = title_misuse(invocation); !wrong.empty()) return std::string(wrong);
  return std::nullopt;
}

OutputStyle output_style(const Invocation& invocation) {
  if (invocation.has("json") || invocation.text("output") == "json") return OutputStyle::json_lines;
  if (invocation.text("output") == "timeline") return OutputStyle::timeline;
  if (invocation.has("quiet")) return OutputStyle::none;
  return invocation.has("verbose") ? OutputStyle::listing_verbose : OutputStyle::listing;
}

void write_header(const Invocation& invocation, Session& session) {
  std::string out = "Varpulis Event Simulation\n============================\n";
  out += fmt::format("Program: {}\nEvents:  {}\nMode:    {}\nWorkers: {}\n", invocation.text("program"),
                     invocation.text("events"), mode_name(invocation), invocation.integer("workers"));
  if (invocation.has("partition-by")) out += fmt::format("Partition: {}\n", invocation.text("partition-by"));
  session.out.write(out + "\n");
}

/// The lines of --verbose about the input: each event when paced, else each batch.
class InputListing {
 public:
  InputListing(bool paced, Session& session) : paced_(paced), session_(session) {}
  void show(const data::Epoch& epoch) {
    if (!paced_) {
      total_ += epoch.positions;
      session_.out.write(
          fmt::format("  [batch {}] processing {} events (total read: {})\n", ++count_, epoch.positions, total_));
      return;
    }
    const auto elapsed =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - start_).count();
    for (const data::Rows& rows : epoch.types) {
      if (rows.empty()) continue;
      std::string line = fmt::format("  [{:>3}] @ {:>5}ms {} ", ++count_, elapsed, rows.type_of(0));
      append_debug_fields(line, rows, 0);
      session_.out.write(line + "\n");
    }
  }

 private:
  bool paced_;
  Session& session_;
  std::uint64_t count_ = 0, total_ = 0;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

/// The number of events in a file; nothing for what can be read only once.
std::optional<std::uint64_t> count_events(const Invocation& invocation) {
  if (invocation.text("events") == "-") return std::nullopt;
  const Result<std::unique_ptr<codec::EventReader>> reader =
      codec::open_reader(reader_options(invocation, invocation.text("events")));
  if (!reader) return std::nullopt;
  const data::Projection nothing;
  data::EpochBuilder builder(nothing);
  std::uint64_t count = 0;
  for (;;) {
    const Result<bool> more = (*reader)->read(builder, 8192);
    count += builder.finish().positions;
    if (!more) return std::nullopt;
    if (!*more) return count;
  }
}

int simulate(const Invocation& invocation, Session& session) {
  const bool as_text = !invocation.has("json") && invocation.text("output") == "listing";
  const Result<std::string> text = read_program(invocation.text("program"));
  if (!text) return fail(session, text.error());
  if (as_text) write_header(invocation, session);
  std::string findings;
  const ProgramText program{.name = invocation.text("program"), .text = *text};
  const auto plan = load(program, sema::Purpose::simulate, session, &findings, wants_matches(invocation));
  if (!plan) return exit_failed;
  check_division(invocation, *plan, session);
  if (const Result<void> checked = check_drawings(invocation, *plan, session); !checked)
    return fail(session, checked.error());

  codec::OrderingOptions ordering{.temporary_directory = session.temporary_directory()};
  ordering.note = [&](std::string_view note) { session.error.write(fmt::format("note: {}\n", note)); };
  codec::ReaderOptions input = reader_options(invocation, invocation.text("events"));
  use_declarations(input, *plan);
  std::optional<codec::DeadLetterFile> dead_letters;
  if (keeps_bad_records(invocation)) dead_letters.emplace(invocation.text("dead-letter"));
  input.bad_records = dead_letters ? &*dead_letters : nullptr;
  if (!invocation.has("timed") && !invocation.has("trace")) input.parallel = parallel_reading(invocation, plan);
  Result<std::unique_ptr<codec::EventReader>> events = codec::open_ordered_reader(input, ordering);
  if (!events) return fail(session, events.error());

  const bool verbose = as_text && invocation.has("verbose"), timed = invocation.has("timed"),
             traced = invocation.has("trace");
  live::Instance::Options options = instance_options_of(invocation, *plan);
  options.reader = std::move(*events);
  ResultSink::Options sink_options{.style = output_style(invocation),
                                   .shows_origins = invocation.has("provenance"),
                                   .drawings_max = drawings_max_of(invocation),
                                   .has_readable_times = invocation.text("times") == "text"};
  Result<std::shared_ptr<TableOutput>> table = TableOutput::open(invocation);
  if (!table) return fail(session, table.error());
  sink_options.table = std::move(*table);
  TracePrinter trace(as_text ? session.out : session.error, traced ? count_events(invocation) : std::nullopt);
  if (traced) {
    options.engine.stage_observer = &trace;
    sink_options.before_output = [&](const data::Rows& rows, std::size_t begin, std::size_t count) {
      trace.emitted(rows, begin, count);
    };
  }
  ResultSink sink(sink_options, *plan, session);
  if (input.parallel) sink.use_pool(input.parallel->pool);
  const std::unique_ptr<live::CheckpointFolder> checkpoints = checkpoints_of(invocation, "varpulis-simulate");
  if (checkpoints && as_text) {
    session.out.write(fmt::format("Checkpointing: {} (every {})\n", invocation.text("checkpoint-dir"),
                                  invocation.text("checkpoint-interval")));
  }
  if (as_text)
    session.out.write(fmt::format("Program loaded: {} streams\n\nStarting simulation...\n\n", plan->stages.size()));
  InputListing listing(timed, session);
  if (traced) options.steps.epoch_size = engine::EpochSize::fixed(1);
  options.steps.is_paced = timed;
  options.steps.reads_everything = traced || (verbose && timed);
  if (traced) options.steps.before_epoch = [&](const data::Epoch& epoch) { trace.event(epoch); };
  else if (verbose) options.steps.before_epoch = [&](const data::Epoch& epoch) { listing.show(epoch); };
  RunPages pages(
      invocation,
      {.command = "simulate", .program = program, .findings = findings, .inputs = {invocation.text("events")}}, *plan,
      sink, options, session);
  RunClock clock(session.interrupted);
  ConsoleOutlets console(sink, session);
  const live::Instance::Surroundings surroundings{.results = pages.sink(),
                                                  .clock = &clock,
                                                  .console = &console,
                                                  .checkpoints = checkpoints.get(),
                                                  .dead_letters = dead_letters ? &*dead_letters : nullptr,
                                                  .tell = teller_of(session)};
  const Result<std::unique_ptr<live::Instance>> opened = live::Instance::open(plan, surroundings, std::move(options));
  if (!opened) return fail(session, opened.error());
  live::Instance& instance = **opened;

  const auto start = std::chrono::steady_clock::now();
  InputFindings told;
  const Result<LoopResult> result =
      run_loop(instance.deployment(), instance.input(), {.checkpoints = checkpoints.get()}, session);
  if (traced) trace.finish();
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  if (as_text && result) {
    const engine::Statistics statistics = instance.engine().statistics();
    const std::size_t threads = std::max(input.parallel ? static_cast<std::size_t>(invocation.integer("workers")) : 1,
                                         instance.engine().threads());
    session.out.write(
        fmt::format("\nSimulation Complete\n======================\nDuration:         {}\nEvents processed: "
                    "{}\nWorkers used:     {}\nOutput events emitted: {}\n"
                    "Event rate:       {:.1f} events/sec\n",
                    human_duration(seconds), statistics.events, threads, statistics.outputs,
                    seconds > 0 ? static_cast<double>(result->events) / seconds : 0.0));
    if (const Result<void> shown = sink.write_summary(); !shown) return fail(session, shown.error());
  }
  const auto reopen = [&](const plan::Plan& of) {
    codec::ReaderOptions once_more = reader_options(invocation, invocation.text("events"));
    use_declarations(once_more, of);
    return codec::open_ordered_reader(once_more, {.temporary_directory = ordering.temporary_directory});
  };
  const whynot::Case again = case_of(program, reopen, session);
  const bool runs_again = pages.alerts() != nullptr && can_run_again({invocation.text("events")}, *plan);
  return finish_run({.invocation = invocation,
                     .instance = instance,
                     .findings = told,
                     .sink = sink,
                     .pages = pages,
                     .dead_letters = dead_letters ? &*dead_letters : nullptr,
                     .again = runs_again ? &again : nullptr,
                     .inputs = {invocation.text("events")},
                     .seconds = seconds,
                     .title = invocation.text("program")},
                    result, session);
}

std::int64_t change_time(const std::string& path) { return os::status(path).value.modified; }

/// Runs again whenever one of the two files changes, until Ctrl-C.
int watch(const Invocation& invocation, Session& session) {
  const std::string program = invocation.text("program"), events = invocation.text("events");
  int code = exit_fine;
  while (!session.interrupted) {
    const auto program_time = change_time(program), events_time = change_time(events);
    code = simulate(invocation, session);
    session.error.write(fmt::format("Watching {} and {}; press Ctrl-C to stop\n", program, events));
    session.out.flush();
    session.error.flush();
    while (!session.interrupted && change_time(program) == program_time && change_time(events) == events_time) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
  }
  return code;
}

int run(const Invocation& invocation, Session& session) {
  if (const auto wrong = contradiction(invocation)) return usage_error(session, *wrong);
  if (!invocation.has("watch")) return simulate(invocation, session);
  if (invocation.text("program") == "-" || invocation.text("events") == "-")
    return usage_error(session,
                       "--watch cannot be used with standard input. Hint: pass files to --program and --events");
  return watch(invocation, session);
}

}  // namespace

Command simulate_command() {
  std::vector<Option> options = {
      {.name = "program", .letter = 'p', .kind = ValueKind::file, .summary = "Program file", .required = true},
      {.name = "events",
       .letter = 'e',
       .kind = ValueKind::file,
       .summary = "Event file (.evt, JSON Lines or CSV), or - for standard input",
       .required = true},
      {.name = "output",
       .letter = 'o',
       .kind = ValueKind::choice,
       .value_name = "STYLE",
       .default_value = "listing",
       .summary = "Output format: a listing with a header and a summary, JSON Lines only, match timelines only, or a "
                  "table file",
       .choices = {"listing", "json", "timeline", "FILE.parquet", "FILE.arrow", "FILE.avro"}},
      timestamp_unit_option(),
      {.name = "json", .summary = "Same as --output json: print only the outputs, as JSON Lines, on standard output"},
      {.name = "timed",
       .summary = "Replay in real time, with the delays between the events. Default: as fast as possible"},
      {.name = "immediate",
       .summary = "Run as fast as possible. This is the default; the option exists for backward compatibility"},
      {.name = "preload", .summary = "Same as --immediate"},
      {.name = "streaming", .summary = "Same as --immediate, except for the mode shown in the header"},
      {.name = "verbose", .letter = 'v', .summary = "Print events and outputs as they are processed"},
      {.name = "watch", .summary = "Rerun whenever the program or event file changes, until you press Ctrl-C"},
      {.name = "trace", .summary = "Show which streams each event reaches and how their operators process it"},
      equal_times_option(),
  };
  return {.name = "simulate",
          .summary = "Run a program over an event file, in event-time order",
          .description =
              "Events are sorted by time. Events with equal timestamps keep their file order, unless the file is "
              "ordered newest first. Time is "
              "virtual and advances with the events, so results are identical in every run and mode.\n\n"
              "No connectors are opened: rows for .to(...) are counted, and alerts are printed. Bad records are "
              "counted and skipped.",
          .examples = {{"run a simulation", "varpulis simulate -p rules.vpl -e events.evt"},
                       {"pipe the outputs to another tool",
                        "varpulis simulate -p rules.vpl -e events.jsonl --json | jq .value"},
                       {"find out why there is no output", "varpulis simulate -p rules.vpl -e events.evt --trace"},
                       {"rerun on every edit", "varpulis simulate -p rules.vpl -e events.evt --watch"}},
          .options = with_run_options(std::move(options)),
          .failure = "the program is invalid, a file cannot be read or, with --strict, a record is bad",
          .run = &run};
}

}  // namespace varpulis::app
