#pragma once
// `${env:NAME}` and `${file:PATH}` in the parameters of connectors.
#include <functional>
#include <optional>
#include <string>

#include "sema/analyze.h"

namespace varpulis {

/// None: the variable is not set.
[[nodiscard]] std::optional<std::string> environment_variable(std::string_view name);

/// `reference` is `env:NAME` or `file:PATH`.
[[nodiscard]] Result<std::string> resolve_credential(
    std::string_view reference, const std::function<std::optional<std::string>(std::string_view)>& environment);

/// For embedded programs: resolves references in the environment of this process, and records the secrets.
[[nodiscard]] sema::Outside process_credentials();
/// Masks the secrets that process_credentials() has recorded.
[[nodiscard]] std::string mask_process_secrets(std::string_view message);

}  // namespace varpulis
