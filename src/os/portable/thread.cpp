#include "os/thread.h"

#include <dlfcn.h>
#include <pthread.h>

// The limits on nesting assume the 8 MB stacks of Linux, but macOS gives a thread 512 KB, and neither std::thread nor
// a linker option changes that. The linker binds the calls of our own executable or library to this definition.
extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*run)(void*),
                              void* argument) {
  static const auto create = reinterpret_cast<decltype(&pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"));
  if (attributes != nullptr) return create(thread, attributes, run, argument);
  pthread_attr_t large;
  ::pthread_attr_init(&large);
  ::pthread_attr_setstacksize(&large, std::size_t{8} << 20U);
  const int error = create(thread, &large, run, argument);
  ::pthread_attr_destroy(&large);
  return error;
}

namespace varpulis::os {

bool pin_thread(std::thread& /*thread*/, std::span<const std::int64_t> /*cores*/) { return false; }
void lower_thread_priority() {}

ThreadId thread_id() {
  static std::atomic<std::int64_t> count = 0;
  thread_local const ThreadId own{++count};
  return own;
}

std::optional<std::uint64_t> page_faults(ThreadId /*thread*/) { return std::nullopt; }

}  // namespace varpulis::os
