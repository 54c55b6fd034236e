#include "node/security/certificates.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include "base/time.h"
#include "net/ip_address.h"
#include "net/pins.h"
#include "node/random.h"

namespace varpulis::node {
namespace {

std::string_view certificate_failure_reason() {
  const char* const reason = ::ERR_reason_error_string(::ERR_peek_last_error());
  ::ERR_clear_error();
  return reason != nullptr ? reason : "no reason given";
}

using OwnedKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;
using CertificateExtensions = std::vector<std::pair<int, std::string>>;

constexpr std::int64_t seconds_per_day = ns_per_day / ns_per_s;
constexpr std::int64_t single_coordinator_life = 20L * 365 * seconds_per_day * ns_per_s;

/// A certificate that was issued while the clock was ahead stays valid after the clock is corrected.
constexpr const char* certificates_valid_from = "20000101000000Z";

struct Certified {
  OwnedKey key{nullptr, &EVP_PKEY_free};
  OwnedCertificate certificate{X509_new(), &X509_free};
};

/// `issuer` may be `made` itself.
bool certify(const Certified& made, const Certified& issuer, std::uint64_t serial, const std::string& name,
             const CertificateExtensions& extensions) {
  X509* const own = made.certificate.get();
  const std::vector<unsigned char> letters(name.begin(), name.end());
  bool is_fine = X509_set_version(own, X509_VERSION_3) == 1 &&
                 ASN1_INTEGER_set_uint64(X509_get_serialNumber(own), serial) == 1 &&
                 X509_set_pubkey(own, made.key.get()) == 1 &&
                 X509_NAME_add_entry_by_txt(X509_get_subject_name(own), "CN", MBSTRING_ASC, letters.data(),
                                            static_cast<int>(letters.size()), -1, 0) == 1 &&
                 X509_set_issuer_name(own, X509_get_subject_name(issuer.certificate.get())) == 1;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer.certificate.get(), own, nullptr, nullptr, 0);
  for (const auto& [kind, value] : extensions) {
    const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> extension(
        X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()), &X509_EXTENSION_free);
    is_fine = is_fine && extension && X509_add_ext(own, extension.get(), -1) == 1;
  }
  return is_fine && X509_sign(own, issuer.key.get(), nullptr) > 0;
}

/// Ed25519 takes any 32 bytes as a key and signs without chance: all machines make the same certificate, byte for byte.
bool make_authority(Certified& made, std::string_view engine, const Secret& key) {
  const Secret input(fmt::format("{} {}", engine, key.reveal()));
  const std::string_view text = input.reveal();
  std::array<unsigned char, SHA256_DIGEST_LENGTH> seed{};
  if (EVP_Digest(text.data(), text.size(), seed.data(), nullptr, EVP_sha256(), nullptr) != 1) return false;
  made.key.reset(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.data(), seed.size()));
  OPENSSL_cleanse(seed.data(), seed.size());
  X509* const own = made.certificate.get();
  return own != nullptr && made.key &&
         ASN1_TIME_set_string_X509(X509_getm_notBefore(own), certificates_valid_from) == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notAfter(own), "99991231235959Z") == 1 &&
         certify(made, made, 1, fmt::format("Varpulis cluster: {}", engine),
                 {{NID_basic_constraints, "critical,CA:TRUE"},
                  {NID_key_usage, "critical,keyCertSign"},
                  {NID_subject_key_identifier, "hash"}});
}

bool make_holder(Certified& made, const Certified& authority, std::int64_t life, const std::string& name,
                 CertificateExtensions extensions) {
  made.key.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  extensions.emplace_back(NID_authority_key_identifier, "keyid");
  X509* const own = made.certificate.get();
  std::array<unsigned char, sizeof(std::uint64_t)> serial{};
  // On Windows, a `long` cannot hold more than 68 years in seconds.
  const auto days = static_cast<int>(life / ns_per_s / seconds_per_day);
  const auto seconds = static_cast<int>(life / ns_per_s % seconds_per_day);
  return own != nullptr && made.key && RAND_bytes(serial.data(), serial.size()) == 1 &&
         ASN1_TIME_set_string_X509(X509_getm_notBefore(own), certificates_valid_from) == 1 &&
         X509_time_adj_ex(X509_getm_notAfter(own), days, seconds, nullptr) != nullptr &&
         certify(made, authority, std::bit_cast<std::uint64_t>(serial) | 2U, name, extensions);
}

