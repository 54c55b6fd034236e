#pragma once
// The "name=value" options of the C API, checked against the declarations of the command line.
#include "apps/options/invocation.h"

namespace varpulis::c_api {

enum class OptionScope : std::uint8_t { compile, engine, feed, input };

/// `options` is null or null-terminated.
[[nodiscard]] Result<app::Invocation> parse_options(OptionScope scope, const char* const* options);

}  // namespace varpulis::c_api
