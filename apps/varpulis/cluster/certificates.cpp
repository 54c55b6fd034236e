#include "apps/varpulis/cluster/certificates.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

namespace varpulis::app {
namespace {

using OwnedKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

constexpr long seconds_per_day = 24L * 60 * 60, valid_days = 20L * 365;

struct Certified {
  OwnedKey key{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), &EVP_PKEY_free};
  OwnedCertificate certificate{X509_new(), &X509_free};
};

/// `issuer` may be `made` itself.
bool certify(const Certified& made, const Certified& issuer, long serial, const std::string& name,
             const std::vector<std::pair<int, std::string>>& extensions) {
  X509* const own = made.certificate.get();
  if (own == nullptr || !made.key) return false;
  const std::vector<unsigned char> letters(name.begin(), name.end());
  // A day back: the clocks of machines differ.
  bool is_fine = X509_set_version(own, X509_VERSION_3) == 1 &&
                 ASN1_INTEGER_set(X509_get_serialNumber(own), serial) == 1 &&
                 X509_gmtime_adj(X509_getm_notBefore(own), -seconds_per_day) != nullptr &&
                 X509_gmtime_adj(X509_getm_notAfter(own), valid_days * seconds_per_day) != nullptr &&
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
  return is_fine && X509_sign(own, issuer.key.get(), EVP_sha256()) > 0;
}

/// Empty: it has failed.
template <typename Write>
std::string pem_by(const Write& write) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> memory(BIO_new(BIO_s_mem()), &BIO_free);
  if (!memory || write(memory.get()) != 1) return {};
  std::string text(BIO_ctrl_pending(memory.get()), '\0');
  return BIO_read(memory.get(), text.data(), static_cast<int>(text.size())) > 0 ? text : std::string();
}
std::string certificate_text(const Certified& of) {
  return pem_by([&of](BIO* to) { return PEM_write_bio_X509(to, of.certificate.get()); });
}
std::string key_text(const Certified& of) {
  return pem_by(
      [&of](BIO* to) { return PEM_write_bio_PrivateKey(to, of.key.get(), nullptr, nullptr, 0, nullptr, nullptr); });
}

}  // namespace

Result<Certificates> make_certificates() {
  const Certified authority, server, client;
  const std::string name(nats_certified_name);
  const bool are_made =
      certify(authority, authority, 1, "Varpulis cluster",
              {{NID_basic_constraints, "critical,CA:TRUE"},
               {NID_key_usage, "critical,keyCertSign"},
               {NID_subject_key_identifier, "hash"}}) &&
      certify(server, authority, 2, name, {{NID_subject_alt_name, "DNS:" + name}, {NID_ext_key_usage, "serverAuth"}}) &&
      certify(client, authority, 3, "Varpulis machine", {{NID_ext_key_usage, "clientAuth"}});
  if (!are_made) return Error(ErrorCode::internal, "OpenSSL cannot make the certificates for nats-server");
  return Certificates{.authority = certificate_text(authority),
                      .server = certificate_text(server),
                      .server_key = key_text(server),
                      .client = certificate_text(client),
                      .client_key = key_text(client)};
}

}  // namespace varpulis::app
