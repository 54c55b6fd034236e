#include "identity/key_set.h"

namespace varpulis::identity {
namespace {

// RFC 7515, appendices A.2 and A.3.
constexpr std::string_view modulus =
    "ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1Pt0Bm4d4QlL-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-"
    "bSf63kpaSHSXndS5z5rexMdbBYUsLA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmoudF8NAco9_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ";
constexpr std::string_view rsa_token =
    "eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ."
    "cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_O8W2Fp5jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkS"
    "jtQBMHlb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QOYEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw";
constexpr std::string_view curve_token =
    "eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ."
    "DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q";
constexpr std::string_view x = "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU", y = "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0";

std::string rsa_key(std::string_view more = "") { return fmt::format(R"({{"kty": "RSA", "n": "{}", "e": "AQAB"{}}})", modulus, more); }
std::string curve_key(std::string_view more = "") { return fmt::format(R"({{"kty": "EC", "crv": "P-256", "x": "{}", "y": "{}"{}}})", x, y, more); }
KeySet keys(const std::string& list) { return KeySet::parse(fmt::format(R"({{"keys": [{}]}})", list)).value(); }

std::string refusal(const KeySet& set, std::string_view token) {
  const Result<UntrustedJson> payload = set.payload_of(token);
  return payload ? "" : payload.error().message();
}
/// The same, for a token whose header names this key: the signature is not reached.
std::string refusal_of_key(const std::string& list) {
  return refusal(keys(list), "eyJhbGciOiJFUzI1NiIsImtpZCI6ImsifQ.e30.AAAA");  // {"alg":"ES256","kid":"k"}
}

TEST(KeySet, KnowsTheExamplesOfTheStandard) {
  EXPECT_EQ(keys(rsa_key()).payload_of(rsa_token)->text("iss").value(), "joe");
  EXPECT_EQ(keys(curve_key()).payload_of(curve_token)->text("iss").value(), "joe");
}

TEST(KeySet, RefusesWhatWasChanged) {
  for (const std::string_view token : {rsa_token, curve_token}) {
    std::string changed(token);
    changed[changed.size() / 2] = changed[changed.size() / 2] == 'B' ? 'C' : 'B';
    EXPECT_EQ(refusal(keys(token == rsa_token ? rsa_key() : curve_key()), changed),
              "invalid token signature: the token was modified or was not issued by the identity provider. Hint: log "
              "in again");
  }
  EXPECT_EQ(
      refusal(keys(curve_key()), curve_token.substr(0, curve_token.size() - 2)),
      "invalid token signature: the token was modified or was not issued by the identity provider. Hint: log in again");
}

TEST(KeySet, FixesTheAlgorithm) {
  EXPECT_EQ(refusal(keys(curve_key()), rsa_token),
            "the token declares algorithm RS256, but its key is for ES256. Hint: check the identity provider's signing "
            "settings");
  // Signed by HS256 with the public key as the secret.
  EXPECT_EQ(refusal(keys(rsa_key()), "eyJhbGciOiJIUzI1NiJ9.e30.AAAA"),
            "the token declares algorithm HS256, but its key is for RS256. Hint: check the identity provider's signing "
            "settings");
  EXPECT_EQ(refusal(keys(rsa_key()), "eyJhbGciOiJub25lIn0.e30."),
            "the token is not signed. Hint: log in to get a signed token");
}

TEST(KeySet, FindsTheKeyByItsName) {
  const KeySet both = keys(rsa_key(R"(, "kid": "a")") + "," + curve_key(R"(, "kid": "b")"));
  EXPECT_EQ(refusal(both, rsa_token),
            "the token has no key id (`kid`), and the identity provider has several keys. Hint: configure the provider "
            "to send `kid`");
  const Result<UntrustedJson> unknown = both.payload_of("eyJhbGciOiJFUzI1NiIsImtpZCI6ImsifQ.e30.AAAA");
  EXPECT_EQ(unknown.error().code(), ErrorCode::not_found);
  EXPECT_EQ(unknown.error().message(),
            "the identity provider does not publish the token's signing key `k`. Hint: log in again, or check the "
            "provider's key set (JWKS)");
}

TEST(KeySet, SaysWhyAKeyCannotBeUsed) {
  const std::string start = "cannot use the token's signing key `k`: ";
  const std::string hint = ". Hint: configure a valid RS256 or ES256 key at the identity provider";
  const std::string name = R"(, "kid": "k")";
  EXPECT_EQ(refusal_of_key(curve_key(name + R"(, "use": "enc")")), start + "the key's `use` is not `sig`" + hint);
  EXPECT_EQ(refusal_of_key(rsa_key(name + R"(, "alg": "PS256")")),
            start + "unsupported algorithm PS256, expected RS256 for RSA or ES256 for EC" + hint);
  EXPECT_EQ(refusal_of_key(R"({"kty": "oct", "k": "AAAA", "kid": "k"})"),
            start + "unsupported key type `oct`, expected RSA or EC" + hint);
  EXPECT_EQ(refusal_of_key(R"({"kty": "EC", "crv": "P-384", "kid": "k"})"),
            start + "unsupported curve P-384, expected P-256" + hint);
  EXPECT_EQ(refusal_of_key(fmt::format(R"({{"kty": "EC", "crv": "P-256", "x": "{0}", "y": "{0}", "kid": "k"}})", x)),
            start + "the point is not on the curve" + hint);
  EXPECT_EQ(refusal_of_key(R"({"kty": "EC", "crv": "P-256", "x": "AAAA", "y": "AAAA", "kid": "k"})"),
            start + "the coordinates `x` and `y` are not 32 bytes each" + hint);
  EXPECT_EQ(refusal_of_key(R"({"kty": "RSA", "n": "AQAB", "e": "AQAB", "kid": "k"})"),
            start + "the RSA key has 17 bits, but at least 2048 are required" + hint);
  EXPECT_EQ(refusal_of_key(R"({"kty": "RSA", "n": "A+AB", "e": "AQAB", "kid": "k"})"),
            start + "`n` is not valid base64url" + hint);
  EXPECT_EQ(refusal_of_key(fmt::format(R"({{"kty": "RSA", "n": "{}", "e": "AQ", "kid": "k"}})", modulus)),
            start + "invalid RSA exponent" + hint);
  EXPECT_EQ(refusal_of_key(fmt::format(R"({{"kty": "RSA", "n": "{0}", "e": "{0}", "kid": "k"}})", modulus)),
            start + "the RSA modulus or exponent is too large" + hint);
}

TEST(KeySet, IsBounded) {
  std::string many = curve_key();
  for (int i = 0; i < 100; ++i) many += "," + curve_key();
  EXPECT_EQ(
      KeySet::parse(fmt::format(R"({{"keys": [{}]}})", many)).error().message(),
      "the key set has 101 keys, but the limit is 100. Hint: remove unused signing keys at the identity provider");
  EXPECT_EQ(KeySet::parse("{}").error().message(), "field `keys` is missing");
}

}  // namespace
}  // namespace varpulis::identity
