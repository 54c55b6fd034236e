#pragma once
// Finds options and checks their values. It does not use the command table, so that the C API can link it.
#include "apps/options/invocation.h"

namespace varpulis::app {

/// Among the options of the command, which may be null, and the global ones. Null: unknown.
[[nodiscard]] const Option* find_long_option(const Command* command, std::string_view name);
/// The message, with a similar name if there is one.
[[nodiscard]] std::string unknown_option(const Command* command, std::string_view name);
/// `origin` names the option in the message.
[[nodiscard]] Result<void> check_option_value(const Option& option, std::string_view value, std::string_view origin);

}  // namespace varpulis::app
