#include "identity/id_token.h"

#include "identity/testing/provider_key.h"

namespace varpulis::identity {
namespace {

constexpr std::string_view right = R"({"iss": "https://login.example.com", "aud": "varpulis", "sub": "ada", "nonce": "n1", "iat": 1800000000, "exp": 1800000300})";

/// Why the token is refused whose payload has this in place of that.
std::string refusal(std::string_view that, std::string_view with) {
  static const testing::ProviderKey key("k1");
  static const KeySet keys = KeySet::parse(key.document()).value();
  std::string payload(right);
  payload.replace(payload.find(that), that.size(), with);
  const Result<UntrustedJson> claims =
      checked_id_token(key.sign(payload), keys,
                       {.issuer = "https://login.example.com",
                        .client_id = "varpulis",
                        .nonce = "n1",
                        .now = std::chrono::sys_seconds(std::chrono::seconds(1'800'000'010))});
  return claims ? "" : claims.error().message();
}

TEST(IdToken, IsAcceptedWhenItIsForThisAttempt) {
  EXPECT_EQ(refusal("", ""), "");
  EXPECT_EQ(refusal(R"("varpulis")", R"(["varpulis"])"), "");
  EXPECT_EQ(refusal(R"("varpulis")", R"(["other", "varpulis"], "azp": "varpulis")"), "");
}

TEST(IdToken, SaysWhatIsWrong) {
  EXPECT_EQ(refusal("login.example", "login.example.com"),
            "the token was issued by `https://login.example.com.com`, expected `https://login.example.com`. Hint: "
            "check --oidc-issuer");
  EXPECT_EQ(refusal(R"("varpulis")", R"("other")"),
            "the token is for another application: `aud` does not contain this server's client id. Hint: check "
            "--oidc-client-id");
  EXPECT_EQ(refusal(R"("varpulis")", R"(["other", "varpulis"])"),
            "the token was issued to another application: `azp` is not this server's client id. Hint: check "
            "--oidc-client-id");
  EXPECT_EQ(refusal(R"("varpulis")", R"("varpulis", "azp": "other")"),
            "the token was issued to another application: `azp` is not this server's client id. Hint: check "
            "--oidc-client-id");
  EXPECT_EQ(refusal("n1", "n2"), "the token's `nonce` does not match this login attempt. Hint: log in again");
  EXPECT_EQ(refusal("1800000300", "1800000010"), "the token has expired. Hint: log in again");
  EXPECT_EQ(refusal(R"("ada")", R"("")"),
            "the token's `sub` must be 1 to 255 bytes long, got 0. Hint: check the identity provider's subject claim");
}

TEST(IdToken, NeedsAllClaims) {
  for (const std::string_view name : {"iss", "aud", "sub", "nonce"}) {
    EXPECT_EQ(refusal(fmt::format(R"("{}")", name), R"("x")"),
              fmt::format("invalid ID token: field `{}` is missing. Hint: check the claims that the "
                          "identity provider issues",
                          name));
  }
  EXPECT_EQ(refusal(R"("exp")", R"("x")"),
            "the token has an invalid validity period: field `exp` is missing. Hint: configure the issuer to send "
            "`exp`, `iat` and the optional `nbf` as seconds since 1970");
}

}  // namespace
}  // namespace varpulis::identity
