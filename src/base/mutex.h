#pragma once
// A mutex that says what it guards, in a form that clang checks (-Wthread-safety).
#include <mutex>

#ifdef __clang__
#define VARPULIS_THREAD_SAFETY(what) __attribute__((what))
#else
#define VARPULIS_THREAD_SAFETY(what)
#endif

/// Behind a field: it is read and written only while this mutex is held.
#define VARPULIS_GUARDED_BY(mutex) VARPULIS_THREAD_SAFETY(guarded_by(mutex))
/// Behind a function, or a lambda such as the condition of a wait: its caller holds these mutexes.
#define VARPULIS_REQUIRES(...) VARPULIS_THREAD_SAFETY(requires_capability(__VA_ARGS__))

namespace varpulis {

class VARPULIS_THREAD_SAFETY(capability("mutex")) Mutex {
 public:
  /// For a lambda that is called through a std::function, where clang cannot see that the caller holds the mutex.
  void assume_held() const VARPULIS_THREAD_SAFETY(assert_capability(this)) {}

 private:
  friend class MutexLock;
  std::mutex mutex_;
};

/// Holds a mutex until the end of its scope. A std::condition_variable waits with it.
class VARPULIS_THREAD_SAFETY(scoped_lockable) MutexLock : public std::unique_lock<std::mutex> {
 public:
  explicit MutexLock(Mutex& mutex) VARPULIS_THREAD_SAFETY(acquire_capability(mutex)) : unique_lock(mutex.mutex_) {}
  ~MutexLock() VARPULIS_THREAD_SAFETY(release_capability()) {}  // NOLINT(modernize-use-equals-default)
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  void unlock() VARPULIS_THREAD_SAFETY(release_capability()) { unique_lock::unlock(); }
  void lock() VARPULIS_THREAD_SAFETY(acquire_capability()) { unique_lock::lock(); }
};

}  // namespace varpulis
