// Tools that need no server: about programs and events, as texts or in files of this machine.
#include <filesystem>

#include <nlohmann/json.hpp>

#include "data/epoch_builder.h"
#include "data/json_tree.h"
#include "input/ordering.h"
#include "interactive/event_shapes.h"
#include "live/input_declarations.h"
#include "live/program_text.h"
#include "mcp/server.h"
#include "os/path.h"
#include "scenario/report.h"
#include "scenario/runner.h"
#include "sema/codes.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"
#include "whynot/investigate.h"
#include "whynot/render_text.h"

namespace varpulis::mcp {
namespace {

using Json = McpTool::Json;

constexpr std::uint64_t inferred_events_max = 100'000;

Error not_here(std::string_view what) {
  return {ErrorCode::permission_denied, fmt::format("programs run through MCP are sandboxed and cannot access {}. "
                                                    "Hint: run the program with `varpulis run` instead",
                                                    what)};
}

/// Standard input is for messages, and devices may never end.
Result<void> check_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    return Error(ErrorCode::not_found, fmt::format("{} does not exist or is not a regular file. "
                                                   "Hint: pass the path of a file on the host that runs `varpulis mcp`",
                                                   path));
  return {};
}

/// `source` or `path`. What a text imports has to stand in it.
struct GivenProgram {
  std::string name, text;
  bool is_file = false;

  [[nodiscard]] static Result<GivenProgram> of(const Json& arguments) {
    const std::string path = text_argument(arguments, "path");
    if (arguments.contains("source") == !path.empty())
      return Error(ErrorCode::invalid_argument,
                   "the program is missing or specified twice. "
                   "Hint: pass exactly one of `source` (VPL text) and `path` (a file)");
    if (path.empty()) return GivenProgram{.name = "program.vpl", .text = text_argument(arguments, "source")};
    VARPULIS_CHECK(check_file(path));
    VARPULIS_TRY(std::string text, live::read_program(path));
    return GivenProgram{.name = path, .text = std::move(text), .is_file = true};
  }
  [[nodiscard]] Result<std::string> read_import(const std::string& path) const {
    if (is_file) return live::read_program(path);
    return Error(ErrorCode::not_found,
                 "an inline program cannot import files. Hint: copy the imported declarations into the program");
  }
  /// No credentials, no files but imports, and no outside services.
  [[nodiscard]] static sema::Outside outside() {
    sema::Outside none;
    none.file = [](std::string_view /*path*/) -> Result<std::string> { return not_here("files"); };
    return none;
  }
  [[nodiscard]] engine::Compilation compile(sema::Purpose purpose, const catalog::Catalog& catalog) const {
    engine::CompileOptions options;
    options.purpose = purpose;
    options.outside = outside();
    options.read_file = [this](const std::string& path) { return read_import(path); };
    return engine::compile(name, text, catalog, options);
  }
};

/// That a program can run. Errors: it has mistakes, or asks others while it runs.
Result<void> check_runs(const engine::Compilation& program) {
  if (program.plan == nullptr)
    return Error(ErrorCode::invalid_data, diagnostic_text(program.diagnostics, program.sources, false));
  if (!program.plan->lookups.empty()) return not_here("connectors. Hint: remove `.enrich` from the program");
  return {};
}

/// `events` or `events_file`.
Result<codec::ReaderOptions> given_events(const McpServer& server, const Json& arguments) {
  codec::ReaderOptions input{.path = text_argument(arguments, "events_file"), .text = {}};
  input.formats = &server.catalog().formats();
  if (arguments.contains("events") == !input.path.empty())
    return Error(ErrorCode::invalid_argument,
                 "the events are missing or specified twice. "
                 "Hint: pass exactly one of `events` (inline) and `events_file` (a file)");
  if (!input.path.empty()) {
    VARPULIS_CHECK(check_file(input.path));
  } else {
    input.path = "events";
    input.text = text_argument(arguments, "events");
  }
  return input;
}

Result<Json> validate(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(const GivenProgram program, GivenProgram::of(arguments));
  const engine::Compilation compilation = program.compile(sema::Purpose::check, server.catalog());
  return Json{{"valid", !compilation.diagnostics.has_errors()},
              {"diagnostics", data::ordered_json_tree(vpl::render_json(compilation.diagnostics, compilation.sources))}};
}

Result<Json> explain(McpServer& server, const Json& arguments) {
  if (const std::string code = text_argument(arguments, "code"); !code.empty()) {
    const std::optional<std::string> meaning = sema::explain_code(code);
    if (!meaning)
      return Error(
          ErrorCode::not_found,
          fmt::format("unknown diagnostic code {}. Hint: use a code that validate_vpl reports, such as E152", code));
    return Json(*meaning);
  }
  VARPULIS_TRY(const GivenProgram program, GivenProgram::of(arguments));
  const engine::Compilation compilation = program.compile(sema::Purpose::check, server.catalog());
  if (compilation.plan == nullptr)
    return Error(ErrorCode::invalid_data, diagnostic_text(compilation.diagnostics, compilation.sources, false));
  return Json(plan::explain(*compilation.plan) + server.options().delivery_guarantees(*compilation.plan));
}

Result<Json> why_not(McpServer& server, const Json& arguments) {
  const catalog::Catalog& catalog = server.catalog();
  VARPULIS_TRY(const GivenProgram program, GivenProgram::of(arguments));
  VARPULIS_TRY(const codec::ReaderOptions events, given_events(server, arguments));
  VARPULIS_CHECK(check_runs(program.compile(sema::Purpose::simulate, catalog)));
  whynot::Question question{.rule = text_argument(arguments, "stream"), .where = text_argument(arguments, "where")};
  if (const std::string around = text_argument(arguments, "around"); !around.empty()) {
    question.around = whynot::Moment::parse(around);
    if (!question.around)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("`around` must be a time such as 2026-03-02T10:02:00Z or 10:02, "
                               "or a duration after the first event such as 90s, got {}",
                               around));
  }
  codec::OrderingOptions ordering{.temporary_directory = server.options().temporary_directory};
  const whynot::Case of{.name = program.name,
                        .text = program.text,
                        .read_file = [&](const std::string& path) { return program.read_import(path); },
                        .open_events = [&](const plan::Plan& plan) -> Result<std::unique_ptr<codec::EventReader>> {
                          codec::ReaderOptions input = events;
                          live::use_declarations(input, plan);
                          return codec::open_ordered_reader(input, ordering);
                        },
                        .catalog = catalog,
                        .outside = GivenProgram::outside()};
  VARPULIS_TRY(const whynot::Answer answer, whynot::investigate(of, question));
  return Json(whynot::render_text(answer));
}

