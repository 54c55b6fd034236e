#include "apps/varpulis/backup/snapshot_process.h"
#include "apps/varpulis/cli/memory_exit.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/server/trial.h"
#include "client/loadable_part.h"
#include "library/builtin_catalog.h"
#include "library/credential_reference.h"
#include "os/memory.h"
#include "os/platform.h"
#include "os/signals.h"

int main(int argc, char** argv) {
  namespace os = varpulis::os;
  using varpulis::environment_variable;
  std::vector<std::string> arguments = os::start_program(argc, argv);
  varpulis::app::exit_when_out_of_memory();
  varpulis::app::check_openssl_allocations();
  os::keep_freed_memory();
  const std::atomic<bool>& interrupted = os::install_signal_handlers();
  const bool wants_color = environment_variable("NO_COLOR").value_or("").empty() && environment_variable("TERM") != "dumb";
  varpulis::app::FileOutput out(os::standard_output(), wants_color), error(os::standard_error(), wants_color);
  varpulis::catalog::KnownSecrets secrets;
  error.hide(secrets);
  if (const auto folder = environment_variable("VARPULIS_PARTS")) varpulis::client::set_part_folder(*folder);
  const varpulis::catalog::Catalog catalog = varpulis::builtin_catalog();
  varpulis::app::Session session{.catalog = catalog,
                                 .out = out,
                                 .error = error,
                                 .input = os::standard_input(),
                                 .environment = environment_variable,
                                 .interrupted = interrupted,
                                 .catch_hangup = &os::catch_reload_requests,
                                 .catch_question = &os::catch_report_requests,
                                 .secrets = &secrets};
  // Editors look for a language server by its name.
  if (arguments[0].ends_with("varpulis-lsp") || arguments[0].ends_with("varpulis-lsp.exe")) arguments[0] = "lsp";
  else arguments.erase(arguments.begin());
  if (arguments.size() == 1 && arguments.front() == varpulis::app::trial_argument) return varpulis::app::run_trial(session);
  if (const std::optional<int> code = varpulis::app::run_snapshot_process(arguments, session)) return *code;
  return varpulis::app::run_program(arguments, session);
}
