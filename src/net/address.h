#pragma once
// Where a connection goes, as users write it.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace varpulis::net {

class Egress;
class MemberTls;

/// Files in PEM format.
struct Tls {
  std::string ca_file;           // the authorities to trust; empty: the system's. For a server: see Listener::open()
  std::string certificate_file;  // our own, with those that vouch for it; empty: none
  std::string key_file;          // empty: the key stands in certificate_file too
  bool is_client_certificate_optional = false;  // for a server with a ca_file: others may come too, and have no name
  /// For a client: requests the cluster certificate of the server, and accepts it under any host name.
  bool expects_member = false;
  /// For a client, in place of ca_file: the accepted authorities, as comma-separated results of certificate_pin().
  std::string pins = {};
  std::shared_ptr<MemberTls> members = nullptr;  // for Address::use()
};

struct Address {
  std::string host;  // a name, or numbers
  std::uint16_t port = 0;
  std::optional<Tls> tls;  // none: in the clear
  std::shared_ptr<const Egress> egress = nullptr;  // which addresses the name may stand for, when we connect to it; null: any
  /// Set for a node of a cluster. A listener then also serves the cluster certificate, and a client uses mutual TLS
  /// once the cluster has switched, whatever `tls` is.
  std::shared_ptr<MemberTls> members = nullptr;

  /// Applies a client's settings to the address of a URL.
  void use(const Tls& settings);
  /// HOST:PORT
  [[nodiscard]] std::string text() const;
};

}  // namespace varpulis::net
