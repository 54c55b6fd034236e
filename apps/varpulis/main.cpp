#include <array>
#include <csignal>
#include <cstdlib>

#include <unistd.h>

#include "apps/varpulis/backup/snapshot_process.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/server/trial.h"
#include "client/loadable_part.h"
#include "library/allocator.h"
#include "library/builtin_catalog.h"

namespace {

std::atomic<bool> interrupted = false;
std::atomic<bool> hung_up = false;
std::atomic<bool> questioned = false;

// The first Ctrl-C ends the work in an orderly way, the second one the program. The two may be different signals.
constexpr std::array<int, 2> interrupts = {SIGINT, SIGTERM};
std::array<std::atomic<bool>, 2> are_caught = {false, false};

void on_interrupt(int /*signal*/) {
  interrupted = true;
  for (std::size_t i = 0; i < interrupts.size(); ++i) {
    if (are_caught[i]) std::signal(interrupts[i], SIG_DFL);
  }
}

std::atomic<bool>& catch_hangup() {
  std::signal(SIGHUP, [](int) { hung_up = true; });
  return hung_up;
}

std::atomic<bool>& catch_question() {
  std::signal(SIGUSR1, [](int) { questioned = true; });
  return questioned;
}

/// A signal that was ignored when the program began stays ignored: so scripts start what is to outlive their terminal.
void catch_interrupts() {
  for (std::size_t i = 0; i < interrupts.size(); ++i) {
    are_caught[i] = std::signal(interrupts[i], on_interrupt) != SIG_IGN;
    if (!are_caught[i]) std::signal(interrupts[i], SIG_IGN);
  }
}

std::optional<std::string> environment_variable(std::string_view name) {
  const char* value = std::getenv(std::string(name).c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

}  // namespace

int main(int argc, char** argv) {
  varpulis::keep_freed_memory();
  // What cannot be written is told where it is written.
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
  catch_interrupts();
  const bool wants_color = environment_variable("NO_COLOR").value_or("").empty() && environment_variable("TERM") != "dumb";
  const bool out_is_terminal = ::isatty(STDOUT_FILENO) == 1, error_is_terminal = ::isatty(STDERR_FILENO) == 1;
  varpulis::app::DescriptorOutput out(STDOUT_FILENO, out_is_terminal, out_is_terminal && wants_color);
  varpulis::app::DescriptorOutput error(STDERR_FILENO, error_is_terminal, error_is_terminal && wants_color);
  varpulis::catalog::KnownSecrets secrets;
  error.hide(secrets);
  if (const auto folder = environment_variable("VARPULIS_PARTS")) varpulis::client::set_part_folder(*folder);
  const varpulis::catalog::Catalog catalog = varpulis::builtin_catalog();
  varpulis::app::Session session{.catalog = catalog,
                                 .out = out,
                                 .error = error,
                                 .input_descriptor = STDIN_FILENO,
                                 .environment = environment_variable,
                                 .interrupted = interrupted,
                                 .catch_hangup = &catch_hangup,
                                 .catch_question = &catch_question,
                                 .secrets = &secrets};
  std::vector<std::string> arguments(argv + 1, argv + argc);
  // Editors look for a language server by its name.
  if (std::string_view(argv[0]).ends_with("varpulis-lsp")) arguments.insert(arguments.begin(), "lsp");
  if (arguments.size() == 1 && arguments.front() == varpulis::app::trial_argument) return varpulis::app::run_trial(session);
  if (const std::optional<int> code = varpulis::app::run_snapshot_process(arguments, session)) return *code;
  return varpulis::app::run_program(arguments, session);
}
