#pragma once
#include <string>

namespace varpulis::clients {

/// The public key of an NKEY, by which the server knows it, from the file with its seed (`SU...`). Empty: there is none in it.
[[nodiscard]] std::string public_nats_key(const std::string& seed_file);

}  // namespace varpulis::clients
