#include "formats/windows/event_json.h"

#include "codec/padding.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

/// The other bare words are null, NaN and the infinities.
bool is_number_or_boolean(std::string_view word) {
  return (word.back() >= '0' && word.back() <= '9') || word == "true" || word == "false";
}

}  // namespace

EventJsonReader::EventJsonReader(const codec::DecodeOptions& options, FlatEvent& event)
    : options_(options), event_(event), scanner_(options.limits, counts_) {
  scanner_.accepts_not_finite = true;  // pandas writes gaps as NaN
}

std::string_view EventJsonReader::read(std::string_view json, codec::ReadCounts& counts) {
  buffer_ = json;
  for (std::size_t at = json.find('\n'); at != std::string_view::npos; at = json.find('\n', at + 1)) buffer_[at] = ' ';
  codec::pad(buffer_);
  scanner_.at = buffer_.data();
  counts_ = {};
  found_ = {};
  scanner_.restart_count();
  if (!take('{')) return "expected a JSON object or an Event element";
  if (!object(Section::top, {}, 0)) return scanner_.error();
  counts = counts_;
  counts.values_not_finite = scanner_.not_finite_count();
  return event_.is_satisfied() || take('\n') ? "" : "invalid JSON: unexpected text after the object";
}

inline bool EventJsonReader::take(char c) {
  scanner_.skip_space();
  if (*scanner_.at != c) return false;
  ++scanner_.at;
  return true;
}

inline bool EventJsonReader::string(std::string_view& text) {
  char* const begin = buffer_.data() + (scanner_.at - buffer_.data());
  codec::JsonScanner::Text scanned;
  if (!scanner_.text(scanned)) return false;
  if (!scanned.in_input) std::memcpy(begin, scanned.view.data(), scanned.view.size());
  text = {begin, scanned.view.size()};
  return true;
}

bool EventJsonReader::value(Section section, std::string_view name, std::size_t depth) {
  std::string_view text;
  if (take('"')) {
    if (!string(text)) return false;
  } else if (depth > options_.limits.depth_max) {
    return scanner_.fail("the event is nested too deeply");
  } else if (take('{')) {
    return object(section, name, depth + 1);
  } else if (take('[')) {
    return array(section, name, depth + 1);
  } else {
    const char* const begin = scanner_.at;
    if (!scanner_.skip_value()) return false;
    text = {begin, scanner_.at};
    if (!is_number_or_boolean(text)) {
      if (section == Section::top && !name.empty()) event_.add_value(name, data::Value::null());
      if (section != Section::data || name.empty()) return true;
      text = text.substr(0, 0);  // evtx_dump writes an empty element as null
    }
    // pandas writes the integers of a column with gaps as floats.
    if (text.ends_with(".0")) text.remove_suffix(2);
  }
  add_scalar(section, name, text);
  return true;
}

bool EventJsonReader::object(Section section, std::string_view name, std::size_t depth) {
  if (take('}')) return true;
  // Converters from XML write an item as {"@Name": "Image", "#text": "..."}, in either order.
  const bool is_item = section == Section::data && name == "Data";
  const std::size_t first_item = event_.item_count();
  std::string_view item_name;
  do {
    std::string_view key;
    if (!take('"')) return scanner_.fail("invalid JSON: expected a name in quotes");
    if (!string(key)) return false;
    if (!take(':')) return scanner_.fail("invalid JSON: expected ':'");
    if (is_item && (key == "@Name" || key == "Name") && take('"')) {
      if (!string(item_name)) return false;
    } else if (!member(section, key == "#text" ? name : key, depth)) {
      return false;
    }
    if (event_.is_satisfied()) return true;
  } while (take(','));
  if (!item_name.empty()) event_.name_item(first_item, item_name);
  return take('}') || scanner_.fail("invalid JSON: expected ',' or '}'");
}

bool EventJsonReader::array(Section section, std::string_view name, std::size_t depth) {
  if (take(']')) return true;
  do {
    if (!value(section, name, depth)) return false;
    if (event_.is_satisfied()) return true;
  } while (take(','));
  return take(']') || scanner_.fail("invalid JSON: expected ',' or ']'");
}

