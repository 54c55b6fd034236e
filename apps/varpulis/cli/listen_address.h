#pragma once
#include <string_view>

#include "base/result.h"
#include "net/address.h"

namespace varpulis::app {

/// Where an option wants us to listen: `9090`, on this machine alone, or `ADDRESS:PORT`. Errors name the option.
[[nodiscard]] Result<net::Address> listen_address(std::string_view option, std::string_view text);

}  // namespace varpulis::app
