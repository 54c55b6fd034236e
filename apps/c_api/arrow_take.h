#pragma once
// Copies selected rows of an Arrow array.
#include <span>

#include "formats/shared/table/arrow_stream.h"

namespace varpulis::c_api {

/// False for nested types.
[[nodiscard]] bool can_take(const codec::ArrowField& field);
/// `rows` is not empty. The result shares dictionaries and the characters of string views.
[[nodiscard]] codec::ArrowData take_rows(const codec::ArrowField& field, const codec::ArrowData& array,
                                         std::span<const std::uint32_t> rows);

}  // namespace varpulis::c_api
