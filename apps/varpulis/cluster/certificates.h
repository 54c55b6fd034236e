#pragma once
// The authority that a coordinator makes for its nats-server, and the two certificates of it.
#include <string>

#include "base/result.h"

namespace varpulis::app {

/// In the certificate of the server, at whichever address it is reached.
inline constexpr std::string_view nats_certified_name = "nats.varpulis.internal";

/// PEM.
struct Certificates {
  std::string authority;
  std::string server, server_key;
  std::string client, client_key;
};
/// The key of the authority is not kept, so that no further certificate can be made.
[[nodiscard]] Result<Certificates> make_certificates();

}  // namespace varpulis::app
