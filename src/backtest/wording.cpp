#include "backtest/wording.h"

#include "backtest/parameters.h"
#include "base/digits.h"
#include "data/duration_text.h"
#include "report/number_text.h"

namespace varpulis::backtest {
namespace {

std::string score_sentence(const Score& score) {
  const std::string alerts = score.alerts == 0
                                 ? "no alerts"
                                 : fmt::format("precision {} ({} of {})", percent_text(score.precision()),
                                               grouped(score.hits), report::counted(score.alerts, "alert"));
  if (score.incidents == 0) return alerts + ", no incidents to detect";
  return fmt::format("{}, recall {} ({} of {}){}", alerts, percent_text(score.recall()), grouped(score.found),
                     report::counted(score.incidents, "incident"),
                     score.time_to_alert ? ", time to alert " + wait_text(score.time_to_alert) : "");
}

std::string comparison(const Score& chosen, const Score& written) {
  if (chosen.incidents == 0)
    return "The test set has no incidents, so the results cannot be compared. Hint: use an earlier --split time.";
  const std::string_view how = chosen.f1() > written.f1()   ? "better than"
                               : chosen.f1() < written.f1() ? "worse than"
                                                            : "no better than";
  return fmt::format("On the test set, the chosen values perform {} the baseline: F1 {} versus {}.", how,
                     percent_text(chosen.f1()), percent_text(written.f1()));
}

}  // namespace

std::string percent_text(std::optional<double> share) {
  if (!share) return "-";
  if (*share <= 0) return "0%";
  return *share >= 1 ? "100%" : fmt::format("{:.1f}%", std::clamp(*share * 100, 0.1, 99.9));
}

std::string wait_text(std::optional<std::uint64_t> ns) {
  if (!ns) return "-";
  std::uint64_t unit = 1;
  for (const auto& [from, step] :
       {std::pair{ns_per_ms, ns_per_us}, std::pair{ns_per_s, ns_per_ms}, std::pair{ns_per_minute, ns_per_s},
        std::pair{ns_per_hour, ns_per_minute}, std::pair{ns_per_day, ns_per_hour}}) {
    if (*ns >= static_cast<std::uint64_t>(from)) unit = static_cast<std::uint64_t>(step);
  }
  return data::whole_duration((*ns / unit + (*ns % unit * 2 >= unit ? 1 : 0)) * unit);
}

std::string half_text(const Outcome& outcome, std::size_t half) {
  const Half& own = outcome.halves[half];
  return fmt::format("{} set: {} to {}, {}, {}", half == earlier ? "training" : "test", format_time(own.from),
                     format_time(own.to), report::counted(own.events, "event"),
                     report::counted(own.incidents.size(), "incident"));
}

std::vector<std::string> verdict(const Outcome& outcome) {
  const std::string written =
      fmt::format("Baseline (unmodified program) on the test set: {}.", score_sentence(outcome.written[later]));
  if (outcome.grid.parameters().empty()) {
    return {
        fmt::format("Baseline (unmodified program) on the training set: {}.", score_sentence(outcome.written[earlier])),
        written};
  }
  const std::optional<std::size_t> chosen = outcome.chosen();
  if (!chosen) {
    return {outcome.halves[earlier].incidents.empty()
                ? "No values were chosen: the training set has no incidents. Hint: use a later --split time."
                : "No values were chosen: no combination detects an incident in the training set. Hint: try other "
                  "--vary values.",
            written};
  }
  const Score& score = outcome.scores[*chosen][later];
  return {fmt::format("Chosen on the training set, out of {}: {}.", report::counted(outcome.grid.size(), "combination"),
                      combination_text(outcome.grid, *chosen)),
          fmt::format("Chosen values on the test set: {}.", score_sentence(score)), written,
          comparison(score, outcome.written[later])};
}

std::array<std::string, 5> score_cells(const Score& score) {
  return {grouped(score.alerts), percent_text(score.precision()), percent_text(score.recall()),
          wait_text(score.time_to_alert), percent_text(score.f1())};
}

std::vector<std::size_t> neighbours(const Outcome& outcome, std::size_t parameter) {
  std::vector<std::size_t> combinations(outcome.grid.parameters()[parameter].values.size());
  for (std::size_t choice = 0; choice < combinations.size(); ++choice) {
    combinations[choice] = outcome.grid.with(outcome.ranking.front(), parameter, choice);
  }
  return combinations;
}

std::string neighbours_text(const Outcome& outcome, std::size_t parameter) {
  const Grid& grid = outcome.grid;
  const std::string others = combination_text(grid, outcome.ranking.front(), grid.all() & ~(Mask{1} << parameter));
  return fmt::format("by {}{}{}", grid.parameters()[parameter].name, others.empty() ? "" : ", with ", others);
}

}  // namespace varpulis::backtest
