#include "os/signals.h"

#include <csignal>
#include <cstring>

#include "os/thread.h"

namespace varpulis::os {
namespace {

constexpr std::array interrupts = {SIGINT, SIGTERM};
std::array<std::atomic<bool>, interrupts.size()> are_caught = {};
std::atomic<bool> interrupted = false, reload_requested = false, report_requested = false;
std::atomic<void (*)(int)> crash_handler = nullptr;

void on_interrupt(int /*signal*/) {
  interrupted = true;
  for (std::size_t i = 0; i < interrupts.size(); ++i) {
    if (are_caught[i]) std::signal(interrupts[i], SIG_DFL);
  }
}

void on_crash(int signal) {
  std::signal(signal, SIG_DFL);  // SA_RESETHAND does not do that for SIGILL on macOS
  report_crash(signal);
  ::raise(signal);
}

struct CrashStack {
  CrashStack() { install(0); }
  ~CrashStack() { install(SS_DISABLE); }
  void install(int flags) {
    stack_t stack{};
    stack.ss_sp = memory.data();
    stack.ss_size = memory.size();
    stack.ss_flags = flags;
    ::sigaltstack(&stack, nullptr);
  }

  std::vector<char> memory = std::vector<char>(64 * 1024);
};

}  // namespace

const std::atomic<bool>& install_signal_handlers() {
  for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);
  std::signal(SIGCHLD, SIG_DFL);  // while it is ignored, the exit status of children is lost
  // An ignored interrupt stays ignored: that is how scripts start a process that outlives their terminal.
  for (std::size_t i = 0; i < interrupts.size(); ++i) {
    are_caught[i] = std::signal(interrupts[i], on_interrupt) != SIG_IGN;
    if (!are_caught[i]) std::signal(interrupts[i], SIG_IGN);
  }
  return interrupted;
}

std::atomic<bool>& catch_reload_requests() {
  std::signal(SIGHUP, [](int) { reload_requested = true; });
  return reload_requested;
}

std::atomic<bool>& catch_report_requests() {
  std::signal(SIGUSR1, [](int) { report_requested = true; });
  return report_requested;
}

void set_crash_handler(void (*handler)(int)) {
  crash_handler = handler;
  struct sigaction action{};
  action.sa_handler = handler != nullptr ? &on_crash : SIG_DFL;
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_ONSTACK);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) ::sigaction(signal, &action, nullptr);
}

void report_crash(int termination) {
  if (const auto handler = crash_handler.load()) handler(termination);
}

void reserve_crash_stack() { thread_local CrashStack stack; }

std::string termination_name(int termination) {
  return termination == out_of_memory_termination ? "out of memory" : ::strsignal(termination);
}

std::thread start_thread_without_signals(std::function<void()> work) {
  sigset_t all, before;
  sigfillset(&all);
  // A blocked fault would end the process without the crash handler.
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL}) sigdelset(&all, fault);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const auto restore = [](const sigset_t* mask) { ::pthread_sigmask(SIG_SETMASK, mask, nullptr); };
  const std::unique_ptr<sigset_t, decltype(restore)> restored(&before);  // also if the thread cannot start
  return std::thread(std::move(work));
}

}  // namespace varpulis::os
