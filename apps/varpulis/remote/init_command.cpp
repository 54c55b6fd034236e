#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_file.h"
#include "apps/varpulis/remote/remote_options.h"

namespace varpulis::app {
namespace {

Result<int> run(const Invocation& invocation, Session& session) {
  const RemoteFile file{.url = invocation.text("server"),
                        .key = Secret(invocation.text("api-key")),
                        .pins = invocation.text("ca-pin"),
                        .program = invocation.text("name")};
  // Whether they can be what they are meant to be. Nothing is sent.
  VARPULIS_CHECK(api_client::Client::open({.url = file.url, .key = file.key, .origin = "--api-key", .pins = file.pins},
                                          session.interrupted));
  VARPULIS_CHECK(write_remote_file(std::string(remote_file_name), file));
  session.out.write(fmt::format("Created {}\n", remote_file_name));
  return exit_fine;
}

}  // namespace

Command init_command() {
  return {.name = "init",
          .summary = "Save the server settings for commands run in this directory",
          .description =
              "Writes .varpulis.toml, which deploy, pipelines, pause, resume, undeploy, status, logs and deploy-rules "
              "read in this directory and "
              "its subdirectories. Only the owner can read the file. Do not commit it to version control if it "
              "contains an API key.",
          .examples = {{"use the local server", "varpulis init"},
                       {"use a remote server from a new directory",
                        "mkdir plant && cd plant && varpulis init --server https://plant:9000"}},
          .options = {text_option("server", "URL", "Server URL").or_default(local_server),
                      text_option("api-key", "KEY", "API key of a tenant on the server"),
                      text_option("ca-pin", "PINS",
                                  "The pin of the cluster authority, as printed by `varpulis cluster init`"),
                      text_option("name", "NAME", "Pipeline name that deploy uses in this directory").or_letter('n')},
          .failure = "the file already exists or cannot be written",
          .run = &run};
}

}  // namespace varpulis::app
