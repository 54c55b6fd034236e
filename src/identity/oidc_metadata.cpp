#include "identity/oidc_metadata.h"

#include "identity/web_requests.h"

namespace varpulis::identity {
namespace {

Result<std::string> address_of(const UntrustedJson& document, std::string_view name, std::string_view issuer) {
  VARPULIS_TRY(std::string address, document.text(name));
  VARPULIS_TRY(const net::HttpUrl url, protected_url(address));
  // A remote provider has no business with what listens on this machine.
  if (issuer.starts_with("https://") && !url.server.tls)
    return Error(ErrorCode::invalid_data, fmt::format("`{}` is not an https:// URL. Hint: "
                                                      "configure the provider to publish HTTPS endpoints",
                                                      name));
  return address;
}

}  // namespace

std::string OidcMetadata::address(std::string_view issuer) {
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  return fmt::format("{}/.well-known/openid-configuration", issuer);
}

Result<OidcMetadata> OidcMetadata::read(const UntrustedJson& document, std::string_view issuer) {
  VARPULIS_TRY(const std::string named, document.text("issuer"));
  if (named != issuer)
    return Error(ErrorCode::invalid_data,
                 fmt::format("the provider reports issuer `{}`, but `{}` is configured. Hint: set "
                             "--oidc-issuer to exactly the reported value",
                             named, issuer));
  OidcMetadata read;
  VARPULIS_TRY(read.authorization, address_of(document, "authorization_endpoint", issuer));
  VARPULIS_TRY(read.token, address_of(document, "token_endpoint", issuer));
  VARPULIS_TRY(read.keys, address_of(document, "jwks_uri", issuer));
  if (document.has("userinfo_endpoint")) {
    VARPULIS_TRY(read.user_info, address_of(document, "userinfo_endpoint", issuer));
  }
  if (document.has("token_endpoint_auth_methods_supported")) {
    VARPULIS_TRY(const std::vector<std::string> methods, document.texts("token_endpoint_auth_methods_supported"));
    read.takes_secret_in_header = std::find(methods.begin(), methods.end(), "client_secret_basic") != methods.end();
  }
  read.names_itself_in_answers = document.is_true("authorization_response_iss_parameter_supported");
  return read;
}

}  // namespace varpulis::identity
