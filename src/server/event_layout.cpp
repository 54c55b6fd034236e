#include "server/event_layout.h"

#include "codec/value_span.h"

namespace varpulis::server {
namespace {

/// Null: it is no JSON.
const char* end_of_value(const char* begin, JsonCursor& cursor) {
  const codec::ValueSpan plain = codec::plain_value_at(begin);
  const char* const end = begin + plain.size;
  // A number goes on where it is long or has an exponent.
  if (plain.size > 0 && plain.shape != codec::ValueSpan::Shape::other && (*end == ',' || *end == '}')) return end;
  cursor.go_to(begin);
  std::string_view text;
  return cursor.value(text) ? cursor.at() : nullptr;
}

}  // namespace

std::optional<EventLayout> EventLayout::of(std::string_view object) {
  EventLayout layout;
  JsonCursor cursor(object);
  const char* behind = object.data();  // the last value
  const auto add = [&](Role role) {
    layout.values_.push_back({.before = codec::ExpectedBytes({behind, cursor.at()}), .role = role});
    std::string_view text;
    if (!cursor.value(text)) return false;
    behind = cursor.at();
    return true;
  };
  const auto here = [&] {
    return Place{.value = layout.values_.size(), .offset = static_cast<std::size_t>(cursor.at() - behind)};
  };
  const bool is_learnt = cursor.object([&](std::string_view name) {
    if (name == "id") return add(Role::id);
    if (name == "event_type") return add(Role::type);
    if (name == "timestamp") return add(Role::time);
    layout.has_others_ |= name != "fields";
    if (name != "fields") return add(Role::none);
    layout.fields_begin_ = here();
    if (!cursor.object([&](std::string_view /*field*/) { return add(Role::none); })) return false;
    layout.fields_end_ = here();
    return true;
  });
  if (!is_learnt) return std::nullopt;
  layout.behind_ = codec::ExpectedBytes({behind, cursor.at()});
  return layout;
}

bool EventLayout::take_apart(const char* begin, const char* end, JsonCursor& cursor, EventParts& parts) const {
  const char *at = begin, *fields_begin = nullptr, *fields_end = nullptr;
  const auto pass = [&](const codec::ExpectedBytes& bytes, std::size_t value) {
    if (end - at < bytes.size() || !bytes.are_at(at)) return false;
    if (value == fields_begin_.value) fields_begin = at + fields_begin_.offset;
    if (value == fields_end_.value) fields_end = at + fields_end_.offset;
    at += bytes.size();
    return true;
  };
  parts = {};
  for (std::size_t i = 0; i < values_.size(); ++i) {
    if (!pass(values_[i].before, i)) return false;
    const char* const behind = end_of_value(at, cursor);
    if (behind == nullptr) return false;
    if (values_[i].role == Role::type) parts.type = {at, behind};
    if (values_[i].role == Role::time) parts.time = {at, behind};
    if (values_[i].role == Role::id) parts.id = {at, behind};
    at = behind;
  }
  if (!pass(behind_, values_.size())) return false;
  parts.whole = {begin, at};
  parts.has_others = has_others_;
  parts.fields = {fields_begin, fields_end};
  return true;
}

}  // namespace varpulis::server
