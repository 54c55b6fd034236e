// EvtxECmd has its own names for the header, and writes the items as JSON in the string `Payload`.
#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {

std::string_view restore_evtxecmd(FlatEvent& event) {
  static constexpr std::pair<SystemField, std::string_view> header[] = {
      {SystemField::event_id, "EventId"},     {SystemField::record_id, "EventRecordId"},
      {SystemField::provider, "Provider"},    {SystemField::user_id, "UserId"},
      {SystemField::process_id, "ProcessId"}, {SystemField::thread_id, "ThreadId"}};
  static constexpr std::pair<std::string_view, std::string_view> levels[] = {
      {"LogAlways", "0"}, {"Critical", "1"}, {"Error", "2"}, {"Warning", "3"}, {"Info", "4"}, {"Verbose", "5"}};
  if (item_text(event, "EventId").empty() || event.get(SystemField::channel).empty()) return {};
  if (item_text(event, "Provider").empty()) return {};
  for (const auto& [field, name] : header) {
    if (const std::string_view text = item_text(event, name); !text.empty()) event.set(field, text);
  }
  for (const auto& [name, number] : levels) {
    if (event.get(SystemField::level) == name) event.set(SystemField::level, number);
  }
  if (event.get(SystemField::keywords) == "Audit success") event.set(SystemField::keywords, "0x8020000000000000");
  if (event.get(SystemField::keywords) == "Audit failure") event.set(SystemField::keywords, "0x8010000000000000");
  return item_text(event, "Payload");
}

}  // namespace varpulis::formats::windows
