#pragma once
// The authority of a cluster's engines, and the certificates that it gives.
#include <string>

#include "base/result.h"

namespace varpulis::app {

/// In the certificate of a nats-server, at whichever address it is reached.
inline constexpr std::string_view nats_certified_name = "nats.varpulis.internal";

/// PEM.
struct Certificates {
  std::string authority;
  std::string server, server_key;  // also good for a client: servers call each other
  std::string client, client_key;
};
/// For a single coordinator. The key of the authority is not kept, so that no further certificate can be made.
[[nodiscard]] Result<Certificates> make_certificates();

/// All who know the secret have the same authority, so that no key has to travel. Each engine has one of its own: workers
/// get a certificate for JetStream, which must not let them into etcd.
struct Authority {
  std::string key;
  std::string_view engine;
};
/// In hexadecimal digits. Takes about 0.1 s and 32 MB, and so does each guess at the secret.
[[nodiscard]] Result<std::string> authority_key_of(std::string_view secret);
/// With new keys, for a server at `host`, and for `life` ns from now.
[[nodiscard]] Result<Certificates> issue_certificates(const Authority& authority, const std::string& host,
                                                      std::int64_t life);

}  // namespace varpulis::app
