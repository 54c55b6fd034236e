#pragma once
// Names in a grouped query, before and after its window.
#include <map>

#include <span>

#include "sql/window_clause.h"

namespace varpulis::sql {

/// Resolves WHERE, the keys and the arguments of aggregates, where a row has no window yet.
class UngroupedResolver final : public RowResolver {
 public:
  UngroupedResolver(const Flow& flow, const WindowClause& window, Diagnostics& diagnostics)
      : RowResolver(flow, diagnostics), window_(window), diagnostics_(diagnostics) {}
  [[nodiscard]] std::optional<Term> resolve(const Expression& expression, Type wanted) override;

 private:
  const WindowClause& window_;
  Diagnostics& diagnostics_;
};

/// Resolves SELECT, HAVING and ORDER BY to fields of `.aggregate`, which it collects.
class GroupResolver final : public RowResolver {
 public:
  GroupResolver(const Flow& flow, const WindowClause& window, Diagnostics& diagnostics)
      : RowResolver(flow, diagnostics), rows_(flow, window, diagnostics), window_(window), diagnostics_(diagnostics) {}
  [[nodiscard]] std::optional<Term> resolve(const Expression& expression, Type wanted) override;
  [[nodiscard]] Column lineage(const Expression& expression) override;
  /// The keys are fields of the results, with the names of key_field().
  void use_key_fields() { has_key_fields_ = true; }
  [[nodiscard]] static std::string key_field(std::size_t key) { return "key " + std::to_string(key + 1); }

  /// The aggregates that compute everything that was resolved; at least one.
  [[nodiscard]] std::vector<vpl::Argument> take_aggregates(SourceSpan at);
  /// The operators that compute them for each key in the windows of `window`.
  [[nodiscard]] std::vector<vpl::Call> take_calls(vpl::Call window, std::span<const Expression* const> keys);

 private:
  [[nodiscard]] Term bound_term(WindowBound bound, SourceSpan at);
  [[nodiscard]] Term field(const Expression& value, Type wanted);

  UngroupedResolver rows_;
  const WindowClause& window_;
  Diagnostics& diagnostics_;
  std::map<std::pair<std::string, Type>, Column> fields_;  // by canonical text and wanted type
  std::vector<vpl::Argument> arguments_;
  bool has_key_fields_ = false;
};

}  // namespace varpulis::sql
