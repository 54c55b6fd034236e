#pragma once
#include "codec/table/arrow_field.h"
#include "data/value.h"

namespace varpulis::codec {

/// Element `index` of a buffer of numbers, decimals, dates, times or intervals. Missing: it is out of range.
[[nodiscard]] data::Value arrow_scalar(const ArrowField& field, const void* values, std::size_t index);

}  // namespace varpulis::codec
