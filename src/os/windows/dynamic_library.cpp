#include "os/dynamic_library.h"

#include "os/windows/native.h"

namespace varpulis::os {

std::string DynamicLibrary::file_name(const std::string& stem) { return stem + ".dll"; }

// Searches neither the current directory nor PATH, where someone else could have put a library.
Result<DynamicLibrary> DynamicLibrary::load(const std::string& path) {
  const bool is_name = path.find_first_of("/\\") == std::string::npos;
  const std::wstring name = is_name ? to_utf16(path) : native_path(path);
  const DWORD search = LOAD_LIBRARY_SEARCH_DEFAULT_DIRS | (is_name ? 0 : LOAD_LIBRARY_SEARCH_DLL_LOAD_DIR);
  if (HMODULE loaded = ::LoadLibraryExW(name.c_str(), nullptr, search)) return DynamicLibrary{loaded};
  return Error(ErrorCode::unavailable, last_error().message());
}

void* DynamicLibrary::find(const char* symbol) const {
  HMODULE module = handle != nullptr ? static_cast<HMODULE>(handle) : ::GetModuleHandleW(nullptr);
  return reinterpret_cast<void*>(::GetProcAddress(module, symbol));
}

}  // namespace varpulis::os
