#pragma once
#include "data/kept_rows.h"
#include "data/resident_bytes.h"

namespace varpulis::data {

/// The resident memory of kept rows whose ids are below `id_end`, with long strings, arrays and maps.
[[nodiscard]] inline std::uint64_t kept_rows_bytes(const KeptRows& rows, std::uint32_t id_end) {
  std::uint64_t bytes = rows.bytes() + (id_end - rows.size()) * sizeof(std::uint32_t);
  for (std::uint32_t field = 0; field < rows.fields().size(); ++field) {
    bytes += sampled_bytes(
        id_end, [&](std::size_t id) { return owned_bytes(rows.value(field, static_cast<std::uint32_t>(id))); });
  }
  return bytes;
}

}  // namespace varpulis::data
