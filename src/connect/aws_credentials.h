#pragma once
// The credential provider of all requests to AWS. It never queries an instance metadata service.
#include <optional>
#include <string>

#include "connect/aws_web_identity.h"

namespace varpulis::connect {

/// The environment of this process. It appears empty to a tenant's pipeline, which therefore finds none of the
/// server's keys, roles or credentials files.
class AwsEnvironment {
 public:
  explicit AwsEnvironment(bool is_visible) : is_visible_(is_visible) {}
  /// The value of the first of these variables that is not empty.
  [[nodiscard]] std::string get(std::initializer_list<const char*> names, std::string_view otherwise = {}) const;
  [[nodiscard]] bool is_visible() const { return is_visible_; }

 private:
  bool is_visible_;
};

/// For one thread at a time.
class AwsCredentialProvider {
 public:
  /// Selects the first source that is configured: `given`, keys in the environment, web identity, the shared
  /// credentials file. No result: there is none, or one of its two keys is missing.
  [[nodiscard]] static std::optional<AwsCredentialProvider> find(AwsCredentials given,
                                                                 const AwsEnvironment& environment,
                                                                 std::string_view region);

  /// The credentials for the next request, renewed if necessary. Sets `failure` if there are none.
  [[nodiscard]] std::optional<AwsCredentials> get(const AwsRetry& retry, AwsFailure& failure);
  /// Reports that the service rejected `credentials`. Returns whether get() may return others.
  [[nodiscard]] bool reject(const AwsCredentials& credentials) const;

 private:
  AwsCredentialProvider() = default;
  void read_profile();

  AwsCredentials keys_;
  std::optional<AwsWebIdentity> identity_;
  std::string file_, profile_;  // empty unless the file is the source
};

}  // namespace varpulis::connect
