#include "apps/varpulis/cli/memory_exit.h"

#include <atomic>
#include <cstdlib>
#include <exception>
#include <new>
#include <system_error>

#include "apps/varpulis/cli/session.h"
#include "client/loadable_part.h"
#include "os/file.h"
#include "os/signals.h"

namespace varpulis::app {
namespace {

std::terminate_handler standard_terminate_handler = nullptr;

[[noreturn]] void exit_without_allocating(std::string_view message) {
  static std::atomic<bool> is_exiting = false;
  thread_local bool has_entered = false;
  if (!std::exchange(has_entered, true)) {
    if (is_exiting.exchange(true)) is_exiting.wait(true);  // the first thread reports and ends the process
    std::ignore = os::standard_error().write(message);
    os::report_crash(os::out_of_memory_termination);
  }
  std::_Exit(exit_failed);
}

[[noreturn]] void exit_out_of_memory() {
  exit_without_allocating(
      "Error: out of memory. Hint: raise the memory limit of the process (`ulimit -v`), read fewer files at once, or "
      "reduce the program's state\n");
}

/// Some libraries throw std::bad_alloc without calling the new-handler, and std::thread throws when it gets no stack.
void exit_on_uncaught_exception() {
  try {
    if (const std::exception_ptr uncaught = std::current_exception()) std::rethrow_exception(uncaught);
  } catch (const std::bad_alloc&) { exit_out_of_memory(); } catch (const std::system_error& error) {
    if (error.code() == std::errc::not_enough_memory) exit_out_of_memory();
    if (error.code() == std::errc::resource_unavailable_try_again)
      exit_without_allocating(
          "Error: out of memory or threads: cannot start a thread. Hint: raise the memory limit (`ulimit -v`) or the "
          "process limit (`ulimit -u`)\n");
  } catch (...) { standard_terminate_handler(); }
  standard_terminate_handler();
}

}  // namespace

void exit_when_out_of_memory() {
  std::ignore = os::standard_error();  // the first call allocates
  std::set_new_handler(&exit_out_of_memory);
  client::set_plugin_new_handler(&exit_out_of_memory);
  standard_terminate_handler = std::set_terminate(&exit_on_uncaught_exception);
}

}  // namespace varpulis::app
