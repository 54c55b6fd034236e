#include "apps/varpulis/manual/example_run.h"

#include "base/split.h"
#include "engine/compile.h"
#include "formats/core_formats.h"
#include "live/input_declarations.h"
#include "os/text_file.h"
#include "scenario/program_run.h"

namespace varpulis::app {
namespace {

/// Lines without the blanks around them; empty ones are left out.
std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines;
  for (std::string_view line : split_at(text, '\n')) {
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    line = line.substr(0, line.find_last_not_of(' ') + 1);
    if (!line.empty()) lines.emplace_back(line);
  }
  return lines;
}

}  // namespace

Result<std::vector<ExampleStep>> run_example(std::string_view program, std::string_view input,
                                             const catalog::Catalog& catalog) {
  engine::CompileOptions options;
  options.purpose = sema::Purpose::simulate;
  options.read_file = [](const std::string& path) { return os::read_file(path); };
  const engine::Compilation compilation = engine::compile("example", fmt::format("{}\n", program), catalog, options);
  if (!compilation.plan) {
    for (const Diagnostic& each : compilation.diagnostics.all()) {
      if (each.severity == Severity::error)
        return Error(ErrorCode::invalid_data, fmt::format("{}: {}", program, each.message));
    }
  }
  scenario::ProgramRun run(compilation.plan, {});
  codec::ReaderOptions reading;
  reading.path = "example";
  reading.format = &codec::evt_format();
  reading.strict = true;
  live::use_declarations(reading, *compilation.plan);
  std::vector<ExampleStep> steps;
  std::size_t seen = 0;
  const auto add_step = [&](std::string event) {
    steps.push_back({.event = std::move(event),
                     .outputs = {run.lines().begin() + static_cast<std::ptrdiff_t>(seen), run.lines().end()}});
    seen = run.lines().size();
  };
  for (std::string& event : lines_of(input)) {
    reading.text = event + "\n";
    VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(reading));
    VARPULIS_CHECK(run.feed(*reader));
    add_step(std::move(event));
  }
  run.finish();
  add_step({});
  return steps;
}

}  // namespace varpulis::app
