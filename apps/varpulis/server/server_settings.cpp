#include "apps/varpulis/server/server_settings.h"

#include <algorithm>
#include <array>

#include "apps/varpulis/cli/config_file.h"
#include "base/split.h"
#include "net/ip_address.h"
#include "node/own_addresses.h"
#include "node/security/certificate_files.h"

namespace varpulis::app {
namespace {

constexpr std::array<std::string_view, 7> changeable = {"cors-origins", "log-level", "max-websockets", "quotas", "rate-limit", "rate-limit-burst", "trusted-proxies"};

Error wrong(std::string message) { return Error(ErrorCode::invalid_argument, std::move(message)); }

std::vector<std::string> files_of_settings(const Invocation& invocation) {
  std::vector<std::string> files;
  for (const std::string_view option : {"config", "quotas", "tls-cert", "tls-key", "tls-ca-cert"}) {
    if (invocation.has(option)) files.push_back(invocation.text(option));
  }
  return files;
}

}  // namespace

std::vector<Option> settings_options() {
  return {
      {.name = "tls-cert",
       .kind = ValueKind::file,
       .value_name = "FILE",
       .environment = "VARPULIS_TLS_CERT",
       .summary = "Server certificate chain (PEM); enables HTTPS"},
      {.name = "tls-key",
       .kind = ValueKind::file,
       .value_name = "FILE",
       .environment = "VARPULIS_TLS_KEY",
       .summary = "Private key for --tls-cert (PEM)"},
      {.name = "tls-ca-cert",
       .kind = ValueKind::file,
       .value_name = "FILE",
       .environment = "VARPULIS_TLS_CA_CERT",
       .summary = "CA certificates (PEM) for "
                  "mutual TLS. Clients must present a certificate issued by one of these CAs"},
      {.name = "rate-limit",
       .kind = ValueKind::integer,
       .value_name = "N",
       .default_value = "0",
       .environment = "VARPULIS_RATE_LIMIT",
       .summary = "Maximum requests per second, "
                  "per client address and per API key; 0 means unlimited",
       .minimum = 0,
       .maximum = 1'000'000},
      {.name = "rate-limit-burst",
       .kind = ValueKind::integer,
       .value_name = "N",
       .environment = "VARPULIS_RATE_LIMIT_BURST",
       .summary = "Maximum number of requests in a burst. Default: twice --rate-limit",
       .minimum = 1,
       .maximum = 10'000'000},
      {.name = "trusted-proxies",
       .kind = ValueKind::text,
       .value_name = "LIST",
       .environment = "VARPULIS_TRUSTED_PROXIES",
       .summary = "Proxy networks, such as "
                  "10.1.0.0/16, whose X-Forwarded-For header is trusted to identify the client"},
      {.name = "max-websockets",
       .kind = ValueKind::integer,
       .value_name = "N",
       .default_value = "1024",
       .summary = "Maximum number of concurrent WebSocket clients",
       .minimum = 0,
       .maximum = 1'000'000},
  };
}

std::vector<std::string> listed(const Invocation& invocation, std::string_view option) {
  std::vector<std::string> items;
  if (!invocation.has(option)) return items;
  const std::string given = invocation.text(option);
  for (const std::string_view one : split_at(given, ',')) {
    if (const std::size_t begin = one.find_first_not_of(' '); begin != std::string_view::npos) items.emplace_back(one.substr(begin, one.find_last_not_of(' ') + 1 - begin));
  }
  return items;
}

Result<std::optional<net::Tls>> tls_of(const Invocation& invocation) {
  const bool has_certificate = invocation.has("tls-cert"), has_key = invocation.has("tls-key");
  if (has_certificate != has_key) return wrong("only one of --tls-cert and --tls-key is set. Hint: pass both files");
  if (!has_certificate && invocation.has("tls-ca-cert"))
    return wrong(
        "--tls-ca-cert verifies client certificates, but TLS is not enabled. Hint: "
        "add --tls-cert and --tls-key");
  if (!has_certificate) return std::optional<net::Tls>();
  return std::optional(net::Tls{.ca_file = invocation.has("tls-ca-cert") ? invocation.text("tls-ca-cert") : std::string(), .certificate_file = invocation.text("tls-cert"), .key_file = invocation.text("tls-key")});
}

std::optional<net::Address> probes_address_of(const Invocation& invocation) {
  if (!invocation.has("metrics") && !invocation.gave("metrics-port") && !invocation.gave("metrics-bind"))
    return std::nullopt;
  return net::Address{.host = invocation.text("metrics-bind"),
                      .port = static_cast<std::uint16_t>(invocation.integer("metrics-port")),
                      .tls = {}};
}

std::string advertised_url(const Invocation& invocation, std::uint16_t port) {
  const std::string_view scheme = invocation.has("tls-cert") ? "https" : "http";
  if (const std::string given = invocation.text("advertise-address"); !given.empty())
    return given.find("://") == std::string::npos ? fmt::format("{}://{}", scheme, given) : given;
  const std::string bind = invocation.text("bind");
  const std::string host = bind == "0.0.0.0" || bind == "::"     ? node::own_host_name()
                           : bind.find(':') == std::string::npos ? bind
                                                                 : fmt::format("[{}]", bind);
  return fmt::format("{}://{}:{}", scheme, host, port);
}

Result<server::Server::Settings> settings_of(const Invocation& invocation) {
  server::Server::Settings settings{.origins = server::Origins(listed(invocation, "cors-origins")), .sockets_max = static_cast<std::size_t>(invocation.integer("max-websockets"))};
  const auto per_second = static_cast<double>(invocation.integer("rate-limit"));
  if (per_second > 0) settings.rate = net::RateLimit::Options{.per_second = per_second, .burst = invocation.has("rate-limit-burst") ? static_cast<double>(invocation.integer("rate-limit-burst")) : 2 * per_second};
  else if (invocation.has("rate-limit-burst"))
    return wrong("--rate-limit-burst requires a --rate-limit greater than 0");
  for (const std::string& text : listed(invocation, "trusted-proxies")) {
    const Result<net::IpNetwork> network = net::IpNetwork::parse(text);
    if (!network) return wrong(fmt::format("--trusted-proxies: {}", network.error().message()));
    settings.proxies.push_back(*network);
  }
  return settings;
}

Result<Invocation> read_again(const Invocation& before) {
  std::vector<std::string> arguments = {std::string(before.command->name)};
  const auto repeat = [&](const Option& option) {
    if (!before.gave(option.name)) return;
    if (option.kind == ValueKind::none) return arguments.push_back(fmt::format("--{}", option.name));
    for (const std::string& value : before.all(option.name)) arguments.push_back(fmt::format("--{}={}", option.name, value));
  };
  std::ranges::for_each(global_options(), repeat);
  std::ranges::for_each(before.command->options, repeat);
  // What variables say is among the arguments.
  const auto no_variables = [](std::string_view /*name*/) { return std::optional<std::string>(); };
  return parse_command_line(arguments, no_variables, [](const std::string& path, std::string_view command) -> Result<std::vector<std::pair<std::string, std::string>>> {
    VARPULIS_TRY(const std::vector<ConfigEntry> entries, read_config(path));
    return options_of_config(command, entries);
  });
}

std::vector<std::string> changed_for_later(const Invocation& before, const Invocation& now) {
  std::vector<std::string> names;
  for (const Option& option : before.command->options) {
    if (std::ranges::find(changeable, option.name) != changeable.end()) continue;
    if (before.has(option.name) != now.has(option.name) || before.all(option.name) != now.all(option.name)) names.push_back(fmt::format("--{}", option.name));
  }
  return names;
}

SettingsWatch::SettingsWatch(const Invocation& invocation, const Session& session)
    : files_(files_of_settings(invocation)), hung_up_(watch_reload_requests(session)) {}

bool SettingsWatch::is_due() {
  const bool was_asked = hung_up_ != nullptr && hung_up_->exchange(false);
  return files_.has_changed() || was_asked;
}

std::shared_ptr<net::MemberTls> member_tls_of(const Invocation& invocation) {
  if (!invocation.has("member-dir")) return nullptr;
  return std::make_shared<net::MemberTls>(node::tls_directory_in(invocation.text("member-dir")),
                                          invocation.has("require-tls"));
}

}  // namespace varpulis::app
