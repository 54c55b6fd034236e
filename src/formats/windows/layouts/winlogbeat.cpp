// Winlogbeat numbers the unnamed items, and replaces levels and, since version 9, message codes with their text.
#include <algorithm>
#include <charconv>

#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

struct MessageCode {
  std::string_view item, text, code;
};

/// Grouped by item.
constexpr MessageCode message_codes[] = {
    {"AccessList", "DELETE", "%%1537"},
    {"AccessList", "READ_CONTROL", "%%1538"},
    {"AccessList", "WRITE_DAC", "%%1539"},
    {"AccessList", "WRITE_OWNER", "%%1540"},
    {"AccessList", "ReadData", "%%4416"},
    {"AccessList", "WriteData", "%%4417"},
    {"AccessList", "AppendData", "%%4418"},
    {"AccessList", "Query key value", "%%4432"},
    {"AccessList", "Set key value", "%%4433"},
    {"AccessList", "Read from process memory", "%%4484"},
    {"AccessList", "ReadPasswordParameters", "%%5392"},
    {"AuditPolicyChanges", "Success removed", "%%8448"},
    {"AuditPolicyChanges", "Failure removed", "%%8450"},
    {"ElevatedToken", "Yes", "%%1842"},
    {"ElevatedToken", "No", "%%1843"},
    {"ImpersonationLevel", "Identification", "%%1832"},
    {"ImpersonationLevel", "Impersonation", "%%1833"},
    {"ImpersonationLevel", "Delegation", "%%1840"},
    {"OperationType", "Value Added", "%%14674"},
    {"OperationType", "Value Deleted", "%%14675"},
    {"SidHistory", "<value not set>", "%%1793"},
};

/// The item becomes an array of its text and its codes, because rules test either.
void add_message_codes(FlatEvent& event, std::span<const MessageCode> codes) {
  const std::string_view name = codes.front().item, whole = item_text(event, name);
  const std::span<const data::Value> parts = elements_of(value_at(event, name));
  data::Array texts(parts.begin(), parts.end());
  if (!whole.empty()) texts.push_back(data::Value::text(whole));
  const std::size_t before = texts.size();
  for (const MessageCode& code : codes) {
    const auto has_text = [&code](const data::Value& text) {
      return text.kind() == data::Kind::text && text.as_text().find(code.text) != std::string_view::npos;
    };
    if (std::ranges::any_of(texts, has_text)) texts.push_back(data::Value::text(code.code));
  }
  if (texts.size() > before) event.add_value(name, data::Value::array(std::move(texts)));
}

void restore_message_codes(FlatEvent& event) {
  for (std::span<const MessageCode> rest = message_codes; !rest.empty();) {
    const auto count = static_cast<std::size_t>(std::ranges::count(rest, rest.front().item, &MessageCode::item));
    add_message_codes(event, rest.first(count));
    rest = rest.subspan(count);
  }
}

/// The members arrive in any order.
void restore_unnamed_items(FlatEvent& event) {
  static constexpr std::string_view prefix = "param";
  std::vector<std::pair<unsigned, std::string_view>> numbered;
  for (const auto& [name, text] : event.items()) {
    if (name == "Data") return;
    if (!name.starts_with(prefix)) continue;
    unsigned number = 0;
    const char* const end = name.data() + name.size();
    if (std::from_chars(name.data() + prefix.size(), end, number).ptr == end) numbered.emplace_back(number, text);
  }
  std::ranges::sort(numbered);
  for (const auto& [number, text] : numbered) event.add_item("Data", text);
}

}  // namespace

void restore_winlogbeat(FlatEvent& event) {
  static constexpr std::pair<std::string_view, std::string_view> levels[] = {
      {"critical", "1"}, {"error", "2"}, {"warning", "3"}, {"information", "4"}, {"verbose", "5"}};
  restore_unnamed_items(event);
  // Audit events have the level 0, which is also called "information".
  if (event.get(SystemField::provider) == security_provider) return restore_message_codes(event);
  const std::string_view level = text_at(event, "log.level");
  for (const auto& [name, number] : levels) {
    if (level == name) set_default(event, SystemField::level, number);
  }
}

}  // namespace varpulis::formats::windows
