#pragma once
// What rules need of their input, for the `.coverage` operator.
#include "sigma/document.h"
#include "sigma/vpl_text.h"

namespace varpulis::sigma {

/// Sets the fields without which the detection cannot be true.
Result<void> require_tested_fields(Requirement& requirement, const Detection& detection, const FieldAccess& access);
Result<void> require_all_fields(Requirement& requirement, const Strings& fields, const FieldAccess& access);
/// The fewest detection rules that must match for an alert. The document must have been translated.
[[nodiscard]] std::size_t inputs_needed(const Document& document);
/// See Translation::mapping_probes.
[[nodiscard]] Result<std::string> mapping_probes(const std::string& event_type);

}  // namespace varpulis::sigma