/// A scenario that was written for this question.
Result<Json> test_text(const std::string& text, const catalog::Catalog& catalog) {
  VARPULIS_TRY(const scenario::ScenarioFile file, scenario::parse_scenario("scenario.scn", text));
  const GivenProgram program{.name = "program",
                             .text = file.find("program") == nullptr ? std::string() : file.find("program")->text};
  if (file.find("expect-error") == nullptr)
    VARPULIS_CHECK(check_runs(program.compile(sema::Purpose::simulate, catalog)));
  const scenario::Outcome outcome = scenario::run_scenario(
      file, {.catalog = catalog,
             .configuration = {},
             .read_file = [&](const std::string& path) { return program.read_import(path); },
             .render = [](const Diagnostics& found,
                          const vpl::SourceMap& sources) { return diagnostic_text(found, sources, false); }});
  return Json(scenario::text_report({{.path = "scenario.scn",
                                      .title = file.title,
                                      .passed = outcome.passed,
                                      .explanation = outcome.explanation,
                                      .notes = outcome.notes}},
                                    true));
}

Result<Json> test(McpServer& server, const Json& arguments) {
  const std::string path = text_argument(arguments, "path");
  if (arguments.contains("scenario") == !path.empty())
    return Error(ErrorCode::invalid_argument,
                 "the scenario is missing or specified twice. "
                 "Hint: pass exactly one of `scenario` (inline) and `path` (a file or directory)");
  if (path.empty()) return test_text(text_argument(arguments, "scenario"), server.catalog());
  std::error_code error;
  return Json(server.options().test_report(os::with_slashes(std::filesystem::absolute(path, error).string())));
}

