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
  EXPECT_EQ(refusal("code=a&state=s&code=b"), "the login callback has a duplicate parameter. Hint: log in again");
  EXPECT_EQ(refusal("code=a"),
            "the login callback has no `state` parameter. Hint: start from this server's login page");
  EXPECT_EQ(refusal(""), "the login callback has no `state` parameter. Hint: start from this server's login page");
  EXPECT_EQ(refusal("state=s"), "the login callback has no `code` parameter. Hint: log in again");
  EXPECT_EQ(refusal("state=s&code=" + std::string(9000, 'a')),
            "the query string of the login callback is too long. Hint: log in again");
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
  const std::string hint =
      ". Hint: log in again; if the error persists, check that the provider is reachable, and this server's provider "
      "URL, client id and client secret";
  const auto refusal = [](int status, std::string body) { return object_in(WebRequests::Answer{.status = status, .body = std::move(body)}, "a token").error().message(); };
  EXPECT_EQ(refusal(400, R"({"error": "invalid_grant"})"),
            "cannot fetch a token from the identity provider: invalid_grant" + hint);
  EXPECT_EQ(
      refusal(200, R"({"error": "bad_verification_code", "error_description": "The code is incorrect or expired."})"),
      "cannot fetch a token from the identity provider: bad_verification_code (The code is incorrect or expired.)" +
          hint);
  EXPECT_EQ(refusal(302, ""), "cannot fetch a token from the identity provider: HTTP status 302" + hint);
  EXPECT_EQ(refusal(200, "<html>"),
            "cannot fetch a token from the identity provider: invalid response: not valid JSON" + hint);
}

TEST(ProtectedUrl, DoesNotSendSecretsInTheClear) {
  for (const std::string_view url : {"https://login.example.com/a", "http://127.0.0.1:8080/a", "http://localhost/a", "http://[::1]:8080/a"}) EXPECT_TRUE(protected_url(url)) << url;
  EXPECT_EQ(protected_url("http://login.example.com/a").error().message(),
            "`http://login.example.com/a` is not encrypted. Hint: use an https:// URL");
  EXPECT_FALSE(protected_url("http://127.0.0.1.example.com/"));
  EXPECT_FALSE(protected_url("http://localhost@login.example.com/"));
  EXPECT_EQ(protected_url("https://ada@login.example.com/").error().message(),
            "the URL for login.example.com contains a username. Hint: remove the credentials from the URL");
}

}  // namespace
}  // namespace varpulis::identity
