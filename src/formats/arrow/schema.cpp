#include "formats/arrow/schema.h"

#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::arrow {
namespace {

/// The members of the union `Type` that have parameters.
enum class TypeTag : std::int64_t {
  integer = 2,
  real = 3,
  decimal = 7,
  date = 8,
  time = 9,
  timestamp = 10,
  interval = 11,
  union_of = 14,
  fixed_bytes = 15,
  fixed_list = 16,
  duration = 18
};

char letter(std::string_view letters, std::int64_t index) {
  return static_cast<std::size_t>(index) < letters.size() ? letters[static_cast<std::size_t>(index)] : '?';
}

std::string integer_format(const FlatTable& type) {
  return {letter(type.number(1, 1) != 0 ? "?cs?i???l" : "?CS?I???L", type.number(0, 4) / 8)};
}

std::string union_format(const FlatTable& type, std::size_t children) {
  const std::string_view ids = type.bytes(1, 4);
  std::string format = type.number(0, 2) == 0 ? "+us:" : "+ud:";
  for (std::size_t i = 0; i < children; ++i)
    format += fmt::format("{}{}", i == 0 ? "" : ",",
                          i < ids.size() / 4 ? codec::load_element<std::uint32_t>(&ids.front(), i) : i);
  return format;
}

std::string type_format(std::int64_t tag, const FlatTable& type, std::size_t children) {
  static constexpr std::pair<int, std::string_view> plain[] = {
      {1, "n"},  {4, "z"},   {5, "u"},   {6, "b"},   {12, "+l"}, {13, "+s"},  {17, "+m"}, {19, "Z"},
      {20, "U"}, {21, "+L"}, {22, "+r"}, {23, "vz"}, {24, "vu"}, {25, "+vl"}, {26, "+vL"}};
  for (const auto& [number, format] : plain) {
    if (number == tag) return std::string(format);
  }
  switch (TypeTag{tag}) {
    case TypeTag::integer: return integer_format(type);
    case TypeTag::real: return {letter("efg", type.number(0, 2))};
    case TypeTag::decimal:
      return fmt::format("d:{},{},{}", type.number(0, 4), type.number(1, 4), type.number(2, 4, 128));
    case TypeTag::date: return fmt::format("td{}", letter("Dm", type.number(0, 2, 1)));
    case TypeTag::time: return fmt::format("tt{}", letter("smun", type.number(0, 2, 1)));
    case TypeTag::timestamp: return fmt::format("ts{}:{}", letter("smun", type.number(0, 2)), type.bytes(1));
    case TypeTag::interval: return fmt::format("ti{}", letter("MDn", type.number(0, 2)));
    case TypeTag::union_of: return union_format(type, children);
    case TypeTag::fixed_bytes: return fmt::format("w:{}", type.number(0, 4));
    case TypeTag::fixed_list: return fmt::format("+w:{}", type.number(0, 4));
    case TypeTag::duration: return fmt::format("tD{}", letter("smun", type.number(0, 2, 1)));
  }
  return std::to_string(tag);
}

/// The buffers of an unknown type cannot be skipped, so it fails the whole file.
Result<codec::ArrowField> supported(codec::ArrowField field) {
  if (field.type != codec::ArrowType::unsupported) return field;
  return Error(ErrorCode::unsupported, fmt::format("the Arrow type `{}` of `{}` is not supported. Hint: cast the "
                                                   "column to a string or number, and write the file again",
                                                   field.format, field.name));
}

Result<std::vector<codec::ArrowField>> parse_fields(const FlatTable& parent, int list, std::size_t depth);

Result<codec::ArrowField> parse_field(const FlatTable& table, std::size_t depth) {
  constexpr int name = 0, type_tag = 2, type = 3, encoding = 4, children = 5, metadata = 6;
  VARPULIS_TRY(std::vector<codec::ArrowField> members, parse_fields(table, children, depth + 1));
  const std::string format = type_format(table.number(type_tag, 1), table.table(type), members.size());
  VARPULIS_TRY(codec::ArrowField field,
               supported(codec::ArrowField::of(std::string(table.bytes(name)), format, std::move(members))));
  for (const FlatTable& pair : table.tables(metadata))
    field.is_uuid =
        field.is_uuid || (pair.bytes(0) == codec::arrow_extension_key && pair.bytes(1) == codec::arrow_uuid_extension);
  const FlatTable dictionary = table.table(encoding), index_type = dictionary.table(1);
  if (!dictionary.exists()) return field;
  codec::ArrowField indexes = codec::ArrowField::of(field.name, index_type.exists() ? integer_format(index_type) : "i");
  indexes.dictionary_id = dictionary.number(0, 8);
  indexes.dictionary.push_back(std::move(field));
  return supported(std::move(indexes));
}

Result<std::vector<codec::ArrowField>> parse_fields(const FlatTable& parent, int list, std::size_t depth) {
  VARPULIS_CHECK(codec::check_schema_depth(depth));
  std::vector<codec::ArrowField> fields;
  for (const FlatTable& table : parent.tables(list)) { VARPULIS_TRY(fields.emplace_back(), parse_field(table, depth)); }
  return fields;
}

}  // namespace

Result<std::vector<codec::ArrowField>> parse_schema(const FlatTable& schema) {
  Result<std::vector<codec::ArrowField>> columns = parse_fields(schema, 1, 0);
  if (!schema.ok() || !schema.exists()) return codec::corrupt_file("the Arrow schema is invalid");
  if (schema.number(0, 2) == 0) return columns;
  return Error(ErrorCode::unsupported, "big-endian Arrow files are not supported. Hint: convert the file to Parquet");
}

}  // namespace varpulis::formats::arrow
