#include "formats/windows/sigma_record.h"

#include <algorithm>

#include "codec/annotation.h"
#include "codec/json_member.h"
#include "codec/utf8.h"

namespace varpulis::formats::windows {
namespace {

/// Whether the first member names the type, as in the events of requests.
bool begins_with_sigma_type(std::string_view json) {
  return json.starts_with(R"({"event_type": "SigmaEvent")") || json.starts_with(R"({"event_type":"SigmaEvent")");
}

/// Which of the members that would select another event type count as markers.
struct TypeMarkers {
  bool event_id = false, event_type = false;
};

/// `text` follows a quote. next_marker_quote() lists the same initials.
bool begins_with_marker(std::string_view text, TypeMarkers types) {
  switch (text[0]) {
    case 'E':
      return (types.event_id && text.starts_with("EventID\"")) || text.starts_with("EventId\"") ||
             text.starts_with("EventData\"");
    case 'P': return text.starts_with("ProviderName\"");
    case 'S': return text.starts_with("System\"") || text.starts_with("SourceName\"");
    case 'w': return text.starts_with("win\"") || text.starts_with("winlog\"") || text.starts_with("windows\"");
    case '_': return text.starts_with("_raw\"") || text.starts_with("_time\"");
    case 'p': return text.starts_with("provider\"");
    case 'e': return types.event_type && text.starts_with("event_type\"");
    default: return false;
  }
}

/// The next quote that a marker may follow, or a position at or after `end`. Reads into the padding.
const char* next_marker_quote(const char* at, const char* end) {
#if VARPULIS_HAS_BLOCKS
  namespace block = codec::block;
  for (; at < end; at += block::size) {
    const block::Bytes next = block::load(at + 1), lower = next | block::all(' ');
    const block::Bytes is_initial = block::is(lower, 'e') | block::is(lower, 'p') | block::is(next, 'S') |
                                    block::is(next, 'w') | block::is(next, '_');
    const block::Places found = block::places(block::is(block::load(at), '"') & is_initial);
    if (found != 0) return at + block::first(found);
  }
  return at;
#else
  return std::find(at, end, '"');
#endif
}

/// Empty: the object names none.
std::string named_event_type(const codec::DecodeOptions& options, std::string_view json) {
  if (options.ignores_type_members) return {};
  if (begins_with_sigma_type(json)) return std::string(SigmaRecord::event_type);
  std::string type;
  if (json.find("_type\"") == std::string_view::npos) return type;
  codec::JsonMembers members;
  for (const std::string_view name : {"_event_type", "event_type"}) {
    const char* const value = members.member(&json.front(), name);
    if (value != nullptr && *value == '"' && members.append_text(value, type)) break;
  }
  return type;
}

bool is_program_type(const codec::DecodeOptions& options, const std::string& type) {
  return std::ranges::count(options.selectable_types ? *options.selectable_types : options.names_read, type) > 0;
}

}  // namespace

bool SigmaRecord::has_marker(const codec::DecodeOptions& options, std::string_view json) {
  // Flat events that name their type need nothing, and keep the fast paths and the types of their values.
  const bool needs_type = !begins_with_sigma_type(json);
  // Logs such as Suricata's have a field `event_type`, which must not divert them from the rules.
  const TypeMarkers types{
      .event_id = needs_type,
      .event_type = needs_type && !options.ignores_type_members && options.event_type == event_type};
  const char* const end = json.data() + json.size();
  bool has_executable = false;
  for (const char* at = next_marker_quote(&json.front(), end); at + 1 < end; at = next_marker_quote(at + 1, end)) {
    if (begins_with_marker({at + 1, end}, types)) return true;
    has_executable = has_executable || std::string_view(at + 1, end).starts_with("executable\"");
  }
  // Only the records of processes are searched a second time, for the markers of Auditbeat.
  return has_executable && (json.contains(R"("auditd")") || json.contains(R"("process_started")"));
}

std::unique_ptr<SigmaRecord> SigmaRecord::read(const codec::DecodeOptions& options, std::string_view json) {
  const std::string named = named_event_type(options, json);
  const bool is_default = options.event_type == event_type, is_foreign = !named.empty() && named != event_type;
  if (named.empty() ? !is_default : is_foreign && is_program_type(options, named)) return nullptr;
  auto result = std::make_unique<SigmaRecord>(options);
  codec::LogRecord& record = result->record_;
  const bool is_diverted = is_foreign && is_default;
  result->event_.begin(record, false);
  result->json_.expect_envelope(!named.empty() && !is_diverted);
  if (!result->json_.read(json, record.counts).empty()) return nullptr;
  // Only the rows of typed tables have annotated values, and they are flat.
  for (const auto& [name, value] : result->event_.values()) {
    if (value.kind() == data::Kind::map && value.as_map().find(codec::annotation_key) != nullptr) return nullptr;
  }
  record.error = result->layouts_.read(result->json_.found(), record);
  if (!result->layouts_.is_recognized() && !is_diverted) return nullptr;
  result->event_.finish();
  return result;
}

codec::OwnTime SigmaRecord::time(codec::TimeReader& reader, std::string& text) {
  const codec::LogRecord::Field* const asked = record_.find(options_.time_field);
  text = asked != nullptr ? record_.text_of(*asked) : record_.time;
  if (text.empty()) return {};
  const std::optional<EventTime> time = reader.read(text);
  if (!time) return {.field = asked != nullptr ? std::string_view(options_.time_field) : "time", .text = text};
  // A field that was detected in the other records of a file is not expected here.
  return {.time = time, .is_asked = asked != nullptr || options_.is_time_found || options_.time_field == "TimeCreated"};
}

void SigmaRecord::write(data::TypeBuilder* type, codec::Faults& faults) {
  if (type == nullptr) return;
  const std::size_t count = std::min(record_.fields().size(), options_.limits.fields_max);
  for (const codec::LogRecord::Field& field : std::span(record_.fields()).first(count)) {
    data::ColumnBuilder* const column = type->field(field.name);
    if (column == nullptr) continue;
    const std::string_view text = codec::utf8_prefix(field.text, options_.limits.text_bytes_max);
    if (text.size() < field.text.size()) ++faults.counts.texts_cut;
    if (field.kind == data::Kind::integer) column->integer(type->row(), field.number.as_integer());
    else if (field.kind == data::Kind::map) column->value(type->row(), field.nested);
    else column->text(type->row(), text);
  }
  faults.counts.fields_dropped += record_.fields().size() - count;
  faults.count_not_finite(std::exchange(record_.counts.values_not_finite, 0));
  faults.counts += record_.counts;
}

}  // namespace varpulis::formats::windows
