// The linker redirects pthread_detach() here. With that of mingw-w64 10, detaching a thread that is just ending can
// make a later thread exit without running its function.
#include <pthread.h>

#include "os/windows/sdk.h"

namespace {

DWORD WINAPI join_detached(void* thread) {
  return static_cast<DWORD>(::pthread_join(reinterpret_cast<pthread_t>(thread), nullptr));
}

}  // namespace

// If the system's pool rejects the work, only the thread's handle is leaked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): the linker requires this name
extern "C" int __wrap_pthread_detach(pthread_t thread) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the thread argument carries an integer
  ::QueueUserWorkItem(&join_detached, reinterpret_cast<void*>(thread), WT_EXECUTELONGFUNCTION);
  return 0;
}
