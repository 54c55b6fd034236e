#pragma once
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

/// The rows that enter an operator of a stage or, if `type` is set, the stage's input of that type.
struct RowsAt {
  const Stage* stage = nullptr;
  std::size_t op = 0;
  std::string type = {};
};

/// Traces fields back to the input events.
class FieldOrigins {
 public:
  /// `plan` outlives this.
  explicit FieldOrigins(const Plan& plan);

  /// The input fields whose values arrive unchanged under these names. Empty if the program may compute one of them.
  [[nodiscard]] std::vector<InputField> of(const RowsAt& rows, const std::vector<std::string>& fields) const;

 private:
  [[nodiscard]] bool trace(const RowsAt& rows, std::string field, std::vector<InputField>& found) const;

  std::unordered_map<std::string_view, const Stage*> streams_;
  std::set<std::string_view> generated_;  // types of routed rows, late rows and timer ticks
};

}  // namespace varpulis::plan
