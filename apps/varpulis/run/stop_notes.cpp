#include "apps/varpulis/run/stop_notes.h"

#include <atomic>

#include "os/signals.h"

namespace varpulis::app {
namespace {

std::atomic<const live::CrashNote*> watched = nullptr;

}  // namespace

CrashWatch::CrashWatch(live::CrashNote note) : note_(std::move(note)) {
  watched = &note_;
  os::reserve_crash_stack();
  os::set_crash_handler([](int termination) {
    // The current record is not at fault, and a run with more memory must be able to process it.
    if (termination == os::out_of_memory_termination) return;
    if (const live::CrashNote* const current = watched) current->write(termination);
  });
}

CrashWatch::~CrashWatch() {
  watched = nullptr;
  os::set_crash_handler(nullptr);
}

}  // namespace varpulis::app
