#pragma once
// What the texts of a request hold: its query, and headers that are lists.
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::server {

/// `a=1&b=2`, without escapes. Of a name that is there twice, the first counts.
[[nodiscard]] std::map<std::string, std::string, std::less<>> query_of(std::string_view text);
/// The words of a header that is a list.
[[nodiscard]] std::vector<std::string_view> words_of(std::string_view list);
/// Whether the header `Accept-Encoding` names it, and not with the weight 0.
[[nodiscard]] bool takes_gzip(std::string_view header);
/// The value of a cookie in the header `Cookie`; empty: there is none.
[[nodiscard]] std::string_view cookie_of(std::string_view header, std::string_view name);

}  // namespace varpulis::server
