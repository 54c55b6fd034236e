#include <algorithm>

#include "clients/nats/nats_connection.h"

#include <openssl/x509.h>

#include "clients/nats/nats_key.h"

namespace varpulis::clients {
namespace {

constexpr std::int64_t patience_ms = 2000, ping_ms = 10'000;
// nats.c 3.4.1 loses a signature that begins with a zero byte, which is one in 256. Each attempt signs a new nonce.
constexpr int signed_attempts = 4;

natsStatus connect_with_retry(natsConnection** connection, natsOptions* options, int attempts) {
  natsStatus status = natsConnection_Connect(connection, options);
  while (status == NATS_CONNECTION_AUTH_FAILED && --attempts > 0) status = natsConnection_Connect(connection, options);
  return status;
}

}  // namespace

std::string cause_of(natsStatus status) {
  natsStatus last = NATS_OK;
  const char* const said = nats_GetLastError(&last);
  if (status == NATS_SECURE_CONNECTION_WANTED)
    return "the NATS server does not require TLS, and this client cannot use optional TLS. Hint: "
           "require TLS on the server, or remove `tls` and `ca_file`";
  std::string cause = last == status && said != nullptr && *said != '\0' ? said : natsStatus_GetText(status);
  // It begins with a place in the source of the library: `(conn.c:733): `.
  if (const std::size_t end = cause.find("): "); cause.starts_with('(') && end != std::string::npos) cause.erase(0, end + 3);
  if (const std::size_t end = cause.find(": (null)"); end != std::string::npos) cause.erase(end);
  return cause;
}

NatsConnection::NatsConnection(const Settings& settings, const Host& host)
    : egress_(host.egress),
      name_("varpulis " + host.connector),
      token_(settings.get("token")),
      credentials_(settings.get("credentials")),
      nkey_file_(settings.get("nkey_file")),
      ca_file_(settings.get("ca_file")),
      certificate_file_(settings.get("certificate_file")),
      key_file_(settings.get("key_file", certificate_file_)),
      is_encrypted_(settings.get("tls") == "true" || !ca_file_.empty() || !certificate_file_.empty()) {
  const std::string urls = settings.get("servers", settings.get("url", "nats://localhost:4222"));
  std::string_view rest = urls;
  while (!rest.empty()) {
    const std::string_view url = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), url.size() + 1));
    const std::size_t begin = url.find_first_not_of(' ');
    if (begin != std::string_view::npos) add_server(settings, url.substr(begin, url.find_last_not_of(' ') + 1 - begin));
  }
  if (servers_.empty()) wrong_ = "`servers` is empty. Hint: list at least one URL, such as nats://localhost:4222";
}

void NatsConnection::add_server(const Settings& settings, std::string_view url) {
  const std::string username = settings.get("username"), password = settings.get("password");
  const varpulis_setting own[] = {{text("url"), text(url)}, {text("username"), text(username)}, {text("password"), text(password)}};
  const Address address(Settings(own, std::size(own)));
  const std::size_t scheme_end = url.find("://");
  const std::string_view scheme = scheme_end == std::string_view::npos ? "nats" : url.substr(0, scheme_end);
  if (scheme != "nats" && scheme != "tls")
    wrong_ = "a NATS URL must start with nats:// or tls://, got " + std::string(scheme) + "://";
  if (address.host.empty()) wrong_ = "a NATS URL has no host. Hint: use the form nats://host:4222";
  if (address.port.find_first_not_of("0123456789") != std::string::npos || address.port.size() > 5)
    wrong_ = "`" + address.port + "` is not a valid port. Hint: use an integer from 1 to 65535";
  // nats://token@host
  const bool has_token = username.empty() && address.password.empty();
  servers_.push_back({.host = address.host,
                      .port = address.port.empty() ? "4222" : address.port,
                      .user = has_token ? "" : address.user,
                      .password = address.password,
                      .token = has_token && !address.user.empty() ? Secret(address.user) : token_,
                      .is_encrypted = is_encrypted_ || scheme == "tls"});
}

