#include "identity/oidc_metadata.h"

namespace varpulis::identity {
namespace {

constexpr std::string_view right =
    R"({"issuer": "https://a.example", "authorization_endpoint": "https://a.example/auth", "token_endpoint": "https://b.example/token", "jwks_uri": "https://a.example/keys"})";

Result<OidcMetadata> read(std::string_view that, std::string_view with) {
  std::string document(right);
  document.replace(document.find(that), that.size(), with);
  return OidcMetadata::read(UntrustedJson::parse(document).value(), "https://a.example");
}

TEST(OidcMetadata, SaysHowToAsk) {
  const OidcMetadata plain = read("", "").value();
  EXPECT_EQ(plain.token, "https://b.example/token");
  EXPECT_TRUE(plain.takes_secret_in_header);
  EXPECT_FALSE(read("{", R"({"token_endpoint_auth_methods_supported": ["client_secret_post"], )")->takes_secret_in_header);
  EXPECT_EQ(OidcMetadata::address("https://a.example/realm/"), "https://a.example/realm/.well-known/openid-configuration");
  EXPECT_EQ(OidcMetadata::address("https://a.example"), "https://a.example/.well-known/openid-configuration");
}

TEST(OidcMetadata, SaysWhatIsWrong) {
  EXPECT_EQ(read("https://a.example", "https://a.example/").error().message(),
            "the provider reports issuer `https://a.example/`, but `https://a.example` is configured. Hint: set "
            "--oidc-issuer to exactly the reported value");
  EXPECT_EQ(read("jwks_uri", "keys").error().message(), "field `jwks_uri` is missing");
  EXPECT_EQ(read("https://b.example", "http://b.example").error().message(),
            "`http://b.example/token` is not encrypted. Hint: use an https:// URL");
  EXPECT_EQ(read("https://b.example", "http://127.0.0.1:6379").error().message(),
            "`token_endpoint` is not an https:// URL. Hint: configure the provider to publish HTTPS endpoints");
}

}  // namespace
}  // namespace varpulis::identity
