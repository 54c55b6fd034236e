#pragma once
// Lookups in the members that an event has so far. Each takes linear time.
#include <span>

#include "formats/windows/event.h"

namespace varpulis::formats::windows {

/// The text of the last item of this name; without data if there is none.
[[nodiscard]] std::string_view item_text(const FlatEvent& event, std::string_view name);

/// The value at a path such as `process.hash`, or a missing one. Nested values stay valid when the event grows.
[[nodiscard]] const data::Value& value_at(const FlatEvent& event, std::string_view path);
[[nodiscard]] const data::Value& value_at(const data::Value& object, std::string_view path);

/// Both are empty for a value of another kind.
[[nodiscard]] std::span<const data::Map::Entry> entries_of(const data::Value& object);
[[nodiscard]] std::span<const data::Value> elements_of(const data::Value& array);

/// The text of a nested string, number or Boolean; otherwise without data.
[[nodiscard]] std::string_view scalar_text(FlatEvent& event, const data::Value& value);
[[nodiscard]] std::string_view text_at(FlatEvent& event, std::string_view path);

/// Both do nothing if the text is empty, or if the event has the field.
void set_default(FlatEvent& event, SystemField field, std::string_view text);
void add_default(FlatEvent& event, std::string_view name, std::string text);

}  // namespace varpulis::formats::windows
