// Elastic's ingest pipelines split some items into several ECS fields, and then remove them.
#include <algorithm>
#include <charconv>

#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

void restore_ecs_header(FlatEvent& event) {
  static constexpr std::pair<std::string_view, std::string_view> channels[] = {
      {sysmon_provider, "Microsoft-Windows-Sysmon/Operational"},
      {security_provider, "Security"},
      {powershell_provider, "Microsoft-Windows-PowerShell/Operational"},
      {"PowerShell", "Windows PowerShell"},
      {"Service Control Manager", "System"}};
  const std::string_view provider = text_at(event, "event.provider");
  for (const auto& [known, channel] : channels) {
    if (provider == known) set_default(event, SystemField::channel, channel);
  }
  if (event.get(SystemField::channel).empty() && !provider.starts_with("Microsoft-Windows-")) return;
  set_default(event, SystemField::provider, provider);
  set_default(event, SystemField::event_id, text_at(event, "event.code"));
}

std::string ecs_user(FlatEvent& event) {
  const std::string_view domain = text_at(event, "user.domain"), name = text_at(event, "user.name");
  return domain.empty() || name.empty() ? std::string(name) : fmt::format("{}\\{}", domain, name);
}

std::string ecs_hashes(FlatEvent& event, std::string_view subject) {
  static constexpr std::pair<std::string_view, std::string_view> algorithms[] = {
      {"SHA1=", "hash.sha1"}, {"MD5=", "hash.md5"}, {"SHA256=", "hash.sha256"}, {"IMPHASH=", "pe.imphash"}};
  std::string hashes;
  for (const auto& [label, path] : algorithms) {
    const std::string_view digits = scalar_text(event, value_at(value_at(event, subject), path));
    if (!digits.empty()) hashes.append(hashes.empty() ? "" : ",").append(label);
    for (const char c : digits) hashes += c >= 'a' && c <= 'f' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return hashes;
}

std::string ecs_registry_details(FlatEvent& event) {
  const data::Value& strings = value_at(event, "registry.data.strings");
  const std::string_view type = text_at(event, "registry.data.type");
  const std::string_view text = scalar_text(event, elements_of(strings).empty() ? strings : elements_of(strings)[0]);
  if (type == "REG_BINARY" || type == "REG_MULTI_SZ") return "Binary Data";
  const bool is_hex = text.starts_with("0x");
  std::uint64_t number = 0;
  const auto parsed =
      std::from_chars(text.data() + (is_hex ? 2 : 0), text.data() + text.size(), number, is_hex ? 16 : 10);
  if (parsed.ec != std::errc() || !type.ends_with("WORD")) return std::string(text);
  if (type.ends_with("DWORD")) return fmt::format("DWORD (0x{:08x})", number);
  return fmt::format("QWORD (0x{:08x}-0x{:08x})", number >> 32U, number & UINT32_MAX);
}

bool begins_with_key(std::string_view path, std::string_view key) {
  const auto upper = [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; };
  return std::ranges::equal(path.substr(0, key.size()), key, {}, upper) &&
         (path.size() == key.size() || path[key.size()] == '\\');
}

/// As Sysmon writes it, which abbreviates the hive and names the link to the control set.
std::string sysmon_registry_path(std::string path, std::string_view user_id) {
  const std::string own_hive = user_id.starts_with("S-") ? fmt::format("HKU\\{}", user_id) : "HKCU";
  const std::pair<std::string_view, std::string_view> hives[] = {{"HKEY_LOCAL_MACHINE", "HKLM"},
                                                                 {R"(\REGISTRY\MACHINE)", "HKLM"},
                                                                 {"HKEY_USERS", "HKU"},
                                                                 {R"(\REGISTRY\USER)", "HKU"},
                                                                 {"HKEY_CLASSES_ROOT", "HKCR"},
                                                                 {"HKEY_CURRENT_USER", own_hive},
                                                                 {"HKCU", own_hive}};
  for (const auto& [written, hive] : hives) {
    if (begins_with_key(path, written)) path.replace(0, written.size(), hive);
  }
  // An event does not tell which of the numbered sets is the current one.
  static constexpr std::string_view system = R"(HKLM\SYSTEM\)", set = R"(HKLM\SYSTEM\CONTROLSET)";
  const std::string number = path.substr(std::min(set.size(), path.size()), 3);
  if (number.size() == 3 && std::ranges::all_of(number, [](char c) { return c >= '0' && c <= '9'; }) &&
      begins_with_key(path, std::string(set) + number))
    path.replace(system.size(), set.size() + number.size() - system.size(), "CurrentControlSet");
  return path;
}

void restore_sensor_registry(FlatEvent& event) {
  const std::string_view path = text_at(event, "registry.path");
  if (path.empty()) return;
  add_default(event, "TargetObject", sysmon_registry_path(std::string(path), text_at(event, "user.id")));
  if (text_at(event, "event.action") == "modification") add_default(event, "EventType", "SetValue");
}

void restore_ecs_connection(FlatEvent& event) {
  const std::string_view direction = text_at(event, "network.direction"), type = text_at(event, "network.type");
  if (direction == "egress" || direction == "outbound") add_default(event, "Initiated", "true");
  if (direction == "ingress" || direction == "inbound") add_default(event, "Initiated", "false");
  if (type.empty()) return;
  for (const std::string_view name : {"SourceIsIpv6", "DestinationIsIpv6"})
    add_default(event, name, type == "ipv6" ? "true" : "false");
}

void restore_ecs_sysmon(FlatEvent& event) {
  add_default(event, "User", ecs_user(event));
  for (const std::string_view subject : {"dll", "file", "process"})
    add_default(event, event.get(SystemField::event_id) == "15" ? "Hash" : "Hashes", ecs_hashes(event, subject));
  add_default(event, "Details", ecs_registry_details(event));
  restore_ecs_connection(event);
}

/// The classic log writes `HostName=x`, and event 4103 `Host Name = x`.
std::string ecs_powershell_context(FlatEvent& event, bool is_classic) {
  static constexpr std::pair<std::string_view, std::string_view> lines[] = {
      {"Provider Name = ", "powershell.provider.name"},
      {"New Engine State = ", "powershell.engine.new_state"},
      {"Host Name = ", "process.title"},
      {"Host Version = ", "powershell.process.executable_version"},
      {"Host Id = ", "process.entity_id"},
      {"Host Application = ", "process.command_line"},
      {"Engine Version = ", "powershell.engine.version"},
      {"Command Name = ", "powershell.command.name"},
      {"Command Type = ", "powershell.command.type"},
      {"Script Name = ", "file.path"},
      {"Command Path = ", "powershell.command.path"},
      {"Command Line = ", "powershell.command.value"}};
  std::string context;
  for (const auto& [spaced, path] : lines) {
    std::string label(spaced);
    if (is_classic) std::erase(label, ' ');
    context.append(is_classic ? "\t" : "        ").append(label).append(text_at(event, path)).append("\r\n");
  }
  return context;
}

std::string ecs_powershell_payload(FlatEvent& event) {
  std::string payload;
  for (const data::Value& detail : elements_of(value_at(event, "powershell.command.invocation_details"))) {
    const auto part = [&](std::string_view name) { return scalar_text(event, value_at(detail, name)); };
    if (!part("type").empty()) payload += fmt::format("{}({}): ", part("type"), part("related_command"));
    if (!part("name").empty()) payload += fmt::format("name={}; value=", part("name"));
    payload.append(part("value")).append("\r\n");
  }
  return payload;
}

void restore_ecs_powershell(FlatEvent& event) {
  if (event.get(SystemField::provider) == "PowerShell") {
    add_default(event, "Data", ecs_powershell_context(event, true) + ecs_powershell_payload(event));
  } else if (event.get(SystemField::event_id) == "4103") {
    add_default(event, "ContextInfo", ecs_powershell_context(event, false));
    add_default(event, "Payload", ecs_powershell_payload(event));
  }
}

}  // namespace

bool restore_ecs(FlatEvent& event) {
  if (value_at(event, "event").is_missing() && value_at(event, "ecs").is_missing()) return false;
  restore_ecs_header(event);
  const bool is_logged = !event.get(SystemField::event_id).empty();
  const bool is_from_sensor =
      !is_logged && text_at(event, "host.os.type") == "windows" && !text_at(event, "process.executable").empty();
  if (!is_logged && !is_from_sensor) return false;
  set_default(event, SystemField::computer, text_at(event, "host.name"));
  if (is_from_sensor || event.get(SystemField::provider) == sysmon_provider) restore_ecs_sysmon(event);
  if (is_from_sensor) restore_sensor_registry(event);
  if (!value_at(event, "powershell").is_missing()) restore_ecs_powershell(event);
  return true;
}

}  // namespace varpulis::formats::windows
