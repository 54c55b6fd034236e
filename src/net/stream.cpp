#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <boost/asio/error.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl/error.hpp>

#include "net/pins.h"
#include "net/stream_asio.h"
#include "os/platform.h"

namespace varpulis::net {
namespace {

/// The oldest error that OpenSSL remembers; the others are forgotten.
std::string openssl_cause() {
  const unsigned long error = ::ERR_get_error();
  ::ERR_clear_error();
  if (ERR_SYSTEM_ERROR(error)) return std::generic_category().message(ERR_GET_REASON(error));
  const char* const reason = ::ERR_reason_error_string(error);
  return reason == nullptr ? "not in PEM format" : reason;
}

Error unreadable(std::string_view what, const std::string& file) {
  return Error(
      ErrorCode::invalid_argument,
      fmt::format("cannot load '{}' as {}: {}. Hint: specify a readable PEM file (with a -----BEGIN line) of that kind",
                  file, what, openssl_cause()));
}

/// Reads no default path, because any user may be able to create it on such a system.
void trust_certificate_store(::SSL_CTX* context, const std::vector<std::string>& roots) {
  for (const std::string& root : roots) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(root.data());
    ::X509* const certificate = ::d2i_X509(nullptr, &bytes, static_cast<long>(root.size()));
    if (certificate != nullptr) ::X509_STORE_add_cert(::SSL_CTX_get_cert_store(context), certificate);
    ::X509_free(certificate);
  }
  if (const auto file = os::environment_value("SSL_CERT_FILE"))
    ::SSL_CTX_load_verify_locations(context, file->c_str(), nullptr);
  ::ERR_clear_error();
}

/// Where distributions keep them; the place that OpenSSL was built with is Debian's.
void believe_system(::SSL_CTX* context) {
  if (const auto roots = os::system_root_certificates()) return trust_certificate_store(context, *roots);
  ::SSL_CTX_set_default_verify_paths(context);
  for (const char* const file : {"/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    ::SSL_CTX_load_verify_locations(context, file, nullptr);
  }
  ::ERR_clear_error();
}

Result<void> use_certificate(::SSL_CTX* context, const Tls& tls) {
  // No user is there to be asked for the password of a key.
  ::SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  const std::string& key = tls.key_file.empty() ? tls.certificate_file : tls.key_file;
  // A renewal can replace the file between the two reads, and the key then belongs to another certificate.
  for (int attempts_left = 2;; --attempts_left) {
    if (::SSL_CTX_use_certificate_chain_file(context, tls.certificate_file.c_str()) != 1)
      return unreadable("the TLS certificate", tls.certificate_file);
    if (::SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) == 1) return {};
    if (attempts_left == 0) return unreadable("the TLS private key", key);
    ::ERR_clear_error();
  }
}

/// For a server: of its clients.
Result<void> ask_for_certificates(::SSL_CTX* context, const Tls& tls) {
  STACK_OF(X509_NAME)* const names = ::SSL_load_client_CA_file(tls.ca_file.c_str());
  if (names == nullptr || ::SSL_CTX_load_verify_locations(context, tls.ca_file.c_str(), nullptr) != 1)
    return unreadable("the client CA certificates", tls.ca_file);
  ::SSL_CTX_set_client_CA_list(context, names);  // clients with several certificates choose by it
  if (tls.is_client_certificate_optional) {
    ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER, [](int, ::X509_STORE_CTX*) { return 1; });  // certificate_name() asks for the verdict
  } else {
    ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  }
  // A session that is taken up again would go on with a certificate that has expired meanwhile.
  ::SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  ::SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  ::SSL_CTX_set_num_tickets(context, 0);
  return {};
}

/// The server name (SNI) by which a client requests the cluster certificate.
constexpr const char* member_server_name = "member.varpulis.internal";

int member_context_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

