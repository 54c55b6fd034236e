// Signs people in with a provider, for a test that is the browser: options as KEY=VALUE on the command line, commands on standard input,
// answers on standard output.
#include <openssl/rand.h>

#include <atomic>
#include <future>
#include <iostream>

#include <fmt/format.h>

#include "identity/github.h"
#include "identity/oidc.h"
#include "identity/untrusted_json.h"

namespace {

using namespace varpulis;

std::atomic<std::int64_t> seconds_later = 0;

std::chrono::sys_seconds date() {
  return std::chrono::time_point_cast<std::chrono::seconds>(std::chrono::system_clock::now()) + std::chrono::seconds(seconds_later);
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  if (::RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count)) != 1) std::abort();
  return bytes;
}

void say(std::string_view what, std::string_view more) { std::cout << what << ' ' << more << std::endl; }

/// The next word of a line, which loses it.
std::string word(std::string& line) {
  const std::size_t space = std::min(line.find(' '), line.size());
  std::string found = line.substr(0, space);
  line.erase(0, space + 1);
  return found;
}

std::string text(const identity::ExternalUser& user) {
  return identity::json_text({{"provider", user.provider}, {"subject", user.subject}, {"name", user.name}, {"email", user.email}, {"verified", std::int64_t{user.has_verified_email}},
                              {"groups", fmt::format("{}", fmt::join(user.groups, " "))}, {"role", user.role}});
}

Result<std::unique_ptr<identity::SignInProvider>> open(net::Loop& loop, int count, char** arguments) {
  identity::OidcSettings oidc;
  identity::GithubSettings github;
  identity::ClientSettings client;
  identity::RoleRules roles;
  for (int i = 1; i < count; ++i) {
    const std::string argument = arguments[i];
    const std::string key = argument.substr(0, argument.find('=')), value = argument.substr(key.size() + 1);
    if (key == "issuer") oidc.issuer = value;
    if (key == "scope") oidc.scope = value;
    if (key == "github") github.site = github.api = value;
    if (key == "client_id") client.client_id = value;
    if (key == "client_secret") client.client_secret = varpulis::Secret(value);
    if (key == "callback") client.callback = value;
    if (key == "otherwise") roles.otherwise = value;
    if (key.starts_with("group:")) roles.rules.push_back({.group = key.substr(key.find(':') + 1), .role = value});
  }
  const identity::Surroundings surroundings{.date = date, .random = random_bytes};
  if (oidc.issuer.empty()) {
    github.client = client;
    github.roles = roles;
    VARPULIS_TRY(std::unique_ptr<identity::SignInProvider> provider, identity::GithubProvider::open(loop, github, surroundings));
    return provider;
  }
  oidc.client = client;
  oidc.roles = roles;
  VARPULIS_TRY(std::unique_ptr<identity::SignInProvider> provider, identity::OidcProvider::open(loop, oidc, surroundings));
  return provider;
}

/// Runs it on the network thread, and waits for it.
void there(net::Loop& loop, const std::function<void()>& work) {
  std::promise<void> done;
  loop.post([&] {
    work();
    done.set_value();
  });
  done.get_future().wait();
}

}  // namespace

int main(int count, char** arguments) {
  net::Loop loop;
  std::unique_ptr<identity::SignInProvider> provider;
  there(loop, [&] {
    Result<std::unique_ptr<identity::SignInProvider>> opened = open(loop, count, arguments);
    if (opened) provider = std::move(opened).value();
    else say("refused", opened.error().message());
  });
  for (std::string line; provider && std::getline(std::cin, line);) {
    const std::string command = word(line);
    if (command == "later") seconds_later += std::stoi(line);
    if (command == "start") {
      there(loop, [&] {
        provider->start([](const Result<identity::SignInStart>& start) {
          if (start) say("start", start->cookie + " " + start->address);
          else say("refused", start.error().message());
        });
      });
    }
    if (command == "finish") {  // finish COOKIE QUERY
      const std::string cookie = word(line);
      there(loop, [&] {
        provider->finish(line, cookie, [](const Result<identity::ExternalUser>& user) {
          if (user) say("user", text(*user));
          else say("refused", user.error().message());
        });
      });
    }
  }
  there(loop, [&] { provider.reset(); });
}
