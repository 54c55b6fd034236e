// Decodes messages. The first pass reads scalars and validates everything else without allocating. The second builds
// the wanted arrays, maps and nested messages.
#include <array>

#include "data/text.h"
#include "formats/protobuf/well_known.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::protobuf {
namespace {

using schema::Cell, schema::Cursor;

constexpr const char* wrong_wire_type = "a field has another wire type than in the schema";

[[gnu::noinline]] void set_symbol(const Field& field, std::int32_t number, Cursor& from, Cell& cell) {
  const auto symbol = field.symbols->find(number);
  if (symbol == field.symbols->end()) return cell.set_integer(number);
  from.charge(symbol->second.size());
  cell.set_text(symbol->second);
}

[[gnu::noinline]] void set_bytes(std::string_view bytes, Cell& cell) {
  if (cell.is_wanted) cell.set_value(codec::bytes_as_base64(bytes));
}

[[gnu::always_inline]] inline void set_scalar(const Field& field, const WireField& wire, Cursor& from, Cell& cell) {
  if (wire.wire != field.wire) return from.fail(wrong_wire_type);
  const auto low = static_cast<std::uint32_t>(wire.bits);
  switch (field.type) {
    case FieldType::float64: return cell.set_real(from.checked_real(std::bit_cast<double>(wire.bits)));
    case FieldType::float32: return cell.set_real(from.checked_real(float_of_bits(wire.bits)));
    case FieldType::int64:
    case FieldType::sfixed64: return cell.set(Cell::Kind::integer, wire.bits);
    case FieldType::uint64:
    case FieldType::fixed64: return cell.set_unsigned(wire.bits);
    case FieldType::int32:
    case FieldType::sfixed32: return cell.set_integer(static_cast<std::int32_t>(low));
    case FieldType::uint32:
    case FieldType::fixed32: return cell.set_integer(low);
    case FieldType::sint32: return cell.set_integer(schema::from_zigzag(low));
    case FieldType::sint64: return cell.set_integer(schema::from_zigzag(wire.bits));
    case FieldType::boolean: return cell.set_boolean(wire.bits != 0);
    case FieldType::string: return cell.set_text(from.checked_text(wire.bytes));
    case FieldType::enumeration: return set_symbol(field, static_cast<std::int32_t>(low), from, cell);
    default: return set_bytes(wire.bytes, cell);
  }
}

/// Points the cursor at other bytes for a scope, keeping its error and cost.
class Within {
 public:
  Within(Cursor& from, std::string_view bytes)
      : from_(from), at_(std::exchange(from.at, bytes.data())), end_(std::exchange(from.end, from.at + bytes.size())) {}
  Within(const Within&) = delete;
  Within& operator=(const Within&) = delete;
  ~Within() {
    from_.at = from_.error == nullptr ? at_ : end_;
    from_.end = end_;
  }

