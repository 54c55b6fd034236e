#pragma once
// Which input events an alert is about, and the limits with which its rule compares their fields.
#include <set>

#include "engine/compile.h"
#include "server/alert_values/flat_event.h"

namespace varpulis::server::alert_values {

// The names of types and fields below may be marked as in data/any_case.h.

/// The events of one type that have the alert's key and pass the rule's tests for equality.
struct Selection {
  std::string type;
  data::Map values = {};

  [[nodiscard]] bool includes(const FlatEvent& event) const;
};

struct Threshold {
  std::string type, field;
  std::string_view comparison;  // that leads to the alert, with the field on its left
  std::optional<double> value;  // none: it cannot be derived from the alert
  std::string expression;       // empty for a literal
};

struct RuleOutline {
  std::vector<Selection> selections;  // without the types in which the key cannot be found
  std::vector<Threshold> thresholds;
  std::set<std::string> fields_read, streams;

  /// `program` has a plan.
  [[nodiscard]] static RuleOutline of(const engine::Compilation& program, std::string_view rule,
                                      const AlertFacts& alert);
};

}  // namespace varpulis::server::alert_values
