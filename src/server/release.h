#pragma once
// Whether this server can read what another one has written.
#include <cstdint>

namespace varpulis::server {

/// Of moves and backups. It is raised with every stored form that they carry (tests/stored/README.md).
inline constexpr std::uint64_t transfer_form = 1;

}  // namespace varpulis::server
