#include "compare/render.h"

#include <algorithm>

#include "base/digits.h"
#include "base/display_width.h"
#include "chaos/render.h"
#include "chaos/wording.h"
#include "compare/wording.h"
#include "report/number_text.h"

namespace varpulis::chaos {
namespace {

std::string depending(std::uint64_t count, const Coverage& coverage) {
  if (count == 0) return coverage.is_complete() ? "no alerts affected" : "no alerts affected in this sample";
  return fmt::format("{} affected", report::counted(count, "alert"));
}

std::string types_text(const compare::Difference& difference) {
  std::map<std::string_view, std::uint64_t> counts;
  for (const compare::Differing& each : difference.alerts) ++counts[each.alert().type];
  std::string text;
  for (const auto& [type, count] : counts)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", grouped(count), type);
  return text;
}

std::vector<std::string> advice_lines(const Finding& finding) {
  std::vector<std::string> lines;
  if (const std::optional<Advice>& advice = finding.advice) {
    const std::string text = advice_text(*advice);
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = std::min(text.find("; ", begin), text.size());
      lines.push_back((begin == 0 ? "advice: " : "   and: ") + text.substr(begin, end - begin));
      begin = end + 2;
    }
    lines.push_back("  with this fix: " + depending(advice->remaining, finding.coverage));
    const auto& [gained, lost, changed] = advice->without_fault;
    if (gained + lost + changed > 0)
      lines.push_back(fmt::format("  the fix also changes alerts without the fault: {} gained, {} lost, {} changed",
                                  grouped(gained), grouped(lost), grouped(changed)));
  } else {
    for (const Advice& each : finding.tried)
      lines.push_back(
          fmt::format("tried: {}; still {}", advice_text(each), depending(each.remaining, finding.coverage)));
  }
  if (finding.advice && finding.advice->remaining == 0) return lines;
  const Fault fault = finding.disturbance.fault;
  lines.emplace_back(
      finding.has_sql && fault != Fault::lost
          ? "no fixes were tested in SQL. Hint: let the query read a VPL stream with `.watermark` or `.distinct`"
          : last_resort(fault));
  return lines;
}

std::vector<std::string> finding_lines(const Finding& finding, const compare::Ignored& ignored,
                                       std::size_t listed_max) {
  const std::vector<compare::Differing>& alerts = finding.alerts.alerts;
  if (alerts.empty()) return {depending(0, finding.coverage)};
  std::vector<std::string> lines = {fmt::format("{} ({}): {}", depending(alerts.size(), finding.coverage),
                                                types_text(finding.alerts), compare::fates_text(finding.alerts))};
  for (std::size_t i = 0; i < alerts.size() && i < listed_max; ++i) {
    lines.push_back("  " + compare::alert_line(alerts[i]));
    if (alerts[i].fate() == compare::Fate::changed)
      lines.push_back("      " + compare::values_text(alerts[i], ignored_under(finding.disturbance.fault, ignored)));
  }
  if (listed_max > 0 && alerts.size() > listed_max)
    lines.push_back(fmt::format("  ... {} more", grouped(alerts.size() - listed_max)));
  for (std::string& line : advice_lines(finding)) lines.push_back(std::move(line));
  return lines;
}

}  // namespace

std::string render_text(const Experiment& experiment, const compare::Ignored& ignored, std::size_t listed_max) {
  std::string out =
      fmt::format("{} · {} without faults · {} per fault\n", report::counted(experiment.calm.events, "event"),
                  report::counted(experiment.calm.alerts, "alert"), report::counted(experiment.rounds, "round"));
  for (const Finding& finding : experiment.findings) {
    out += fmt::format("\n{}: {}\n", name(finding.disturbance.fault), one_line(fault_text(finding.disturbance)));
    out += fmt::format("  coverage: {}\n", coverage_text(finding));
    for (const std::string& line : finding_lines(finding, ignored, listed_max)) out += "  " + one_line(line) + "\n";
  }
  return out;
}

}  // namespace varpulis::chaos
