#pragma once
// The page at `/`, for operators of programs.
#include <string_view>

#include "net/http_server.h"

namespace varpulis::server {

/// The page's visitor: needs no key on this server, has signed in, or is not known yet.
enum class Visitor : std::uint8_t { anybody, signed_in, unknown };

/// One answer that needs nothing else, from this host or another. It asks `/api/v1/overview` again and again, and lets people sign in or show a key where
/// that is needed.
[[nodiscard]] net::HttpAnswer page_for_people(std::string_view version, Visitor visitor);

/// Its own styles, beside those of the pages that report/ makes, and its script.
[[nodiscard]] std::string_view page_style();
[[nodiscard]] std::string_view page_script();

}  // namespace varpulis::server
