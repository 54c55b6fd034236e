#include <algorithm>

#include "os/platform.h"
#include "os/windows/sdk.h"

namespace varpulis::os {
namespace {

/// Windows trusts some roots for other purposes only, such as code signing.
bool may_certify_servers(PCCERT_CONTEXT certificate) {
  DWORD size = 0;
  if (!::CertGetEnhancedKeyUsage(certificate, 0, nullptr, &size)) return false;
  std::vector<char> bytes(size);
  auto* const usage = reinterpret_cast<CERT_ENHKEY_USAGE*>(bytes.data());
  if (!::CertGetEnhancedKeyUsage(certificate, 0, usage, &size)) return false;
  if (usage->cUsageIdentifier == 0) return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);  // unrestricted
  return std::any_of(usage->rgpszUsageIdentifier, usage->rgpszUsageIdentifier + usage->cUsageIdentifier,
                     [](std::string_view purpose) { return purpose == szOID_PKIX_KP_SERVER_AUTH; });
}

/// The user's view of a store includes the machine's certificates and those of group policies.
std::vector<std::string> certificates_in(const wchar_t* name, bool (*is_wanted)(PCCERT_CONTEXT)) {
  std::vector<std::string> found;
  HCERTSTORE store =
      ::CertOpenStore(CERT_STORE_PROV_SYSTEM_W, 0, 0, CERT_SYSTEM_STORE_CURRENT_USER | CERT_STORE_READONLY_FLAG, name);
  if (store == nullptr) return found;
  for (PCCERT_CONTEXT each = nullptr; (each = ::CertEnumCertificatesInStore(store, each)) != nullptr;) {
    if (is_wanted(each)) found.emplace_back(reinterpret_cast<const char*>(each->pbCertEncoded), each->cbCertEncoded);
  }
  ::CertCloseStore(store, 0);
  return found;
}

}  // namespace

std::optional<std::vector<std::string>> system_root_certificates() {
  std::vector<std::string> roots = certificates_in(L"Root", &may_certify_servers);
  for (const std::string& distrusted : certificates_in(L"Disallowed", [](PCCERT_CONTEXT) { return true; }))
    std::erase(roots, distrusted);
  return roots;
}

}  // namespace varpulis::os
