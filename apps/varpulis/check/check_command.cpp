#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/text/partitioning_report.h"
#include "os/text_file.h"
#include "sema/changed_results.h"
#include "sema/codes.h"
#include "vpl/apply_fixes.h"
#include "vpl/render_json.h"
#include "vpl/render_sarif.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

constexpr int fix_rounds_max = 10;  // a fix may uncover another

/// What each operator keeps at most: `   State:      Totals .window(5m): rows of 5m`.
std::string state_lines(const plan::Plan& plan) {
  std::string out;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      const std::string text = plan::state_text(*each.spec);
      if (!text.empty()) out += fmt::format("   State:      {} .{}: {}\n", stage.name, each.spec->describe(), text);
    }
  }
  return out;
}

/// Places that give another result than in an earlier release: `   Changed:    3:20 since 0.2, it acts on each window, ...`.
std::string change_lines(const engine::Compilation& compilation) {
  std::string out;
  for (const sema::ChangedResult& changed : sema::changed_results(compilation.program)) {
    const vpl::Position place = compilation.sources.position(changed.at.file, changed.at.begin);
    out += fmt::format("   Changed:    {}:{} since {}, {}\n", place.line, place.column, changed.since, changed.text);
  }
  return out;
}

/// The original's words, what the program keeps, then each finding.
std::string text_report(const engine::Compilation& compilation, const vpl::TextStyle& style) {
  const Diagnostics& diagnostics = compilation.diagnostics;
  const std::size_t errors = diagnostics.count(Severity::error), warnings = diagnostics.count(Severity::warning);
  std::string out = errors == 0 ? fmt::format("Syntax OK\n   Statements: {}\n", compilation.program.statements.size())
                                : fmt::format("Validation failed:\n   Errors:   {}\n", errors);
  if (warnings > 0) out += fmt::format("   Warnings:   {}\n", warnings);
  if (compilation.plan) out += state_lines(*compilation.plan) + change_lines(compilation);
  return out + vpl::render_text(diagnostics, compilation.sources, style);
}

/// Applies what can be applied without asking, and compiles again, until nothing is left to apply.
Result<std::size_t> apply_fixes(const std::string& path, engine::Compilation& compilation, const Session& session) {
  std::size_t applied = 0;
  for (int round = 0; round < fix_rounds_max; ++round) {
    vpl::FixedText fixed = vpl::apply_fixes(compilation.sources.text(0), 0, compilation.diagnostics);
    if (fixed.applied == 0) break;
    applied += fixed.applied;
    VARPULIS_CHECK(os::write_file(path, fixed.text));
    compilation = compile({.name = path, .text = std::move(fixed.text)}, sema::Purpose::check, session);
  }
  return applied;
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string path = invocation.positionals[0];
  if (path == "-" && invocation.has("fix"))
    return usage_error(session, "--fix cannot modify standard input. Hint: pass the path of the program file");
  if (invocation.has("partitioning") && invocation.text("format") != "text")
    return usage_error(session, "--partitioning supports only text output. Hint: remove --format");
  if (invocation.has("fix") && has_sigma_rules(path))
    return usage_error(session, "--fix cannot modify Sigma rules. Hint: remove the option");
  VARPULIS_TRY(const ProgramText program, read_rules(path, invocation, session));
  engine::Compilation compilation = compile(program, sema::Purpose::check, session);
  if (invocation.has("fix")) {
    VARPULIS_TRY(const std::size_t applied, apply_fixes(path, compilation, session));
    session.error.write(fmt::format("applied {} to {}\n", counted(applied, "change"), path));
  }
  const std::string format = invocation.text("format");
  if (format == "json") {
    session.out.write(vpl::render_json(compilation.diagnostics, compilation.sources));
  } else if (format == "sarif") {
    session.out.write(vpl::render_sarif(compilation.diagnostics, compilation.sources,
                                        {.version = std::string(version()), .title = sema::code_title}));
  } else {
    session.out.write(text_report(
        compilation, {.layout = invocation.has("short") ? vpl::TextLayout::check_short : vpl::TextLayout::check,
                      .color = session.out.is_colored()}));
    if (invocation.has("partitioning") && compilation.plan) session.out.write(partitioning_report(compilation));
  }
  return compilation.diagnostics.has_errors() ? exit_failed : exit_fine;
}

}  // namespace

Command check_command() {
  return {.name = "check",
          .summary = "Check a program for errors and warnings",
          .description =
              "Reports errors, warnings and the state that each operator holds in memory. Each diagnostic has a code, "
              "a location and a hint; "
              "`varpulis explain CODE` shows details. A `Changed:` line marks results that differ from an earlier "
              "release. Features that this "
              "release cannot run are warnings here, and errors in run and simulate.",
          .examples = {{"check a program", "varpulis check rules.vpl"},
                       {"apply safe fixes", "varpulis check --fix rules.vpl"},
                       {"write diagnostics for a code scanning service",
                        "varpulis check --format sarif rules.vpl > findings.sarif"}},
          .positionals = {program_argument()},
          .options = with_sigma_options(
              {format_option("Output format", {"text", "json", "sarif"}),
               {.name = "short", .summary = "Print one line per diagnostic, without the source excerpt"},
               {.name = "partitioning",
                .summary = "Report the key by which the program can be partitioned, or the operator that "
                           "prevents it and a rewrite"},
               {.name = "fix", .summary = "Apply safe fixes to the file in place"}}),
          .failure = "the program has errors, or cannot be read",
          .run = &run};
}

}  // namespace varpulis::app
