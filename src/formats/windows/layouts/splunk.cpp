// A Splunk search result has the extracted fields, and the event itself in `_raw`.
#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

/// Extracted XML attributes keep their quotes. Empty for other values.
std::string_view splunk_attribute(std::string_view text) {
  return text.size() > 1 && text.starts_with('\'') && text.ends_with('\'') ? text.substr(1, text.size() - 2) : "";
}

/// The source type WinEventLog names the fields after the labels in the rendered message.
void restore_splunk_labels(FlatEvent& event) {
  static constexpr std::pair<std::string_view, std::string_view> labels[] = {
      {"NewProcessName", "New_Process_Name"},
      {"CommandLine", "Process_Command_Line"},
      {"ParentProcessName", "Creator_Process_Name"}};
  set_default(event, SystemField::channel, item_text(event, "LogName"));
  set_default(event, SystemField::computer, item_text(event, "ComputerName"));
  for (const auto& [name, label] : labels) add_default(event, name, std::string(item_text(event, label)));
}

}  // namespace

void unquote_splunk_time(FlatEvent& event) {
  if (const auto time = splunk_attribute(event.get(SystemField::time)); !time.empty()) event.replace_time(time);
}

bool restore_splunk(FlatEvent& event) {
  if (!value_at(event, "result._time").is_missing() || !value_at(event, "result._raw").is_missing()) {
    for (const auto& [name, value] : entries_of(value_at(event, "result"))) {
      if (const auto text = scalar_text(event, value); text.data() != nullptr) event.add_member(name, text);
      else if (flat_field(name) == SystemField::none) event.add_value(name, value);
    }
    unquote_splunk_time(event);
  }
  if (item_text(event, "_time").empty() && item_text(event, "_raw").empty()) return false;
  set_default(event, SystemField::event_id, item_text(event, "EventCode"));
  set_default(event, SystemField::provider, splunk_attribute(item_text(event, "Name")));
  restore_splunk_labels(event);
  return true;
}

}  // namespace varpulis::formats::windows
