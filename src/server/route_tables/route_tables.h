#pragma once
// Every route of the server, a table for each subject. Paths, methods and shapes are those that existing clients know.
#include "server/route.h"

namespace varpulis::server::route_tables {

using Access = Route::Access;
using Pace = Route::Pace;
using tenancy::Right;

/// The query of a list.
inline constexpr std::string_view paged = "{limit?: count(1000), offset?: count}";

[[nodiscard]] std::span<const Route> program_routes();
[[nodiscard]] std::span<const Route> alert_routes();
[[nodiscard]] std::span<const Route> history_routes();
[[nodiscard]] std::span<const Route> trial_routes();
[[nodiscard]] std::span<const Route> transfer_routes();
[[nodiscard]] std::span<const Route> user_routes();
[[nodiscard]] std::span<const Route> tenant_routes();
[[nodiscard]] std::span<const Route> visitor_routes();
[[nodiscard]] std::span<const Route> console_routes();
[[nodiscard]] std::span<const Route> group_routes();
/// Of a coordinator alone.
[[nodiscard]] std::span<const Route> cluster_routes();

}  // namespace varpulis::server::route_tables
