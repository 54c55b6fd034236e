// The partial matches of a MatchOperator, for `varpulis inspect`.
#include "ops/patterns/match_operator.h"

namespace varpulis::ops {
namespace {

data::Value shown_step(const catalog::PatternStep& step) {
  return data::Value::text(step.alias.empty() ? step.type : step.alias);
}

}  // namespace

data::Map MatchOperator::describe_run(pattern::Matcher& matcher, std::uint32_t run) const {
  const catalog::PatternDescription& description = *plan_->description;
  const pattern::Runs& runs = matcher.runs();
  std::vector<std::uint32_t> elements;
  runs.elements_of(run, elements);
  data::Array events;
  for (const std::uint32_t id :
       std::span(elements).first(std::min(elements.size(), catalog::StateViewer::events_max))) {
    const pattern::Element element = runs.element(id);
    data::Map fields = element.row == pattern::none ? data::Map() : events_.rows().map(element.row);
    // Fields that only conditions read are not in the copy of the event.
    for (const std::uint32_t slot : plan_->programs.front().steps[element.step].slots) {
      const data::Value& value = runs.captured(run)[slot];
      if (id == runs.last_of(run, element.step) && !value.is_missing() &&
          !description.slots[slot].field.starts_with('#'))
        fields.set(description.slots[slot].field, value);
    }
    data::Map event;
    event.set("step", shown_step(description.steps[element.step]));
    event.set("event_type", data::Value::text(description.steps[element.step].type));
    if (element.position != pattern::unknown_place) event.set("timestamp", data::Value::timestamp({element.time}));
    event.set("fields", data::Value::map(std::move(fields)));
    events.push_back(data::Value::map(std::move(event)));
  }
  std::vector<pattern::Matcher::Reach> reachable;
  matcher.reachable(run, reachable);
  data::Array awaited;
  for (const pattern::Matcher::Reach& each : reachable) {
    if (!each.barred) awaited.push_back(shown_step(description.steps[each.step]));
  }
  data::Map details;
  details.set("start", data::Value::timestamp({runs.start_of(run)}));
  if (const std::int64_t deadline = description.within ? matcher.deadline_of_run(run) : INT64_MAX;
      deadline != INT64_MAX)
    details.set("deadline", data::Value::timestamp({deadline}));
  details.set("next_steps", data::Value::array(std::move(awaited)));
  details.set("event_count", data::Value::integer(static_cast<std::int64_t>(elements.size())));
  details.set("events", data::Value::array(std::move(events)));
  return details;
}

void MatchOperator::show_state(catalog::StateViewer& viewer, catalog::OperatorContext& /*context*/) {
  static const data::Value no_key;
  for (std::size_t m = 0; m < matchers_.size(); ++m) {
    const pattern::Program& program = plan_->programs[m];
    pattern::Runs& runs = matchers_[m].runs();
    for (const std::uint32_t run : runs.in_order()) {
      if (runs.run(run).is_past) continue;
      runs.refresh(run);
      const data::Value& key = program.partitioned ? runs.partitions().key(runs.run(run).partition)[0]
                               : program.correlation_slot != pattern::none
                                   ? runs.captured(run)[program.correlation_slot]
                                   : no_key;
      if (viewer.wants(key, runs.position_of(run) * pattern::items_max + m))
        viewer.add(describe_run(matchers_[m], run));
    }
  }
}

}  // namespace varpulis::ops
