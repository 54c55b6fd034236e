// Replaces the functions that Debian 12 has and glibc 2.34 or the libstdc++ of GCC 11 lack (ADR 0067).
// cmake/baseline.cmake makes the linker redirect their callers here.
#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <mutex>
#include <span>

#include <dlfcn.h>
#include <link.h>
#include <pthread.h>
#include <unistd.h>

namespace {

/// Has only the members that the unwinder reads. The range is that of the segment, not of the whole object.
struct Segment {
  std::uintptr_t begin = 0, size = 0, unwind_table = 0;

  [[nodiscard]] bool contains(const void* address) const {
    return reinterpret_cast<std::uintptr_t>(address) - begin < size;
  }
};

Segment find_segment(const void* address) {
  struct Search {
    const void* address;
    Segment found;
  } search{address, {}};
  const auto visit = [](dl_phdr_info* object, std::size_t /*size*/, void* data) {
    auto& [wanted, found] = *static_cast<Search*>(data);
    std::uintptr_t unwind_table = 0;
    for (const auto& header : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
      const Segment segment{.begin = object->dlpi_addr + header.p_vaddr, .size = header.p_memsz};
      if (header.p_type == PT_GNU_EH_FRAME) unwind_table = segment.begin;
      if (header.p_type == PT_LOAD && segment.contains(wanted)) found = segment;
    }
    found.unwind_table = unwind_table;
    return found.size > 0 ? 1 : 0;
  };
  ::dl_iterate_phdr(visit, &search);
  return search.found;
}

// dl_iterate_phdr() takes a lock, which stays locked in a snapshot process if another thread held it at the fork.
// These three avoid it: always with a newer glibc, and otherwise for our own frames.
constinit decltype(&::_dl_find_object) system_find_object = nullptr;
constinit Segment own_code;
constinit dl_phdr_info own_object{};  // the executable, which the loader lists first

[[gnu::constructor]] void prepare_unwinding() {
  own_code = find_segment(reinterpret_cast<void*>(&find_segment));
  const auto keep_first = [](dl_phdr_info* object, std::size_t /*size*/, void* /*data*/) {
    own_object = *object;
    return 1;
  };
  ::dl_iterate_phdr(keep_first, nullptr);
  system_find_object =
      reinterpret_cast<decltype(system_find_object)>(::dlvsym(RTLD_DEFAULT, "_dl_find_object", "GLIBC_2.35"));
  ::dlerror();  // clears the error
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming, performance-no-int-to-ptr)
extern "C" {

/// For the unwinder of libgcc.
int __wrap__dl_find_object(void* address, dl_find_object* result) {
  static_assert(!DLFO_STRUCT_HAS_EH_DBASE && !DLFO_STRUCT_HAS_EH_COUNT);
  if (system_find_object != nullptr) return system_find_object(address, result);
  const Segment segment = own_code.contains(address) ? own_code : find_segment(address);
  if (segment.size == 0) return -1;
  *result = {.dlfo_map_start = reinterpret_cast<void*>(segment.begin),
             .dlfo_map_end = reinterpret_cast<void*>(segment.begin + segment.size),
             .dlfo_eh_frame = reinterpret_cast<void*>(segment.unwind_table)};
  return 0;
}

using ObjectVisitor = int (*)(dl_phdr_info*, std::size_t, void*);
int __real_dl_iterate_phdr(ObjectVisitor visit, void* data);

/// For a libgcc that was built without _dl_find_object(). The executable may be visited twice, which a search allows.
int __wrap_dl_iterate_phdr(ObjectVisitor visit, void* data) {
  // With this size libgcc does not use its cache, which only the loader's lock guards.
  const int found = own_object.dlpi_phnum > 0 ? visit(&own_object, offsetof(dl_phdr_info, dlpi_adds), data) : 0;
  return found != 0 ? found : __real_dl_iterate_phdr(visit, data);
}

/// For Expat. Like glibc's, it reads the kernel's generator at each call, and aborts if it cannot.
void __wrap_arc4random_buf(void* buffer, std::size_t size) {
  constexpr std::size_t entropy_bytes_max = 256;
  for (std::size_t done = 0; done < size; done += entropy_bytes_max) {
    if (::getentropy(static_cast<char*>(buffer) + done, std::min(size - done, entropy_bytes_max)) != 0) std::abort();
  }
}

/// For std::random_device.
std::uint32_t __wrap_arc4random() {
  std::uint32_t value = 0;
  __wrap_arc4random_buf(&value, sizeof value);
  return value;
}

/// std::condition_variable::wait(), which has a new symbol version since GCC 12 removed its `noexcept`.
void __wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(std::condition_variable* condition,
                                                                      std::unique_lock<std::mutex>& lock) {
  ::pthread_cond_wait(condition->native_handle(), lock.mutex()->native_handle());
}
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming, performance-no-int-to-ptr)
