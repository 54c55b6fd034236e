#include "backtest/alert_sink.h"

#include <algorithm>

#include "catalog/alert_envelope.h"

namespace varpulis::backtest {
namespace {

Alerts given_by(const plan::Stage& stage) {
  const auto has = [&](std::string_view name) {
    return std::ranges::find(stage.operators, name, &catalog::BoundOperator::name) != stage.operators.end();
  };
  const auto emits_inside = [](const catalog::BoundOperator& each) {
    if (const catalog::PatternPtr pattern = each.spec->pattern()) return pattern->on_timeout != nullptr;
    return each.name == "fork" && each.spec->describe().find("emit") != std::string::npos;
  };
  if (stage.outputs_final || has("emit") || std::ranges::any_of(stage.operators, emits_inside)) return Alerts::outputs;
  return has("alert") ? Alerts::lines : Alerts::none;
}

}  // namespace

Result<std::vector<Alerts>> alerts_of(const plan::Plan& plan, const std::vector<std::string>& rules) {
  std::vector<Alerts> alerts;
  std::vector<std::string> alerting;
  for (const plan::Stage& stage : plan.stages) {
    const Alerts given = given_by(stage);
    if (given != Alerts::none) alerting.push_back(stage.name);
    alerts.push_back(rules.empty() || std::ranges::find(rules, stage.name) != rules.end() ? given : Alerts::none);
  }
  if (alerting.empty()) {
    return Error(ErrorCode::invalid_argument, "the program emits no alerts. Hint: end a stream with `.emit(...)`");
  }
  for (const std::string& rule : rules) {
    if (std::ranges::find(alerting, rule) != alerting.end()) continue;
    return Error(ErrorCode::not_found,
                 fmt::format("--rule {}: no stream with this name emits alerts. Hint: use one of {}", rule,
                             fmt::join(alerting, ", ")));
  }
  return alerts;
}

void AlertSink::output(std::uint32_t stage, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (alerts_[stage] == Alerts::outputs)
    scorer_.add(tally_, count == rows.size() ? rows : rows.slice(begin, count), times_, stage);
}

void AlertSink::alert(std::uint32_t stage, std::uint64_t root, EventTime time, std::string_view /*message*/,
                      std::string_view webhook) {
  if (alerts_[stage] == Alerts::lines && !catalog::AlertEnvelope::decode(webhook).lifecycle.resolves)
    scorer_.add(tally_, 0, {.time = time, .raised = times_.of_line(stage, root, time)});
}

}  // namespace varpulis::backtest
