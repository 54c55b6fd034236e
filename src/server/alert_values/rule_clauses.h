#pragma once
// The conditions and keys of the rule that raises an alert, and of the streams that feed it.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/compile.h"
#include "plan/field_origins.h"

namespace varpulis::server::alert_values {

/// An expression, with the rows that it reads.
struct Clause {
  const vpl::Expression* expression = nullptr;
  plan::RowsAt rows = {};
  std::string_view alias = {};  // of the step that it belongs to
  bool is_of_step = false, is_negated = false;
};

struct StreamClauses {
  std::vector<Clause> conditions;
  std::vector<Clause> alert_key, partition_key, lookup_keys;  // each with the parts of a key
  std::map<std::string_view, plan::RowsAt> aliases;
  std::vector<const vpl::Argument*> emitted;
  const plan::Stage* stage = nullptr;
};

/// The rule's own stream first. They refer to `program`, which has a plan. Empty: it has no such rule.
[[nodiscard]] std::vector<StreamClauses> clauses_of_rule(const engine::Compilation& program, std::string_view rule);

}  // namespace varpulis::server::alert_values