int select_member_context(::SSL* ssl, int* /*alert*/, void* /*argument*/) {
  auto* const members = static_cast<::SSL_CTX*>(::SSL_get_ex_data(ssl, member_context_index()));
  const char* const requested = ::SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (members == nullptr || requested == nullptr || std::string_view(requested) != member_server_name)
    return SSL_TLSEXT_ERR_NOACK;
  if (::SSL_session_reused(ssl) == 1 || ::SSL_set_SSL_CTX(ssl, members) == nullptr) return SSL_TLSEXT_ERR_ALERT_FATAL;
  ::SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
  ::SSL_set_num_tickets(ssl, 0);
  return SSL_TLSEXT_ERR_OK;
}

bool is_number(const std::string& host) {
  boost::system::error_code error;
  boost::asio::ip::make_address(host, error);
  return !error;
}

std::string certificate_cause(long verdict, const Address& address) {
  const std::string server = address.text();
  switch (verdict) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return fmt::format(
          "the certificate of {} does not match the host name. Hint: connect with a name that the certificate lists",
          server);
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      if (address.tls && address.tls->expects_member)
        return fmt::format(
            "the certificate of {} is not from the expected cluster authority. Hint: check the address; after "
            "`varpulis cluster rotate`, earlier pins and join tokens are invalid",
            server);
      return fmt::format(
          "the certificate of {} is signed by an unknown authority ({}). Hint: specify the CA certificate file", server,
          ::X509_verify_cert_error_string(verdict));
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return fmt::format(
          "the certificate of {} has expired. Hint: renew the server's certificate, or correct the local clock",
          server);
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return fmt::format("the certificate of {} is not valid yet. Hint: check the clocks of both hosts", server);
    default:
      return fmt::format("the certificate of {} failed verification: {}", server,
                         ::X509_verify_cert_error_string(verdict));
  }
}

}  // namespace

std::string Address::text() const {
  return host.find(':') == std::string::npos ? fmt::format("{}:{}", host, port) : fmt::format("[{}]:{}", host, port);
}

Result<void> Stream::secure(const Tls& tls, const std::string& host) {
  ::ERR_clear_error();
  authorities_.emplace(boost::asio::ssl::context::tls_client);
  ::SSL_CTX* const context = authorities_->native_handle();
  ::SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  if (!tls.pins.empty()) {
    trust_pins(context, pins_ = tls.pins);
  } else if (tls.ca_file.empty()) {
    believe_system(context);
  } else if (::SSL_CTX_load_verify_locations(context, tls.ca_file.c_str(), nullptr) != 1) {
    return unreadable("the CA certificates", tls.ca_file);
  }
  if (!tls.certificate_file.empty()) VARPULIS_CHECK(use_certificate(context, tls));
  secure_.emplace(socket_, *authorities_);
  ::SSL* const ssl = secure_->native_handle();
  if (tls.expects_member) {
    SSL_set_tlsext_host_name(ssl, member_server_name);
  } else if (is_number(host)) {
    ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(ssl), host.c_str());
  } else {
    ::SSL_set1_host(ssl, host.c_str());
    SSL_set_tlsext_host_name(ssl, host.c_str());
  }
  return {};
}

void Stream::secure(std::shared_ptr<boost::asio::ssl::context> own,
                    std::shared_ptr<boost::asio::ssl::context> members) {
  members_ = std::move(members);
  own_ = std::move(own);
  if (!own_) own_ = members_;
  secure_.emplace(socket_, *own_);
  if (members_) ::SSL_set_ex_data(secure_->native_handle(), member_context_index(), members_->native_handle());
}

bool Stream::serves_as_member() {
  return members_ && ::SSL_get_SSL_CTX(secure_->native_handle()) == members_->native_handle();
}

Result<std::shared_ptr<boost::asio::ssl::context>> server_context(const Tls& tls) {
  ::ERR_clear_error();
  auto context = std::make_shared<boost::asio::ssl::context>(boost::asio::ssl::context::tls_server);
  ::SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION);
  VARPULIS_CHECK(use_certificate(context->native_handle(), tls));
  if (!tls.ca_file.empty()) VARPULIS_CHECK(ask_for_certificates(context->native_handle(), tls));
  SSL_CTX_set_tlsext_servername_callback(context->native_handle(), &select_member_context);
  return context;
}

