#include "apps/varpulis/cli/service_command.h"

#include <filesystem>

#include "apps/varpulis/cli/session.h"
#include "os/path.h"
#include "os/service.h"

namespace varpulis::app {
namespace {

Result<int> run_windows_service(const Invocation& invocation, Session& session) {
  const std::string directory = invocation.text("directory"), log = invocation.text("log");
  return os::run_as_service(os::has_root(log) ? log : directory + "/" + log, [&] {
    std::error_code error;
    std::filesystem::current_path(directory, error);
    const int code =
        error ? fail(session, os::file_error("enter", directory, error)) : run_program(invocation.positionals, session);
    session.out.flush();
    session.error.flush();
    return code;
  });
}

}  // namespace

Command service_command() {
  Option directory = directory_option("directory", "Working directory of the service");
  directory.required = true;
  return {.name = "service",
          .summary = "Run another command as a Windows service",
          .description =
              "Register this command line with `sc.exe create`; only the service manager can start it. "
              "Stopping the service acts like Ctrl-C, and `sc.exe control NAME paramchange` requests a reload.",
          .examples = {{"the command line of a server",
                        "varpulis service --directory C:/Varpulis -- server --state-dir state"}},
          .positionals = {{.name = "COMMAND",
                           .kind = ValueKind::text,
                           .summary = "The command and its arguments, after --",
                           .required = true,
                           .repeated = true}},
          .options = {std::move(directory),
                      file_option("log", "Append the command's output to this file").or_default("varpulis.log")},
          .failure = "the service manager did not start it, or the command failed",
          .run = &run_windows_service};
}

}  // namespace varpulis::app
