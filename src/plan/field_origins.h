#pragma once
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

struct InputField {
  std::string type;
  std::string field;
  bool is_stream = false;  // input events may have the name of a stream as their type, but rarely do
};

/// An input value that becomes a key or a part of one.
struct KeySource {
  enum class Conversion : std::uint8_t { none, to_string, to_int };
  InputField input;
  std::vector<std::string> members = {};  // the path inside the field
  Conversion conversion = Conversion::none;
  std::string part = {};  // its indices in a composite key

  /// `user.id`, with the mark of data/any_case.h if the field has it.
  [[nodiscard]] std::string path() const;
};

struct KeyTrace {
  std::vector<KeySource> sources;
  bool is_complete = true;  // the key has no other values
};

/// The rows that enter an operator of a stage or, if `type` is set, the stage's input of that type.
struct RowsAt {
  const Stage* stage = nullptr;
  std::size_t op = 0;
  std::string type = {};
  std::vector<catalog::OperatorSpecPtr> inner = {};  // operators inside `op` that the rows have passed since
};

/// The rows that a step reads.
[[nodiscard]] inline RowsAt rows_of_step(const Stage& stage, const catalog::PatternStep& step) {
  return {.stage = &stage, .type = step.input.empty() ? step.type : step.input};
}

/// Traces fields back to the input events.
class FieldOrigins {
 public:
  /// `plan` outlives this.
  explicit FieldOrigins(const Plan& plan);

  /// The input fields whose values arrive unchanged under these names. Empty if the program may compute one of them.
  [[nodiscard]] std::vector<InputField> of(const RowsAt& rows, const std::vector<std::string>& fields) const;
  /// Also follows members, lists and conversions, and the results of patterns, joins and aggregates.
  [[nodiscard]] KeyTrace of_key(const RowsAt& rows, const catalog::ExpressionPtr& key) const;

 private:
  class Tracer;

  std::unordered_map<std::string_view, const Stage*> streams_;
  std::set<std::string_view> generated_;          // types of routed rows, late rows and timer ticks
  std::multimap<std::string, RowsAt> producers_;  // of those types: `.emit as`, and the changes of tables
};

}  // namespace varpulis::plan
