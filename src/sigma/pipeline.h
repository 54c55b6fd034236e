#pragma once
// pySigma's processing pipelines: conditional transformations of a rule.
#include <functional>
#include <map>
#include <set>
#include <string>

#include "sigma/document.h"

namespace varpulis::sigma {

/// A detection rule while pipelines change it.
struct Draft {
  const Document* document = nullptr;
  SourceName source;
  bool is_source_mapped = false;  // a pipeline has replaced the built-in condition
  Detection source_condition, detection;
  Detection* claims = nullptr;  // if set, receives the added conditions in place of `source_condition`
  Strings shown_fields;         // for the alert
  Strings correlated_fields;    // for a correlation
  std::map<std::string, std::string> state;
  std::set<std::string> applied;                                  // ids of transformations
  std::map<std::string, std::set<std::string>> applied_by_field;  // those that led to each field name
  Budget budget;
};

/// What a condition of a transformation is tested against.
struct ConditionSubject {
  const Draft& rule;
  const Item* item = nullptr;  // for detection item conditions
  std::string field;           // for field name conditions
};
using PipelineTest = std::function<bool(const ConditionSubject&)>;

/// Where a transformation applies.
struct Scope {
  std::string id;
  PipelineTest rule, item, field;
  bool names_source = false;  // a rule condition names a category or service
};

using Transformation = std::function<Result<void>(Draft&, const Scope&)>;
using Variables = std::map<std::string, Yaml>;

class Pipeline {
 public:
  /// Concatenates the pipelines in the order of their priorities.
  [[nodiscard]] static Result<Pipeline> read(std::span<const SourceFile> files);

  Result<void> append(const Yaml& transformations, const Variables& variables, bool names_source);
  Result<void> apply(Draft& rule) const;
  [[nodiscard]] bool applies_to(const Draft& rule) const;
  [[nodiscard]] bool empty() const { return steps_.empty(); }

 private:
  std::vector<std::pair<Scope, Transformation>> steps_;
};

/// Reads the id and the conditions of a transformation, and removes them from `step`.
[[nodiscard]] Result<Scope> take_scope(Yaml& step);
[[nodiscard]] Result<Transformation> read_transformation(const Yaml& step, const Variables& variables);

/// Checks the keys of a transformation or condition. The names are separated by spaces.
Result<void> check_parameters(const Yaml& map, std::string_view required, std::string_view optional);

}  // namespace varpulis::sigma
