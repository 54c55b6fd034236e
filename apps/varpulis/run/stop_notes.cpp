#include "apps/varpulis/run/stop_notes.h"

#include <atomic>
#include <csignal>

namespace varpulis::app {
namespace {

constexpr int crash_signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
std::atomic<const live::CrashNote*> watched = nullptr;

void on_crash(int signal) {
  if (const live::CrashNote* const note = watched) note->write(signal);
  // It does now what it always does: the process ends by it.
  ::raise(signal);
}

}  // namespace

CrashWatch::CrashWatch(live::CrashNote note) : note_(std::move(note)) {
  watched = &note_;
  // A stack that has run over leaves no room for the handler.
  static char stack[64 * 1024];
  const stack_t other{.ss_sp = stack, .ss_flags = 0, .ss_size = sizeof stack};
  ::sigaltstack(&other, nullptr);
  struct sigaction action{};
  action.sa_handler = &on_crash;
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_ONSTACK);
  for (const int signal : crash_signals) ::sigaction(signal, &action, nullptr);
}

CrashWatch::~CrashWatch() {
  watched = nullptr;
  for (const int signal : crash_signals) std::signal(signal, SIG_DFL);
}

}  // namespace varpulis::app
