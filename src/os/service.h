#pragma once
#include <functional>

#include "base/result.h"

namespace varpulis::os {

/// Runs `work` as a Windows service and returns its exit code. The service manager's requests set the flags of
/// signals.h, and `log` replaces standard output and error. Fails if the service manager did not start this process.
[[nodiscard]] Result<int> run_as_service(const std::string& log, const std::function<int()>& work);

}  // namespace varpulis::os
