#include "hosting/crash_watch.h"

#include "os/signals.h"

namespace varpulis::hosting {
namespace {

thread_local const std::optional<live::CrashNote>* running_note = nullptr;

}  // namespace

void watch_crashes() {
  os::set_crash_handler([](int termination) {
    if (running_note != nullptr && *running_note) (*running_note)->write(termination);
  });
}

RunningHere::RunningHere(const std::optional<live::CrashNote>& note) {
  os::reserve_crash_stack();
  running_note = &note;
}

RunningHere::~RunningHere() { running_note = nullptr; }

const std::optional<live::CrashNote>& RunningHere::current() {
  static const std::optional<live::CrashNote> none;
  return running_note != nullptr ? *running_note : none;
}

Result<void> prepare(const std::string& folder, const std::string& release, const std::function<void()>& work) {
  using Idle = live::CrashNote::Idle;
  const live::Taking nothing;
  std::optional<live::CrashNote> note;
  if (!folder.empty()) {
    const std::optional<live::StopNote> before = live::read_stop_note(folder);
    const bool is_known = before && before->first == 0 && before->program == release;
    if (is_known && before->is_alone && before->signal == os::out_of_memory_termination)
      return Error(ErrorCode::invalid_data,
                   fmt::format("the server ran out of memory twice while preparing or running this pipeline. Hint: "
                               "raise the memory limit, delete {}/ended-at and restart the server",
                               folder));
    if (is_known && before->is_alone)
      return Error(ErrorCode::invalid_data,
                   "the server crashed twice while preparing or running this pipeline, "
                   "and no specific event was the cause. Hint: deploy a modified "
                   "program, and report the crash as a bug");
    note.emplace(folder, release, nothing, is_known ? Idle::once_more : Idle::first_time);
  }
  const RunningHere watched(note);
  work();
  return {};
}

}  // namespace varpulis::hosting
