#pragma once
#include <cstdint>
#include <string_view>

namespace varpulis::formats::windows {

/// The CRC-32 of RFC 1952. On x86-64 it is several times faster than zlib's.
[[nodiscard]] std::uint32_t evtx_checksum(std::string_view bytes, std::uint32_t so_far = 0);

}  // namespace varpulis::formats::windows
