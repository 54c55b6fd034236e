// By default, Fluent Bit writes the items without their names, in the array `StringInserts`.
#include <algorithm>

#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

struct InsertNames {
  std::string_view provider, event_id, names;
};

constexpr std::string_view task_inserts =
    "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId TaskName TaskContent ClientProcessStartKey "
    "ClientProcessId ParentProcessId RpcCallClientLocality FQDN";

constexpr InsertNames insert_names[] = {
    {sysmon_provider, "1",
     "RuleName UtcTime ProcessGuid ProcessId Image FileVersion Description Product Company OriginalFileName "
     "CommandLine CurrentDirectory User LogonGuid LogonId TerminalSessionId IntegrityLevel Hashes ParentProcessGuid "
     "ParentProcessId ParentImage ParentCommandLine ParentUser"},
    {sysmon_provider, "2",
     "RuleName UtcTime ProcessGuid ProcessId Image TargetFilename CreationUtcTime PreviousCreationUtcTime User"},
    {sysmon_provider, "3",
     "RuleName UtcTime ProcessGuid ProcessId Image User Protocol Initiated SourceIsIpv6 SourceIp SourceHostname "
     "SourcePort SourcePortName DestinationIsIpv6 DestinationIp DestinationHostname DestinationPort "
     "DestinationPortName"},
    {sysmon_provider, "6", "RuleName UtcTime ImageLoaded Hashes Signed Signature SignatureStatus"},
    {sysmon_provider, "7",
     "RuleName UtcTime ProcessGuid ProcessId Image ImageLoaded FileVersion Description Product Company "
     "OriginalFileName Hashes Signed Signature SignatureStatus User"},
    {sysmon_provider, "8",
     "RuleName UtcTime SourceProcessGuid SourceProcessId SourceImage TargetProcessGuid TargetProcessId TargetImage "
     "NewThreadId StartAddress StartModule StartFunction SourceUser TargetUser"},
    {sysmon_provider, "10",
     "RuleName UtcTime SourceProcessGUID SourceProcessId SourceThreadId SourceImage TargetProcessGUID TargetProcessId "
     "TargetImage GrantedAccess CallTrace SourceUser TargetUser"},
    {sysmon_provider, "11", "RuleName UtcTime ProcessGuid ProcessId Image TargetFilename CreationUtcTime User"},
    {sysmon_provider, "12", "RuleName EventType UtcTime ProcessGuid ProcessId Image TargetObject User"},
    {sysmon_provider, "13", "RuleName EventType UtcTime ProcessGuid ProcessId Image TargetObject Details User"},
    {sysmon_provider, "14", "RuleName EventType UtcTime ProcessGuid ProcessId Image TargetObject NewName User"},
    {sysmon_provider, "15",
     "RuleName UtcTime ProcessGuid ProcessId Image TargetFilename CreationUtcTime Hash Contents User"},
    {sysmon_provider, "17", "RuleName EventType UtcTime ProcessGuid ProcessId PipeName Image User"},
    {sysmon_provider, "18", "RuleName EventType UtcTime ProcessGuid ProcessId PipeName Image User"},
    {sysmon_provider, "22", "RuleName UtcTime ProcessGuid ProcessId QueryName QueryStatus QueryResults Image User"},
    {sysmon_provider, "23",
     "RuleName UtcTime ProcessGuid ProcessId User Image TargetFilename Hashes IsExecutable Archived"},
    {sysmon_provider, "26", "RuleName UtcTime ProcessGuid ProcessId User Image TargetFilename Hashes IsExecutable"},
    {security_provider, "4624",
     "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId TargetUserSid TargetUserName TargetDomainName "
     "TargetLogonId LogonType LogonProcessName AuthenticationPackageName WorkstationName LogonGuid TransmittedServices "
     "LmPackageName KeyLength ProcessId ProcessName IpAddress IpPort ImpersonationLevel RestrictedAdminMode "
     "TargetOutboundUserName TargetOutboundDomainName VirtualAccount TargetLinkedLogonId ElevatedToken"},
    {security_provider, "4625",
     "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId TargetUserSid TargetUserName TargetDomainName "
     "Status FailureReason SubStatus LogonType LogonProcessName AuthenticationPackageName WorkstationName "
     "TransmittedServices LmPackageName KeyLength ProcessId ProcessName IpAddress IpPort"},
    {security_provider, "4648",
     "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId LogonGuid TargetUserName TargetDomainName "
     "TargetLogonGuid TargetServerName TargetInfo ProcessId ProcessName IpAddress IpPort"},
    {security_provider, "4688",
     "SubjectUserSid SubjectUserName SubjectDomainName SubjectLogonId NewProcessId NewProcessName TokenElevationType "
     "ProcessId CommandLine TargetUserSid TargetUserName TargetDomainName TargetLogonId ParentProcessName "
     "MandatoryLabel"},
    {security_provider, "4698", task_inserts},
    {security_provider, "4699", task_inserts},
    {security_provider, "4700", task_inserts},
    {security_provider, "4701", task_inserts},
    {powershell_provider, "4103", "ContextInfo UserData Payload"},
    {powershell_provider, "4104", "MessageNumber MessageTotal ScriptBlockText ScriptBlockId Path"},
    {"Service Control Manager", "7045", "ServiceName ImagePath ServiceType StartType AccountName"},
};

/// Empty unless the count fits: other versions of an event have other items, and forwarding omits empty ones.
std::string_view names_of_inserts(const FlatEvent& event, std::ptrdiff_t count) {
  for (const auto& [provider, id, names] : insert_names) {
    if (id != event.get(SystemField::event_id) || provider != event.get(SystemField::provider)) continue;
    std::string_view older = names;  // older versions of Sysmon lack the users at the end
    while (older.ends_with("User")) older = older.substr(0, older.rfind(' '));
    if (std::ranges::count(names, ' ') + 1 == count || std::ranges::count(older, ' ') + 1 == count) return names;
  }
  return {};
}

}  // namespace

void restore_fluent_bit(FlatEvent& event) {
  if (!event.get(SystemField::provider).empty()) return;
  const std::string_view provider = item_text(event, "ProviderName");
  if (provider.empty()) return;
  event.set(SystemField::provider, provider);
  set_default(event, SystemField::process_id, item_text(event, "ProcessID"));
  set_default(event, SystemField::thread_id, item_text(event, "ThreadID"));
}

void restore_string_inserts(FlatEvent& event) {
  const std::span<const data::Value> inserts = elements_of(value_at(event, "StringInserts"));
  if (inserts.empty()) return;
  std::string_view names = names_of_inserts(event, std::ssize(inserts));
  for (std::size_t i = 0; i < inserts.size(); ++i) {
    const std::string_view name = codec::next_log_word(names), text = scalar_text(event, inserts[i]);
    event.add_item(name, text);
    if (name.empty()) event.add_item(event.keep(fmt::format("param{}", i + 1)), text);
  }
}

}  // namespace varpulis::formats::windows
