
#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/input/history_files.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/program_run.h"
#include "apps/varpulis/run/table_output.h"
#include "os/terminal.h"
#include "vpl/program_path.h"

namespace varpulis::app {
namespace {

int run_program_of(const Invocation& invocation, Session& terminal) {
  const auto misused = [&](std::string_view message) {
    terminal.error.write(fmt::format("Error: {}\n", message));
    return exit_usage;
  };
  if (invocation.has("expr") && invocation.gave("file")) return misused("--file and --expr cannot be used together");
  if (const std::string_view option = given_sigma_option(invocation); invocation.has("expr") && !option.empty())
    return misused(fmt::format("--{} and --expr cannot be used together", option));
  for (const std::string_view other : {"expr", "report"}) {
    if (invocation.has("watch") && invocation.has(other))
      return misused(fmt::format("--watch and --{} cannot be used together", other));
  }
  if (const std::string_view wrong = title_misuse(invocation); !wrong.empty()) return misused(wrong);
  if (const std::string_view wrong = backfill_misuse(invocation); !wrong.empty()) return misused(wrong);
  if (invocation.has("backfill") && invocation.has("record"))
    return misused("--backfill and --record cannot be used together");
  if (invocation.has("backfill") && !is_live(invocation))
    return misused(
        "--backfill requires live input, not event files or --order time. Hint: for several history files, quote the "
        "glob or repeat --backfill");
  if (invocation.has("metrics")) {
    if (const Result<void> address = MetricsServer::check_address(invocation.text("metrics")); !address)
      return misused(address.error().message());
  }
  Result<ProgramText> program = program_of(invocation, terminal);
  if (!program) return fail(terminal, program.error());
  std::string findings;
  auto plan = load(*program, sema::Purpose::run, terminal, &findings, wants_matches(invocation));
  if (!plan) return exit_failed;
  if (invocation.gave("tie-order") && !sorts_input(invocation, *plan))
    return misused("--tie-order requires --order time");
  check_division(invocation, *plan, terminal);
  if (const Result<void> checked = check_drawings(invocation, *plan, terminal); !checked)
    return fail(terminal, checked.error());
  const bool has_sources = !plan->sources.empty() && invocation.positionals.empty();
  const bool is_typed = is_live(invocation) && !has_sources && os::is_terminal(terminal.input);
  if (is_typed)
    terminal.error.write("Reading events from the terminal, as JSON Lines or .evt text. Press Ctrl-D to finish.\n");
  terminal.error.flush();
  std::optional<LiveScreen> screen;
  // A line below would stand in what the user types.
  if (terminal.error.is_terminal() && !is_typed) screen.emplace(terminal);
  return ProgramRun(invocation, std::move(*program), std::move(plan), std::move(findings),
                    screen ? screen->session() : terminal, screen ? &*screen : nullptr)
      .go();
}

/// `varpulis run rules.vpl events.jsonl`: the first file is the program where nothing else says which.
int run(const Invocation& invocation, Session& session) {
  if (invocation.has("expr") || invocation.has("file")) return run_program_of(invocation, session);
  const std::vector<std::string>& files = invocation.positionals;
  if (!files.empty() && names_rules(files.front())) {
    Invocation with_program = invocation;
    with_program.set("file", files.front());
    with_program.positionals.erase(with_program.positionals.begin());
    return run_program_of(with_program, session);
  }
  std::vector<std::string> inputs = files;
  std::string program = "rules.vpl";
  const auto misplaced = std::ranges::find_if(inputs, &vpl::is_program_path);
  if (misplaced != inputs.end()) {
    program = *misplaced;
    inputs.erase(misplaced);
  }
  if (inputs.empty()) inputs.emplace_back("events.jsonl");
  return usage_error(
      session,
      fmt::format("Either --file or --expr must be provided. Hint: put the program (a .vpl or .sql file) first, "
                  "before the event files, or name it with -f. Example: {} run -f {} {}",
                  program_name, program, fmt::join(inputs, " ")));
}

}  // namespace

Command run_command() {
  std::vector<Option> options = {
      {.name = "file",
       .letter = 'f',
       .kind = ValueKind::file,
       .value_name = "FILE",
       .summary = "Program file, or a file or directory of Sigma rules"},
      {.name = "expr",
       .aliases = {"code"},
       .letter = 'e',
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .summary = "Inline program source, in VPL or SQL"},
      {.name = "output",
       .letter = 'o',
       .kind = ValueKind::choice,
       .value_name = "STYLE",
       .default_value = "auto",
       .summary = "Output format: JSON Lines, one readable line per row, tables, OUTPUT EVENT lines or match "
                  "timelines. auto selects text on a "
                  "terminal and json in a pipe. A file name writes a table",
       .choices = {"auto", "json", "text", "table", "listing", "timeline", "FILE.parquet", "FILE.arrow", "FILE.avro"}},
      timestamp_unit_option(),
      {.name = "json", .summary = "Same as --output json"},
      {.name = "order",
       .kind = ValueKind::choice,
       .value_name = "ORDER",
       .default_value = "arrival",
       .summary = "Processing order: arrival uses the input order; time reads the entire input first and sorts it by "
                  "event time, which is the default for the files of a SQL query with a time column",
       .choices = {"arrival", "time"}},
      equal_times_option(),
      {.name = "watch",
       .summary = "Reload the program whenever its file changes, preserving all compatible state; see plan"},
  };
  options = with_live_sigma_options(std::move(options));
  options.push_back(
      {.name = "record",
       .kind = ValueKind::directory,
       .value_name = "DIR",
       .summary = "Record the program, its state and all subsequent connector input in this directory, for replay"});
  options.push_back(
      {.name = "metrics",
       .kind = ValueKind::text,
       .value_name = "ADDRESS",
       .summary = "Address for serving Prometheus metrics: 9090 for localhost only, 0.0.0.0:9090 for all interfaces"});
  for (Option& option : state_options()) options.push_back(std::move(option));
  return {.name = "run",
          .summary = "Run a program over events as they arrive, from standard input or from files",
          .description =
              "Outputs are JSON Lines when piped and a readable listing on a terminal; a summary is written to "
              "standard error. Events are processed "
              "in arrival order. Multiple files are merged by time, preserving the order within each file. Ctrl-C ends "
              "the input; with "
              "--checkpoint-dir, open windows and partial matches are saved for the next run.\n\n"
              "The .to connectors are opened, and alerts are printed.",
          .examples = {{"filter a pipe",
                        "cat e.jsonl | varpulis run -e 'stream Hot = Reading .where(value > 90) .emit(value: value)'"},
                       {"run a program over two files, merged by time",
                        "varpulis run rules.vpl monday.jsonl tuesday.jsonl"},
                       {"read a CSV file whose rows have no event type",
                        "varpulis run -f rules.vpl --event-type Reading readings.csv"},
                       {"run a SQL query on a CSV file", "varpulis run query.sql prices.csv"},
                       {"chain two programs", "varpulis run -f clean.vpl < e.jsonl | varpulis run -f rules.vpl"}},
          .positionals = {{.name = "EVENTS",
                           .summary = "Event files, or - for standard input (the default). Without --file or --expr, "
                                      "the first file is the program if "
                                      "its name ends in .vpl or .sql, or it holds Sigma rules",
                           .repeated = true}},
          .options = with_run_options(with_backfill_options(std::move(options))),
          .failure = "the program is invalid, a file cannot be read or, with --strict, a record is bad",
          .run = &run};
}

}  // namespace varpulis::app
