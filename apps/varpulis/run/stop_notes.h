#pragma once
#include "live/stop_notes.h"

namespace varpulis::app {

/// While it lives, a crash of this process leaves a note. There is one at a time.
class CrashWatch {
 public:
  explicit CrashWatch(live::CrashNote note);
  ~CrashWatch();
  CrashWatch(const CrashWatch&) = delete;
  CrashWatch& operator=(const CrashWatch&) = delete;

 private:
  live::CrashNote note_;
};

}  // namespace varpulis::app
