#pragma once
// Whether this server can read what another one has written.
#include <cstdint>
#include <string_view>

namespace varpulis::server {

/// Of moves and backups. It is raised with every stored form that they carry (tests/stored/README.md).
inline constexpr std::uint64_t transfer_form = 1;

/// Whether `0.10.0` is later than `0.9.1`.
[[nodiscard]] bool is_later_release(std::string_view one, std::string_view other);

}  // namespace varpulis::server
