#include "os/dynamic_library.h"

#include <dlfcn.h>

namespace varpulis::os {

std::string DynamicLibrary::file_name(const std::string& stem) { return stem + ".so"; }

Result<DynamicLibrary> DynamicLibrary::load(const std::string& path) {
#ifdef __APPLE__
  // For a bare name, macOS also searches the current directory, which may hold untrusted files.
  if (path.find('/') == std::string::npos) return Error(ErrorCode::unavailable, path + " has no directory");
#endif
  if (void* const loaded = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL)) return DynamicLibrary{loaded};
  return Error(ErrorCode::unavailable, ::dlerror());
}

void* DynamicLibrary::find(const char* symbol) const { return ::dlsym(handle ? handle : RTLD_DEFAULT, symbol); }

}  // namespace varpulis::os
