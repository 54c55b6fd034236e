#include "apps/c_api/last_error.h"

#include <map>
#include <string>
#include <thread>

#include "apps/library/credential_reference.h"
#include "base/mutex.h"

namespace varpulis::c_api {
namespace {

/// Not thread-local strings, because mingw-w64 frees thread-local objects before it runs their destructors.
struct ErrorTexts {
  Mutex mutex;
  std::map<std::thread::id, std::string> by_thread VARPULIS_GUARDED_BY(mutex);
};

/// Never destroyed, because the host's threads can outlive static objects.
ErrorTexts& error_texts() {
  static auto* const texts = new ErrorTexts;
  return *texts;
}

struct ErrorTextRemover {
  ~ErrorTextRemover() {
    ErrorTexts& texts = error_texts();
    const MutexLock lock(texts.mutex);
    texts.by_thread.erase(std::this_thread::get_id());
  }
};

thread_local const char* own_error_text = "";

}  // namespace

void set_last_error(std::string_view message) noexcept {
  try {
    std::string masked = mask_process_secrets(message);
    ErrorTexts& texts = error_texts();
    static thread_local const ErrorTextRemover remover;
    const MutexLock lock(texts.mutex);
    std::string& stored = texts.by_thread[std::this_thread::get_id()];
    stored = std::move(masked);
    own_error_text = stored.c_str();
  } catch (...) { own_error_text = ""; }
}

const char* last_error() noexcept { return own_error_text; }

}  // namespace varpulis::c_api
