#include "server/socket_event.h"

#include <algorithm>
#include <array>
#include <span>

#include "codec/padding.h"
#include "data/text.h"
#include "server/json_cursor.h"

namespace varpulis::server {
namespace {

struct Field {
  std::string_view name, value;
};
constexpr std::size_t plain_fields_max = 32;

/// Whether a document would keep it as the same value. It has numbers of its own kind: no `-0`, and none beyond a double.
bool is_plain_value(std::string_view value) {
  constexpr std::size_t digits_max = 32;
  if (value.front() == '{' || value.front() == '[') return false;
  if (value.front() != '-' && !codec::is_digit(value.front())) return true;
  return value != "-0" && value.size() <= digits_max &&
         std::ranges::none_of(value, [](char c) { return c == 'e' || c == 'E'; });
}

/// None: a name is there twice.
std::optional<SocketEvent> event_of_fields(std::string_view type, std::span<Field> fields, std::size_t message_bytes) {
  std::ranges::sort(fields, {}, &Field::name);
  if (std::ranges::adjacent_find(fields, {}, &Field::name) != fields.end()) return std::nullopt;
  SocketEvent event{.type = std::string(type), .text = {}};
  event.text.reserve(message_bytes);
  event.text.append(R"({"event_type": )").append(type).append(R"(, "data": {)");
  for (const Field& field : fields)
    event.text.append(&field == fields.data() ? "\"" : ",\"").append(field.name).append("\":").append(field.value);
  event.text += "}}";
  return event;
}

/// A document cannot hold NaN or an infinity, so a message with one is passed on as it is written. None: it is another message.
std::optional<SocketEvent> event_with_not_finite(std::string_view message) {
  std::string padded(message);
  std::ranges::replace(padded, '\n', ' ');
  codec::pad(padded);
  JsonCursor cursor(padded);
  std::string_view kind, type, fields;
  const bool is_object = cursor.members([&](std::string_view name, std::string_view value) {
    if (name == "type") kind = value;
    if (name == "event_type") type = value;
    if (name == "data") fields = value;
  });
  if (!is_object || !cursor.is_at(padded.data() + message.size()) || !cursor.has_passed_not_finite())
    return std::nullopt;
  if (kind != R"("inject_event")" || !type.starts_with('"') || !fields.starts_with('{')) return std::nullopt;
  return SocketEvent{.type = std::string(type),
                     .text = fmt::format(R"({{"event_type": {}, "data": {}}})", type, fields)};
}

}  // namespace

Result<SocketEvent> socket_event_of(const Body& message) {
  VARPULIS_TRY(const std::string type, message.text("event_type"));
  SocketEvent event;
  data::append_json_text(event.type, type);
  const std::string fields = message.json("data");
  event.text = fmt::format(R"({{"event_type": {}, "data": {}}})", event.type, fields.empty() ? "{}" : fields);
  return event;
}

std::optional<SocketEvent> plain_socket_event(std::string_view message) {
  if (message.find('\\') != std::string_view::npos) return event_with_not_finite(message);
  std::string padded;
  padded.reserve(message.size() + 1 + codec::Input::padding);
  codec::pad(padded.append(message));

  JsonCursor cursor(padded);
  std::string_view kind, type;
  std::array<Field, plain_fields_max> fields;
  std::size_t count = 0;
  const auto read_plain = [&](std::string_view& value) { return cursor.value(value) && is_plain_value(value); };
  const auto read_field = [&](std::string_view name) {
    if (count == fields.size()) return false;
    fields[count].name = name;
    return read_plain(fields[count++].value);
  };
  const bool is_plain = cursor.object([&](std::string_view name) {
    if (name == "data") return count = 0, cursor.object(read_field);
    std::string_view other;
    return read_plain(name == "type" ? kind : name == "event_type" ? type : other);
  });
  if (!is_plain) return event_with_not_finite(message);
  if (!cursor.is_at(padded.data() + message.size())) return std::nullopt;
  if (kind != R"("inject_event")" || !type.starts_with('"')) return std::nullopt;
  return event_of_fields(type, std::span(fields).first(count), message.size());
}

}  // namespace varpulis::server
