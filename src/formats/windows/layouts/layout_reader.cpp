#include "formats/windows/layouts/layout_reader.h"

#include "formats/windows/event_xml.h"
#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

/// From Splunk, or from Fluent Bit with `render_event_as_xml`.
std::string_view embedded_xml(const FlatEvent& event) {
  for (const std::string_view name : {"_raw", "System"}) {
    const std::string_view text = item_text(event, name);
    if (text.starts_with("<Event") && text.find("<System>") != std::string_view::npos) return text;
  }
  return {};
}

}  // namespace

std::string_view LayoutReader::read(EventJsonReader::Found found, codec::LogRecord& record) {
  const bool has_id = !event_.get(SystemField::event_id).empty();
  is_wrapped_ = false;
  unquote_splunk_time(event_);
  // Flat events and those of evtx_dump are complete.
  if (has_id && !found.winlog && !found.underscore && event_.values().empty()) {
    restore_fluent_bit(event_);
    return {};
  }
  const bool is_splunk = restore_splunk(event_);
  if (event_.is_satisfied()) return {};
  if (const std::string_view xml = embedded_xml(event_); !xml.empty()) {
    is_wrapped_ = true;
    return read_event_xml(xml, event_, record);
  }
  if (!has_id) {
    if (const std::string_view json = restore_evtxecmd(event_); !json.empty()) return read_payload(json, record);
    restore_wazuh(event_);
  }
  if (is_splunk) set_default(event_, SystemField::time, item_text(event_, "_time"));
  if (found.winlog) restore_winlogbeat(event_);
  if (has_id) restore_fluent_bit(event_);
  if (has_id && !found.items) restore_string_inserts(event_);
  const bool is_auditbeat = !has_id && restore_auditbeat(event_);
  is_wrapped_ =
      restore_ecs(event_) || is_auditbeat || (is_splunk && value_at(event_, "result").kind() == data::Kind::map);
  return {};
}

std::string_view LayoutReader::read_payload(std::string_view json, codec::LogRecord& record) {
  const std::size_t first = event_.item_count();
  codec::ReadCounts counts;
  if (!payload_.read(json, counts).empty()) return "the Payload of the event is not a valid JSON object";
  record.counts += counts;
  for (auto& [name, text] : event_.items().subspan(first)) text = without_references(text, event_);
  return {};
}

}  // namespace varpulis::formats::windows
