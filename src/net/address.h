#pragma once
// Where a connection goes, as users write it.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace varpulis::net {

class Egress;

/// Files in PEM format.
struct Tls {
  std::string ca_file;           // the authorities to trust; empty: the system's. For a server: see Listener::open()
  std::string certificate_file;  // our own, with those that vouch for it; empty: none
  std::string key_file;          // empty: the key stands in certificate_file too
  bool is_client_certificate_optional = false;  // for a server with a ca_file: others may come too, and have no name
};

struct Address {
  std::string host;  // a name, or numbers
  std::uint16_t port = 0;
  std::optional<Tls> tls;  // none: in the clear
  std::shared_ptr<const Egress> egress = nullptr;  // which addresses the name may stand for, when we connect to it; null: any

  /// HOST:PORT
  [[nodiscard]] std::string text() const;
};

}  // namespace varpulis::net
