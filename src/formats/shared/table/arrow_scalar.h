#pragma once
#include "data/value.h"
#include "formats/shared/table/arrow_field.h"

namespace varpulis::codec {

/// Element `index` of a buffer of numbers, decimals, dates, times or intervals. Missing: it is out of range.
[[nodiscard]] data::Value arrow_scalar(const ArrowField& field, const void* values, std::size_t index);
/// The int `count` of a column with ArrowField::as_duration as that type. Missing: it is out of range.
[[nodiscard]] data::Value marked_duration(const ArrowField& field, const data::Value& count);

}  // namespace varpulis::codec
