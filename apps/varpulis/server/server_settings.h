#pragma once
// How a server is reached, and by how many: what may change while it serves.
#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/input/program_watch.h"
#include "net/address.h"
#include "server/server.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> settings_options();

/// For options that contradict each other, or an invalid value.
[[nodiscard]] inline Error misused(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }
/// What stands between commas.
[[nodiscard]] std::vector<std::string> listed(const Invocation& invocation, std::string_view option);
/// None: the server speaks in the clear. Errors: a certificate without its key, or authorities without a certificate.
[[nodiscard]] Result<std::optional<net::Tls>> tls_of(const Invocation& invocation);
/// For net::Address::members. Null: the process has no cluster certificate.
[[nodiscard]] std::shared_ptr<net::MemberTls> member_tls_of(const Invocation& invocation);
/// Where `--metrics` wants a port of its own. None: it does not.
[[nodiscard]] std::optional<net::Address> probes_address_of(const Invocation& invocation);
/// By which other machines reach this one, which listens at `port`.
[[nodiscard]] std::string advertised_url(const Invocation& invocation, std::uint16_t port);
[[nodiscard]] Result<server::Server::Settings> settings_of(const Invocation& invocation);
/// The same command with the file of --config as it is now.
[[nodiscard]] Result<Invocation> read_again(const Invocation& before);
/// Options that another file of --config changes, and that count with the next start.
[[nodiscard]] std::vector<std::string> changed_for_later(const Invocation& before, const Invocation& now);

/// Notices that the settings are to be read again: one of their files has changed, or SIGHUP has arrived.
class SettingsWatch {
 public:
  SettingsWatch(const Invocation& invocation, const Session& session);
  [[nodiscard]] bool is_due();

 private:
  ProgramWatch files_;
  std::atomic<bool>* hung_up_ = nullptr;  // null: the signal means what it always does
};

}  // namespace varpulis::app
