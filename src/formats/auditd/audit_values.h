#pragma once
// The values of audit records. Only its name tells whether an unquoted `1234` is a number, an address or a string.
#include <string>
#include <string_view>

namespace varpulis::formats {

/// Whether the field is a decimal number, unless it is unknown (`?`).
[[nodiscard]] bool is_audit_number(std::string_view name);
/// Whether the field is a string that is written either in quotes or in hexadecimal.
[[nodiscard]] bool is_audit_string(std::string_view record_type, std::string_view name);
/// The bytes that pairs of uppercase hexadecimal digits stand for. Any other value, such as `(null)`, is unchanged.
[[nodiscard]] std::string audit_bytes(std::string_view value);
/// The bytes as UTF-8. NUL, which separates arguments, becomes a space, and an invalid byte becomes `\xNN`.
[[nodiscard]] std::string audit_text(std::string_view bytes);

}  // namespace varpulis::formats
