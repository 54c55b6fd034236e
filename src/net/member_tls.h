#pragma once
// Mutual TLS between the nodes of a cluster. Its settings are files in one directory, which another process may
// replace: a change applies to every connection that opens after it was written.
#include <array>
#include <atomic>
#include <string_view>

#include "net/address.h"

namespace varpulis::net {

/// Thread-safe.
class MemberTls {
 public:
  /// A running cluster switches in this order. Nodes in adjacent modes interoperate.
  enum class Mode : std::uint8_t {
    accept,   // serves TLS, and still connects as the URL specifies
    connect,  // connects with mutual TLS
    require,  // also rejects member requests without a certificate
  };
  /// By Mode. The directory has a marker file of this name for each mode that was reached.
  static constexpr std::array<std::string_view, 3> mode_names{"accept", "connect", "require"};
  /// The certificate file also has the key, and is written after the authority file.
  static constexpr const char *authority_file = "authority.pem", *certificate_file = "member.pem";

  explicit MemberTls(std::string directory, bool rejects_http = false)
      : directory_(std::move(directory)), rejects_http_(rejects_http) {}

  /// Never decreases. Costs a system call until it is `require`.
  [[nodiscard]] Mode mode();
  [[nodiscard]] bool connects() { return mode() != Mode::accept; }
  /// False until the switch is complete, because other nodes may still use HTTP.
  [[nodiscard]] bool rejects_http() { return rejects_http_ && mode() == Mode::require; }
  [[nodiscard]] Tls files() const;
  /// Changes whenever the files are replaced.
  [[nodiscard]] std::string version() const;

 private:
  const std::string directory_;
  const bool rejects_http_;
  std::atomic<Mode> mode_ = Mode::accept;
};

[[nodiscard]] inline std::string_view mode_name(MemberTls::Mode mode) {
  return MemberTls::mode_names[static_cast<std::size_t>(mode)];
}

}  // namespace varpulis::net
