#pragma once
// Which server a command talks to, and with which key.
#include <memory>
#include <string>
#include <vector>

#include "api_client/pipelines.h"
#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "base/secret.h"

namespace varpulis::app {

using api_client::Pipeline;

/// What listens when `varpulis server` is started without options.
inline constexpr std::string_view local_server = "http://127.0.0.1:9000";

/// `--server` and `--api-key`, behind options of a command's own.
[[nodiscard]] std::vector<Option> with_remote_options(std::vector<Option> own);
/// The same behind `--pipeline-id`, for commands whose argument names a pipeline.
[[nodiscard]] std::vector<Option> with_pipeline_options(std::vector<Option> own = {});
/// Makes the `run` of such a command. `action` gets the name or id and returns what to print.
using PipelineAction = Result<std::string> (*)(const Invocation&, const std::string& wanted, Session&);
[[nodiscard]] decltype(Command::run) on_named_pipeline(PipelineAction action);

struct Remote {
  std::unique_ptr<api_client::Client> server;
  std::string program;  // the name that `.varpulis.toml` gives to programs; empty: none
  Secret key = {};      // that the server is shown
};
/// By the options, the environment, the nearest `.varpulis.toml`, else the server of this machine if it wants no key. Errors tell all these ways.
[[nodiscard]] Result<Remote> open_remote(const Invocation& invocation, Session& session,
                                         std::string_view local = local_server);

}  // namespace varpulis::app
