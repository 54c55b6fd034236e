#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "identity/sign_in.h"
#include "net/loop.h"

namespace varpulis::server {

/// With whose accounts people may sign in: `oidc`, `github`. They live on the network thread.
class SignInProviders {
 public:
  explicit SignInProviders(net::Loop& loop) : loop_(loop) {}
  ~SignInProviders() { clear(); }
  SignInProviders(const SignInProviders&) = delete;
  SignInProviders& operator=(const SignInProviders&) = delete;

  /// `make` is called on the network thread, its errors are given back. Not on that thread.
  [[nodiscard]] Result<void> add(const std::string& method, const std::function<Result<std::unique_ptr<identity::SignInProvider>>(net::Loop& loop)>& make);
  /// Ends what they do, before the callers waiting for it end. Not on the network thread.
  void clear();
  /// Null: there is none. On the network thread.
  [[nodiscard]] identity::SignInProvider* find(std::string_view method) const;

 private:
  void there(const std::function<void()>& work);
  net::Loop& loop_;
  std::map<std::string, std::unique_ptr<identity::SignInProvider>, std::less<>> all_;
};

}  // namespace varpulis::server