Result<Json> infer(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(const codec::ReaderOptions input, given_events(server, arguments));
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(input));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  interactive::EventShapes shapes;
  constexpr std::size_t at_once = 1024;
  for (std::uint64_t seen = 0; seen < inferred_events_max;) {
    VARPULIS_TRY(const bool more, reader->read(builder, at_once));
    if (!more) break;
    const data::Epoch epoch = builder.finish();
    seen += epoch.positions;
    shapes.add(epoch);
  }
  const std::string declarations = shapes.declarations();
  if (declarations.empty())
    return Error(ErrorCode::invalid_data,
                 "the input contains no events. Hint: pass JSON Lines, CSV, or lines such as "
                 "`@5s Reading {celsius: 31.5}`");
  return Json(declarations);
}

constexpr McpArgument source_argument{.name = "source", .type = "string", .summary = "VPL or SQL source text"};
constexpr McpArgument source_file_argument{.name = "path",
                                           .type = "string",
                                           .summary =
                                               "Path of a local program file, instead of `source`. "
                                               "Imported files are also read",
                                           .is_file = true};
constexpr McpArgument events_argument{.name = "events",
                                      .type = "string",
                                      .summary =
                                          "Inline events: one per line as in `@5s Reading {room: "
                                          "\"lab\", celsius: 31.5}`, JSON Lines with `type` and `timestamp`, or CSV"};
constexpr McpArgument events_file_argument{.name = "events_file",
                                           .type = "string",
                                           .summary = "Path of a local event file, instead of `events`",
                                           .is_file = true};

}  // namespace

const std::vector<McpTool>& mcp_program_tools() {
  static const std::vector<McpTool> tools = {
      {.name = "validate_vpl",
       .title = "Check a program",
       .summary = "Check a VPL or SQL program and return all errors and warnings, each with a "
                  "location and a hint.",
       .arguments = {source_argument, source_file_argument},
       .run = &validate},
      {.name = "explain",
       .title = "Explain a program",
       .summary = "Show the execution plan of a program: its streams, operator state and delivery guarantees. "
                  "Alternatively, explain a diagnostic code.",
       .arguments = {source_argument,
                     source_file_argument,
                     {.name = "code",
                      .type = "string",
                      .summary = "Diagnostic code to explain instead of a program, such as E152"}},
       .run = &explain},
      {.name = "whynot",
       .title = "Why did a rule not match?",
       .summary = "Run a program on events and report how far the rule matched, which condition failed with which "
                  "values, and which rule change "
                  "would have produced a match.",
       .arguments = {{.name = "stream",
                      .type = "string",
                      .summary = "The stream that was expected to produce a result",
                      .is_needed = true},
                     source_argument,
                     source_file_argument,
                     events_argument,
                     events_file_argument,
                     {.name = "where",
                      .type = "string",
                      .summary = "Condition that selects the events to investigate, such as user == \"u42\""},
                     {.name = "around",
                      .type = "string",
                      .summary = "Time to investigate, such as 2026-03-02T10:02:00Z or 10:02, or a duration "
                                 "after the first event such as 90s"}},
       .gives_events = true,
       .run = &why_not},
      {.name = "test",
       .title = "Run scenarios",
       .summary = "Run a program on events and compare the actual output with the expected output. A scenario has the "
                  "sections `--- program`, "
                  "`--- input` and `--- expect`.",
       .arguments = {{.name = "scenario", .type = "string", .summary = "Scenario text"},
                     {.name = "path",
                      .type = "string",
                      .summary = "Path of a local scenario file or directory, instead of `scenario`",
                      .is_file = true}},
       .gives_events = true,
       .run = &test},
      {.name = "infer",
       .title = "Infer event declarations",
       .summary = "Infer VPL event declarations, with field names and types, from sample events.",
       .arguments = {events_argument, events_file_argument},
       .gives_events = true,
       .run = &infer},
  };
  return tools;
}

}  // namespace varpulis::mcp
