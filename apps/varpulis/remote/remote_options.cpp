#include "apps/varpulis/remote/remote_options.h"

#include <filesystem>

#include "apps/varpulis/remote/remote_file.h"
#include "base/hinted_message.h"

namespace varpulis::app {
namespace {

constexpr std::string_view remote_key_variable = "VARPULIS_API_KEY";

void note(Session& session, std::string_view text) { session.error.write(fmt::format("note: {}\n", text)); }

/// No server is named.
Result<Remote> open_local(std::string_view local, std::string program, bool has_key, Session& session) {
  const std::string ways = fmt::format(
      "to select a server, pass --server URL, set VARPULIS_SERVER, or run `varpulis init` to save the URL in {}",
      remote_file_name);
  // A key goes only to a server the user named.
  if (has_key)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("no server specified. Hint: {}. A local server is usually at {}", ways, local));
  VARPULIS_TRY(std::unique_ptr<api_client::Client> server,
               api_client::Client::open({.url = std::string(local)}, session.interrupted));
  if (const Result<data::Map> answer = server->ask("GET", "/api/v1/pipelines?limit=1"); !answer) {
    return Error(
        answer.error().code(),
        add_to_hint("no server specified, and the default local server is not usable: " + answer.error().message(),
                    ways));
  }
  note(session, fmt::format("no server specified, using {} (run `varpulis init` to save this setting)", local));
  return Remote{.server = std::move(server), .program = std::move(program)};
}

}  // namespace

std::vector<Option> with_remote_options(std::vector<Option> own) {
  own.push_back(
      text_option("server", "URL",
                  "Server URL, such as https://host:9000. Default: the URL in the nearest .varpulis.toml (see init)")
          .or_variable("VARPULIS_SERVER"));
  own.push_back(text_option("api-key", "KEY", "API key of a tenant on the server").or_variable(remote_key_variable));
  own.push_back(text_option("ca-pin", "PINS",
                            "Use HTTPS and trust only this cluster authority, as printed by `varpulis cluster init`")
                    .or_variable("VARPULIS_CA_PIN"));
  return own;
}

std::vector<Option> with_pipeline_options(std::vector<Option> own) {
  own.insert(own.begin(), {.name = "pipeline-id",
                           .aliases = {"id"},
                           .kind = ValueKind::text,
                           .value_name = "ID",
                           .summary = "Pipeline name or id, as an alternative to the argument"});
  return with_remote_options(std::move(own));
}

decltype(Command::run) on_named_pipeline(PipelineAction action) {
  return [action](const Invocation& invocation, Session& session) {
    const std::optional<std::string> wanted = invocation.argument_or("pipeline-id");
    if (!wanted)
      return usage_error(
          session,
          fmt::format("{} requires exactly one pipeline name or id. Hint: `varpulis pipelines` lists the pipelines",
                      invocation.command->name));
    return print_result(session, action(invocation, *wanted, session));
  };
}

Result<Remote> open_remote(const Invocation& invocation, Session& session, std::string_view local) {
  std::error_code error;
  const std::string folder = std::filesystem::current_path(error).string();
  std::vector<std::string> notes;
  VARPULIS_TRY(const std::optional<RemoteFile> found, find_remote_file(folder, notes));
  for (const std::string& each : notes) note(session, each);
  const RemoteFile file = found.value_or(RemoteFile());
  api_client::Endpoint place{.url = invocation.text("server"), .pins = invocation.text("ca-pin")};
  if (invocation.has("api-key")) {
    place.key = Secret(invocation.text("api-key"));
    place.origin = session.environment(remote_key_variable) == place.key.reveal() ? remote_key_variable : "--api-key";
  } else if (place.url.empty() || place.url == file.url) {  // the key of the file is for the server of the file
    place.key = file.key;
    place.origin = file.path;
  }
  if (place.url.empty()) place.url = file.url;
  if (place.pins.empty() && place.url == file.url) place.pins = file.pins;
  if (session.secrets != nullptr) session.secrets->add(std::string(place.key.reveal()));
  if (place.url.empty()) return open_local(local, file.program, !place.key.empty(), session);
  VARPULIS_TRY(std::unique_ptr<api_client::Client> server, api_client::Client::open(place, session.interrupted));
  return Remote{.server = std::move(server), .program = file.program, .key = place.key};
}

}  // namespace varpulis::app
