#pragma once
// The text that belongs to stages of a plan.
#include "chaos/remedies.h"

namespace varpulis::chaos {

struct WrittenStream {
  const vpl::Statement* statement = nullptr;
  const vpl::StreamDeclaration* declaration = nullptr;
  const vpl::Statement* pattern = nullptr;  // the declaration of the one that is its source; null: there is none
  std::vector<const plan::Stage*> stages;   // its parts, then itself

  [[nodiscard]] const std::string& name() const { return declaration->name.text; }
  /// The first one of that name; null: there is none.
  [[nodiscard]] const vpl::Call* call(std::string_view name) const;
};

/// In the order of the text. They point into `version`.
[[nodiscard]] std::vector<WrittenStream> streams_of(const compare::Version& version, const Stages& stages);

/// Whether what the operator does with a row depends on other rows or on time.
[[nodiscard]] bool keeps_state(const catalog::BoundOperator& op);

/// Adds it unless one begins at its place, as for the streams of a loop, which have one text.
void add_edit(Remedy& to, whynot::Edit edit);
/// Puts the text behind `at`.
[[nodiscard]] whynot::Edit appended(SourceSpan at, std::string text);

}  // namespace varpulis::chaos
