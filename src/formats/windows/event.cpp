#include "formats/windows/event.h"

#include <algorithm>
#include <charconv>

namespace varpulis::formats::windows {
namespace {

struct SystemNames {
  std::string_view flat, xml, nxlog, winlog;
};

/// In the order of SystemField.
constexpr SystemNames system_names[] = {
    {"EventID", "EventID", "", "event_id"},
    {"EventRecordID", "EventRecordID", "RecordNumber", "record_id"},
    {"Level", "Level", "LevelValue", ""},
    {"Task", "Task", "TaskValue", ""},
    {"Opcode", "Opcode", "OpcodeValue", ""},
    {"Version", "Version", "", "version"},
    {"Execution_ProcessID", "ProcessID", "ExecutionProcessID", "pid"},
    {"Execution_ThreadID", "ThreadID", "ExecutionThreadID", "id"},
    {"Channel", "Channel", "", "channel"},
    {"Computer", "Computer", "Hostname", "computer_name"},
    {"Provider_Name", "Name", "SourceName", "provider_name"},
    {"Provider_Guid", "Guid", "ProviderGuid", "provider_guid"},
    {"Keywords", "Keywords", "", ""},
    {"Security_UserID", "UserID", "UserID", "identifier"},
    {"Correlation_ActivityID", "ActivityID", "ActivityID", "activity_id"},
    {"Correlation_RelatedActivityID", "RelatedActivityID", "RelatedActivityID", "related_activity_id"},
    {"Message", "", "message", ""},
    {"TimeCreated", "SystemTime", "SystemTime", ""},
};
static_assert(std::size(system_names) == static_cast<std::size_t>(SystemField::none));

/// Unrolled, so that each comparison is with a constant.
template <std::string_view SystemNames::* Spelling, std::size_t Index = 0>
[[gnu::flatten]] SystemField find_system_name(std::string_view name) {
  if constexpr (Index == std::size(system_names)) {
    return SystemField::none;
  } else {
    constexpr std::string_view known = system_names[Index].*Spelling;
    if (!known.empty() && name == known) return static_cast<SystemField>(Index);
    return find_system_name<Spelling, Index + 1>(name);
  }
}

/// These identify the event and its log source, so no item may replace them.
bool is_reserved_field(std::string_view name) {
  return name == "EventID" || name == "Channel" || name == "Computer" || name == "Provider_Name" ||
         name == "EventRecordID";
}

std::optional<std::int64_t> whole_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

/// Exports have no types, so only the name tells a padded number from a string that must stay as it is.
bool names_hex_number(std::string_view name) {
  static constexpr std::string_view ends[] = {"Access", "Mask", "Status", "Id", "Options", "EncryptionType"};
  return std::ranges::any_of(ends, [name](std::string_view end) { return name.ends_with(end); });
}

/// The leading zeros of a number that is padded to 8 or 16 hexadecimal digits, or 0. Some exporters pad numbers.
/// Windows does not, and rules follow Windows.
std::size_t hex_padding(std::string_view text) {
  const bool is_padded = (text.size() == 10 || text.size() == 18) && text.starts_with("0x0") &&
                         text.find_first_not_of("0123456789abcdef", 2) == std::string_view::npos;
  return is_padded ? std::min(text.find_first_not_of('0', 2), text.size() - 1) - 2 : 0;
}

[[gnu::noinline]] std::string_view keep_joined(codec::LogRecord& record, std::string_view front,
                                               std::string_view back) {
  return record.keep(std::string(front).append(back));
}

[[gnu::noinline]] std::string_view keep_as_hex(codec::LogRecord& record, std::int64_t mask) {
  return record.keep(fmt::format("{:#x}", static_cast<std::uint64_t>(mask)));
}

}  // namespace

SystemField system_field(std::string_view name) { return find_system_name<&SystemNames::xml>(name); }
SystemField flat_field(std::string_view name) { return find_system_name<&SystemNames::flat>(name); }
SystemField nxlog_field(std::string_view name) { return find_system_name<&SystemNames::nxlog>(name); }
SystemField winlog_field(std::string_view name) { return find_system_name<&SystemNames::winlog>(name); }

void FlatEvent::begin(codec::LogRecord& record, bool needs_only_time) {
  record_ = &record;
  needs_only_time_ = needs_only_time;
  system_ = {};
  items_.clear();
  values_.clear();
  guids_used_ = 0;
}

[[gnu::flatten]] void FlatEvent::add_member(std::string_view name, std::string_view text) {
  if (const SystemField field = flat_field(name); field != SystemField::none) return set(field, text);
  // The member stays, because it may be an item that only has the same name.
  if (const SystemField field = nxlog_field(name); get(field).empty()) set(field, text);
  add_item(name, text);
}

std::string_view FlatEvent::canonical_guid(std::string_view text) {
  const bool has_braces = text.size() == guid_bytes && text.starts_with('{') && text.ends_with('}');
  const std::string_view digits = has_braces ? text.substr(1, guid_bytes - 2) : text;
  if (digits.size() != guid_bytes - 2 || digits[8] != '-' || digits[23] != '-') return text;
  std::array<char, guid_bytes> guid{'{'};
  for (std::size_t i = 0; i < guid_bytes - 2; ++i)
    guid[i + 1] = static_cast<char>(digits[i] - (static_cast<unsigned char>(digits[i] - 'a') < 6 ? 'a' - 'A' : 0));
  guid.back() = '}';
  if (guids_used_ == guids_.size()) return record_->keep({guid.data(), guid.size()});
  return {(guids_[guids_used_++] = guid).data(), guid.size()};
}

void FlatEvent::write_system(SystemField field) {
  std::string_view text = get(field);
  if (text.data() == nullptr) return;
  const std::string_view name = system_names[static_cast<std::size_t>(field)].flat;
  if (field < SystemField::channel) {
    if (const auto number = whole_integer(text))
      return record_->add(
          {.name = name, .kind = data::Kind::integer, .text = text, .number = codec::Number::integer(*number)});
  } else if (field == SystemField::keywords) {
    // NXLog writes the mask as a signed decimal number.
    if (const auto mask = whole_integer(text)) text = keep_as_hex(*record_, *mask);
  } else if (field == SystemField::activity_id || field == SystemField::related_activity_id) {
    text = canonical_guid(text);
  }
  write_item(name, text);
}

void FlatEvent::write_item(std::string_view name, std::string_view text) {
  if (name.ends_with("Guid") || name.ends_with("GUID")) text = canonical_guid(text);
  else if (const std::size_t zeros = hex_padding(text); zeros > 0 && names_hex_number(name))
    text = keep_joined(*record_, "0x", text.substr(2 + zeros));
  record_->add_text(name, text, begins_within(text, shared_));
}

std::string_view FlatEvent::time() const {
  if (!get(SystemField::time).empty()) return get(SystemField::time);
  // NXLog's EventTime is local time, so it comes after the fields that are UTC.
  for (const std::string_view field : {"@timestamp", "UtcTime", "EventTime", "_timestamp", "timestamp"}) {
    for (const auto& [name, text] : items_) {
      if (name == field) return text;
    }
  }
  return {};
}

// Inlining turns the comparisons of names into a few instructions each.
[[gnu::flatten]] void FlatEvent::finish(std::string_view shared) {
  shared_ = shared;
  record_->time = time();
  if (needs_only_time_) return;
  for (std::size_t i = 0; i < static_cast<std::size_t>(SystemField::time); ++i)
    write_system(static_cast<SystemField>(i));
  unnamed_.clear();
  for (auto [name, text] : items_) {
    if (name.empty() || name == "Data") {
      unnamed_.append("\n").append(text);
      continue;
    }
    if (name.find(' ') != std::string_view::npos) {
      std::string joined(name);
      std::erase(joined, ' ');
      name = record_->keep(std::move(joined));
    }
    write_item(is_reserved_field(name) ? keep_joined(*record_, "EventData_", name) : name, text);
  }
  if (!unnamed_.empty()) record_->add_text("Data", std::string_view(unnamed_).substr(1), false);
  for (auto& [name, value] : values_) record_->add_json(name, {}, std::move(value));
}

}  // namespace varpulis::formats::windows
