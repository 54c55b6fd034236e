#pragma once
// The Windows headers, in the order that they require, and what the plugins' part of this back end shares.
#include <memory>
#include <string>
#include <string_view>

// clang-format off
#include <winsock2.h>
#include <ws2tcpip.h>
#include <windows.h>
#include <aclapi.h>
#include <iphlpapi.h>
#include <psapi.h>
#include <sddl.h>
#include <shellapi.h>
#include <tlhelp32.h>
#include <wincrypt.h>
// clang-format on

namespace varpulis::os {

template <auto Release>
struct Releaser {
  void operator()(void* resource) const { Release(resource); }
};
inline void close_handle(void* handle) { ::CloseHandle(handle); }
inline void free_local(void* memory) { ::LocalFree(memory); }
using OwnedHandle = std::unique_ptr<void, Releaser<&close_handle>>;
using LocalMemory = std::unique_ptr<void, Releaser<&free_local>>;

/// Null for both of the system's failure values.
inline OwnedHandle own(HANDLE handle) { return OwnedHandle(handle == INVALID_HANDLE_VALUE ? nullptr : handle); }

inline std::wstring to_utf16(std::string_view text) {
  std::wstring wide(text.size(), L'\0');
  const int size = static_cast<int>(text.size());
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is the next argument
  wide.resize(static_cast<std::size_t>(::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, wide.data(), size)));
  return wide;
}

inline std::string to_utf8(std::wstring_view wide) {
  std::string text(3 * wide.size(), '\0');
  const int size = static_cast<int>(wide.size());
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is the next argument
  const int count = ::WideCharToMultiByte(CP_UTF8, 0, wide.data(), size, text.data(), 3 * size, nullptr, nullptr);
  text.resize(static_cast<std::size_t>(count));
  return text;
}

/// `query(buffer, size)` returns the length, or at least `size` if the buffer is too small. Empty: it failed.
std::wstring query_text(const auto& query) {
  for (std::wstring text(MAX_PATH, L'\0');; text.resize(2 * text.size())) {
    const DWORD length = query(text.data(), static_cast<DWORD>(text.size()));
    if (length < text.size()) return text.substr(0, length);
  }
}

/// Precedes the first use of a socket.
void start_sockets();

}  // namespace varpulis::os
