#pragma once
// The value that the limit in a comparison had for one alert.
#include "server/alert_values/flat_event.h"
#include "server/alert_values/rule_clauses.h"
#include "server/alert_values/rule_syntax.h"

namespace varpulis::server::alert_values {

/// Knows literals, constants, arithmetic, `coalesce`, tables from files and the fields that the alert was stored with.
/// Anything else has no value, unless the rule emits it. The arguments outlive this.
class LimitValues {
 public:
  LimitValues(const plan::Plan& plan, const StreamClauses& rule, const AlertFacts& alert)
      : plan_(plan), rule_(rule), alert_(alert) {}

  [[nodiscard]] data::Value of(const vpl::Expression& expression) const;

 private:
  [[nodiscard]] data::Value emitted(const vpl::Expression& expression) const;
  [[nodiscard]] data::Value of_path(const std::vector<std::string_view>& path) const;
  [[nodiscard]] data::Value of_lookup(const vpl::Member& member) const;
  [[nodiscard]] data::Value of_operation(const Operation& operation) const;
  [[nodiscard]] std::string field_name(std::span<const std::string_view> path) const;

  const plan::Plan& plan_;
  const StreamClauses& rule_;
  const AlertFacts& alert_;
};

/// Missing unless it is a number, a string or a bool.
[[nodiscard]] data::Value literal_of(const vpl::Expression& expression);

}  // namespace varpulis::server::alert_values
