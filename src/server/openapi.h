#pragma once
#include <string>
#include <string_view>

namespace varpulis::server {

/// The table of routes as an OpenAPI 3.1 document.
[[nodiscard]] std::string openapi(std::string_view version, bool is_coordinator);
/// The same for people: a page of the manual.
[[nodiscard]] std::string routes_page();

}  // namespace varpulis::server
