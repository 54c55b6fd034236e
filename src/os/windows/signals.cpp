#include "os/signals.h"

#include <csignal>

#include <fmt/format.h>

#include "os/thread.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

std::atomic<bool> reload_requested = false, report_requested = false;
std::atomic<void (*)(int)> crash_handler = nullptr;

/// Runs on a thread of its own. FALSE ends the process.
BOOL WINAPI on_console_event(DWORD event) {
  if (event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT) return !stop_requested.exchange(true);
  if (event == CTRL_LOGOFF_EVENT) return TRUE;  // only services receive it, for any user
  stop_requested = true;
  ::Sleep(INFINITE);  // returning would end the process before its grace period does
  return TRUE;
}

// Crash notes store the C signal number, which has a name on every system.
LONG WINAPI on_unhandled_exception(EXCEPTION_POINTERS* exception) {
  switch (exception->ExceptionRecord->ExceptionCode) {
    case EXCEPTION_ACCESS_VIOLATION:
    case EXCEPTION_IN_PAGE_ERROR:
    case EXCEPTION_STACK_OVERFLOW: report_crash(SIGSEGV); break;
    case EXCEPTION_INT_DIVIDE_BY_ZERO:
    case EXCEPTION_INT_OVERFLOW: report_crash(SIGFPE); break;
    case EXCEPTION_ILLEGAL_INSTRUCTION: report_crash(SIGILL); break;
    default: report_crash(SIGABRT_COMPAT);
  }
  return EXCEPTION_EXECUTE_HANDLER;
}

/// abort() would exit with 3, which means that findings were reported.
void on_abort(int /*signal*/) {
  constexpr UINT fail_fast = 0xC0000409;
  report_crash(SIGABRT_COMPAT);
  ::TerminateProcess(::GetCurrentProcess(), fail_fast);
}

}  // namespace

const std::atomic<bool>& install_signal_handlers() {
  ::SetConsoleCtrlHandler(&on_console_event, TRUE);
  std::signal(SIGABRT, &on_abort);
  return stop_requested;
}

std::atomic<bool>& catch_reload_requests() { return reload_requested; }
std::atomic<bool>& catch_report_requests() { return report_requested; }

void set_crash_handler(void (*handler)(int)) {
  static const auto original = ::SetUnhandledExceptionFilter(nullptr);
  crash_handler = handler;
  ::SetUnhandledExceptionFilter(handler != nullptr ? &on_unhandled_exception : original);
  std::signal(SIGABRT, &on_abort);
}

void report_crash(int termination) {
  if (const auto handler = crash_handler.exchange(nullptr)) handler(termination);
}

void reserve_crash_stack() {
  ULONG bytes = 64 * 1024;
  ::SetThreadStackGuarantee(&bytes);
}

std::string termination_name(int termination) {
  switch (termination) {
    case SIGSEGV: return "Segmentation fault";
    case SIGFPE: return "Arithmetic exception";
    case SIGILL: return "Illegal instruction";
    case SIGABRT_COMPAT: return "Aborted";
    case out_of_memory_termination: return "out of memory";
    default: return fmt::format("Status {:#x}", static_cast<unsigned>(termination));
  }
}

std::thread start_thread_without_signals(std::function<void()> work) { return std::thread(std::move(work)); }

}  // namespace varpulis::os
