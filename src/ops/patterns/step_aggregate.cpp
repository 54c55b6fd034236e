#include "ops/patterns/step_aggregate.h"

#include "catalog/aggregate.h"
#include "catalog/function.h"

namespace varpulis::ops {

pattern::SequenceValue::Fold fold_of(const catalog::StepAggregate& aggregate) {
  return [aggregate](std::span<const data::Value> events, std::uint64_t& left_out) {
    if (aggregate.of_array != nullptr && !events.empty() && events.back().kind() == data::Kind::array)
      return aggregate.of_array->call(events.last(1), {});
    const std::unique_ptr<catalog::Accumulator> accumulator = aggregate.descriptor->make(aggregate.constants);
    std::vector<data::Value> arguments = aggregate.constants;
    while (arguments.size() > aggregate.positions.back() + 1 && arguments.back().is_missing()) arguments.pop_back();
    for (const data::Value& event : events) {
      for (std::size_t i = 0; i < aggregate.positions.size(); ++i)
        arguments[aggregate.positions[i]] = aggregate.further.empty() ? event : event.as_array()[i];
      accumulator->add(arguments);
    }
    left_out += accumulator->left_out();
    const data::Value result = accumulator->result();
    return result.is_missing() ? data::Value::null() : result;
  };
}

pattern::SequenceValue::Moment moment_of(const catalog::StepAggregate& aggregate) {
  using enum pattern::SequenceValue::Moment;
  const std::string_view name = aggregate.descriptor == nullptr ? "" : aggregate.descriptor->name;
  return name == "variance" ? variance : name == "stddev" ? deviation : other;
}

}  // namespace varpulis::ops
