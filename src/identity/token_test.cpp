#include "identity/token.h"

#include "base/base64.h"
#include "identity/compact_token.h"

namespace varpulis::identity {
namespace {

constexpr std::chrono::sys_seconds now{std::chrono::seconds(1'800'000'000)};
const std::string secret(32, 's');

TokenSigner signer() { return TokenSigner::with(secret).value(); }
std::string refusal(std::string_view token, std::chrono::sys_seconds at = now) {
  const Result<TokenClaims> claims = signer().check(token, at);
  return claims ? "" : claims.error().message();
}
/// A token of ours with another payload, or another header.
std::string with_payload(std::string_view payload) { return signed_token(payload, secret); }
std::string with_header(std::string_view header, std::string_view signature = "AAAA") {
  return fmt::format("{}.{}.{}", to_base64(header, base64_url), to_base64("{}", base64_url), signature);
}

const TokenClaims ada{.subject = "ada", .name = "Ada \"Lovelace\"", .email = "ada@example.com", .user_id = "u1", .org_id = "o1", .role = "operator", .session_id = "s1",
                      .auth_method = "local", .issued = now, .expires = now + std::chrono::hours(1)};

// RFC 7515, appendix A.1, which is also the example of RFC 7519, section 3.1.
constexpr std::string_view example =
    "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ."
    "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
constexpr std::string_view example_secret = "AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow";

TEST(Token, KnowsTheExampleOfTheStandard) {
  const CompactToken token = CompactToken::parse(example).value();
  EXPECT_TRUE(check_signature(token, *from_base64(example_secret, base64_url)));
  EXPECT_FALSE(check_signature(token, secret));
  EXPECT_EQ(UntrustedJson::parse(token.payload)->text("iss").value(), "joe");
}

TEST(Token, SaysWhoSignedIn) {
  const TokenClaims read = signer().check(signer().sign(ada), now).value();
  EXPECT_EQ(std::tie(read.subject, read.name, read.email, read.user_id, read.org_id, read.role, read.session_id, read.auth_method, read.issued, read.expires),
            std::tie(ada.subject, ada.name, ada.email, ada.user_id, ada.org_id, ada.role, ada.session_id, ada.auth_method, ada.issued, ada.expires));
}

TEST(Token, CountsUntilItExpires) {
  const std::string token = signer().sign(ada);
  EXPECT_EQ(refusal(token, ada.expires - std::chrono::seconds(1)), "");
  EXPECT_EQ(refusal(token, ada.expires), "the token has expired. Hint: log in again");
  EXPECT_EQ(refusal(token, now - std::chrono::seconds(60)), "");  // the clock was set right meanwhile
  EXPECT_EQ(refusal(token, now - std::chrono::seconds(61)),
            "the token's issue time is in the future. Hint: synchronize the clocks of the server and the issuer");
  EXPECT_EQ(refusal(with_payload(R"({"iat": 1800000000, "exp": 1800000009, "nbf": 1800000061})")),
            "the token is not valid yet (`nbf`). Hint: synchronize the clocks of the server and the issuer");
}

TEST(Token, OfSomebodyElseIsRefused) {
  const std::string token = signer().sign(ada);
  EXPECT_EQ(refusal(TokenSigner::with(std::string(32, 't'))->sign(ada)),
            "invalid token signature: the token was modified or was not issued by this server. Hint: log in again");
  TokenClaims admin = ada;
  admin.role = "admin";
  const std::string payload = signer().sign(admin).substr(0, signer().sign(admin).rfind('.'));
  EXPECT_EQ(refusal(payload + token.substr(token.rfind('.'))),
            "invalid token signature: the token was modified or was not issued by this server. Hint: log in again");
  EXPECT_EQ(refusal(with_header(R"({"alg": "none"})")), "the token is not signed. Hint: log in to get a signed token");
  EXPECT_EQ(refusal(with_header(R"({"alg": "HS256"})", "")),
            "the token is not signed. Hint: log in to get a signed token");
  EXPECT_EQ(refusal(with_header(R"({"alg": "RS256"})")),
            "the token is signed with RS256, but this server uses HS256. Hint: use a token from /auth/login");
}

TEST(Token, HasToBeWellFormed) {
  EXPECT_EQ(refusal("a.b"),
            "malformed token: expected three parts separated by dots. Hint: send the complete token, or log in again");
  EXPECT_EQ(refusal("a.b.c.d"),
            "malformed token: expected three parts separated by dots. Hint: send the complete token, or log in again");
  EXPECT_EQ(refusal(""),
            "malformed token: expected three parts separated by dots. Hint: send the complete token, or log in again");
  EXPECT_EQ(refusal(signer().sign(ada) + "="),
            "malformed token: invalid base64url. Hint: send the token unchanged, or log in again");
  EXPECT_EQ(
      refusal(std::string(token_bytes_max + 1, 'A')),
      "the token exceeds 32768 bytes. Hint: log in again; if an identity provider issued the token, reduce its claims");
  EXPECT_EQ(refusal(with_header("{}")), "the token header has no `alg`. Hint: log in again");
  EXPECT_EQ(refusal(with_header(R"({"alg": "HS256", "alg": "none"})")),
            "invalid token header: field `alg` appears twice. Hint: log in again");
  EXPECT_EQ(refusal(with_header(R"({"alg": "HS256", "crit": ["exp"]})")),
            "the token header requires unsupported extensions (`crit`). Hint: configure the issuer not to use them");
  EXPECT_EQ(refusal(with_header(R"({"alg": "HS256", "typ": "at+jwt"})")),
            "wrong token type: `typ` is not JWT. Hint: use the token returned at login");
}

TEST(Token, HasToHaveAllClaimsOnce) {
  EXPECT_EQ(refusal(with_payload(R"({"iat": 1800000000})")),
            "the token has an invalid validity period: field `exp` is missing. Hint: configure the issuer to send "
            "`exp`, `iat` and the optional `nbf` as seconds since 1970");
  EXPECT_EQ(refusal(with_payload(R"({"iat": 1800000000, "exp": "never"})")),
            "the token has an invalid validity period: field `exp` is not a valid Unix timestamp in seconds. Hint: "
            "configure the issuer to send `exp`, `iat` and the optional `nbf` as seconds since 1970");
  EXPECT_EQ(refusal(with_payload(R"({"iat": 1800000000, "exp": 1800000001, "exp": 1900000000})")),
            "invalid token payload: field `exp` appears twice. Hint: log in again");
  EXPECT_EQ(refusal(with_payload(R"({"iat": 1800000000, "exp": 1800000009, "sub": "ada"})")),
            "the token is incompatible with this release: field `name` is missing. Hint: log in again");
}

TEST(Token, NeedsASecretThatNobodyFinds) {
  EXPECT_EQ(TokenSigner::with("secret").error().message(),
            "the token signing secret has 6 bytes, but at least 32 are required. Hint: generate one with `openssl rand "
            "-hex 32`");
}

}  // namespace
}  // namespace varpulis::identity