/// Empty: it has failed.
template <typename Write>
std::string pem_by(const Write& write) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> memory(BIO_new(BIO_s_mem()), &BIO_free);
  if (!memory || write(memory.get()) != 1) return {};
  std::string text(BIO_ctrl_pending(memory.get()), '\0');
  if (BIO_read(memory.get(), text.data(), static_cast<int>(text.size())) <= 0) text.clear();
  return text;
}
std::string certificate_text(const Certified& of) {
  return pem_by([&of](BIO* to) { return PEM_write_bio_X509(to, of.certificate.get()); });
}
Secret key_text(const Certified& of) {
  return Secret(pem_by(
      [&of](BIO* to) { return PEM_write_bio_PrivateKey(to, of.key.get(), nullptr, nullptr, 0, nullptr, nullptr); }));
}

}  // namespace

Result<Secret> authority_key_of(const Secret& secret) {
  constexpr std::uint64_t rounds = 1U << 15U, block_size = 8, memory_max = 64U << 20U;
  constexpr std::array<unsigned char, 8> salt{'v', 'a', 'r', 'p', 'u', 'l', 'i', 's'};
  std::array<unsigned char, 32> key{};
  if (EVP_PBE_scrypt(secret.reveal().data(), secret.reveal().size(), salt.data(), salt.size(), rounds, block_size, 1,
                     memory_max, key.data(), key.size()) != 1)
    return Error(ErrorCode::unavailable,
                 "cannot derive the key of the cluster's certificate authority. Hint: make sure that at least 32 MB of "
                 "memory are free");
  Secret digits(fmt::format("{:02x}", fmt::join(key, "")));
  OPENSSL_cleanse(key.data(), key.size());
  return digits;
}

Result<std::string> authority_pin(const Secret& key) {
  if (Certified made; make_authority(made, "etcd", key)) return net::certificate_pin(made.certificate.get());
  return Error(
      ErrorCode::internal,
      fmt::format("OpenSSL cannot create the cluster's certificate authority: {}. Hint: check that `openssl list "
                  "-providers` shows the default provider; if not, correct openssl.cnf or unset OPENSSL_CONF",
                  certificate_failure_reason()));
}

std::string with_private_key(const std::string& certificate, const Secret& key) {
  std::string text = certificate;
  text += key.reveal();
  return text;
}

Result<Certificates> issue_certificates(const AuthorityKeys& keys, std::string_view engine, const std::string& host,
                                        std::int64_t life) {
  std::string names = fmt::format("DNS:{}", nats_certified_name);
  if (!host.empty()) names += fmt::format(",{}:{}", net::IpAddress::parse(host) ? "IP" : "DNS", host);
  Certified issuer, other, server, client;
  const bool are_made = make_authority(issuer, engine, keys.issuing) &&
                        (keys.also_trusted.empty() || make_authority(other, engine, keys.also_trusted)) &&
                        make_holder(server, issuer, life, "Varpulis engine",
                                    {{NID_subject_alt_name, names}, {NID_ext_key_usage, "serverAuth,clientAuth"}}) &&
                        make_holder(client, issuer, life, "Varpulis machine", {{NID_ext_key_usage, "clientAuth"}});
  if (!are_made)
    return Error(
        ErrorCode::internal,
        fmt::format("OpenSSL cannot create the certificates for {} at `{}`: {}. Hint: the address that the node "
                    "advertises must be a host name or an IP address; also check that `openssl list -providers` shows "
                    "the default provider; if not, correct openssl.cnf or unset OPENSSL_CONF",
                    engine, host, certificate_failure_reason()));
  return Certificates{.authority = certificate_text(issuer) + (other.key ? certificate_text(other) : std::string()),
                      .server = certificate_text(server),
                      .server_key = key_text(server),
                      .client = certificate_text(client),
                      .client_key = key_text(client),
                      .issuer = certificate_text(issuer)};
}

Result<Certificates> make_certificates() {
  return issue_certificates({.issuing = Secret(random_digits(32))}, "nats-server", {}, single_coordinator_life);
}

std::int64_t time_to_expiry(std::string_view pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())),
                                                       &BIO_free);
  const OwnedCertificate read(text ? PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr) : nullptr, &X509_free);
  if (!read || X509_cmp_current_time(X509_get0_notBefore(read.get())) >= 0) return 0;
  int days = 0, seconds = 0;
  if (ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(read.get())) != 1) return 0;
  // An authority is valid until the year 9999, which does not fit.
  return std::clamp<std::int64_t>(days * seconds_per_day + seconds, 0, INT64_MAX / ns_per_s) * ns_per_s;
}

}  // namespace varpulis::node
