
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/credentials.h"
#include "journal/owner_only.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

/// Only its owner may read what is written here.
Result<void> write_for_owner(const std::string& path, const std::string& text) {
  // First, because a replaced file passes on its permissions.
  if (os::status(path).value.is_regular) VARPULIS_CHECK(journal::ensure_owner_only(path));
  return os::write_file(path, text, os::Visibility::owner_only);
}

Result<int> run_encryption(const Invocation& invocation, Session& session) {
  const std::string path = invocation.text("input");
  const Result<std::string> text = os::read_file(path);
  if (!text) return fail(session, text.error());
  VARPULIS_TRY(const MasterKey key, master_key_of(session));
  const Result<std::string> encrypted = encrypt_credentials(*text, key);
  if (!encrypted) return fail(session, fmt::format("{}: {}", path, encrypted.error().message()));
  if (!invocation.has("output")) return print_result(session, *encrypted);
  const Result<void> written = write_for_owner(invocation.text("output"), *encrypted);
  return written ? exit_fine : fail(session, written.error());
}

Result<int> run_generation(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const std::string key, make_master_key());
  if (!invocation.has("output")) return print_result(session, key + "\n");
  const std::string path = invocation.text("output");
  if (os::status(path).value.size > 0) {
    return fail(
        session,
        fmt::format(
            "{} already exists, and overwriting a master key would make its encrypted credentials unreadable. Hint: "
            "choose a different --output",
            path));
  }
  const Result<void> written = write_for_owner(path, key + "\n");
  return written ? exit_fine : fail(session, written.error());
}

}  // namespace

Command encrypt_credentials_command() {
  return {.name = "encrypt-credentials",
          .summary = "Encrypt the secrets in a credentials file",
          .description =
              "Replaces the passwords, secrets, tokens, keys and URLs with a password in each profile by "
              "ENC[AES256-GCM,...]. Other "
              "content and values that are already encrypted stay unchanged. The master key is read from "
              "VARPULIS_MASTER_KEY, or from "
              "the file named by VARPULIS_MASTER_KEY_FILE. Pipelines that use the profiles need the same key.",
          .examples = {{"encrypt a file in place",
                        "VARPULIS_MASTER_KEY_FILE=master.key varpulis encrypt-credentials -i credentials.yaml -o "
                        "credentials.yaml"}},
          .options = {{.name = "input",
                       .letter = 'i',
                       .kind = ValueKind::file,
                       .value_name = "FILE",
                       .summary = "Credentials file, or - for standard input",
                       .required = true},
                      {.name = "output",
                       .letter = 'o',
                       .kind = ValueKind::file,
                       .value_name = "FILE",
                       .summary = "Output file, accessible only to its owner. Default: standard output"}},
          .failure = "no master key is configured, or the file cannot be read",
          .run = &run_encryption};
}

Command generate_master_key_command() {
  return {.name = "generate-master-key",
          .summary = "Generate a master key for encrypt-credentials",
          .description =
              "Generates a random key of 64 hexadecimal digits. Back up the key: encrypted credentials cannot be "
              "recovered if it is lost.",
          .examples = {{"write the key to a file that only its owner can read",
                        "varpulis generate-master-key -o master.key"}},
          .options = {{.name = "output",
                       .letter = 'o',
                       .kind = ValueKind::file,
                       .value_name = "FILE",
                       .summary = "Write the key to this new file, accessible only to its owner"}},
          .failure = "the file already exists or cannot be written",
          .run = &run_generation};
}

}  // namespace varpulis::app
