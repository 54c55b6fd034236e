#pragma once
// Sigma rules select events by their fields, not by a type. A program with `config input { sigma_events: true }`
// therefore receives every record of a file as a `SigmaEvent`, and exported Windows events are flattened for it.
#include "input/reader.h"

namespace varpulis::codec {

inline constexpr std::string_view sigma_event_type = "SigmaEvent";

/// Gives all records that type, and reports an --event-type that this overrides.
void use_sigma_type(DecodeOptions& options, Faults& faults);

enum class ExportSyntax : std::uint8_t { json_or_xml, csv };

/// The format `windows` if one of the first records is a Windows event, else null.
[[nodiscard]] const FormatDescriptor* detect_windows_export(std::string_view front, const FormatRegistry& formats,
                                                            ExportSyntax syntax);

}  // namespace varpulis::codec
