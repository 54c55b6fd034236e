#include "apps/options/text_table.h"
#include "apps/varpulis/verify/test_findings.h"
#include "base/display_width.h"

namespace varpulis::app {
namespace {

std::string finding_line(const coverage::Suite& suite, SourceSpan at, std::string_view message) {
  const coverage::Place place = suite.place(at);
  return fmt::format("{}:{}:{}: {}\n", one_line(place.path), place.begin.line, place.begin.column, message);
}

std::string coverage_table(const coverage::Coverage& measured, const coverage::Suite& suite) {
  std::vector<TableColumn> columns = {{.heading = "rules", .cells = {}}};
  for (const std::string_view kind : coverage::kind_names)
    columns.push_back({.heading = std::string(kind), .cells = {}, .is_number = true});
  columns.push_back({.heading = "reached", .cells = {}, .is_number = true});
  const auto add = [&](std::string name, const coverage::Totals& totals) {
    columns.front().cells.push_back(std::move(name));
    for (std::size_t kind = 0; kind < totals.by_kind.size(); ++kind) {
      const coverage::Share& share = totals.by_kind[kind];
      columns[kind + 1].cells.push_back(share.all == 0 ? "-" : fmt::format("{}/{}", share.reached, share.all));
    }
    columns.back().cells.push_back(fmt::format("{}%", totals.all.percent()));
  };
  const auto by_text = measured.totals_by_text();
  for (const auto& [text, totals] : by_text) add(one_line(suite.texts().name(text)), totals);
  if (by_text.size() != 1) add("all", measured.totals());
  return text_table(columns);
}

std::string coverage_text(const coverage::Coverage& measured, const coverage::Suite& suite) {
  if (measured.points.empty()) return "\nno rules found to measure coverage for\n";
  std::string text;
  for (const coverage::Gap& gap : measured.gaps(suite)) {
    if (suite.has_tests(gap.at.file)) text += finding_line(suite, gap.at, gap.message);
  }
  for (const std::string& test : measured.disturbed) {
    text += fmt::format("{}: instrumentation changes the results of this test, so its coverage may be inaccurate\n",
                        one_line(test));
  }
  return fmt::format("{}{}\n{}", text.empty() ? "" : "\n", text, coverage_table(measured, suite));
}

std::string mutations_text(const mutate::Verdicts& verdicts, const coverage::Suite& suite) {
  std::string text;
  std::optional<mutate::Mistake> heading;
  for (const mutate::Mutation& mutation : verdicts.unnoticed) {
    if (std::exchange(heading, mutation.mistake) != mutation.mistake) {
      const mutate::MistakeText about = mutate::text_of(mutation.mistake);
      text += fmt::format("\nSurvived: {}. Hint: {}:\n", about.title, about.remedy);
    }
    text += finding_line(suite, mutation.at, mutation.describe(suite));
  }
  const coverage::Share share = verdicts.share();
  if (share.all == 0) return "\nthe tested rules contain nothing to mutate\n";
  text += fmt::format("\n{} of {} mutations killed ({}%)", share.reached, share.all, share.percent());
  if (verdicts.refused > 0) text += fmt::format("; {} more did not compile", verdicts.refused);
  if (verdicts.not_tried > 0) text += fmt::format("; {} more were skipped", verdicts.not_tried);
  return text + "\n";
}

std::string untested_text(const coverage::Suite& suite) {
  std::string text;
  for (std::uint32_t each = 0; each < suite.texts().size(); ++each) {
    if (!suite.has_tests(each) && suite.is_asked_about(each))
      text += fmt::format("{}: not run by any test\n", one_line(suite.texts().name(each)));
  }
  for (const std::string& path : suite.refused())
    text += fmt::format("{}: excluded because the program does not compile. Hint: run `varpulis check` on the file\n",
                        one_line(path));
  return text.empty() ? text : "\n" + text;
}

}  // namespace

std::string findings_text(const TestFindings& findings, const coverage::Suite& suite) {
  std::string text = untested_text(suite);
  for (const std::string& path : findings.excluded_sql)
    text += fmt::format("{}: excluded because coverage and mutation testing do not support SQL\n", one_line(path));
  if (findings.coverage) text += coverage_text(*findings.coverage, suite);
  if (findings.mutations) text += mutations_text(*findings.mutations, suite);
  return text;
}

}  // namespace varpulis::app
