#pragma once
// Private to the Windows back end.
#include <atomic>
#include <vector>

#include "os/file.h"
#include "os/windows/sdk.h"

namespace varpulis::os {

/// ERROR_STOPPED_ON_SYMLINK and ERROR_DISK_QUOTA_EXCEEDED, which mingw-w64 10 lacks.
inline constexpr DWORD stopped_on_link = 681, disk_quota_exceeded = 1295;

/// Errors that POSIX also has get its code and message.
std::error_code windows_error(DWORD code);
inline std::error_code last_error() { return windows_error(::GetLastError()); }
inline std::error_code error_unless(BOOL succeeded) { return succeeded ? std::error_code() : last_error(); }

/// In units of 100 ns.
inline std::int64_t ticks_of(FILETIME time) { return std::int64_t{time.dwHighDateTime} << 32 | time.dwLowDateTime; }

/// Absolute, and with the prefix `\\?\` if it is long.
std::wstring native_path(const std::string& path);
/// Empty on some RAM disks, and for a long path under Wine.
std::string path_of_handle(HANDLE file);
/// Whether any component is a link.
bool passes_link(const std::string& path);
/// Null stands for the executable.
std::string module_path(HMODULE module);
/// With links resolved.
std::string module_directory(HMODULE module);
/// The names in a directory, without `.` and `..`.
Attempt<std::vector<std::wstring>> list_directory(const std::string& path);
/// An unused path in `directory`, where `/tmp` stands for the user's temporary directory.
std::string temporary_path(const std::string& directory);

/// Lets other processes write, rename and remove a file while we use it, as on Unix.
inline constexpr DWORD share_all = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
/// Opens a file or directory.
Attempt<OwnedHandle> open_existing(const std::string& path, DWORD access, DWORD flags = 0, DWORD share = share_all);
Attempt<FileStatus> status_of_handle(HANDLE file);

/// What a File::Handle points to.
struct OpenFile {
  HANDLE handle = nullptr;
  DWORD type = FILE_TYPE_UNKNOWN;
  bool is_console = false, appends = false;
  /// Of read() and write(), because read_at() and write_at() move the system's. None: the system's is used.
  std::optional<std::uint64_t> position = {};
};
/// That of a closed file has a null handle.
OpenFile& native(const File& file);
File adopt(HANDLE handle);

Attempt<std::size_t> read_once(HANDLE file, std::optional<std::uint64_t> offset, std::span<char> into);
bool wait_for_background_input(const OpenFile& file, int timeout_ms);
Attempt<std::size_t> read_background_input(const OpenFile& file, std::span<char> into);
std::error_code write_console(HANDLE console, std::string_view bytes);

/// For creating a private file or directory.
SECURITY_ATTRIBUTES* private_attributes();
/// Sets `owner` and `permissions` from the access control list.
void read_security(HANDLE file, FileStatus& into);

inline std::atomic<bool> stop_requested = false;

/// A job whose limits apply to `process`.
Attempt<OwnedHandle> make_job(HANDLE process, JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits);

}  // namespace varpulis::os
