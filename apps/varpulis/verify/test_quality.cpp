#include "apps/varpulis/verify/test_quality.h"

#include <filesystem>

#include "coverage/measure.h"
#include "os/path.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

bool asks_for_coverage(const Invocation& invocation) { return invocation.has("coverage") || invocation.has("lcov"); }

/// From the working folder where the file is below it, as tools that read LCOV expect.
std::string reported_path(const std::string& path) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(path, error).lexically_normal();
  if (error) return path;
  const std::filesystem::path relative = whole.lexically_relative(std::filesystem::current_path(error));
  return os::with_slashes(relative.empty() || *relative.begin() == ".." ? whole.string() : relative.string());
}

mutate::Verdicts tried_mutations(const coverage::Suite& suite, const Invocation& invocation, Session& session) {
  mutate::Choice choice{.seed = static_cast<std::uint64_t>(invocation.integer("seed"))};
  if (invocation.has("sample")) choice.count = static_cast<std::size_t>(invocation.integer("sample"));
  const auto show = [&](std::string_view line) {
    if (!session.error.is_terminal()) return;
    session.error.write(fmt::format("\r{:40}\r", line));
    session.error.flush();
  };
  mutate::Verdicts verdicts = mutate::try_mutations(suite, choice, [&](std::size_t done, std::size_t all) {
    show(fmt::format("mutation {} of {}", done + 1, all));
    return !session.interrupted;
  });
  show("");
  return verdicts;
}

/// The names of the SQL texts. Errors: there is nothing else to measure.
Result<std::vector<std::string>> excluded_sql(const coverage::Suite& suite) {
  std::vector<std::string> names;
  bool has_vpl = false;
  for (std::uint32_t text = 0; text < suite.texts().size(); ++text) {
    if (!suite.is_asked_about(text)) continue;
    if (suite.is_sql(text)) names.push_back(suite.texts().name(text));
    else has_vpl = true;
  }
  if (has_vpl || names.empty()) return names;
  return Error(
      ErrorCode::unsupported,
      fmt::format(
          "cannot analyze {}: coverage and mutation testing do not support SQL. Hint: run the tests without them",
          names.front()));
}

}  // namespace

std::vector<Option> with_quality_options(std::vector<Option> options) {
  options.insert(
      options.end(),
      {{.name = "coverage", .summary = "Report the steps, conditions, branches and timeouts that no test covers"},
       {.name = "lcov", .kind = ValueKind::file, .value_name = "FILE", .summary = "Also write the coverage as LCOV"},
       {.name = "mutate",
        .summary = "Run mutation testing: report small rule changes that no test detects, most likely mistakes first"},
       integer_option("sample", "N", "Number of randomly chosen mutations to test. Default: all").within(1, INT64_MAX),
       integer_option("seed", "N", "Random seed for --sample").or_default("0"),
       file_option("only",
                   "Rule file to which coverage and mutation testing are restricted, using the tests that run it"),
       integer_option("fail-under", "PERCENT",
                      "Minimum coverage and mutation score. Exit with status 3 if either is lower")
           .within(0, 100)});
  return options;
}

bool asks_for_quality(const Invocation& invocation) {
  return asks_for_coverage(invocation) || invocation.has("mutate");
}

Result<void> check_quality_options(const Invocation& invocation) {
  const auto needs = [](std::string_view option, std::string_view other) {
    return Error(ErrorCode::invalid_argument, fmt::format("--{} cannot be used without {}", option, other));
  };
  if (invocation.gave("sample") && !invocation.has("mutate")) return needs("sample", "--mutate");
  if (invocation.gave("seed") && !invocation.has("sample")) return needs("seed", "--sample");
  for (const std::string_view option : {"only", "fail-under"}) {
    if (invocation.gave(option) && !asks_for_quality(invocation)) return needs(option, "--coverage or --mutate");
  }
  return {};
}

coverage::Suite suite_for(const Invocation& invocation) { return {&reported_path, invocation.text("only")}; }

Result<TestFindings> find_quality(const coverage::Suite& suite, bool all_passed, const Invocation& invocation,
                                  Session& session) {
  TestFindings findings;
  VARPULIS_TRY(findings.excluded_sql, excluded_sql(suite));
  if (asks_for_coverage(invocation)) findings.coverage = coverage::measure(suite, [&] { return !session.interrupted; });
  if (invocation.has("mutate") && all_passed) findings.mutations = tried_mutations(suite, invocation, session);
  if (session.interrupted) return Error(ErrorCode::invalid_argument, "interrupted");
  if (invocation.has("mutate") && !all_passed)
    session.error.write("Mutation testing was skipped because tests are failing. Hint: fix the failing tests first.\n");
  if (invocation.has("lcov"))
    VARPULIS_CHECK(os::write_file(invocation.text("lcov"), coverage::lcov_text(*findings.coverage, suite)));
  return findings;
}

bool falls_short(const TestFindings& findings, const Invocation& invocation, Session& session) {
  if (!invocation.has("fail-under")) return false;
  const auto least = static_cast<std::size_t>(invocation.integer("fail-under"));
  const auto is_short = [&](const coverage::Share& share, std::string_view what) {
    // Tests that run no rule at all have not earned a hundred percent.
    const std::size_t percent = share.all == 0 ? 0 : share.percent();
    if (percent < least)
      session.error.write(fmt::format("{}% {}, but --fail-under requires {}%. Hint: add tests for the reported gaps\n",
                                      percent, what, least));
    return percent < least;
  };
  const bool reaches_little =
      findings.coverage && is_short(findings.coverage->totals().all, "of the rules are covered");
  const bool notices_little =
      findings.mutations && is_short(findings.mutations->share(), "of the mutations were killed");
  return reaches_little || notices_little;
}

}  // namespace varpulis::app
