#include "hosting/crash_watch.h"

#include <csignal>
#include <memory>

namespace varpulis::hosting {
namespace {

constexpr int crash_signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
constexpr std::size_t stack_bytes = std::size_t{64} * 1024;

thread_local const std::optional<live::CrashNote>* running = nullptr;

void on_crash(int signal) {
  const std::optional<live::CrashNote>* const note = running;
  if (note != nullptr && *note) (*note)->write(signal);
  // It does now what it always does: the process ends by it.
  ::raise(signal);
}

/// A stack that has run over leaves no room for the handler.
class OtherStack {
 public:
  OtherStack() : memory_(std::make_unique<char[]>(stack_bytes)) { use({.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = stack_bytes}); }
  ~OtherStack() { use({.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0}); }
  OtherStack(const OtherStack&) = delete;
  OtherStack& operator=(const OtherStack&) = delete;

 private:
  static void use(const stack_t& stack) { ::sigaltstack(&stack, nullptr); }
  std::unique_ptr<char[]> memory_;
};

}  // namespace

void watch_crashes() {
  struct sigaction action{};
  action.sa_handler = &on_crash;
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_ONSTACK);
  for (const int signal : crash_signals) ::sigaction(signal, &action, nullptr);
}

RunningHere::RunningHere(const std::optional<live::CrashNote>& note) {
  thread_local const OtherStack stack;
  static_cast<void>(stack);
  running = &note;
}

RunningHere::~RunningHere() { running = nullptr; }

Result<void> prepare(const std::string& folder, const std::string& release, const std::function<void()>& work) {
  using Idle = live::CrashNote::Idle;
  const live::Taking nothing;
  std::optional<live::CrashNote> note;
  if (!folder.empty()) {
    const std::optional<live::StopNote> before = live::read_stop_note(folder);
    const bool is_known = before && before->first == 0 && before->program == release;
    if (is_known && before->is_alone) return Error(ErrorCode::invalid_data, "the server crashed twice while it ran or prepared it, and not at an event: deploy a changed version of it");
    note.emplace(folder, release, nothing, is_known ? Idle::once_more : Idle::first_time);
  }
  const RunningHere watched(note);
  work();
  return {};
}

}  // namespace varpulis::hosting
