#pragma once
// The base of the SQL operators that add columns to their rows. The columns are hidden, so `SELECT *` does not show them.
#include "catalog/carried_key.h"
#include "catalog/operator.h"

namespace varpulis::ops {

class ColumnAdderSpec : public catalog::OperatorSpec {
 public:
  explicit ColumnAdderSpec(std::vector<std::string> names) : names_(std::move(names)) {}

  [[nodiscard]] std::vector<std::string> fields_added() const override { return names_; }
  [[nodiscard]] catalog::FieldUse fields_read(catalog::FieldUse use) const override {
    for (const std::string& name : names_) use.fields.erase(name);
    collect_fields(use);
    return use;
  }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override {
    return std::ranges::count(names_, field) > 0 ? std::nullopt : OperatorSpec::carried(field);
  }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }

  /// `dense` with one column for each of fields_added().
  [[nodiscard]] data::Rows with_columns(data::Rows dense, std::span<const data::ColumnPtr> columns) const {
    for (std::size_t c = 0; c < names_.size(); ++c)
      dense.batch = catalog::with_hidden_column(*dense.batch, names_[c], columns[c]);
    return dense;
  }

 private:
  std::vector<std::string> names_;
};

/// The values of the arguments `as`, which name the added columns.
[[nodiscard]] inline std::vector<std::string> added_names(const catalog::BoundCall& call) {
  std::vector<std::string> names;
  for (const catalog::BoundArgument& argument : call.arguments) {
    if (argument.name == "as") names.emplace_back(argument.constant.as_text());
  }
  return names;
}

inline const catalog::Parameter added_names_parameter{
    .name = "as", .kind = catalog::ParameterKind::text, .repeated = true, .named = true};

/// In ns; 0 if the call lacks the argument.
[[nodiscard]] inline std::int64_t duration_argument(const catalog::BoundCall& call, std::string_view name) {
  const catalog::BoundArgument* const argument = call.find(name);
  return argument == nullptr ? 0 : static_cast<std::int64_t>(argument->constant.as_duration());
}

/// Null if the call lacks the argument.
[[nodiscard]] inline catalog::ExpressionPtr expression_argument(const catalog::BoundCall& call, std::string_view name) {
  const catalog::BoundArgument* const argument = call.find(name);
  return argument == nullptr ? nullptr : argument->expression;
}

[[nodiscard]] inline catalog::Parameter optional_parameter(
    std::string_view name, catalog::ParameterKind kind = catalog::ParameterKind::expression) {
  return {.name = name, .kind = kind, .required = false, .named = true};
}

}  // namespace varpulis::ops
