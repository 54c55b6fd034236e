#pragma once
// Each function recognizes the members that one shipper writes, and adds the fields of the original Windows event.
// The members stay, unless such a field has their name. Mere renamings are in src/sigma/mappings instead.
#include "formats/windows/event.h"

namespace varpulis::formats::windows {

void restore_wazuh(FlatEvent& event);
void restore_winlogbeat(FlatEvent& event);
void restore_fluent_bit(FlatEvent& event);
/// For Fluent Bit events without named items.
void restore_string_inserts(FlatEvent& event);
/// False: the record is not an ECS document of a Windows host.
bool restore_ecs(FlatEvent& event);
/// False: the record is neither an audit event nor the start of a process. It need not be from Windows.
bool restore_auditbeat(FlatEvent& event);
/// False: the record is not a search result. It may be one of any source type.
bool restore_splunk(FlatEvent& event);
/// Also applies to an event that was read only up to its time.
void unquote_splunk_time(FlatEvent& event);
/// Returns the JSON with the items, which the caller reads; empty for other layouts.
[[nodiscard]] std::string_view restore_evtxecmd(FlatEvent& event);

inline constexpr std::string_view sysmon_provider = "Microsoft-Windows-Sysmon";
inline constexpr std::string_view security_provider = "Microsoft-Windows-Security-Auditing";
inline constexpr std::string_view powershell_provider = "Microsoft-Windows-PowerShell";

}  // namespace varpulis::formats::windows
