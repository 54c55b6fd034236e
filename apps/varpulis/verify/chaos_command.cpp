#include <cmath>
#include <filesystem>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/written_files.h"
#include "apps/varpulis/verify/compared_events.h"
#include "chaos/disturbed_reader.h"
#include "chaos/render.h"
#include "chaos/wording.h"
#include "formats/json/json_writer.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t chaos_delay_max = ns_per_minute * 60 * 24 * 365;

/// Empty: they go together.
std::string misuse_of_chaos(const Invocation& invocation) {
  const std::vector<std::string>& files = invocation.positionals;
  if (replay::names_recording(files[0]) && files.size() > 1)
    return "event files cannot be used with a recording, which contains its own events. "
           "Hint: pass only the recording";
  if (!replay::names_recording(files[0]) && files.size() == 1)
    return "no events specified. Hint: pass an event file, or - for standard input: `varpulis chaos rules.vpl "
           "events.jsonl`";
  if (std::ranges::count(files, "-") > 1)
    return "standard input (-) is specified more than once. Hint: use files for the other inputs";
  const double share = invocation.real("fraction");
  if (std::isnan(share) || share <= 0 || share > 1)
    return fmt::format("--fraction must be greater than 0 and at most 1, got {}. Hint: 0.1 affects one event in ten",
                       share);
  const std::int64_t delay = invocation.has("delay") ? invocation.duration_ns("delay") : 1;
  return delay <= 0 || delay > chaos_delay_max
             ? fmt::format("--delay must be greater than 0 and at most 365d, got {}", invocation.text("delay"))
             : "";
}

chaos::Options chaos_options_of(const Invocation& invocation) {
  chaos::Options options{.share = invocation.real("fraction"),
                         .seed = static_cast<std::uint64_t>(invocation.integer("seed")),
                         .clock_field = invocation.text("clock-key")};
  const std::vector<std::string> asked = invocation.all("fault");
  for (std::size_t i = 0; i < chaos::fault_names.size(); ++i) {
    if (asked.empty() || std::ranges::find(asked, chaos::fault_names[i]) != asked.end())
      options.faults.push_back(static_cast<chaos::Fault>(i));
  }
  if (invocation.has("delay")) options.delay = invocation.duration_ns("delay");
  if (invocation.has("rounds")) options.rounds = static_cast<std::uint32_t>(invocation.integer("rounds"));
  return options;
}

/// What an earlier `--save` has written may be the input now.
Result<void> check_saved_files(const Invocation& invocation) {
  if (!invocation.has("save")) return {};
  for (const chaos::Fault fault : chaos_options_of(invocation).faults) {
    for (const std::string_view ending : {"jsonl", "vpl"})
      VARPULIS_CHECK(
          check_not_read(invocation, "save", fmt::format("{}/{}.{}", invocation.text("save"), name(fault), ending)));
  }
  return {};
}

Result<void> write_in_order(codec::EventReader& reader, const std::function<void(std::string_view)>& write) {
  constexpr std::size_t events_at_once = 1024;
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  const std::unique_ptr<codec::OutputWriter> writer = codec::make_json_lines_writer();
  for (bool more = true; more;) {
    VARPULIS_TRY(more, reader.read(builder, events_at_once));
    const data::Epoch epoch = builder.finish();
    std::vector<std::size_t> next_row(epoch.types.size());
    std::string lines;
    for (std::uint32_t i = 0; i < epoch.positions; ++i) {
      const std::uint32_t type = epoch.type_of_position[i];
      if (type != data::Epoch::no_type) writer->write(epoch.types[type], next_row[type]++, 1, lines);
    }
    write(lines);
  }
  return {};
}

/// `chaos --save`: for each fault on which alerts depend, the events of the first round that showed it as
/// `FAULT.jsonl`, and the program with the advice as `FAULT.vpl`. The folder is there.
Result<void> save_faults(const std::string& folder, const whynot::Case& program, const chaos::Experiment& experiment) {
  VARPULIS_TRY(const compare::Version version, compare::Version::of(program));
  for (const chaos::Finding& finding : experiment.findings) {
    if (finding.alerts.alerts.empty() || finding.disturbance.fault == chaos::Fault::restart) continue;
    const std::string path = fmt::format("{}/{}", folder, name(finding.disturbance.fault));
    VARPULIS_TRY(std::unique_ptr<codec::EventReader> input, program.open_events(*version.plan));
    chaos::DisturbedReader reader(std::move(input), finding.disturbance);
    Result<void> read;
    const os::TextPieces events = [&](const auto& write) { read = write_in_order(reader, write); };
    VARPULIS_CHECK(os::write_file(path + ".jsonl", events));
    VARPULIS_CHECK(read);
    if (finding.advice && !finding.advice->program.empty())
      VARPULIS_CHECK(os::write_file(path + ".vpl", finding.advice->program));
  }
  return {};
}

