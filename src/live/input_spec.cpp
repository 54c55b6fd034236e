#include "live/input_spec.h"

#include <algorithm>

#include <fmt/format.h>

#include "client/changelog.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

bool all_recur(const InputSpec& input, bool (*accepts)(catalog::Recurrence)) {
  if (input.is_api() || input.type->sources->recurrence == nullptr) return false;
  return std::ranges::all_of(input.subscriptions, accepts, input.type->sources->recurrence);
}

}  // namespace

bool InputSpec::is_route() const { return type == &route_descriptor(); }

bool InputSpec::redelivers() const {
  return all_recur(*this, [](catalog::Recurrence each) { return each != catalog::Recurrence::never; });
}

bool InputSpec::can_rewind() const {
  return all_recur(*this, [](catalog::Recurrence each) { return each == catalog::Recurrence::from_every_place; });
}

Result<std::vector<InputSpec>> input_specs(const plan::Plan& plan, const catalog::Catalog& catalog, bool has_api) {
  std::vector<InputSpec> inputs;
  for (const sema::BoundSource& source : plan.sources) {
    const catalog::ConnectorDescriptor* const type =
        source.type == route_type ? &route_descriptor() : catalog.connector(source.type);
    if (type == nullptr || type->sources == nullptr) {
      return Error(ErrorCode::unsupported,
                   fmt::format("connector {} has type {}, which this release cannot use as a source. Hint: `varpulis "
                               "connector list` shows which types can read",
                               source.connector, source.type));
    }
    auto input = std::ranges::find(inputs, source.connector, &InputSpec::connector);
    if (input == inputs.end())
      input = inputs.insert(input, {.index = inputs.size(), .connector = source.connector, .type = type});
    input->event_types.push_back(source.event);
    input->subscriptions.push_back({.connector = source.connector,
                                    .type = source.type,
                                    .parameters = source.parameters,
                                    .formats = &catalog.formats()});
    // Some sources write the type into their messages.
    input->subscriptions.back().parameters.emplace_back("event_type", data::Value::text(source.event));
    if (source.is_changelog)
      input->subscriptions.back().parameters.emplace_back(client::changelog_setting,
                                                          data::Value::integer(source.tables));
  }
  if (has_api) inputs.push_back({.index = inputs.size(), .connector = {}});
  return inputs;
}

const InputSpec* find_input(std::span<const InputSpec> inputs, std::string_view connector) {
  const auto found = std::ranges::find(inputs, connector, &InputSpec::connector);
  return found == inputs.end() ? nullptr : &*found;
}

}  // namespace varpulis::live
