#include "formats/shared/table/arrow_values.h"

#include <algorithm>

#include "base/base64.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "formats/shared/table/arrow_scalar.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::codec {
namespace {

struct ChildRange {
  std::size_t begin, size;
};

ChildRange child_range(const ArrowField& field, const ArrowArray& array, std::size_t slot) {
  if (field.type == ArrowType::fixed_list) return {slot * field.width, field.width};
  const auto load = [&](std::size_t buffer, std::size_t i) {
    return static_cast<std::size_t>(load_integer(array.buffers[buffer], field.width, i));
  };
  const std::size_t begin = load(1, slot);
  return {begin, field.type == ArrowType::list_view ? load(2, slot) : load(1, slot + 1) - begin};
}

/// The first run that ends behind the slot.
std::size_t run_of_slot(const ArrowField& field, const ArrowArray& ends, std::size_t slot) {
  std::size_t low = 0;
  for (auto high = static_cast<std::size_t>(ends.length); low < high;) {
    const std::size_t middle = (low + high) / 2;
    const std::int64_t end = load_integer(ends.buffers[1], field.width, middle + static_cast<std::size_t>(ends.offset));
    if (std::cmp_greater(end, slot)) high = middle;
    else low = middle + 1;
  }
  return low;
}

std::string hyphenated_uuid(std::string_view bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    text +=
        fmt::format("{}{:02x}", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "", static_cast<unsigned char>(bytes[i]));
  return text;
}

}  // namespace

Error too_many_values() {
  return Error(
      ErrorCode::limit_exceeded,
      fmt::format(
          "a page or batch exceeds the limit of {} values or {} MB. Hint: write smaller pages, lists or strings",
          batch_values_max, batch_values_max * sizeof(data::Value) >> 20U));
}

std::string_view arrow_bytes(const ArrowField& field, const ArrowArray& array, std::size_t slot) {
  const auto buffer = [&array](std::size_t i) { return static_cast<const char*>(array.buffers[i]); };
  if (field.type == ArrowType::fixed_bytes) return {buffer(1) + slot * field.width, field.width};
  if (field.type == ArrowType::bytes) {
    const ChildRange range = child_range(field, array, slot);
    return {buffer(2) + range.begin, range.size};
  }
  const auto view = load_element<ArrowView>(buffer(1), slot);
  if (view.size <= ArrowView::inline_max) return {buffer(1) + slot * sizeof view + sizeof view.size, view.size};
  return {buffer(2 + view.buffer) + view.offset, view.size};
}

data::Value ArrowValues::at(const ArrowField& field, const ArrowArray& array, std::size_t index, std::size_t depth) {
  if (error_) return data::Value::null();
  if (++values_ > batch_values_max) return fail(too_many_values());
  if (std::cmp_greater_equal(index, array.length))
    return fail(corrupt_file(fmt::format("index {} exceeds an array of {} values", index, array.length)));
  if (field.type == ArrowType::unsupported)
    return fail(Error(ErrorCode::unsupported, fmt::format("the type `{}` is not supported. Hint: export the data again "
                                                          "with this column cast to a string or number, or without it",
                                                          field.format)));
  const std::size_t slot = index + static_cast<std::size_t>(array.offset);
  if (field.type >= ArrowType::sparse_union) return indirect(field, array, slot, depth);
  if (field.type == ArrowType::null || (may_have_nulls(array) && !arrow_bit(array.buffers[0], slot)))
    return data::Value::null();
  if (!field.dictionary.empty()) {
    const data::Value code = arrow_scalar(field, array.buffers[1], slot);
    return at(field.dictionary[0], *array.dictionary, code.is_number() ? code.bits() : SIZE_MAX, depth);
  }
  if (field.type < ArrowType::list) return scalar(field, array, slot);
  if (depth >= options_.limits.depth_max) {
    ++counts_.values_too_deep;
    return data::Value::null();
  }
  if (field.type == ArrowType::structure) return structure(field, array, slot, depth + 1);
  return field.type == ArrowType::map ? map(field, array, slot, depth + 1) : list(field, array, slot, depth + 1);
}

data::Value ArrowValues::fail(Error error) {
  error_ = std::move(error);
  return data::Value::null();
}

