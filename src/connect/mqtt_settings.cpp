#include "connect/mqtt_settings.h"

#include <charconv>

#include "connect/loaded_lookup.h"
#include "net/credentials.h"
#include "os/process.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t port_max = 65'535;

Error wrong(const catalog::ConnectorSettings& settings, std::string_view what) {
  return Error(ErrorCode::invalid_argument, fmt::format("connector {}: {}", settings.connector, what));
}

std::optional<std::int64_t> number_of(const catalog::ConnectorSettings& settings, std::string_view parameter) {
  const data::Value* const value = settings.find(parameter);
  return value == nullptr || value->kind() != data::Kind::integer ? std::nullopt : std::optional(value->as_integer());
}

bool is_on(const catalog::ConnectorSettings& settings, std::string_view parameter) {
  const data::Value* const value = settings.find(parameter);
  return value != nullptr && value->kind() == data::Kind::boolean && value->as_boolean();
}

/// `mqtt://host:port`, `mqtts://host`, `host:port`, `[::1]:1883`.
Result<void> take_url(const catalog::ConnectorSettings& settings, std::string_view url, mqtt::ClientOptions& options, bool& has_port) {
  const std::size_t scheme_end = url.find("://");
  if (scheme_end != std::string_view::npos) {
    const std::string_view scheme = url.substr(0, scheme_end);
    if (scheme == "mqtts" || scheme == "ssl" || scheme == "tls") options.tls.emplace();
    else if (scheme != "mqtt" && scheme != "tcp")
      return wrong(settings, fmt::format("unsupported broker URL scheme `{}`. Hint: use mqtt:// or mqtts://", scheme));
    url.remove_prefix(scheme_end + 3);
  }
  url = url.substr(0, url.find('/'));
  if (const std::size_t at = url.rfind('@'); at != std::string_view::npos) {
    const std::size_t colon = std::min(url.find(':'), at);
    options.username = net::without_escapes(url.substr(0, colon));
    if (colon < at) options.password = Secret(net::without_escapes(url.substr(colon + 1, at - colon - 1)));
    url.remove_prefix(at + 1);
  }
  const std::size_t bracket = url.starts_with('[') ? url.find(']') : std::string_view::npos;
  const std::size_t colon = url.find(':', bracket == std::string_view::npos ? 0 : bracket);
  options.host = bracket == std::string_view::npos ? url.substr(0, colon) : url.substr(1, bracket - 1);
  if (colon == std::string_view::npos) return {};
  const std::string_view port = url.substr(colon + 1);
  const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), options.port);
  has_port = true;
  if (error != std::errc() || end != port.data() + port.size() || options.port == 0)
    return wrong(settings, fmt::format("invalid port `{}`, expected an integer from 1 to 65535", port));
  return {};
}

}  // namespace

Result<mqtt::ClientOptions> mqtt_options(const catalog::ConnectorSettings& settings, std::string_view identity) {
  static constexpr std::uint16_t tls_port = 8883;
  mqtt::ClientOptions options;
  bool has_port = false;
  options.host = "localhost";
  const std::string_view url = text_of(settings, "url");
  const std::string_view host = text_of(settings, "host");
  if (!url.empty()) VARPULIS_CHECK(take_url(settings, url, options, has_port));
  else if (!host.empty()) VARPULIS_CHECK(take_url(settings, host, options, has_port));
  if (const auto port = number_of(settings, "port")) {
    if (*port < 1 || *port > port_max)
      return wrong(settings, fmt::format("`port` must be from 1 to 65535, got {}", *port));
    options.port = static_cast<std::uint16_t>(*port);
    has_port = true;
  }
  const std::string_view ca_file = text_of(settings, "ca_file");
  const std::string_view certificate = text_of(settings, "certificate_file");
  if (is_on(settings, "tls") || !ca_file.empty() || !certificate.empty()) options.tls.emplace();
  if (options.tls) {
    *options.tls = {.ca_file = std::string(ca_file), .certificate_file = std::string(certificate), .key_file = std::string(text_of(settings, "key_file"))};
    if (!has_port) options.port = tls_port;
  }
  if (const std::string_view user = text_of(settings, "username"); !user.empty()) options.username = user;
  if (const std::string_view password = text_of(settings, "password"); !password.empty())
    options.password = Secret(password);
  const std::int64_t version = number_of(settings, "version").value_or(4);
  if (version != 3 && version != 4 && version != 5)
    return wrong(settings, fmt::format("`version` must be 3 (MQTT 3.1.1) or 5, got {}", version));
  options.version = version == 5 ? 5 : 4;
  options.client_id = text_of(settings, "client_id");
  if (options.client_id.empty()) {
    options.client_id = fmt::format("varpulis-{}-{}", settings.connector,
                                    identity.empty() ? fmt::format("{}", os::process_id()) : identity);
  }
  return options;
}

Result<std::uint8_t> mqtt_qos(const catalog::ConnectorSettings& settings) {
  const std::int64_t qos = number_of(settings, "qos").value_or(1);
  if (qos < 0 || qos > 2) return wrong(settings, fmt::format("`qos` must be 0, 1 or 2, got {}", qos));
  return static_cast<std::uint8_t>(qos);
}

}  // namespace varpulis::connect
