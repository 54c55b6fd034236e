// Wazuh lowers the first letter of each name. It parses the XML as a JSON string, so values keep the escapes of both.
#include <algorithm>

#include "formats/windows/event_xml.h"
#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

constexpr std::string_view wazuh_escapes = "\\\"nrt", wazuh_escaped = "\\\"\n\r\t";

/// Some installations remove the escapes before they store the event.
bool has_bare_backslash(const data::Map::Entry& item) {
  const std::string_view text = item.second.kind() == data::Kind::text ? item.second.as_text() : "";
  for (std::size_t at = text.find('\\'); at != std::string_view::npos; at = text.find('\\', at + 2)) {
    if (at + 1 == text.size()) return true;
    const bool is_control = text.substr(at + 1).starts_with("u00") || text[at + 1] == 'b' || text[at + 1] == 'f';
    if (!is_control && wazuh_escapes.find(text[at + 1]) == std::string_view::npos) return true;
  }
  return false;
}

std::string without_wazuh_escapes(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t escape = text[i] == '\\' && i + 1 < text.size() ? wazuh_escapes.find(text[i + 1]) : SIZE_MAX;
    plain += escape == SIZE_MAX ? text[i] : wazuh_escaped[escape];
    if (escape != SIZE_MAX) ++i;
  }
  return plain;
}

std::string with_capital(std::string name) {
  if (name[0] >= 'a' && name[0] <= 'z') name[0] = static_cast<char>(name[0] - 'a' + 'A');
  return name;
}

void restore_wazuh_header(FlatEvent& event, const data::Value& header) {
  for (const auto& [name, value] : entries_of(header)) {
    std::string_view text = scalar_text(event, value);
    if (name == "message") {
      if (text.size() > 1 && text.starts_with('"') && text.ends_with('"')) text = text.substr(1, text.size() - 2);
      event.set(SystemField::message, text);
    } else {
      const bool is_attribute = name.starts_with("provider") || name.starts_with("security");
      event.set(system_field(with_capital(name.substr(is_attribute ? 8 : 0))), text);
    }
  }
}

void restore_wazuh_items(FlatEvent& event, const data::Value& items) {
  const bool is_escaped = std::ranges::none_of(entries_of(items), has_bare_backslash);
  const std::string_view provider = event.get(SystemField::provider);
  const bool uses_capitals = provider == sysmon_provider || provider == security_provider;
  for (const auto& [name, value] : entries_of(items)) {
    std::string_view text = scalar_text(event, value);
    if (is_escaped && text.find('\\') != std::string_view::npos) text = event.keep(without_wazuh_escapes(text));
    text = without_references(text, event);
    event.add_item(event.keep(with_capital(name)), text);
    if (name != "data" && (!uses_capitals || name.starts_with("param"))) event.add_item(name, text);
  }
}

void restore_wazuh_audit(FlatEvent& event) {
  // Wazuh omits items with the value `-`, by which rules exclude local logons and unchanged attributes.
  static constexpr std::pair<std::string_view, std::string_view> dashes[] = {
      {"4624", "IpAddress"}, {"4624", "WorkstationName"}, {"4625", "IpAddress"},      {"4625", "WorkstationName"},
      {"4648", "IpAddress"}, {"4673", "Service"},         {"4742", "PasswordLastSet"}};
  for (const auto& [id, name] : dashes) {
    if (event.get(SystemField::event_id) == id) add_default(event, name, "-");
  }
  if (const auto codes = item_text(event, "AuditPolicyChangesId"); !codes.empty())
    event.add_item("AuditPolicyChanges", codes);
}

}  // namespace

void restore_wazuh(FlatEvent& event) {
  const data::Value& win = value_at(event, value_at(event, "win").is_missing() ? "data.win" : "win");
  if (value_at(win, "system.eventID").is_absent()) return;
  restore_wazuh_header(event, value_at(win, "system"));
  // UserData has the name of its only child.
  for (const auto& [name, items] : entries_of(win)) {
    if (name != "system") restore_wazuh_items(event, items);
  }
  if (event.get(SystemField::provider) == security_provider) restore_wazuh_audit(event);
}

}  // namespace varpulis::formats::windows