 private:
  Cursor& from_;
  const char* at_;
  const char* end_;
};

/// Calls `use` after setting the cell to each scalar of a field that may be packed.
template <typename Use>
void for_each_scalar(const Field& field, const WireField& wire, Cursor& from, Cell& cell, const Use& use) {
  if (!field.is_repeated || wire.wire != Wire::sized || field.wire == Wire::sized) {
    set_scalar(field, wire, from, cell);
    use();
    return;
  }
  const Within packed(from, wire.bytes);
  for (WireField item{.wire = field.wire}; from.left() > 0; use()) {
    take_content(from, item);
    set_scalar(field, item, from, cell);
  }
}

/// `scratch` is not wanted.
void validate(const Field& field, const WireField& wire, Cursor& from, Cell& scratch, std::size_t depth) {
  if (field.message == nullptr)
    return for_each_scalar(field, wire, from, scratch, [&from] { from.charge(schema::scalar_cost); });
  if (wire.wire != Wire::sized) return from.fail(wrong_wire_type);
  if (field.is_repeated) ++depth;
  if (!from.enter(depth) || !from.charge(field.message->cost + schema::scalar_cost)) return;
  const Within nested(from, wire.bytes);
  for (WireField inner; take_field(from, inner);) {
    const Field* const known = field.message->find(inner.number);
    if (known == nullptr) continue;
    if (known->is_composite) validate(*known, inner, from, scratch, depth + 1);
    else set_scalar(*known, inner, from, scratch);
  }
}

void clear_other_members(const Message& message, const Field& member, std::span<Cell> cells) {
  // Members of a oneof are consecutive.
  for (std::size_t i = member.index; i > 0 && message.fields[i - 1].oneof == member.oneof; --i)
    cells[i - 1].kind = Cell::Kind::missing;
  for (std::size_t i = member.index + 1; i < cells.size() && message.fields[i].oneof == member.oneof; ++i)
    cells[i].kind = Cell::Kind::missing;
}

/// Consumes Field::tag if it is next.
[[gnu::always_inline]] inline bool take_tag_of(const Field& field, Cursor& from) {
  std::uint16_t next = 0;
  if (from.left() < sizeof next) return false;
  std::memcpy(&next, from.at, sizeof next);
  if ((next & field.tag_mask) != field.tag) return false;
  from.at += field.tag_bytes;
  return true;
}

/// Initializes all cells, and reads scalars for as long as they come in the order of the schema, as they usually do.
[[gnu::flatten, gnu::noinline]] void scan_fields_in_order(const Message& message, Cursor& from, std::span<Cell> cells) {
  if (message.has_irregular_default) from.is_irregular = true;
  Cell* next = cells.data();
  for (const Field& field : message.fields) {
    Cell& cell = *next++;
    if (!take_tag_of(field, from)) {
      cell.set(field.absent.kind, field.absent.bits);
      cell.text = field.absent.text;
    } else if (field.type == FieldType::string) {
      cell.set_text(from.checked_text(from.bytes(from.varint())));
    } else if (field.type == FieldType::int64) {
      cell.set(Cell::Kind::integer, from.varint());
    } else if (field.type == FieldType::int32) {
      cell.set_integer(static_cast<std::int32_t>(from.varint()));
    } else if (field.type == FieldType::float64) {
      cell.set_real(from.checked_real(from.fixed<double>()));
    } else if (field.wire == Wire::varint) {
      set_scalar(field, {.wire = field.wire, .bits = from.varint()}, from, cell);
    } else {
      WireField wire{.wire = field.wire};
      take_content(from, wire);
      set_scalar(field, wire, from, cell);
    }
  }
}

/// Leaves in the cell of a composite field the bytes from its first occurrence to its last.
void scan_other_fields(const Message& message, Cursor& from, std::span<Cell> cells, bool validates) {
  WireField wire;
  for (const char* begin = from.at; take_field(from, wire); begin = from.at) {
    const Field* const field = message.find(wire.number);
    if (field == nullptr) continue;
    Cell& cell = cells[field->index];
    if (field->oneof >= 0) clear_other_members(message, *field, cells);
    if (!field->is_composite) {
      set_scalar(*field, wire, from, cell);
      continue;
    }
    cell.set_text({cell.kind == Cell::Kind::missing ? begin : cell.text.data(), from.at});
    Cell scratch{.is_wanted = false};
    if (validates) validate(*field, WireField(wire), from, scratch, 1);
  }
}

[[gnu::always_inline]] inline void scan_fields(const Message& message, Cursor& from, std::span<Cell> cells,
                                               bool validates) {
  scan_fields_in_order(message, from, cells);
  if (from.left() > 0) scan_other_fields(message, from, cells, validates);
}

void build_composites(const Message& message, Cursor& from, std::span<Cell> cells);

void decode_valid(const Message& message, std::string_view bytes, Cursor& from, std::span<Cell> cells) {
  const Within nested(from, bytes);
  scan_fields(message, from, cells, false);
  build_composites(message, from, cells);
}

void build_message(const Message& message, std::string_view bytes, Cursor& from, Cell& cell) {
  std::array<Cell, 2> few;  // timestamps need no allocation
  const std::size_t count = message.fields.size();
  std::vector<Cell> many(count > few.size() ? count : 0);
  const std::span<Cell> fields(many.empty() ? few.data() : many.data(), count);
  decode_valid(message, bytes, from, fields);
  if (count > codec::EventLimits().fields_max) from.is_irregular = true;
  set_message(message, fields, from, cell);
}

/// Occurrences of a singular message are merged, which is the same as concatenating them.
void build_singular(const Field& field, Cursor& from, Cell& cell) {
  std::string merged;
  std::string_view bytes;
  for (WireField wire; take_field(from, wire);) {
    if (wire.number != field.number) continue;
    if (merged.empty() && !bytes.empty()) merged = bytes;
    bytes = merged.empty() ? wire.bytes : std::string_view(merged += wire.bytes);
  }
  build_message(*field.message, bytes, from, cell);
}

void build_map(const Field& field, Cursor& from, Cell& cell) {
  data::Map map;
  std::array<Cell, 2> entry;
  for (WireField wire; take_field(from, wire);) {
    if (wire.number != field.number) continue;
    decode_valid(*field.message, wire.bytes, from, entry);
    if (entry[1].kind == Cell::Kind::missing) entry[1].kind = Cell::Kind::null;
    schema::set_entry(map, data::display(entry[0].to_value()), entry[1].to_value());
  }
  if (map.size() > codec::EventLimits().fields_max) from.is_irregular = true;
  cell.set_value(data::Value::map(std::move(map)));
}

void build_array(const Field& field, Cursor& from, Cell& cell) {
  data::Array array;
  const auto add = [&] { array.push_back(cell.to_value()); };
  for (WireField wire; take_field(from, wire);) {
    if (wire.number != field.number) continue;
    if (field.message == nullptr) {
      for_each_scalar(field, wire, from, cell, add);
    } else {
      build_message(*field.message, wire.bytes, from, cell);
      add();
    }
  }
  cell.set_value(data::Value::array(std::move(array)));
}

void build_composites(const Message& message, Cursor& from, std::span<Cell> cells) {
  for (const std::size_t index : message.composites) {
    const Field& field = message.fields[index];
    Cell& cell = cells[index];
    if (!cell.is_wanted) continue;
    const Within occurrences(from, cell.text);
    if (field.is_map) build_map(field, from, cell);
    else if (field.is_repeated) build_array(field, from, cell);
    else if (cell.kind != Cell::Kind::missing) build_singular(field, from, cell);
  }
}

}  // namespace

void Message::decode(Cursor& from, std::span<Cell> cells) const {
  from.charge(cost);
  scan_fields(*this, from, cells, true);
  if (from.error != nullptr || composites.empty()) return;
  Cursor valid(std::string_view{});
  valid.cost_max = SIZE_MAX;  // the first pass has charged everything
  valid.target = from.target;
  build_composites(*this, valid, cells);
  from.decimals_rounded += valid.decimals_rounded;
  from.is_irregular = from.is_irregular || valid.is_irregular;
}

}  // namespace varpulis::protobuf
