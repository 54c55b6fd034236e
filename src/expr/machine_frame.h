#pragma once
// What the parts of the machine share (machine*.cpp); no other file includes it.
#include <utility>
#include <vector>

#include "expr/machine.h"

namespace varpulis::expr {

/// The names of a code in the batch.
struct Machine::Binding {
  std::vector<BoundField> fields;
  std::vector<BoundQualified> qualified;
};

/// A function being run.
struct Machine::Frame {
  const Code& code;
  const Binding& binding;
  data::Value* registers;
};

/// The remarks of a row, and what the machine is evaluating.
struct Machine::Audit {
  enum class Place : std::uint8_t { expression, lambda, function };
  std::string_view whole;  // the expression
  Place place = Place::expression;
  std::string_view name;  // the text of the expression or lambda, the name of the function
  std::vector<catalog::Remark> remarks;
};

/// Sets the place of an audit, if there is one, while it lives.
class Machine::AuditedPlace {
 public:
  AuditedPlace(Audit* audit, Audit::Place place, const std::string& name) : audit_(audit) {
    if (audit_ == nullptr) return;
    place_ = std::exchange(audit_->place, place);
    name_ = std::exchange(audit_->name, name);
  }
  AuditedPlace(const AuditedPlace&) = delete;
  AuditedPlace& operator=(const AuditedPlace&) = delete;
  ~AuditedPlace() {
    if (audit_ == nullptr) return;
    audit_->place = place_;
    audit_->name = name_;
  }

 private:
  Audit* audit_;
  Audit::Place place_ = Audit::Place::expression;
  std::string_view name_;
};

/// Fuel for work that grows with the size of its result, beside the instruction itself.
[[nodiscard]] inline std::uint64_t cost_of(const data::Value& value) {
  if (value.kind() == data::Kind::text) return value.as_text().size() / 64;
  if (value.kind() == data::Kind::array) return value.as_array().size() / 4;
  return 0;
}

}  // namespace varpulis::expr
