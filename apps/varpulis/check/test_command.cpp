#include <filesystem>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/written_files.h"
#include "apps/varpulis/verify/test_quality.h"
#include "os/path.h"
#include "os/text_file.h"
#include "scenario/report.h"
#include "scenario/runner.h"
#include "scenario/scenario_file.h"
#include "scenario/vpl_test_file.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

constexpr std::string_view scenario_extension = ".scn";
constexpr std::string_view fixture_extension = ".vpl.test";

bool is_test(std::string_view path) { return path.ends_with(scenario_extension) || path.ends_with(fixture_extension); }

/// Sorted.
Result<std::vector<std::string>> files_below(const std::string& folder, bool (*is_wanted)(std::string_view path)) {
  std::vector<std::string> found;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->is_regular_file() && is_wanted(entry->path().string()))
      found.push_back(os::with_slashes(entry->path().string()));
  }
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: check the permissions of the directory and its contents",
                             folder, error.message()));
  std::ranges::sort(found);
  return found;
}

/// The test files at and below the paths, sorted within each.
Result<std::vector<std::string>> find_tests(const std::vector<std::string>& paths) {
  std::vector<std::string> tests;
  for (const std::string& path : paths) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) {
      if (!std::filesystem::exists(path, error))
        return Error(ErrorCode::not_found,
                     fmt::format("test file or directory {} does not exist. Hint: pass a .scn or .vpl.test file, or a "
                                 "directory that contains some",
                                 path));
      if (!is_test(path))
        return Error(ErrorCode::invalid_argument, fmt::format("{} is not a test file: the name must end with {} or {}",
                                                              path, scenario_extension, fixture_extension));
      tests.push_back(path);
      continue;
    }
    VARPULIS_TRY(const std::vector<std::string> found, files_below(path, &is_test));
    tests.insert(tests.end(), found.begin(), found.end());
  }
  return tests;
}

scenario::RunOptions run_options(const std::string& path, const scenario::Configuration& configuration,
                                 const Session& session) {
  const std::string folder = std::filesystem::path(path).parent_path().string();
  return {.catalog = session.catalog,
          .configuration = configuration,
          .read_file =
              [folder](const std::string& name) {
                return read_program(folder.empty() || os::has_root(name) ? name : fmt::format("{}/{}", folder, name));
              },
          .render = [](const Diagnostics& diagnostics,
                       const vpl::SourceMap& sources) { return diagnostic_text(diagnostics, sources, false); }};
}

Result<coverage::Test> read_test(const std::string& path, const scenario::RunOptions& options) {
  VARPULIS_TRY(const std::string text, os::read_file(path));
  if (path.ends_with(fixture_extension)) {
    VARPULIS_TRY(scenario::VplTestFile file, scenario::parse_vpl_test(path, text));
    return coverage::Test{.file = std::move(file), .options = options};
  }
  VARPULIS_TRY(scenario::ScenarioFile file, scenario::parse_scenario(path, text));
  return coverage::Test{.file = std::move(file), .options = options};
}

Result<scenario::TestResult> run_test(const std::string& path, scenario::RunOptions options,
                                      const Invocation& invocation) {
  const bool rewrites = invocation.has("rewrite");
  options.exact = rewrites || invocation.has("exact");
  VARPULIS_TRY(const coverage::Test test, read_test(path, options));
  scenario::Outcome outcome = test.run(options);
  const bool is_rewritten = rewrites && !outcome.passed && outcome.rewritten && path.ends_with(scenario_extension);
  if (is_rewritten) VARPULIS_CHECK(os::write_file(path, *outcome.rewritten));
  return scenario::TestResult{.path = path,
                              .title = std::visit([](const auto& file) { return file.title; }, test.file),
                              .passed = outcome.passed || is_rewritten,
                              .explanation = std::move(outcome.explanation),
                              .rewritten = is_rewritten,
                              .notes = std::move(outcome.notes)};
}

/// A test that cannot be read is left out: running it tells why.
void add_test(coverage::Suite& suite, const std::string& path, const scenario::RunOptions& options) {
  if (Result<coverage::Test> test = read_test(path, options)) suite.add(std::move(*test));
}

/// The tests, and the programs in their folders, which count even where no test runs them.
Result<void> fill(coverage::Suite& suite, const std::vector<std::string>& tests, const Invocation& invocation,
                  const scenario::Configuration& configuration, const Session& session) {
  for (const std::string& path : tests) add_test(suite, path, run_options(path, configuration, session));
  if (invocation.has("only")) {
    const std::string path = invocation.text("only");
    VARPULIS_CHECK(os::read_file(path));
    if (!is_test(path)) suite.add_program(path, run_options(path, configuration, session));
    return {};
  }
  for (const std::string& folder : invocation.positionals) {
    if (std::error_code error; !std::filesystem::is_directory(folder, error)) continue;
    VARPULIS_TRY(const std::vector<std::string> programs,
                 files_below(folder, [](std::string_view path) { return path.ends_with(".vpl"); }));
    for (const std::string& path : programs) suite.add_program(path, run_options(path, configuration, session));
  }
  return {};
}

