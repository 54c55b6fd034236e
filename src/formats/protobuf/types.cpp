#include "formats/protobuf/types.h"

#include "formats/protobuf/well_known.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::protobuf {
namespace {

using schema::integer_in, schema::items_at, schema::member_of, schema::text_at;

constexpr std::size_t message_fields_max = 4096;

Wire wire_of(FieldType type) {
  using enum FieldType;
  if (type == float64 || type == fixed64 || type == sfixed64) return Wire::fixed64;
  if (type == float32 || type == fixed32 || type == sfixed32) return Wire::fixed32;
  return type >= string && type <= bytes ? Wire::sized : Wire::varint;
}

template <typename Item>
const Item* item_at(const std::vector<Item>& items, const data::Value& index) {
  const auto found = integer_in(index, 0, std::ssize(items) - 1);
  return found ? &items[static_cast<std::size_t>(*found)] : nullptr;
}

void set_default(Field& field, const data::Value& value) {
  using enum FieldType;
  if (field.is_composite) return;
  if (value.kind() == data::Kind::text) field.absent.set_text(value.as_text());
  if (value.kind() != data::Kind::integer) return;
  if (field.type == boolean) field.absent.set_boolean(value.bits() != 0);
  else if (field.type <= float32) field.absent.set(schema::Cell::Kind::real, value.bits());
  else if (field.type == uint64 || field.type == fixed64) field.absent.set_unsigned(value.bits());
  else field.absent.set_integer(value.as_integer());
}

void set_expected_tag(Field& field) {
  std::string tag;
  schema::append_varint(tag, std::uint64_t{field.number} << 3U | static_cast<unsigned>(field.wire));
  if (field.is_composite || field.oneof >= 0 || tag.size() > sizeof field.tag) return;
  field.tag_bytes = static_cast<std::uint8_t>(tag.size());
  field.tag_mask = tag.size() == 1 ? 0xff : 0xffff;
  std::memcpy(&field.tag, tag.c_str(), sizeof field.tag);
}

}  // namespace

std::string_view type_name(FieldType type) {
  static constexpr std::string_view names[] = {"double",  "float", "int64",    "uint64",   "int32",   "fixed64",
                                               "fixed32", "bool",  "string",   "group",    "message", "bytes",
                                               "uint32",  "enum",  "sfixed32", "sfixed64", "sint32",  "sint64"};
  return names[static_cast<std::size_t>(type) - 1];
}

bool Types::load_field(Message& message, const data::Value& json) const {
  const auto number = integer_in(member_of(json, "number"), 1, INT32_MAX);
  const auto type = integer_in(member_of(json, "type"), 1, static_cast<std::int64_t>(FieldType::sint64));
  if (!number || !type || message.fields.size() == message_fields_max) return false;
  Field field{.number = static_cast<std::uint32_t>(*number),
              .index = static_cast<std::uint32_t>(message.fields.size()),
              .type = static_cast<FieldType>(*type),
              .wire = wire_of(static_cast<FieldType>(*type)),
              .is_repeated = member_of(json, "repeated").is_true(),
              .is_map = member_of(json, "map").is_true(),
              .is_packed = member_of(json, "packed").is_true(),
              .is_required = member_of(json, "required").is_true(),
              .oneof = integer_in(member_of(json, "oneof")).value_or(-1),
              .message = item_at(messages_, member_of(json, "message")),
              .symbols = item_at(enums_, member_of(json, "enum"))};
  if (field.type == FieldType::group) return true;  // a message that contains one is rejected
  if ((field.type == FieldType::message) != (field.message != nullptr)) return false;
  if ((field.type == FieldType::enumeration) != (field.symbols != nullptr)) return false;
  if (!message.by_number.emplace(field.number, field.index).second) return false;
  field.is_composite = field.is_repeated || field.message != nullptr;
  if (field.is_composite) message.composites.push_back(field.index);
  set_expected_tag(field);
  set_default(field, member_of(json, "default"));
  if (field.absent.kind == schema::Cell::Kind::real && !std::isfinite(std::bit_cast<double>(field.absent.bits)))
    message.has_irregular_default = true;
  message.labels.emplace_back(text_at(json, "name"));
  message.cost += message.labels.back().size() + field.absent.text.size() + schema::scalar_cost;
  message.fields.push_back(std::move(field));
  return true;
}

bool Types::load_list(std::span<const data::Value> indexes, std::vector<const Message*>& list) const {
  for (const data::Value& index : indexes) list.push_back(item_at(messages_, index));
  return std::ranges::count(list, nullptr) == 0;
}

bool Types::load_messages() {
  const std::span<const data::Value> all = items_at(document_, "messages");
  messages_.resize(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    Message& message = messages_[i];
    message.name = text_at(all[i], "name");
    if (!load_list(items_at(all[i], "nested"), message.nested)) return false;
    for (const data::Value& field : items_at(all[i], "fields")) {
      if (!load_field(message, field)) return false;
    }
    message.well_known = well_known_kind(message);
  }
  const auto is_invalid_map = [](const Field& field) {
    return field.is_map && (!field.is_repeated || field.message == nullptr || field.message->fields.size() != 2 ||
                            field.message->fields.front().is_composite);
  };
  return std::ranges::none_of(messages_,
                              [&](const Message& each) { return std::ranges::any_of(each.fields, is_invalid_map); });
}

bool Types::load_selection() {
  if (!load_list(items_at(document_, "top"), top)) return false;
  for (const data::Value& index : items_at(document_, "path")) {
    const Message* const* const next = item_at(selected == nullptr ? top : selected->nested, index);
    if (next == nullptr) return false;
    selected = *next;
    path.push_back(*integer_in(index));
  }
  return selected != nullptr;
}

Result<void> Types::load(std::string_view definition) {
  document_ = schema::parse_document(definition);
  for (const data::Value& type : items_at(document_, "enums")) {
    Symbols& symbols = enums_.emplace_back();
    for (const data::Value& symbol : items_at(type, "values"))
      symbols.emplace(integer_in(member_of(symbol, "number")).value_or(0), text_at(symbol, "name"));
  }
  if (load_messages() && load_selection()) return {};
  for (const data::Value& message : items_at(document_, "messages")) {
    if (const std::size_t count = items_at(message, "fields").size(); count > message_fields_max)
      return Error(ErrorCode::invalid_data, fmt::format("the Protobuf message `{}` has {} fields, and the limit is {}. "
                                                        "Hint: move some fields into nested messages",
                                                        text_at(message, "name"), count, message_fields_max));
  }
  return Error(ErrorCode::invalid_data,
               "the Protobuf schema is corrupt. Hint: check that `protoc` accepts the .proto file, then register or "
               "deploy it again");
}

}  // namespace varpulis::protobuf
