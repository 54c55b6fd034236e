#pragma once
// Keys and passwords in addresses and in the headers of HTTP.
#include <string>
#include <string_view>

namespace varpulis::net {

/// Whether they are equal. Takes the same time wherever they differ, so that an attacker cannot find a key letter by
/// letter.
[[nodiscard]] bool is_same_secret(std::string_view given, std::string_view expected);
/// A name or password as it stands in an address, where `%40` is an `@`.
[[nodiscard]] std::string without_escapes(std::string_view text);
/// The header `Authorization` of a user with a password.
[[nodiscard]] std::string basic_authorization(std::string_view user, std::string_view password);

}  // namespace varpulis::net