bool EventJsonReader::member(Section section, std::string_view name, std::size_t depth) {
  scanner_.skip_space();
  if (section == Section::top) return has_envelope_ && depth == 0 ? envelope_member(name) : top_member(name, depth);
  if (name.starts_with('@')) name.remove_prefix(1);
  if (section == Section::data) {
    if (name.starts_with("xmlns")) return scanner_.skip_value();
    if (*scanner_.at == '[' && name != "Data") return keep_value(name);
    if (name == "#attributes") section = Section::data_attributes;
  } else if (section == Section::winlog) {
    if (name == "event_data" || name == "user_data") return value(Section::data, {}, depth);
    if (*scanner_.at == '{' && name != "process" && name != "thread" && name != "user") return scanner_.skip_value();
  }
  return value(section, name, depth);
}

bool EventJsonReader::envelope_member(std::string_view name) {
  if (name == "event_type" || name == "_event_type") return scanner_.skip_value();
  if (name != "data" || *scanner_.at != '{') return top_member(name, 0);
  const std::string_view time = item_text(event_, "timestamp");
  if (!value(Section::top, {}, 0)) return false;
  // Wazuh's own `data` and `timestamp` only look like an envelope.
  if (!time.empty() && value_at(event_, "win").is_missing()) event_.replace_time(time);
  return true;
}

bool EventJsonReader::is_kept(std::string_view section) {
  const auto index =
      static_cast<std::size_t>(std::ranges::find(flattened_members, section) - flattened_members.begin());
  if (index == flattened_members.size()) return false;
  std::optional<bool>& is_read = is_kept_[index];
  if (!is_read) is_read = std::ranges::count(options_.names_read, section) > 0;
  return *is_read;
}

bool EventJsonReader::top_member(std::string_view name, std::size_t depth) {
  const char* const begin = scanner_.at;
  if (*begin != '{' && *begin != '[' && *begin != 'n') return value(Section::top, name, depth);
  static constexpr std::pair<std::string_view, Section> sections[] = {
      {"Event", Section::top},           {"System", Section::system},
      {"EventData", Section::data},      {"UserData", Section::data},
      {"winlog", Section::winlog},       {"RenderingInfo", Section::rendering},
      {"#attributes", Section::ignored}, {"Event_attributes", Section::ignored},
      {"_source", Section::top},         {"EventData_attributes", Section::ignored}};
  const auto* const found = std::ranges::find(sections, name, &std::pair<std::string_view, Section>::first);
  if (found == std::end(sections) || (*begin == '[' && found->second != Section::data)) return keep_value(name);
  if (is_kept(name) && !keep_value(name)) return false;
  scanner_.at = begin;
  const std::size_t items_before = event_.item_count();
  const bool is_valid = value(found->second, {}, depth);
  found_.winlog |= found->second == Section::winlog;
  found_.items |= found->second == Section::data && event_.item_count() > items_before;
  return is_valid;
}

bool EventJsonReader::keep_value(std::string_view name) {
  data::Value kept;
  if (!scanner_.value(kept, 1)) return false;
  event_.add_value(name, std::move(kept));
  return true;
}

void EventJsonReader::add_scalar(Section section, std::string_view name, std::string_view text) {
  switch (section) {
    case Section::data: return event_.add_item(name, text);
    case Section::system: return event_.set(name == "TimeCreated" ? SystemField::time : system_field(name), text);
    case Section::winlog: return event_.set(winlog_field(name), text);
    case Section::rendering: return event_.set(name == "Message" ? SystemField::message : SystemField::none, text);
    case Section::data_attributes:
      if (name != "Name" && !name.starts_with("xmlns")) event_.add_item(name, text);
      return;
    case Section::ignored: return;
    case Section::top: break;
  }
  found_.underscore |= name.starts_with('_');
  event_.add_member(name, text);
}

}  // namespace varpulis::formats::windows
