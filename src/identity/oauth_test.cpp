#include "identity/oauth.h"

namespace varpulis::identity {
namespace {

std::string refusal(std::string_view query) {
  const Result<Callback> callback = Callback::parse(query);
  return callback ? "" : callback.error().message();
}

TEST(OAuth, KnowsTheExampleOfPkce) {  // RFC 7636, appendix B
  EXPECT_EQ(code_challenge("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"), "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
}

TEST(OAuth, ReadsWithWhatTheBrowserComesBack) {
  const Callback right = Callback::parse("code=a%2Fb+c&state=s&iss=https%3A%2F%2Flogin.example.com&other").value();
  EXPECT_EQ(right.code, "a/b c");
  EXPECT_EQ(right.state, "s");
  EXPECT_EQ(right.issuer, "https://login.example.com");
  EXPECT_EQ(right.refusal, "");
  EXPECT_EQ(Callback::parse("error=access_denied&error_description=not%0Atoday&state=s")->refusal, "access_denied (not?today)");
}

TEST(OAuth, RefusesOtherCallbacks) {
  EXPECT_EQ(refusal("code=a&state=s&code=b"), "the provider's answer names a field twice");
  EXPECT_EQ(refusal("code=a"), "the provider's answer lacks the `state` of an attempt to sign in: begin at this server");
  EXPECT_EQ(refusal(""), "the provider's answer lacks the `state` of an attempt to sign in: begin at this server");
  EXPECT_EQ(refusal("state=s"), "the provider's answer has no `code`");
  EXPECT_EQ(refusal("state=s&code=" + std::string(9000, 'a')), "the provider's answer is too long");
}

TEST(OAuth, SendsTheSecretWhereTheProviderWantsIt) {
  const ClientSettings client{
      .client_id = "a:b", .client_secret = Secret("c d"), .callback = "https://here.example.com/back"};
  const PendingSignIn attempt{.state = "s", .cookie = "c", .nonce = "n", .verifier = Secret("v"), .begun = {}};
  const WebRequest header = token_request("https://login.example.com/token", client, attempt, "x&y", true);
  EXPECT_EQ(header.authorization.reveal(), "Basic YSUzQWI6YyUyMGQ=");  // a%3Ab:c%20d
  EXPECT_EQ(header.form, "grant_type=authorization_code&code=x%26y&redirect_uri=https%3A%2F%2Fhere.example.com%2Fback&code_verifier=v");
  const WebRequest body = token_request("https://login.example.com/token", client, attempt, "x", false);
  EXPECT_EQ(body.authorization.reveal(), "");
  EXPECT_TRUE(body.form->ends_with("&client_id=a%3Ab&client_secret=c%20d")) << *body.form;
}

TEST(OAuth, SaysWhatAProviderDidNotGive) {
  const auto refusal = [](int status, std::string body) { return object_in(WebRequests::Answer{.status = status, .body = std::move(body)}, "a token").error().message(); };
  EXPECT_EQ(refusal(400, R"({"error": "invalid_grant"})"), "the provider did not give a token: invalid_grant");
  EXPECT_EQ(refusal(200, R"({"error": "bad_verification_code", "error_description": "The code is incorrect or expired."})"),
            "the provider did not give a token: bad_verification_code (The code is incorrect or expired.)");
  EXPECT_EQ(refusal(302, ""), "the provider did not give a token: it answered with status 302");
  EXPECT_EQ(refusal(200, "<html>"), "the provider did not give a token: its answer cannot be read: it is not JSON");
}

TEST(ProtectedUrl, DoesNotSendSecretsInTheClear) {
  for (const std::string_view url : {"https://login.example.com/a", "http://127.0.0.1:8080/a", "http://localhost/a", "http://[::1]:8080/a"}) EXPECT_TRUE(protected_url(url)) << url;
  EXPECT_EQ(protected_url("http://login.example.com/a").error().message(), "`http://login.example.com/a` would be asked in the clear: it has to begin with https://");
  EXPECT_FALSE(protected_url("http://127.0.0.1.example.com/"));
  EXPECT_FALSE(protected_url("http://localhost@login.example.com/"));
  EXPECT_EQ(protected_url("https://ada@login.example.com/").error().message(), "the address of login.example.com has a user name in it: leave it out");
}

}  // namespace
}  // namespace varpulis::identity
