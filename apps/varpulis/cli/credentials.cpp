#include "apps/varpulis/cli/credentials.h"

#include <yaml-cpp/yaml.h>

#include "catalog/secret.h"
#include "os/file_system.h"
#include "os/platform.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::string_view credentials_variable = "VARPULIS_CREDENTIALS", key_variable = "VARPULIS_MASTER_KEY", key_file_variable = "VARPULIS_MASTER_KEY_FILE";

Error wrong(const YAML::Node& at, std::string_view what) { return Error(ErrorCode::invalid_data, fmt::format("line {}: {}", at.Mark().line + 1, what)); }

/// Secrets belong to one user.
Result<void> check_rights(const std::string& path) {
  const auto [status, error] = os::status(path);
  if (error) return os::file_error("read", path, error);
  const auto rights = status.permissions & 0777;
  if ((rights & ~0600U) == 0) return {};
  return Error(ErrorCode::permission_denied,
               fmt::format("{} contains secrets, but its permissions ({:04o}) are too open. Hint: run `{}`", path,
                           rights, os::restricting_command(path)));
}

/// Files with keys that a property names.
bool is_key_file(std::string_view property) {
  return property == "key_file" || ((property.starts_with("ssl_") || property.starts_with("tls_")) && property.ends_with("_location"));
}

/// Each property of a profile, as nodes.
template <typename Use>
Result<void> for_each_property(const YAML::Node& root, const Use& use) {
  if (root.IsNull()) return {};
  if (!root.IsMap())
    return wrong(root,
                 "the credentials file must be a mapping with the keys `version`, `require_encryption` and `profiles`");
  for (const auto& entry : root) {
    const auto name = entry.first.as<std::string>();
    if (name == "version" && entry.second.as<std::string>("") != "1")
      return wrong(entry.second, "unsupported credentials file version; expected `version: 1`");
    if (name == "version" || name == "require_encryption") continue;
    if (name != "profiles")
      return wrong(entry.first,
                   fmt::format("unknown key `{}`; expected `version`, `require_encryption` or `profiles`", name));
    if (entry.second.IsNull()) continue;
    if (!entry.second.IsMap())
      return wrong(entry.second, "`profiles` must be a mapping from profile names to profiles");
    for (const auto& profile : entry.second) {
      if (!profile.second.IsMap())
        return wrong(profile.second, "a profile must be a mapping with `properties` and an optional `connector_type`");
      for (const auto& part : profile.second) {
        const auto field = part.first.as<std::string>();
        if (field == "connector_type") continue;
        if (field != "properties")
          return wrong(part.first,
                       fmt::format("unknown profile key `{}`; expected `properties` or `connector_type`", field));
        if (part.second.IsNull()) continue;
        if (!part.second.IsMap())
          return wrong(part.second, "`properties` must be a mapping from property names to values");
        for (const auto& property : part.second) {
          if (!property.second.IsScalar())
            return wrong(property.second, fmt::format("property `{}` must be a single string, number or boolean",
                                                      property.first.as<std::string>()));
          VARPULIS_CHECK(use(profile.first.as<std::string>(), property.first.as<std::string>(), property.second));
        }
      }
    }
  }
  return {};
}

template <typename Work>
auto guarded(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const YAML::Exception& exception) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("invalid YAML at line {}: {}. Hint: check the indentation and quotes near that line",
                             exception.mark.line + 1, exception.msg));
  }
}

/// Where the scalar ends that begins there; plain ones with their line or a comment. One that does not fit is found out afterwards.
std::size_t scalar_end(std::string_view text, std::size_t begin) {
  const char quote = text[begin];
  if (quote != '"' && quote != '\'') {
    std::size_t end = std::min({text.find('\n', begin), text.find(" #", begin), text.size()});
    while (end > begin && std::string_view(" \t\r").find(text[end - 1]) != std::string_view::npos) --end;
    return end;
  }
  for (std::size_t i = begin + 1; i < text.size(); ++i) {
    if (quote == '"' && text[i] == '\\') ++i;
    else if (text[i] == quote && quote == '\'' && text.substr(i + 1).starts_with('\'')) ++i;
    else if (text[i] == quote) return i + 1;
  }
  return text.size();
}

Result<CredentialsFile> read_credentials(const std::string& path) {
  VARPULIS_CHECK(check_rights(path));
  VARPULIS_TRY(std::string text, os::read_file(path));
  Result<CredentialsFile> file = CredentialsFile::parse(text);
  zeroize(text);
  if (!file) return Error(file.error().code(), fmt::format("{}: {}", path, file.error().message()));
  return file;
}

/// Whether the value is to be encrypted: it is secret, or has a secret in it.
bool has_secret(const std::string& property, const std::string& value) { return !is_sealed(value) && !catalog::secret_parts(nullptr, property, value).empty(); }

}  // namespace

Result<CredentialsFile> CredentialsFile::parse(const std::string& text) {
  return guarded([&]() -> Result<CredentialsFile> {
    CredentialsFile file;
    const YAML::Node root = YAML::Load(text);
    VARPULIS_CHECK(for_each_property(root, [&](const std::string& profile, const std::string& name, const YAML::Node& value) -> Result<void> {
      file.profiles[profile].properties.emplace_back(name, value.as<std::string>());
      return {};
    }));
    if (!root.IsMap()) return file;
    if (const YAML::Node required = root["require_encryption"]) file.requires_encryption = required.as<bool>();
    for (const auto& profile : root["profiles"]) {
      if (const YAML::Node type = profile.second["connector_type"]) file.profiles[profile.first.as<std::string>()].connector_type = type.as<std::string>();
      else file.profiles[profile.first.as<std::string>()];
    }
    return file;
  });
}