Result<int> run_chaos(const Invocation& invocation, Session& session) {
  if (const std::string wrong = misuse_of_chaos(invocation); !wrong.empty()) return usage_error(session, wrong);
  if (const Result<void> is_free = check_saved_files(invocation); !is_free)
    return usage_error(session, is_free.error().message());
  const std::vector<std::string>& files = invocation.positionals;
  const std::vector<std::string> paths(files.begin() + (files.size() > 1 ? 1 : 0), files.end());
  VARPULIS_TRY(const std::unique_ptr<ComparedEvents> events, ComparedEvents::open(paths, invocation, session));
  VARPULIS_TRY(const whynot::Case program, events->program(files[0]));
  const std::string folder = invocation.text("save");
  if (std::error_code error; !folder.empty() && !std::filesystem::create_directories(folder, error) && error)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot create directory {}: {}. Hint: pass a writable location to --save", folder,
                             error.message()));
  VARPULIS_TRY(const chaos::Experiment found,
               chaos::experiment(program, events->setup(), chaos_options_of(invocation), events->teller()));
  for (const std::string& line : found.calm.losses)
    session.error.write(fmt::format("note: without faults, {}\n", session.error.shown(line)));
  for (const chaos::Finding& finding : found.findings) {
    if (const std::string note = chaos::sampling_note(finding); !note.empty())
      session.error.write(fmt::format("note: {}\n", note));
  }
  session.error.flush();
  const compare::Ignored& ignored = events->setup().ignored;
  session.out.write(invocation.text("format") == "json"
                        ? chaos::render_json(found, ignored) + "\n"
                        : chaos::render_text(found, ignored, static_cast<std::size_t>(invocation.integer("limit"))));
  if (!folder.empty()) VARPULIS_CHECK(save_faults(folder, program, found));
  const auto changes_alerts = [](const chaos::Finding& each) { return !each.alerts.alerts.empty(); };
  return invocation.has("fail") && std::ranges::any_of(found.findings, changes_alerts) ? exit_found : exit_fine;
}

std::vector<Option> own_options_of_chaos() {
  return {
      {.name = "fault",
       .kind = ValueKind::choice,
       .value_name = "FAULT",
       .summary = "Fault to inject. Default: all faults",
       .choices = {chaos::fault_names.begin(), chaos::fault_names.end()},
       .repeated = true},
      duration_option(
          "delay", "Maximum event delay, and the clock skew. Default: three times the typical interval between events"),
      {.name = "fraction",
       .kind = ValueKind::real,
       .value_name = "FRACTION",
       .default_value = "0.1",
       .summary = "Fraction of events affected in each round"},
      integer_option("rounds", "N",
                     "Number of runs per fault, each affecting different events. Default: 10; above 10,000 events, the "
                     "fewest that cover all events that "
                     "contributed to alerts")
          .within(1, chaos::rounds_option_max),
      text_option("clock-key", "FIELD",
                  "Field whose value identifies the clock of an event. Default: one clock per event type"),
      integer_option("seed", "N",
                     "Random seed for selecting the affected events, and for uuid() and random() in the program")
          .or_default("0"),
      format_option("Output format", {"text", "json"}),
      integer_option("limit", "N", "Maximum number of alerts per fault in the text output. JSON includes all")
          .or_default("3"),
      {.name = "save",
       .kind = ValueKind::directory,
       .value_name = "DIR",
       .summary = "Directory in which to save the modified events (FAULT.jsonl) and the program with the suggested fix "
                  "(FAULT.vpl)"},
      {.name = "fail", .summary = "Exit with status 3 if a fault affects any alert"},
  };
}

}  // namespace

Command chaos_command() {
  return {
      .name = "chaos",
      .summary = "Test how late, duplicate or lost events, clock skew and restarts affect alerts",
      .description =
          "Runs the program on the original events, then with one injected fault at a time. Faults target the events "
          "that contributed to "
          "alerts, and the report shows how many were covered. If alerts differ, the command adds operators that may "
          "help and reruns the "
          "program with the same fault, so every suggested fix has been tested. Nothing is sent to external systems.",
      .examples = {{"inject all faults", "varpulis chaos rules.vpl day.jsonl"},
                   {"in CI: fail if delays of up to 300 ms affect an alert",
                    "varpulis chaos rules.vpl day.jsonl --fault late --delay 300ms --fail"}},
      .positionals = {{.name = "PROGRAM",
                       .summary = "Program file, or a recording (which contains the program and events)",
                       .required = true},
                      {.name = "EVENTS",
                       .summary = "Event files (merged by timestamp), a recording, or - for standard input",
                       .repeated = true}},
      .options = with_comparison_options(own_options_of_chaos()),
      .failure = "the program is invalid, or a file cannot be read or written",
      .found = "a fault affects alerts and --fail is set",
      .run = &run_chaos};
}

}  // namespace varpulis::app
