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
  EXPECT_EQ(refusal("login.example", "login.example.com"), "the token is from `https://login.example.com.com`, and not from `https://login.example.com`");
  EXPECT_EQ(refusal(R"("varpulis")", R"("other")"), "the token is for another program: its `aud` is not our client id");
  EXPECT_EQ(refusal(R"("varpulis")", R"(["other", "varpulis"])"), "the token was made for another program: its `azp` is not our client id");
  EXPECT_EQ(refusal(R"("varpulis")", R"("varpulis", "azp": "other")"), "the token was made for another program: its `azp` is not our client id");
  EXPECT_EQ(refusal("n1", "n2"), "the token belongs to another attempt to sign in: its `nonce` is not ours");
  EXPECT_EQ(refusal("1800000300", "1800000010"), "the token has expired: sign in again");
  EXPECT_EQ(refusal(R"("ada")", R"("")"), "the token's `sub` has to have 1 to 255 bytes");
}

TEST(IdToken, NeedsAllClaims) {
  for (const std::string_view name : {"iss", "aud", "sub", "nonce"}) {
    EXPECT_EQ(refusal(fmt::format(R"("{}")", name), R"("x")"), fmt::format("the provider's token cannot be accepted: its `{}` is missing", name));
  }
  EXPECT_EQ(refusal(R"("exp")", R"("x")"), "the token does not say when it counts: its `exp` is missing");
}

}  // namespace
}  // namespace varpulis::identity
