#pragma once
// Recognizes expectations that differ from the result only in wording, so that scenarios outlive reworded messages.
#include <string>
#include <string_view>

namespace varpulis::scenario {

/// The severity, code and position of each rendered diagnostic. Text that is not a diagnostic is returned unchanged.
[[nodiscard]] std::string diagnostics_outline(std::string_view rendered);
/// The inputs, streams and operators of a plan, without the prose about state and parallelism.
[[nodiscard]] std::string plan_outline(std::string_view explained);
/// A counter or runtime warning as an earlier release printed it, in today's words. Names and values are preserved.
[[nodiscard]] std::string in_current_wording(std::string line);
/// Whether it is a runtime warning that earlier releases did not give, so that their scenarios cannot expect it.
[[nodiscard]] bool is_newer_warning(std::string_view line);
/// A `write` line as release 0.1 printed it, without ` to TOPIC`. Other lines are returned unchanged.
[[nodiscard]] std::string without_topic(std::string line);

}  // namespace varpulis::scenario
