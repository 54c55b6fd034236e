#include "apps/varpulis/verify/test_findings.h"
#include "base/json_text.h"

namespace varpulis::app {
namespace {

std::string finding_string(std::string_view text) {
  std::string json;
  append_json_text(json, text, {.replaces_malformed = true});
  return json;
}

std::string finding_list(const std::vector<std::string>& items) { return fmt::format("[{}]", fmt::join(items, ", ")); }

/// Named as `varpulis check --format json` names them.
std::string place_members(const coverage::Place& place) {
  return fmt::format(R"("file": {}, "line": {}, "column": {}, "end_line": {}, "end_column": {})",
                     finding_string(place.path), place.begin.line, place.begin.column, place.end.line,
                     place.end.column);
}

std::string totals_members(const coverage::Totals& totals) {
  std::string json = fmt::format(R"("reached": {}, "total": {})", totals.all.reached, totals.all.all);
  for (std::size_t kind = 0; kind < totals.by_kind.size(); ++kind) {
    json += fmt::format(R"(, "{}": {{"reached": {}, "total": {}}})", coverage::kind_names[kind],
                        totals.by_kind[kind].reached, totals.by_kind[kind].all);
  }
  return json;
}

std::string coverage_json(const coverage::Coverage& measured, const coverage::Suite& suite) {
  std::vector<std::string> files, gaps, disturbed;
  for (const auto& [text, totals] : measured.totals_by_text())
    files.push_back(
        fmt::format(R"({{"file": {}, {}}})", finding_string(suite.texts().name(text)), totals_members(totals)));
  for (const coverage::Gap& gap : measured.gaps(suite)) {
    gaps.push_back(fmt::format(R"({{{}, "kind": "{}", "message": {}}})", place_members(suite.place(gap.at)),
                               coverage::kind_names[static_cast<std::size_t>(gap.kind)], finding_string(gap.message)));
  }
  std::ranges::transform(measured.disturbed, std::back_inserter(disturbed), finding_string);
  return fmt::format(R"({{{}, "files": {}, "gaps": {}, "disturbed": {}}})", totals_members(measured.totals()),
                     finding_list(files), finding_list(gaps), finding_list(disturbed));
}

std::string mutations_json(const mutate::Verdicts& verdicts, const coverage::Suite& suite) {
  std::vector<std::string> unnoticed;
  for (const mutate::Mutation& each : verdicts.unnoticed) {
    const mutate::MistakeText about = mutate::text_of(each.mistake);
    unnoticed.push_back(fmt::format(R"({{{}, "kind": "{}", "replacement": {}, "message": {}, "help": {}}})",
                                    place_members(suite.place(each.at)), about.name, finding_string(each.replacement),
                                    finding_string(each.describe(suite)), finding_string(about.remedy)));
  }
  return fmt::format(R"({{"noticed": {}, "total": {}, "not_compiled": {}, "not_tried": {}, "unnoticed": {}}})",
                     verdicts.noticed, verdicts.share().all, verdicts.refused, verdicts.not_tried,
                     finding_list(unnoticed));
}

}  // namespace

std::string findings_json(const std::vector<scenario::TestResult>& results, const TestFindings& findings,
                          const coverage::Suite& suite) {
  std::vector<std::string> failures, untested;
  for (const scenario::TestResult& result : results) {
    if (result.passed) continue;
    failures.push_back(fmt::format(R"({{"file": {}, "message": {}}})", finding_string(result.path),
                                   finding_string(result.explanation)));
  }
  std::string json = fmt::format(R"({{"passed": {}, "failed": {}, "failures": {})", results.size() - failures.size(),
                                 failures.size(), finding_list(failures));
  for (std::uint32_t text = 0; text < suite.texts().size(); ++text) {
    if (!suite.has_tests(text) && suite.is_asked_about(text))
      untested.push_back(finding_string(suite.texts().name(text)));
  }
  std::ranges::transform(suite.refused(), std::back_inserter(untested), finding_string);
  if (findings.coverage || findings.mutations) json += R"(, "untested": )" + finding_list(untested);
  std::vector<std::string> excluded;
  std::ranges::transform(findings.excluded_sql, std::back_inserter(excluded), finding_string);
  if (!excluded.empty()) json += R"(, "excluded_sql": )" + finding_list(excluded);
  if (findings.coverage) json += R"(, "coverage": )" + coverage_json(*findings.coverage, suite);
  if (findings.mutations) json += R"(, "mutations": )" + mutations_json(*findings.mutations, suite);
  return json + "}\n";
}

}  // namespace varpulis::app
