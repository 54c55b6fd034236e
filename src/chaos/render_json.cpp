#include "compare/render_json.h"

#include "chaos/render.h"
#include "chaos/wording.h"

namespace varpulis::chaos {
namespace {

data::Value json_number(std::uint64_t value) { return data::Value::integer(static_cast<std::int64_t>(value)); }

data::Map remedy_json(const Advice& advice) {
  data::Array operators;
  for (const Suggestion& each : advice.suggestions) {
    data::Map map;
    map.set("stream", data::Value::text(each.stream));
    map.set("operator", data::Value::text(each.text));
    operators.push_back(data::Value::map(std::move(map)));
  }
  data::Map map;
  map.set("text", data::Value::text(advice_text(advice)));
  map.set("operators", data::Value::array(std::move(operators)));
  map.set("remaining", json_number(advice.remaining));
  return map;
}

data::Value advice_json(const std::optional<Advice>& advice) {
  if (!advice) return data::Value::null();
  data::Map map = remedy_json(*advice), own;
  for (const compare::Fate fate : compare::fates)
    own.set(name(fate), json_number(advice->without_fault[static_cast<std::size_t>(fate)]));
  map.set("without_fault", data::Value::map(std::move(own)));
  return data::Value::map(std::move(map));
}

data::Value coverage_json(const Coverage& coverage) {
  data::Map map;
  map.set("complete", data::Value::boolean(coverage.is_complete()));
  map.set("events", json_number(coverage.events));
  map.set("events_tried", json_number(coverage.events_tried));
  map.set("targets", json_number(coverage.targets));
  map.set("targets_tried", json_number(coverage.targets_tried));
  map.set("rounds_needed", json_number(coverage.rounds_needed));
  return data::Value::map(std::move(map));
}

data::Value finding_json(const Finding& finding, const compare::Ignored& ignored) {
  data::Map map;
  map.set("fault", data::Value::text(name(finding.disturbance.fault)));
  map.set("description", data::Value::text(fault_text(finding.disturbance)));
  for (const compare::Fate fate : compare::fates) {
    data::Array alerts;
    for (const compare::Differing& each : finding.alerts.alerts) {
      if (each.fate() == fate) alerts.push_back(data::Value::map(compare::alert_json(each, ignored)));
    }
    map.set(name(fate), data::Value::array(std::move(alerts)));
  }
  data::Array tried;
  for (const Advice& each : finding.tried) tried.push_back(data::Value::map(remedy_json(each)));
  map.set("advice", advice_json(finding.advice));
  map.set("tried", data::Value::array(std::move(tried)));
  map.set("coverage", coverage_json(finding.coverage));
  return data::Value::map(std::move(map));
}

}  // namespace

std::string render_json(const Experiment& experiment, const compare::Ignored& ignored) {
  data::Array faults;
  for (const Finding& each : experiment.findings)
    faults.push_back(finding_json(each, ignored_under(each.disturbance.fault, ignored)));
  data::Map map;
  map.set("events", json_number(experiment.calm.events));
  map.set("alerts", json_number(experiment.calm.alerts));
  map.set("rounds", json_number(experiment.rounds));
  map.set("faults", data::Value::array(std::move(faults)));
  return compare::json_text(std::move(map));
}

}  // namespace varpulis::chaos
