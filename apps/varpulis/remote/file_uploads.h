#pragma once
// The files of tables and lookups that `deploy` sends with a program.
#include <string>
#include <vector>

#include "api_client/pipelines.h"
#include "apps/varpulis/cli/session.h"
#include "plan/plan.h"

namespace varpulis::app {

/// What becomes of a file that the server has at the same path.
enum class ServerFiles : bool { kept, replaced };

/// Appends the files that the plan names by a relative path to `text`, and returns those paths. A file is read from the
/// working directory, or else from that of the program. One that is absent or too large is left to the server.
[[nodiscard]] Result<std::vector<std::string>> attach_files(std::string& text, const plan::Plan& plan,
                                                            const std::string& program_path, ServerFiles server_files,
                                                            Session& session);
/// Warns of each upload that the deployed pipeline does not read.
void report_unused_uploads(api_client::Client& server, const api_client::Pipeline& pipeline,
                           const std::vector<std::string>& uploads, Session& session);

}  // namespace varpulis::app
