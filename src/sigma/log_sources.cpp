#include "sigma/log_sources.h"

#include <algorithm>

#include "base/split.h"

namespace varpulis::sigma {
namespace {

struct WindowsCategory {
  std::string_view name, event_ids, service = "sysmon";
};

constexpr WindowsCategory windows_categories[] = {
    {"process_creation", "1"},
    {"file_change", "2"},
    {"network_connection", "3"},
    {"sysmon_status", "4,16"},
    {"process_termination", "5"},
    {"driver_load", "6"},
    {"image_load", "7"},
    {"create_remote_thread", "8"},
    {"raw_access_thread", "9"},
    {"process_access", "10"},
    {"file_event", "11"},
    {"registry_event", "12,13,14"},
    {"registry_add", "12"},
    {"registry_delete", "12"},
    {"registry_set", "13"},
    {"registry_rename", "14"},
    {"create_stream_hash", "15"},
    {"pipe_created", "17,18"},
    {"wmi_event", "19,20,21"},
    {"dns_query", "22"},
    {"file_delete", "23"},
    {"clipboard_capture", "24"},
    {"process_tampering", "25"},
    {"file_delete_detected", "26"},
    {"file_block_executable", "27"},
    {"file_block_shredding", "28"},
    {"file_executable_detected", "29"},
    {"sysmon_error", "255"},
    {"ps_classic_start", "400", "powershell-classic"},
    {"ps_classic_provider_start", "600", "powershell-classic"},
    {"ps_classic_script", "800", "powershell-classic"},
    {"ps_module", "4103", "powershell"},
    {"ps_script", "4104", "powershell"},
};

struct WindowsService {
  std::string_view name, channels;  // `~` stands for `Microsoft-Windows-`
};

constexpr std::string_view service_bus_channels =
    "Microsoft-ServiceBus-Client,Microsoft-ServiceBus-Client/Operational,Microsoft-ServiceBus-Client/Admin";

constexpr WindowsService windows_services[] = {
    {"application", "Application"},
    {"application-experience",
     "~Application-Experience/Program-Telemetry,~Application-Experience/Program-Compatibility-Assistant"},
    {"applocker",
     "~AppLocker/MSI and Script,~AppLocker/EXE and DLL,"
     "~AppLocker/Packaged app-Deployment,~AppLocker/Packaged app-Execution"},
    {"appmodel-runtime", "~AppModel-Runtime/Admin"},
    {"appxdeployment-server", "~AppXDeploymentServer/Operational"},
    {"appxpackaging-om", "~AppxPackaging/Operational"},
    {"bitlocker", "~BitLocker/BitLocker Management"},
    {"bits-client", "~Bits-Client/Operational"},
    {"capi2", "~CAPI2/Operational"},
    {"certificateservicesclient-lifecycle-system", "~CertificateServicesClient-Lifecycle-System/Operational"},
    {"codeintegrity-operational", "~CodeIntegrity/Operational"},
    {"dhcp", "~DHCP-Server/Operational"},
    {"diagnosis-scripted", "~Diagnosis-Scripted/Operational"},
    {"dns-client", "~DNS Client Events/Operational,~DNS-Client/Operational"},
    {"dns-server", "DNS Server"},
    {"dns-server-analytic", "~DNS-Server/Analytical,~DNSServer/Analytical"},
    {"dns-server-audit", "~DNS-Server/Audit,~DNSServer/Audit"},
    {"driver-framework", "~DriverFrameworks-UserMode/Operational"},
    {"firewall-as", "~Windows Firewall With Advanced Security/Firewall"},
    {"hyper-v-worker", "~Hyper-V-Worker"},
    {"iis-configuration", "Microsoft-IIS-Configuration/Operational"},
    {"kernel-event-tracing", "~Kernel-EventTracing"},
    {"kernel-shimengine", "~Kernel-ShimEngine/Operational,~Kernel-ShimEngine/Diagnostic"},
    {"ldap", "~LDAP-Client/Debug"},
    {"ldap_debug", "~LDAP-Client/Debug"},
    {"lsa-server", "~LSA/Operational"},
    {"microsoft-servicebus-client", service_bus_channels},
    {"msexchange-management", "MSExchange Management"},
    {"ntfs", "~Ntfs/Operational"},
    {"ntlm", "~NTLM/Operational"},
    {"openssh", "OpenSSH/Operational"},
    {"powershell", "~PowerShell/Operational,PowerShellCore/Operational"},
    {"powershell-classic", "Windows PowerShell"},
    {"printservice-admin", "~PrintService/Admin"},
    {"printservice-operational", "~PrintService/Operational"},
    {"security", "Security"},
    {"security-mitigations",
     "~Security-Mitigations/Kernel Mode,~Security-Mitigations/User Mode,"
     "~Security-Mitigations/KernelMode,~Security-Mitigations/UserMode"},
    {"sense", "~SENSE/Operational"},
    {"servicebus-client", service_bus_channels},
    {"shell-core", "~Shell-Core/Operational"},
    {"smbclient-connectivity", "~SmbClient/Connectivity"},
    {"smbclient-security", "~SmbClient/Security"},
    {"smbserver-connectivity", "~SMBServer/Connectivity"},
    {"sysmon", "~Sysmon/Operational"},
    {"system", "System"},
    {"taskscheduler", "~TaskScheduler/Operational"},
    {"terminalservices-localsessionmanager", "~TerminalServices-LocalSessionManager/Operational"},
    {"vhdmp", "~VHDMP/Operational"},
    {"windefend", "~Windows Defender/Operational"},
    {"wmi", "~WMI-Activity/Operational"},
};

const WindowsCategory* find_category(std::string_view category) {
  const auto* const found = std::ranges::find(windows_categories, category, &WindowsCategory::name);
  return found == std::end(windows_categories) ? nullptr : found;
}

Detection field_among(const char* field, std::string_view values, bool or_null = false) {
  ItemValue value{.is_null = or_null};
  for (const std::string_view each : split_at(values, ','))
    value.variants.push_back(each.starts_with('~') ? std::string("Microsoft-Windows-").append(each.substr(1))
                                                   : std::string(each));
  return {.logic = Logic::leaf, .item = {.field = field, .values = {value}}};
}

bool tests_field(const Detection& detection, std::string_view field) {
  return std::ranges::any_of(items_of(detection), [&](const Item* item) { return item->field == field; });
}

Result<Detection> windows_condition(const SourceName& source, const Detection& detection) {
  if (source.category.empty() && source.service.empty()) return Detection{};
  if (source.category == "file_access" || source.category == "file_rename")
    return field_among("Provider_Name", "~Kernel-File");
  const WindowsCategory* const category = find_category(source.category);
  const std::string_view service_name = category != nullptr ? category->service : source.service;
  const auto* const service = std::ranges::find(windows_services, service_name, &WindowsService::name);
  if (service == std::end(windows_services) || (category == nullptr && !source.category.empty()) ||
      (!source.service.empty() && source.service != service_name))
    return refusal("the log source `{}` has no built-in mapping", source.text(),
                   "map it in a pipeline with `add_condition`");
  Detection all;
  if (category != nullptr) all.operands.push_back(field_among("EventID", category->event_ids));
  // Exports of a single channel often omit its name.
  all.operands.push_back(
      field_among("Channel", service->channels, category != nullptr || tests_field(detection, "EventID")));
  return all;
}

}  // namespace

Result<Detection> built_in_condition(const SourceName& source, const Detection& detection) {
  if (source.product == "windows") return windows_condition(source, detection);
  if (source.text().empty() || tests_field(detection, "EventID") || tests_field(detection, "Channel"))
    return Detection{};
  Detection any{.logic = Logic::any, .operands = {field_among("EventID", "", true), field_among("Channel", "", true)}};
  const WindowsCategory* const category = find_category(source.category);
  if (category != nullptr && category->service == "sysmon" && (source.product.empty() || source.product == "linux")) {
    const char* const channels =
        source.product.empty() ? "Linux-Sysmon/Operational,~Sysmon/Operational" : "Linux-Sysmon/Operational";
    any.operands.push_back(
        {.operands = {field_among("EventID", category->event_ids), field_among("Channel", channels)}});
  }
  return any;
}

Detection registry_condition(const SourceName& source, const Detection& detection) {
  const bool is_addition = source.category == "registry_add";
  if (source.product != "windows" || (!is_addition && source.category != "registry_delete") ||
      tests_field(detection, "EventType"))
    return {};
  // Excludes the other types, because NXLog overwrites EventType with the level.
  return negated(field_among("EventType", is_addition ? "DeleteKey,DeleteValue" : "CreateKey,CreateValue"));
}

Strings context_fields(const SourceName& source) {
  Strings fields;
  if (source.product == "windows") fields = {"Computer", "EventID", "EventRecordID"};
  if (source.category == "process_creation") fields.insert(fields.end(), {"Image", "CommandLine"});
  return fields;
}

}  // namespace varpulis::sigma
