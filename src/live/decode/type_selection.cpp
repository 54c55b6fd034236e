#include "live/decode/type_selection.h"

#include <algorithm>

#include "input/sigma_input.h"
#include "live/sql_tables.h"

namespace varpulis::live {

TypeSelection::TypeSelection(const plan::Plan& plan) : known_(plan.projection.types()) {
  if (plan.input.sigma_layouts) declaring_.emplace_back(codec::sigma_event_type);
  for (const std::string& type : known_) {
    if (reads_column(plan, type, "type")) declaring_.push_back(type);
  }
  for (const sema::DeclaredEvent& event : plan.events) {
    if (plan.projection.find(event.name) == nullptr) known_.push_back(event.name);
    if (std::ranges::any_of(event.fields, [](const auto& field) { return field.first == "type"; }))
      declaring_.push_back(event.name);
  }
}

std::optional<std::vector<std::string>> TypeSelection::selectable_types(const std::string& event,
                                                                        const MessageReading* reading) const {
  const bool is_explicit = reading != nullptr && reading->type_field != MessageReading::TypeField::unset;
  if (is_explicit || std::ranges::count(declaring_, event) == 0) return std::nullopt;
  return known_;
}

}  // namespace varpulis::live
