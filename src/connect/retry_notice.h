#pragma once
// The message with which a source reports a connection failure that it will retry.
#include <chrono>

#include <fmt/format.h>

#include "base/hinted_message.h"

namespace varpulis::connect {

[[nodiscard]] inline std::string retry_notice(const std::string& cause, std::chrono::duration<double> wait) {
  std::string notice =
      before_hint(cause, fmt::format("; next attempt in {:.1f} s, retrying indefinitely", wait.count()));
  return with_default_hint(std::move(notice), "check the connector's settings and that its server is running");
}

}  // namespace varpulis::connect
