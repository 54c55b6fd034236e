#include "formats/windows/layouts/members.h"

#include "data/text.h"

namespace varpulis::formats::windows {
namespace {

template <typename Entries>
const data::Value& value_among(const Entries& entries, std::string_view path) {
  static const data::Value missing;
  const std::string_view first = path.substr(0, path.find('.'));
  for (const auto& [name, value] : entries) {
    if (name == first) return first.size() == path.size() ? value : value_at(value, path.substr(first.size() + 1));
  }
  return missing;
}

}  // namespace

std::string_view item_text(const FlatEvent& event, std::string_view name) {
  std::string_view found;
  for (const auto& [each, text] : event.items()) {
    if (each == name) found = text;
  }
  return found;
}

const data::Value& value_at(const FlatEvent& event, std::string_view path) { return value_among(event.values(), path); }

const data::Value& value_at(const data::Value& object, std::string_view path) {
  return value_among(entries_of(object), path);
}

std::span<const data::Map::Entry> entries_of(const data::Value& object) {
  if (object.kind() != data::Kind::map) return {};
  return object.as_map().entries();
}

std::span<const data::Value> elements_of(const data::Value& array) {
  if (array.kind() != data::Kind::array) return {};
  return array.as_array();
}

std::string_view scalar_text(FlatEvent& event, const data::Value& value) {
  if (value.kind() == data::Kind::text) return value.as_text();
  if (!value.is_number() && value.kind() != data::Kind::boolean) return {};
  return event.keep(data::display(value));
}

std::string_view text_at(FlatEvent& event, std::string_view path) { return scalar_text(event, value_at(event, path)); }

void set_default(FlatEvent& event, SystemField field, std::string_view text) {
  if (!text.empty() && event.get(field).empty()) event.set(field, text);
}

void add_default(FlatEvent& event, std::string_view name, std::string text) {
  if (!text.empty() && item_text(event, name).data() == nullptr) event.add_item(name, event.keep(std::move(text)));
}

}  // namespace varpulis::formats::windows
