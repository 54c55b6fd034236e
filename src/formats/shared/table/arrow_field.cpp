#include "formats/shared/table/arrow_field.h"

#include <algorithm>
#include <charconv>

#include "base/time.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::codec {
namespace {

struct ArrowFormat {
  std::string_view text;  // up to and including a colon
  ArrowType type;
  std::size_t width = 0;
  std::int64_t unit_ns = 1;
};

ArrowFormat find_arrow_format(std::string_view text) {
  using T = ArrowType;
  static constexpr ArrowFormat formats[] = {{"n", T::null},
                                            {"b", T::boolean},
                                            {"c", T::signed_integer, 1},
                                            {"s", T::signed_integer, 2},
                                            {"i", T::signed_integer, 4},
                                            {"l", T::signed_integer, 8},
                                            {"C", T::unsigned_integer, 1},
                                            {"S", T::unsigned_integer, 2},
                                            {"I", T::unsigned_integer, 4},
                                            {"L", T::unsigned_integer, 8},
                                            {"e", T::real, 2},
                                            {"f", T::real, 4},
                                            {"g", T::real, 8},
                                            {"d:", T::decimal, 16},
                                            {"w:", T::fixed_bytes},
                                            {"z", T::bytes, 4},
                                            {"u", T::bytes, 4},
                                            {"Z", T::bytes, 8},
                                            {"U", T::bytes, 8},
                                            {"vz", T::bytes_view, 16},
                                            {"vu", T::bytes_view, 16},
                                            {"tdD", T::date, 4, ns_per_day},
                                            {"tdm", T::date, 8, ns_per_ms},
                                            {"tts", T::time, 4, ns_per_s},
                                            {"ttm", T::time, 4, ns_per_ms},
                                            {"ttu", T::time, 8, ns_per_us},
                                            {"ttn", T::time, 8},
                                            {"tss:", T::timestamp, 8, ns_per_s},
                                            {"tsm:", T::timestamp, 8, ns_per_ms},
                                            {"tsu:", T::timestamp, 8, ns_per_us},
                                            {"tsn:", T::timestamp, 8},
                                            {"tDs", T::duration, 8, ns_per_s},
                                            {"tDm", T::duration, 8, ns_per_ms},
                                            {"tDu", T::duration, 8, ns_per_us},
                                            {"tDn", T::duration, 8},
                                            {"tiM", T::interval, 4},
                                            {"tiD", T::interval, 8},
                                            {"tin", T::interval, 16},
                                            {"+l", T::list, 4},
                                            {"+L", T::list, 8},
                                            {"+vl", T::list_view, 4},
                                            {"+vL", T::list_view, 8},
                                            {"+w:", T::fixed_list},
                                            {"+m", T::map, 4},
                                            {"+s", T::structure},
                                            {"+us:", T::sparse_union},
                                            {"+ud:", T::dense_union, 4},
                                            {"+r", T::run_ends}};
  const auto* const found = std::ranges::find(formats, text, &ArrowFormat::text);
  return found == std::end(formats) ? ArrowFormat{text, T::unsupported} : *found;
}

std::vector<int> format_parameters(std::string_view text) {
  std::vector<int> numbers;
  for (const char *at = text.data(), *end = at + text.size(); at < end; ++at)
    at = std::from_chars(at, end, numbers.emplace_back(-1)).ptr;
  return numbers;
}

/// False: the parameters or the children do not fit the type.
bool apply_parameters(ArrowField& field, const std::vector<int>& numbers) {
  const std::vector<ArrowField>& children = field.children;
  switch (field.type) {
    case ArrowType::decimal:
      if (numbers.size() < 2 || numbers[1] < -100 || numbers[1] > 100) return false;
      field.scale = numbers[1];
      if (numbers.size() > 2) field.width = static_cast<std::size_t>(numbers[2] / 8);
      return field.width == 4 || field.width == 8 || field.width == 16 || field.width == 32;
    case ArrowType::fixed_bytes:
    case ArrowType::fixed_list:
      if (numbers.size() != 1 || numbers[0] < 0) return false;
      field.width = static_cast<std::size_t>(numbers[0]);
      return field.type == ArrowType::fixed_bytes || children.size() == 1;
    case ArrowType::list:
    case ArrowType::list_view: return children.size() == 1;
    case ArrowType::map:
      return children.size() == 1 && children[0].type == ArrowType::structure && children[0].children.size() == 2;
    case ArrowType::sparse_union:
    case ArrowType::dense_union: field.type_ids = numbers; return numbers.size() == children.size();
    case ArrowType::run_ends: return children.size() == 2 && children[0].type == ArrowType::signed_integer;
    default: return true;
  }
}

bool names_uuid_extension(const char* metadata) {
  if (metadata == nullptr) return false;
  const char* at = metadata + 4;
  const auto next = [&at] {
    const std::string_view text(at + 4, load_element<std::uint32_t>(at));
    at += 4 + text.size();
    return text;
  };
  for (auto pairs = load_element<std::int32_t>(metadata); pairs > 0; --pairs) {
    const std::string_view key = next(), value = next();
    if (key == arrow_extension_key) return value == arrow_uuid_extension;
  }
  return false;
}

}  // namespace

ArrowField ArrowField::of(std::string name, std::string format, std::vector<ArrowField> children) {
  ArrowField field{.name = std::move(name), .format = std::move(format), .children = std::move(children)};
  const std::string_view text = field.format;
  const std::size_t colon = text.find(':'), split = colon == std::string_view::npos ? text.size() : colon + 1;
  const ArrowFormat known = find_arrow_format(text.substr(0, split));
  field.type = known.type;
  field.width = known.width;
  field.unit_ns = known.unit_ns;
  if (!apply_parameters(field, format_parameters(text.substr(split)))) field.type = ArrowType::unsupported;
  return field;
}

Result<ArrowField> ArrowField::of(const ArrowSchema& schema, std::size_t depth) {
  VARPULIS_CHECK(check_schema_depth(depth));
  std::vector<ArrowField> members;
  for (std::int64_t i = 0; i < schema.n_children; ++i) {
    VARPULIS_TRY(members.emplace_back(), of(*schema.children[i], depth + 1));
  }
  ArrowField field = of(schema.name == nullptr ? "" : schema.name, schema.format, std::move(members));
  field.is_uuid = field.format == "w:16" && names_uuid_extension(schema.metadata);
  if (schema.dictionary == nullptr) return field;
  VARPULIS_TRY(field.dictionary.emplace_back(), of(*schema.dictionary, depth + 1));
  if (!field.is_integer()) field.type = ArrowType::unsupported;
  return field;
}

Result<void> check_schema_depth(std::size_t depth) {
  constexpr std::size_t schema_depth_max = 100;
  if (depth <= schema_depth_max) return {};
  return Error(ErrorCode::limit_exceeded,
               fmt::format("the schema is nested more than {} levels deep. Hint: flatten it", schema_depth_max));
}

std::int64_t load_integer(const void* array, std::size_t width, std::size_t index) {
  if (width == 8) return load_element<std::int64_t>(array, index);
  if (width == 4) return load_element<std::int32_t>(array, index);
  if (width == 2) return load_element<std::int16_t>(array, index);
  return load_element<std::int8_t>(array, index);
}

}  // namespace varpulis::codec
