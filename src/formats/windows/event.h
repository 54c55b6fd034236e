#pragma once
// The flat shape of a Windows event, whichever program exported it. docs/guide/logs.md defines it.
#include <array>
#include <span>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats::windows {

/// The fields of the `System` element. The integers come first.
enum class SystemField : std::uint8_t {
  event_id,
  record_id,
  level,
  task,
  opcode,
  version,
  process_id,
  thread_id,
  channel,
  computer,
  provider,
  provider_guid,
  keywords,
  user_id,
  activity_id,
  related_activity_id,
  message,
  time,
  none,
};

/// The field for a child of `System`, or for an attribute of such a child.
[[nodiscard]] SystemField system_field(std::string_view name);
/// The field that has this name in the flat shape.
[[nodiscard]] SystemField flat_field(std::string_view name);
/// The field for a top-level member that NXLog or another shipper names differently.
[[nodiscard]] SystemField nxlog_field(std::string_view name);
/// The field for a member of Winlogbeat's `winlog`, or of an object in it.
[[nodiscard]] SystemField winlog_field(std::string_view name);

/// Collects the parts of one event, in any order. All views must stay valid as long as the record is used.
class FlatEvent {
 public:
  using Item = std::pair<std::string_view, std::string_view>;

  void begin(codec::LogRecord& record, bool needs_only_time);
  void set(SystemField field, std::string_view text) {
    // The first time counts, because a search for times stops there.
    if (field != SystemField::time || get(field).empty()) system_[static_cast<std::size_t>(field)] = text;
  }
  [[nodiscard]] std::string_view get(SystemField field) const { return system_[static_cast<std::size_t>(field)]; }
  /// An item of `EventData` or `UserData`. Items without a name are joined.
  [[gnu::flatten]] void add_item(std::string_view name, std::string_view text) {
    Item& item = items_.emplace_back();  // in place, as in LogRecord::add_text()
    item.first = name;
    item.second = text;
  }
  [[nodiscard]] std::size_t item_count() const { return items_.size(); }
  /// Renames an item; at item_count(), adds an empty one.
  void name_item(std::size_t index, std::string_view name) {
    if (index == items_.size()) add_item(name, "");
    else items_[index].first = name;
  }
  /// A member that an exporter added.
  void add_value(std::string_view name, data::Value value) { values_.emplace_back(name, std::move(value)); }
  /// A top-level scalar of an export: a system field or an item, depending on its name.
  void add_member(std::string_view name, std::string_view text);
  void replace_time(std::string_view text) { system_[static_cast<std::size_t>(SystemField::time)] = text; }
  /// Of fields with the same name the last one counts, and values come after items.
  [[nodiscard]] std::span<const Item> items() const { return items_; }
  [[nodiscard]] std::span<Item> items() { return items_; }
  [[nodiscard]] std::span<const std::pair<std::string_view, data::Value>> values() const { return values_; }
  /// Stores a text in the record.
  [[nodiscard]] std::string_view keep(std::string text) { return record_->keep(std::move(text)); }
  /// Whether the caller may skip the rest of the record.
  [[nodiscard]] bool is_satisfied() const { return needs_only_time_ && !get(SystemField::time).empty(); }
  /// Writes the fields and the time to the record. Columns refer to texts within `shared` instead of copying them.
  void finish(std::string_view shared = {});

 private:
  void write_system(SystemField field);
  void write_item(std::string_view name, std::string_view text);
  [[nodiscard]] std::string_view canonical_guid(std::string_view text);
  [[nodiscard]] std::string_view time() const;

  codec::LogRecord* record_ = nullptr;
  bool needs_only_time_ = false;
  std::array<std::string_view, static_cast<std::size_t>(SystemField::none) + 1> system_;
  std::vector<Item> items_;
  std::vector<std::pair<std::string_view, data::Value>> values_;
  static constexpr std::size_t guid_bytes = 38;
  std::array<std::array<char, guid_bytes>, 16> guids_{};  // avoids an allocation for each GUID
  std::size_t guids_used_ = 0;
  std::string unnamed_;
  std::string_view shared_;  // kept by the owner of the input
};

[[nodiscard]] inline bool begins_within(std::string_view text, std::string_view whole) {
  return reinterpret_cast<std::uintptr_t>(text.data()) - reinterpret_cast<std::uintptr_t>(whole.data()) < whole.size();
}

}  // namespace varpulis::formats::windows
