#include "library/credential_reference.h"

#include "catalog/known_secrets.h"
#include "os/platform.h"
#include "os/text_file.h"

namespace varpulis {
namespace {

catalog::KnownSecrets& process_secrets() {
  static auto* const secrets = new catalog::KnownSecrets();  // threads of the host may outlive static destructors
  return *secrets;
}

}  // namespace

std::optional<std::string> environment_variable(std::string_view name) {
  return os::environment_value(std::string(name));
}

Result<std::string> resolve_credential(std::string_view reference,
                                       const std::function<std::optional<std::string>(std::string_view)>& environment) {
  const std::string name(reference.substr(reference.find(':') + 1));
  if (reference.starts_with("env:")) {
    if (std::optional<std::string> value = environment(name)) return std::move(*value);
    return Error(ErrorCode::not_found, fmt::format("environment variable {} is not set", name));
  }
  VARPULIS_TRY(std::string text, os::read_file(name));
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text;
}

sema::Outside process_credentials() {
  return {.credential = [](std::string_view reference) { return resolve_credential(reference, environment_variable); },
          .keep_secret = [](std::string_view secret) { process_secrets().add(secret); }};
}

std::string mask_process_secrets(std::string_view message) { return process_secrets().hidden(message); }

}  // namespace varpulis
