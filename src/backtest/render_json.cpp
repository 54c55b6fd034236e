#include "backtest/render_json.h"

#include "backtest/parameters.h"
#include "data/text.h"

namespace varpulis::backtest {
namespace {

std::string json_of(const data::Value& value) {
  std::string out;
  data::JsonLosses losses;
  data::append_json(out, value.kind() == data::Kind::duration ? data::Value::text(literal_text(value)) : value, losses);
  return out;
}

std::string json_of(std::optional<double> number) {
  return json_of(number ? data::Value::real(*number) : data::Value::null());
}

std::string json_of(const Score& score) {
  std::optional<double> seconds;
  if (score.time_to_alert) seconds = static_cast<double>(*score.time_to_alert) / static_cast<double>(ns_per_s);
  return fmt::format(
      R"({{"alerts": {}, "hits": {}, "false_alerts": {}, "incidents": {}, "found": {}, "precision": {}, )"
      R"("recall": {}, "f1": {}, "time_to_alert_s": {}}})",
      score.alerts, score.hits, score.alerts - score.hits, score.incidents, score.found, json_of(score.precision()),
      json_of(score.recall()), json_of(score.f1()), json_of(seconds));
}

std::string json_of(const Half& half) {
  return fmt::format(R"({{"from": "{}", "to": "{}", "events": {}, "incidents": {}}})", format_time(half.from),
                     format_time(half.to), half.events, half.incidents.size());
}

/// Of a combination; none: of the program as written.
std::string trial_json(const Outcome& outcome, std::optional<std::size_t> combination) {
  std::vector<std::string> values;
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    const Parameter& parameter = outcome.grid.parameters()[p];
    values.push_back(fmt::format("{}: {}", json_of(data::Value::text(parameter.name)),
                                 json_of(combination ? outcome.grid.value(*combination, p) : parameter.written)));
  }
  const Scores& scores = combination ? outcome.scores[*combination] : outcome.written;
  return fmt::format(R"({{"values": {{{}}}, "earlier": {}, "later": {}}})", fmt::join(values, ", "),
                     json_of(scores[earlier]), json_of(scores[later]));
}

}  // namespace

std::string render_json(const Outcome& outcome) {
  std::vector<std::string> combinations, notes;
  for (const std::size_t combination : outcome.ranking) combinations.push_back(trial_json(outcome, combination));
  for (const auto* texts : {&outcome.warnings, &outcome.notes}) {
    for (const std::string& text : *texts) notes.push_back(json_of(data::Value::text(text)));
  }
  return fmt::format(R"({{"chosen_on": "earlier", "reported_on": "later", "earlier": {}, "later": {}, "chosen": {}, )"
                     R"("as_written": {}, "combinations": [{}], "notes": [{}]}})",
                     json_of(outcome.halves[earlier]), json_of(outcome.halves[later]),
                     outcome.chosen() ? combinations.front() : "null", trial_json(outcome, std::nullopt),
                     fmt::join(combinations, ", "), fmt::join(notes, ", "));
}

}  // namespace varpulis::backtest