Result<std::shared_ptr<boost::asio::ssl::context>> member_context(const Tls& tls) {
  VARPULIS_TRY(auto context, server_context(tls));
  ::SSL_CTX_set_verify(context->native_handle(), SSL_VERIFY_PEER, nullptr);
  return context;
}

std::string Stream::certificate_name() {
  if (!secure_ || ::SSL_get_verify_result(secure_->native_handle()) != X509_V_OK) return {};
  const std::unique_ptr<::X509, decltype(&::X509_free)> certificate(SSL_get_peer_certificate(secure_->native_handle()), &::X509_free);
  if (certificate == nullptr) return {};
  ::X509_NAME* const subject = ::X509_get_subject_name(certificate.get());
  int last = -1;  // the names go from the general to the particular
  for (int next = 0; (next = ::X509_NAME_get_index_by_NID(subject, NID_commonName, last)) >= 0;) last = next;
  if (last < 0) return {};
  unsigned char* text = nullptr;
  const int size = ::ASN1_STRING_to_UTF8(&text, ::X509_NAME_ENTRY_get_data(::X509_NAME_get_entry(subject, last)));
  if (size < 0) return {};
  std::string name(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
  OPENSSL_free(text);
  return name;
}

bool Stream::is_closed_by_peer(const boost::system::error_code& error) {
  return error == boost::asio::error::eof || error == boost::asio::error::connection_reset ||
         error == boost::asio::error::connection_aborted || error == boost::asio::error::broken_pipe ||
         error == boost::asio::ssl::error::stream_truncated;
}

std::string Stream::cause(const boost::system::error_code& error, const Address& address) {
  namespace failure = boost::asio::error;
  const std::string server = address.text();
  // On Windows, these have no category of their own.
  if (error == failure::host_not_found || error == failure::host_not_found_try_again || error == failure::no_data ||
      error == failure::no_recovery)
    return fmt::format("cannot resolve host name '{}'. Hint: check the name and the DNS configuration", address.host);
  if (error == failure::connection_refused)
    return fmt::format("{} refused the connection. Hint: check the host and port, and that the server is running",
                       server);
  if (error == failure::network_unreachable || error == failure::host_unreachable) {
    return fmt::format("{} cannot be reached ({}). Hint: check the address and the network configuration", server,
                       error.message());
  }
  if (is_closed_by_peer(error)) return fmt::format("{} closed the connection", server);
  if (secure_) {
    const long verdict = ::SSL_get_verify_result(secure_->native_handle());
    if (verdict != X509_V_OK) return certificate_cause(verdict, address);
  }
  if (error.category() == failure::get_ssl_category()) {
    const int reason = ERR_GET_REASON(static_cast<unsigned long>(error.value()));
    if (reason == SSL_R_WRONG_VERSION_NUMBER)
      return fmt::format(
          "{} does not use TLS. Hint: check the port, or connect without TLS (for example, http:// instead of "
          "https://)",
          server);
    if (!address.tls) return fmt::format("TLS with the client {} failed: {}", server, error.message());
    const bool is_refusal =
        reason == SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED || reason == SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE ||
        reason == SSL_R_SSLV3_ALERT_BAD_CERTIFICATE || reason == SSL_R_TLSV1_ALERT_UNKNOWN_CA ||
        reason == SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN || reason == SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED ||
        reason == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED || reason == SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE;
    if (is_refusal && address.tls->certificate_file.empty())
      return fmt::format("{} requires a client certificate. Hint: specify a certificate file and a private key file",
                         server);
    if (is_refusal) {
      return fmt::format(
          "{} rejected the client certificate '{}' ({}). Hint: use a valid certificate from a CA that the server "
          "trusts",
          server, address.tls->certificate_file, error.message());
    }
  }
  return fmt::format("connection to {} failed: {}", server, error.message());
}

}  // namespace varpulis::net
