#pragma once
// Sigma rules select events by their fields, not by a type. A program that reads `SigmaEvent` therefore receives every
// record of a file under that type, and exported Windows events are flattened for it.
#include "codec/reader.h"

namespace varpulis::codec {

inline constexpr std::string_view sigma_event_type = "SigmaEvent";

[[nodiscard]] bool reads_sigma_events(const DecodeOptions& options);
/// Gives all records that type, and reports an --event-type that this overrides.
void use_sigma_type(DecodeOptions& options, Faults& faults);

/// The format `windows` if one of the first records is a Windows event, else null.
[[nodiscard]] const FormatDescriptor* detect_windows_export(std::string_view front, const FormatRegistry& formats);

}  // namespace varpulis::codec
