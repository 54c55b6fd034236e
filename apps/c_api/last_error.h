#pragma once
// The message of the calling thread's last failure.
#include <string_view>

namespace varpulis::c_api {

/// Masks secrets. The message is empty if there is no memory for it.
void set_last_error(std::string_view message) noexcept;
/// Valid until this thread sets another message or ends.
[[nodiscard]] const char* last_error() noexcept;

}  // namespace varpulis::c_api