Outcome NatsConnection::open() {
  Outcome outcome;
  std::string causes;
  for (std::size_t i = 0; i < servers_.size(); ++i) {
    outcome = connect(servers_[next_]);
    next_ = (next_ + 1) % servers_.size();
    if (outcome.result == varpulis_fine) return outcome;
    causes += (causes.empty() ? "" : "; ") + outcome.text;
  }
  return {.result = outcome.result, .text = causes};
}

Outcome NatsConnection::connect(const Server& server) {
  const auto written = [&](const std::string& host) { return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + server.port; };
  place_ = written(server.host);
  user_ = server.user;
  std::vector<std::string> hosts{server.host};
  if (egress_.is_limited()) {
    std::string cause;
    hosts = egress_.allowed(server.host, cause);
    if (hosts.empty()) return not_now(cause);
  }
  const std::string nkey = nkey_file_.empty() ? "" : public_nats_key(nkey_file_);
  if (!nkey_file_.empty() && nkey.empty())
    return not_now("`nkey_file`: " + nkey_file_ +
                   " is unreadable or contains no user seed (SU...). Hint: "
                   "check the path, permissions and content");
  natsOptions* made = nullptr;
  natsStatus status = natsOptions_Create(&made);
  const Options options(made);
  if (status == NATS_OK) status = natsOptions_SetName(made, name_.c_str());
  if (status == NATS_OK) status = natsOptions_SetTimeout(made, patience_ms);
  if (status == NATS_OK) status = natsOptions_SetPingInterval(made, ping_ms);
  if (status == NATS_OK) status = natsOptions_SetWriteDeadline(made, patience_ms);
  // The servers of a cluster name each other. Only those that the settings name are asked.
  if (status == NATS_OK) status = natsOptions_SetAllowReconnect(made, false);
  if (status == NATS_OK) status = natsOptions_SetIgnoreDiscoveredServers(made, true);
  if (status == NATS_OK) status = sign_in(made, server, nkey);
  // A server that insists on encryption gets it, asked for or not.
  if (status == NATS_OK) status = natsOptions_SetExpectedHostname(made, server.host.c_str());
  if (status == NATS_OK && server.is_encrypted) status = encrypt(made);
  if (status != NATS_OK) return not_now(place_ + ": " + cause_of(status));
  const int attempts = credentials_.empty() && nkey.empty() ? 1 : signed_attempts;
  for (const std::string& host : hosts) {
    natsConnection* connection = nullptr;
    status = natsOptions_SetURL(made, ("nats://" + written(host)).c_str());
    if (status == NATS_OK) status = connect_with_retry(&connection, made, attempts);
    connection_.reset(connection);
    if (status == NATS_OK) return {};
  }
  connection_.reset();
  std::string cause = cause_of(status);
  // Version 3.4 of the library reports this only in its text.
  if (status == NATS_CONNECTION_CLOSED || cause == "Expected 'PONG', got ''")
    cause =
        "the server closed the connection during authentication. Hint: the server may require a client "
        "certificate (`certificate_file`)";
  return not_now(place_ + ": " + cause);
}

natsStatus NatsConnection::sign_in(natsOptions* options, const Server& server, const std::string& nkey) const {
  if (!credentials_.empty()) return natsOptions_SetUserCredentialsFromFiles(options, credentials_.c_str(), nullptr);
  if (!nkey_file_.empty()) return natsOptions_SetNKeyFromSeed(options, nkey.c_str(), nkey_file_.c_str());
  if (!server.user.empty())
    return natsOptions_SetUserInfo(options, server.user.c_str(), SecretCString(server.password).reveal().c_str());
  return server.token.empty() ? NATS_OK : natsOptions_SetToken(options, SecretCString(server.token).reveal().c_str());
}

natsStatus NatsConnection::encrypt(natsOptions* options) const {
  natsStatus status = natsOptions_SetSecure(options, true);
  if (status == NATS_OK) status = natsOptions_LoadCATrustedCertificates(options, ca_file_.empty() ? X509_get_default_cert_file() : ca_file_.c_str());
  if (status == NATS_OK && !certificate_file_.empty()) status = natsOptions_LoadCertificatesChain(options, certificate_file_.c_str(), key_file_.c_str());
  return status;
}

Outcome NatsConnection::fail(natsStatus status) {
  const std::string cause = place_ + ": " + cause_of(status);
  connection_.reset();
  return not_now(cause);
}

}  // namespace varpulis::clients
