#pragma once
// Which program it was when the process crashes.
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "live/stop_notes.h"

namespace varpulis::hosting {

/// From now on a crash of the process leaves the note of the program that the crashing thread runs.
void watch_crashes();

/// While it lives, this thread runs a program.
class RunningHere {
 public:
  /// `note` may change, and outlives it. None in it: the program keeps no state.
  explicit RunningHere(const std::optional<live::CrashNote>& note);
  ~RunningHere();
  RunningHere(const RunningHere&) = delete;
  RunningHere& operator=(const RunningHere&) = delete;

  /// The note of the calling thread, for threads that work on its behalf.
  [[nodiscard]] static const std::optional<live::CrashNote>& current();
};

/// Does what comes before a program runs, such as compiling it. Errors: that has crashed the process twice; it is not done again by the same release.
/// `folder`: of the program; empty: nothing is noted.
[[nodiscard]] Result<void> prepare(const std::string& folder, const std::string& release, const std::function<void()>& work);

}  // namespace varpulis::hosting