data::Value ArrowValues::scalar(const ArrowField& field, const ArrowArray& array, std::size_t slot) {
  if (field.type == ArrowType::boolean) return data::Value::boolean(arrow_bit(array.buffers[1], slot));
  if (field.type >= ArrowType::fixed_bytes) return text(field, arrow_bytes(field, array, slot));
  if (field.type == ArrowType::decimal) {
    DecimalValue decimal =
        decimal_of({static_cast<const char*>(array.buffers[1]) + slot * field.width, field.width}, field.scale);
    if (decimal.is_rounded) ++counts_.decimals_rounded;
    return std::move(decimal.value);
  }
  data::Value value = arrow_scalar(field, array.buffers[1], slot);
  if (value.is_missing()) {
    ++counts_.cells_unfit;
    return data::Value::null();
  }
  if (options_.time_zone == nullptr || !field.is_local_timestamp()) return value;
  return data::Value::timestamp(options_.time_zone->to_utc(value.as_time()));
}

data::Value ArrowValues::text(const ArrowField& field, std::string_view bytes) {
  values_ += bytes.size() / sizeof(data::Value);
  std::string encoded;
  if (field.is_uuid) bytes = encoded = hyphenated_uuid(bytes);
  else if (!is_utf8(bytes)) bytes = encoded = to_base64(bytes);
  if (bytes.size() > options_.limits.text_bytes_max) ++counts_.texts_cut;
  return data::Value::text(bytes.empty() ? "" : utf8_prefix(bytes, options_.limits.text_bytes_max));
}

data::Value ArrowValues::indirect(const ArrowField& field, const ArrowArray& array, std::size_t slot,
                                  std::size_t depth) {
  if (field.type == ArrowType::run_ends)
    return at(field.children[1], *array.children[1], run_of_slot(field.children[0], *array.children[0], slot), depth);
  const std::int64_t id = load_integer(array.buffers[0], 1, slot);
  const auto child = static_cast<std::size_t>(std::ranges::find(field.type_ids, id) - field.type_ids.begin());
  if (child == field.children.size()) return fail(corrupt_file(fmt::format("a union has no type {}", id)));
  if (field.type == ArrowType::dense_union) slot = load_element<std::uint32_t>(array.buffers[1], slot);
  return at(field.children[child], *array.children[child], slot, depth);
}

std::size_t ArrowValues::kept_members(std::size_t members) {
  const std::size_t kept = std::min(members, options_.limits.fields_max);
  counts_.fields_dropped += members - kept;
  return kept;
}

data::Value ArrowValues::structure(const ArrowField& field, const ArrowArray& array, std::size_t slot,
                                   std::size_t depth) {
  const std::size_t count = kept_members(field.children.size());
  data::Map members;
  members.reserve(count);
  for (std::size_t i = 0; i < count && !error_; ++i) {
    values_ += field.children[i].name.size() / sizeof(data::Value);
    members.set(field.children[i].name, at(field.children[i], *array.children[i], slot, depth));
  }
  return data::Value::map(std::move(members));
}

data::Value ArrowValues::list(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth) {
  const ChildRange range = child_range(field, array, slot);
  data::Array elements(std::min(range.size, options_.limits.array_elements_max));
  if (elements.size() < range.size) ++counts_.arrays_cut;
  for (std::size_t i = 0; i < elements.size(); ++i)
    elements[i] = at(field.children[0], *array.children[0], range.begin + i, depth);
  return data::Value::array(std::move(elements));
}

data::Value ArrowValues::map(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth) {
  const ChildRange range = child_range(field, array, slot);
  const std::vector<ArrowField>& types = field.children[0].children;
  const ArrowArray& entries = *array.children[0];
  const std::size_t begin = range.begin + static_cast<std::size_t>(entries.offset), count = kept_members(range.size);
  data::Map members;
  for (std::size_t i = 0; i < count; ++i) {
    const std::string key = data::display(at(types[0], *entries.children[0], begin + i, depth));
    members.set(key, at(types[1], *entries.children[1], begin + i, depth));
  }
  return data::Value::map(std::move(members));
}

}  // namespace varpulis::codec
