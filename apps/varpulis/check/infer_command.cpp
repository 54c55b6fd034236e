#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/program_file.h"
#include "interactive/event_shapes.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::size_t epoch_size = 1024;

Result<int> run(const Invocation& invocation, Session& session) {
  if (!invocation.argument_or("input"))
    return usage_error(session,
                       "expected exactly one event file. Hint: pass the file either as an argument or with --input");
  const std::string path = *invocation.argument_or("input");
  VARPULIS_TRY(const auto reader, codec::open_reader(reader_options(invocation, path)));
  const auto sample = static_cast<std::uint64_t>(invocation.integer("sample-size"));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  interactive::EventShapes shapes;
  std::uint64_t seen = 0;
  bool is_at_end = false;
  while (seen < sample && !session.interrupted) {
    VARPULIS_TRY(const bool more, reader->read(builder, std::min<std::uint64_t>(epoch_size, sample - seen)));
    is_at_end = !more;
    if (is_at_end) break;
    const data::Epoch epoch = builder.finish();
    seen += epoch.positions;
    shapes.add(epoch);
  }
  InputFindings().tell(*reader, session);
  if (const std::uint64_t bad = reader->counts().bad_records; bad > 0)
    session.error.write(fmt::format("Skipped {} malformed records\n", bad));
  session.error.write(
      fmt::format("Sampled {} {}{}\n", is_at_end ? "all" : "the first", counted(seen, "event"),
                  is_at_end ? "" : ". Hint: increase -n to find types and fields that first appear later"));
  const std::string declarations = shapes.declarations();
  if (declarations.empty())
    return fail(session,
                fmt::format("no events found in {}. Hint: check that the file is not empty and has a supported "
                            "format (`varpulis manual --format formats`)",
                            path));
  if (!invocation.has("output")) return print_result(session, declarations);
  VARPULIS_CHECK(os::write_file(invocation.text("output"), declarations));
  return exit_fine;
}

}  // namespace

Command infer_command() {
  std::vector<Option> options = {
      {.name = "input",
       .letter = 'i',
       .kind = ValueKind::file,
       .summary = "Event file, as an alternative to the FILE argument"},
      {.name = "output",
       .letter = 'o',
       .kind = ValueKind::file,
       .value_name = "FILE",
       .summary = "Output file. Default: standard output"},
      {.name = "sample-size",
       .letter = 'n',
       .kind = ValueKind::integer,
       .default_value = "100000",
       .summary = "Number of events to sample from the start of the file",
       .minimum = 1},
  };
  for (Option& option : input_options()) {
    if (option.name != "dead-letter") options.push_back(std::move(option));  // a look at the data keeps nothing
  }
  return {.name = "infer",
          .summary = "Infer event declarations from an event file",
          .description =
              "Types and fields are sorted by name. A field with both int and float values is declared as float, and "
              "an array as list. Objects, "
              "fields of mixed types and fields that are always null are declared as str.",
          .examples = {{"start a program from sample data", "varpulis infer events.jsonl > rules.vpl"},
                       {"sample more events", "varpulis infer -n 10000000 events.evt"}},
          .positionals = {{.name = "FILE", .kind = ValueKind::file, .summary = "Event file, or - for standard input"}},
          .options = std::move(options),
          .failure = "the file cannot be read or has no events",
          .run = &run};
}

}  // namespace varpulis::app
