#include "apps/varpulis/remote/remote_file.h"

#include <filesystem>

#include <toml++/toml.h>

#include "base/json_quoted.h"
#include "os/file_system.h"
#include "os/path.h"
#include "os/platform.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

struct RemoteField {
  std::string_view section, name;
  std::string RemoteFile::* place;  // null: the key
};
constexpr RemoteField remote_fields[] = {{"remote", "url", &RemoteFile::url},
                                         {"remote", "api_key", nullptr},
                                         {"remote", "ca_pin", &RemoteFile::pins},
                                         {"deploy", "name", &RemoteFile::program}};

Result<void> read_section(const toml::table& section, std::string_view name, RemoteFile& file) {
  for (const auto& [key, node] : section) {
    const std::string_view given(key);
    const auto* const member = std::ranges::find_if(
        remote_fields, [&](const RemoteField& each) { return each.section == name && each.name == given; });
    if (member == std::end(remote_fields))
      return Error(ErrorCode::invalid_data,
                   fmt::format("unknown key `{}` in [{}]; expected {}", given, name,
                               name == "remote" ? "url and api_key, and optionally ca_pin" : "name"));
    const auto text = node.value<std::string>();
    if (!text)
      return Error(ErrorCode::invalid_data,
                   fmt::format("`{}` in [{}] must be a string. Hint: enclose the value in double quotes", given, name));
    if (member->place == nullptr) file.key = Secret(*text);
    else file.*member->place = *text;
  }
  return {};
}

}  // namespace

Result<RemoteFile> RemoteFile::parse(std::string_view text) {
  try {
    const toml::table root = toml::parse(text);
    RemoteFile file;
    for (const std::string_view name : {"remote", "deploy"}) {
      if (const toml::table* const section = root[name].as_table(); section != nullptr) VARPULIS_CHECK(read_section(*section, name, file));
    }
    return file;
  } catch (const toml::parse_error& error) {
    return Error(
        ErrorCode::invalid_data,
        fmt::format("invalid TOML at line {}: {}. Hint: correct that line, or delete the file and run `varpulis init`",
                    error.source().begin.line, error.description()));
  }
}

std::string RemoteFile::text() const {
  std::string text = fmt::format("[remote]\nurl = {}\n", json_quoted(url));
  if (!key.empty()) text += fmt::format("api_key = {}\n", json_quoted(key.reveal()));
  if (!pins.empty()) text += fmt::format("ca_pin = {}\n", json_quoted(pins));
  if (!program.empty()) text += fmt::format("\n[deploy]\nname = {}\n", json_quoted(program));
  return text;
}

Result<std::optional<RemoteFile>> find_remote_file(const std::string& folder, std::vector<std::string>& notes) {
  for (std::filesystem::path place = folder; !place.empty(); place = place.parent_path()) {
    const std::string path = os::with_slashes((place / remote_file_name).string());
    if (const os::FileStatus status = os::status(path).value; status.is_regular) {
      // Else another user with write access to a folder above could redirect programs and keys to their server.
      if (os::has_trusted_owner(status)) {
        VARPULIS_TRY(const std::string text, os::read_file(path));
        Result<RemoteFile> file = RemoteFile::parse(text);
        if (!file) return Error(file.error().code(), fmt::format("{}: {}", path, file.error().message()));
        if (!file->key.empty() && (status.permissions & 077) != 0)
          notes.push_back(fmt::format("{} contains an API key and is accessible to other users. Hint: run `{}`", path,
                                      os::restricting_command(path)));
        file->path = path;
        return std::optional(std::move(*file));
      }
      notes.push_back(fmt::format("ignoring {} because another user owns it", path));
    }
    if (place == place.root_path()) break;
  }
  return std::optional<RemoteFile>();
}

Result<void> write_remote_file(const std::string& path, const RemoteFile& file) {
  const std::error_code error = os::create_private_file(path).error;
  if (error == std::errc::file_exists)
    return Error(ErrorCode::already_exists,
                 fmt::format("{} already exists. Hint: edit the file, or delete it and retry", path));
  if (error) return os::file_error("write", path, error);
  // It takes after the file that is there.
  return os::write_file(path, file.text());
}

}  // namespace varpulis::app
