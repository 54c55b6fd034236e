#include "server/event_layout.h"

#include "formats/shared/text/value_span.h"

namespace varpulis::server {
namespace {

[[gnu::noinline]] const char* end_of_scanned_value(const char* begin, JsonCursor& cursor) {
  cursor.go_to(begin);
  std::string_view text;
  return cursor.value(text) ? cursor.at() : nullptr;
}

/// Null: it is no JSON.
const char* end_of_value(const char* begin, JsonCursor& cursor) {
  const codec::ValueSpan plain = codec::plain_value_at(begin);
  const char* const end = begin + plain.size;
  if (plain.size == 0) return end_of_scanned_value(begin, cursor);
  if (*begin == '"') return end;  // the whole body is valid UTF-8
  // A number goes on where it is long or has an exponent.
  if (plain.shape != codec::ValueSpan::Shape::other && (*end == ',' || *end == '}')) return end;
  return end_of_scanned_value(begin, cursor);
}

}  // namespace

std::optional<EventLayout> EventLayout::of(std::string_view object) {
  EventLayout layout;
  JsonCursor cursor(object);
  const char* behind = object.data();  // the last value
  const auto add_value = [&] {
    layout.separators_.push_back({.bytes = codec::ExpectedBytes({behind, cursor.at()})});
    std::string_view text;
    if (!cursor.value(text)) return false;
    behind = cursor.at();
    return true;
  };
  const auto add_fields = [&] { return cursor.object([&](std::string_view /*field*/) { return add_value(); }); };
  const auto here = [&] {
    return Place{.separator = layout.separators_.size(), .offset = static_cast<std::size_t>(cursor.at() - behind)};
  };
  const auto mark = [&](Range& range, const auto& add) {
    range.begin = here();
    if (!add()) return false;
    range.end = here();
    return true;
  };
  const bool is_learnt = cursor.object([&](std::string_view name) {
    if (name == "id") return mark(layout.id_, add_value);
    if (name == "event_type") return mark(layout.type_, add_value);
    if (name == "timestamp") return mark(layout.time_, add_value);
    if (name == "fields") return mark(layout.fields_, add_fields);
    layout.has_others_ = true;
    return add_value();
  });
  if (!is_learnt) return std::nullopt;
  layout.separators_.push_back({.bytes = codec::ExpectedBytes({behind, cursor.at()})});
  return layout;
}

[[gnu::flatten]] bool EventLayout::take_apart(const char* begin, const char* end, JsonCursor& cursor,
                                              EventParts& parts) {
  const char* at = begin;
  const Separator* const last = &separators_.back();
  for (Separator* separator = separators_.data();; ++separator) {
    if (end - at < separator->bytes.size() || !separator->bytes.are_at(at)) return false;
    separator->found = at;
    at += separator->bytes.size();
    if (separator == last) break;
    at = end_of_value(at, cursor);
    if (at == nullptr) return false;
  }
  const auto address = [this](Place place) { return separators_[place.separator].found + place.offset; };
  const auto text = [&](const Range& range) { return std::string_view(address(range.begin), address(range.end)); };
  parts.whole = {begin, at};
  parts.type = text(type_);
  parts.time = text(time_);
  parts.fields = text(fields_);
  parts.id = text(id_);
  parts.has_others = has_others_;
  return true;
}

}  // namespace varpulis::server
