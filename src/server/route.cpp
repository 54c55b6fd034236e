// Which route a request means.
#include "server/route.h"

#include "server/route_tables/route_tables.h"

namespace varpulis::server {
namespace {

/// Takes the part up to the next slash off the front.
std::string_view next_part(std::string_view& path) {
  const std::string_view part = path.substr(0, path.find('/'));
  path.remove_prefix(std::min(path.size(), part.size() + 1));
  return part;
}

bool matches(std::string_view pattern, std::string_view path, std::vector<std::string>& parameters) {
  parameters.clear();
  while (!pattern.empty() || !path.empty()) {
    if (pattern == "{rest}") {
      parameters.emplace_back(path);
      return true;
    }
    if (pattern.empty() || path.empty()) return false;
    const std::string_view wanted = next_part(pattern), given = next_part(path);
    if (wanted.starts_with('{') && !given.empty()) parameters.emplace_back(given);
    else if (wanted != given) return false;
  }
  return true;
}

std::vector<const Route*> joined_tables(bool is_coordinator) {
  std::vector<const Route*> all;
  for (const std::span<const Route> table :
       {route_tables::program_routes(), route_tables::alert_routes(), route_tables::history_routes(),
        route_tables::trial_routes(), route_tables::transfer_routes(), route_tables::user_routes(),
        route_tables::tenant_routes(), route_tables::visitor_routes(), route_tables::console_routes(),
        route_tables::group_routes(), is_coordinator ? route_tables::cluster_routes() : std::span<const Route>()}) {
    for (const Route& route : table) all.push_back(&route);
  }
  return all;
}

}  // namespace

const std::vector<const Route*>& all_routes(bool is_coordinator) {
  static const std::vector<const Route*> of_server = joined_tables(false), of_coordinator = joined_tables(true);
  return is_coordinator ? of_coordinator : of_server;
}

FoundRoute find_route(std::string_view method, std::string_view path, bool is_coordinator) {
  FoundRoute found;
  if (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  if (method == "HEAD") method = "GET";
  std::vector<std::string> parameters;
  const auto is_match = [&](std::string_view pattern) {
    return !pattern.empty() && matches(pattern.substr(1), path.substr(path.starts_with('/') ? 1 : 0), parameters);
  };
  for (const Route* const each : all_routes(is_coordinator)) {
    const Route& route = *each;
    const std::string_view pattern = is_match(route.former_path) ? route.former_path : route.path;
    if (!is_match(pattern)) continue;
    if (route.method == method)
      return {.route = &route, .parameters = std::move(parameters), .allowed = {}, .pattern = pattern};
    found.allowed += fmt::format("{}{}", found.allowed.empty() ? "" : ", ", route.method);
  }
  return found;
}

}  // namespace varpulis::server