Option credentials_option() {
  return {.name = "credentials",
          .kind = ValueKind::file,
          .value_name = "FILE",
          .environment = credentials_variable,
          .summary =
              "Credentials file for connectors that specify `profile: \"NAME\"`. The file must be accessible only to "
              "its owner"};
}

Result<void> find_credentials(const Invocation& invocation, Session& session) {
  session.credentials = session.environment(credentials_variable).value_or("");
  if (!invocation.has("credentials") || invocation.text("credentials") == session.credentials) return {};
  session.credentials = invocation.text("credentials");
  VARPULIS_TRY([[maybe_unused]] const CredentialsFile file, read_credentials(session.credentials));
  return {};
}

Result<sema::CredentialProfile> credentials_of(const std::string& name, const Session& session) {
  if (session.credentials.empty()) return Error(ErrorCode::not_found, "no credentials file was specified");
  // Read each time, so that a program that is read again has the credentials of today.
  VARPULIS_TRY(const CredentialsFile file, read_credentials(session.credentials));
  const auto found = file.profiles.find(name);
  if (found == file.profiles.end()) {
    std::vector<std::string_view> names;
    for (const auto& [each, profile] : file.profiles) names.push_back(each);
    return Error(ErrorCode::not_found,
                 fmt::format("profile not found in {} ({})", session.credentials,
                             names.empty() ? std::string("the file defines no profiles")
                                           : fmt::format("available profiles: {}", fmt::join(names, ", "))));
  }
  sema::CredentialProfile profile = found->second;
  for (auto& [property, value] : profile.properties) {
    if (file.requires_encryption && has_secret(property, value)) {
      return Error(
          ErrorCode::invalid_data,
          fmt::format("property `{}` is not encrypted, but the file sets `require_encryption: true`. Hint: run "
                      "`varpulis encrypt-credentials`",
                      property));
    }
    if (is_sealed(value)) {
      auto opened = [&]() -> Result<std::string> {
        VARPULIS_TRY(const MasterKey key, master_key_of(session));
        return unseal(value, key);
      }();
      if (!opened)
        return Error(opened.error().code(),
                     fmt::format("cannot decrypt property `{}`: {}", property, opened.error().message()));
      value = *opened;
      zeroize(*opened);
    }
    if (is_key_file(property)) VARPULIS_CHECK(check_rights(value));
  }
  return profile;
}

Result<MasterKey> master_key_of(const Session& session) {
  if (std::optional<std::string> key = session.environment(key_variable))
    return read_master_key(Secret(std::move(*key)).reveal());
  const std::optional<std::string> path = session.environment(key_file_variable);
  if (!path)
    return Error(ErrorCode::not_found,
                 fmt::format("no master key is configured. Hint: set {} to the key, or {} to the path of a key file",
                             key_variable, key_file_variable));
  VARPULIS_CHECK(check_rights(*path));
  VARPULIS_TRY(std::string digits, os::read_file(*path));
  Result<MasterKey> key = read_master_key(Secret(std::move(digits)).reveal());
  if (!key) return Error(key.error().code(), fmt::format("{}: {}", *path, key.error().message()));
  return key;
}

Result<std::string> encrypt_credentials(const std::string& text, const MasterKey& key) {
  struct Replacement {
    std::size_t begin = 0, end = 0;
    std::string value;
  };
  std::vector<Replacement> replacements;
  VARPULIS_CHECK(guarded([&] {
    return for_each_property(YAML::Load(text), [&](const std::string&, const std::string& name, const YAML::Node& node) -> Result<void> {
      const auto value = node.as<std::string>();
      if (!has_secret(name, value)) return {};
      const auto begin = static_cast<std::size_t>(node.Mark().pos);
      VARPULIS_TRY(std::string sealed, seal(value, key));
      replacements.push_back({.begin = begin, .end = scalar_end(text, begin), .value = fmt::format("\"{}\"", sealed)});
      return {};
    });
  }));
  std::ranges::sort(replacements, std::greater{}, &Replacement::begin);
  std::string result = text;
  for (const Replacement& each : replacements) result.replace(each.begin, each.end - each.begin, each.value);

  // The same file, but for what is encrypted now: else a value was written in a way that is not understood here.
  VARPULIS_TRY(const CredentialsFile before, CredentialsFile::parse(text));
  const Result<CredentialsFile> after = CredentialsFile::parse(result);
  for (const auto& [name, profile] : before.profiles) {
    for (std::size_t i = 0; i < profile.properties.size(); ++i) {
      const auto& [property, value] = profile.properties[i];
      const auto same = [&] {
        const auto found = after ? after->profiles.find(name) : before.profiles.end();
        if (!after || found == after->profiles.end() || found->second.properties.size() != profile.properties.size() || found->second.properties[i].first != property) return false;
        const std::string& now = found->second.properties[i].second;
        const Result<std::string> opened = has_secret(property, value) ? unseal(now, key) : Result<std::string>(now);
        return opened && *opened == value;
      };
      if (!same())
        return Error(ErrorCode::unsupported,
                     fmt::format("cannot encrypt property `{}` of profile `{}` in place. Hint: put each "
                                 "property on its own line and quote its value",
                                 property, name));
    }
  }
  return result;
}

}  // namespace varpulis::app
