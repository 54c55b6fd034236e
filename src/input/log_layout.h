#pragma once
// Logs that are recognized only with DecodeOptions::detects_layouts, because other programs read them differently.
#include "codec/decoder.h"
#include "codec/format.h"

namespace varpulis::codec {

/// `auditd`, or `syslog` if Sysmon events are among the first lines; else null.
[[nodiscard]] const FormatDescriptor* detect_linux_log(std::string_view front, const FormatRegistry& formats);

/// The array of events, if the input begins with a document of CloudTrail, Azure Monitor or Microsoft Graph.
[[nodiscard]] std::optional<RecordPath> detect_cloud_batch(std::string_view front, const DecodeOptions& options);

}  // namespace varpulis::codec