Result<int> report(const std::vector<scenario::TestResult>& results, const coverage::Suite& suite,
                   const Invocation& invocation, Session& session) {
  const bool is_json = invocation.text("format") == "json";
  if (!is_json) session.out.write(scenario::text_report(results, invocation.has("verbose")));
  for (const scenario::TestResult& result : results) {
    if (is_json) session.error.write(result.notes);
  }
  session.out.flush();
  if (invocation.has("junit"))
    VARPULIS_CHECK(os::write_file(invocation.text("junit"), scenario::junit_report(results)));
  const bool all_passed = std::ranges::all_of(results, &scenario::TestResult::passed);
  VARPULIS_TRY(const TestFindings findings, find_quality(suite, all_passed, invocation, session));
  session.out.write(is_json ? findings_json(results, findings, suite) : findings_text(findings, suite));
  session.out.flush();
  if (!all_passed || results.empty()) return exit_failed;
  return falls_short(findings, invocation, session) ? exit_found : exit_fine;
}

Result<int> run(const Invocation& invocation, Session& session) {
  Result<void> usable = check_quality_options(invocation);
  if (usable) usable = check_not_read(invocation, {"junit", "lcov"});
  if (!usable) return usage_error(session, usable.error().message());
  scenario::Configuration configuration;
  if (invocation.has("config")) {
    VARPULIS_TRY(const std::string text, os::read_file(invocation.text("config")));
    VARPULIS_TRY(configuration, scenario::parse_configuration(invocation.text("config"), text));
  }
  VARPULIS_TRY(std::vector<std::string> tests, find_tests(invocation.positionals));
  // An editor asks for the tests of one file, and reads from the report that there are none.
  if (tests.empty() && !(invocation.has("only") && invocation.text("format") == "json"))
    return fail(session, fmt::format("no tests found: expected files that end with {} or {}. Hint: pass a test file, "
                                     "or a directory that contains some",
                                     scenario_extension, fixture_extension));
  if (invocation.has("only")) {
    coverage::Suite asked = suite_for(invocation);
    for (const std::string& path : tests) add_test(asked, path, run_options(path, configuration, session));
    tests.clear();
    for (const coverage::Test& test : asked.tests()) tests.push_back(test.path());
  }
  std::vector<scenario::TestResult> results;
  for (const std::string& path : tests) {
    if (session.interrupted) return fail(session, "interrupted");
    const auto result = run_test(path, run_options(path, configuration, session), invocation);
    if (result) results.push_back(*result);
    else results.push_back({.path = path, .passed = false, .explanation = result.error().message() + "\n"});
  }
  // After the tests, which may have been rewritten.
  coverage::Suite suite = suite_for(invocation);
  if (asks_for_quality(invocation)) VARPULIS_CHECK(fill(suite, tests, invocation, configuration, session));
  return report(results, suite, invocation, session);
}

}  // namespace

Command test_command() {
  return {
      .name = "test",
      .summary = "Run scenario tests that check a program's output for a given input",
      .description =
          "Searches the paths recursively and runs every .scn and .vpl.test file. The format is described in "
          "docs/guide/testing.md.",
      .examples = {{"run the tests of your rules", "varpulis test rules/"},
                   {"update the expected output and review the changes", "varpulis test --rewrite rules/ && git diff"},
                   {"write results for a CI server", "varpulis test --junit report.xml rules/"},
                   {"find parts of your rules that no test covers", "varpulis test --coverage rules/"},
                   {"find mistakes that your tests would miss", "varpulis test --mutate rules/"}},
      .positionals = {{.name = "PATH", .summary = "Test files or directories", .required = true, .repeated = true}},
      .options = with_quality_options(
          {{.name = "rewrite", .summary = "Replace the expected output of failed scenarios with the actual output"},
           {.name = "exact", .summary = "Also fail on sections that differ only in the wording of messages"},
           {.name = "junit", .kind = ValueKind::file, .summary = "Also write the results as JUnit XML"},
           file_option("config",
                       "File with execution settings for scenarios, in JSON, such as {\"batch_size\": 7} or "
                       "{\"restart\": \"every event\"}"),
           {.name = "verbose", .letter = 'v', .summary = "Also list the tests that passed"},
           format_option("Output format", {"text", "json"})}),
      .failure = "a test failed, or no tests were found",
      .found = "coverage or the mutation score is below --fail-under",
      .run = &run};
}

}  // namespace varpulis::app
