#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "catalog/operator.h"

namespace varpulis::ops {

/// The value of an optional int argument that limits what an operator stores. Reports one below 1.
[[nodiscard]] inline std::optional<std::uint64_t> explicit_cap(const catalog::BoundCall& call,
                                                               std::string_view parameter, Diagnostics& diagnostics) {
  const catalog::BoundArgument* const argument = call.find(parameter);
  if (argument == nullptr) return std::nullopt;
  const std::int64_t cap = argument->constant.as_integer();
  if (cap >= 1) return static_cast<std::uint64_t>(cap);
  diagnostics
      .error("E154", argument->at, fmt::format("`{}` of `.{}` must be at least 1, found {}", parameter, call.name, cap))
      .help = "omit the argument to use the default";
  return std::nullopt;
}

}  // namespace varpulis::ops
