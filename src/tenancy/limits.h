#pragma once
#include <cstddef>

namespace varpulis::tenancy {

inline constexpr std::size_t id_bytes_max = 64;
inline constexpr std::size_t name_bytes_max = 256;         // names, tiers, addresses
inline constexpr std::size_t text_bytes_max = 1024 * 1024;   // reasons
inline constexpr std::size_t source_bytes_max = 16U << 20U;  // of one version of a program
inline constexpr std::size_t keys_max = 1'000;             // of one tenant; the ones that ended first make room for new ones
inline constexpr std::size_t sub_tenants_max = 100;        // of one tenant
inline constexpr std::size_t users_max = 10'000;           // of one tenant
inline constexpr std::size_t versions_kept = 10;           // of one program, with the one that it has now
inline constexpr std::size_t moves_kept =
    16;  // of one program: those that have brought it, and those that were called off
inline constexpr std::size_t months_kept = 36;             // of which the events of a tenant are known
inline constexpr std::size_t cluster_records_max = 10'000;  // groups, connectors and models of one tenant, each

}  // namespace varpulis::tenancy
