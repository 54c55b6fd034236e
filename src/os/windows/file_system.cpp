#include "os/file_system.h"

#include <algorithm>

#include "os/path.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

// NTFS can replace and remove open files as POSIX does. Older SDKs lack these names.
constexpr auto disposition_info_ex = static_cast<FILE_INFO_BY_HANDLE_CLASS>(21);
constexpr auto rename_info_ex = static_cast<FILE_INFO_BY_HANDLE_CLASS>(22);
constexpr DWORD posix_semantics = 0x3;  // includes "delete" or "replace if it exists"

bool is_unsupported(std::error_code error) {
  return error == std::errc::not_supported || error == std::errc::invalid_argument;
}

/// Virus scanners and indexers briefly open new files without sharing them.
std::error_code retry_while_busy(const auto& operation) {
  constexpr DWORD pause_ms_max = 512;
  for (DWORD pause_ms = 1;; pause_ms *= 2) {
    const std::error_code error = operation();
    const bool is_busy = error == std::errc::device_or_resource_busy || error == std::errc::permission_denied;
    if (!is_busy || pause_ms > pause_ms_max) return error;
    ::Sleep(pause_ms);
  }
}

std::error_code change_name(const std::string& path, FILE_INFO_BY_HANDLE_CLASS kind, void* request, std::size_t size) {
  const auto [file, error] = open_existing(path, DELETE, FILE_FLAG_OPEN_REPARSE_POINT);
  return error ? error
               : error_unless(::SetFileInformationByHandle(file.get(), kind, request, static_cast<DWORD>(size)));
}

std::error_code rename_like_posix(const std::string& from, const std::string& to) {
  const std::wstring name = native_path(to);
  const auto name_bytes = static_cast<DWORD>(name.size() * sizeof(wchar_t));
  std::vector<char> request(sizeof(FILE_RENAME_INFO) + name_bytes);
  std::memcpy(request.data(), &posix_semantics, sizeof posix_semantics);
  std::memcpy(&request[offsetof(FILE_RENAME_INFO, FileNameLength)], &name_bytes, sizeof name_bytes);
  std::memcpy(&request[offsetof(FILE_RENAME_INFO, FileName)], name.data(), name_bytes);
  return change_name(from, rename_info_ex, request.data(), request.size());
}

std::error_code move_file(const std::string& from, const std::string& to, DWORD flags = 0) {
  return error_unless(
      ::MoveFileExW(native_path(from).c_str(), native_path(to).c_str(), flags | MOVEFILE_WRITE_THROUGH));
}

/// Without POSIX semantics an open file keeps its name until it is closed, but it can be renamed. Returns the new
/// path, or none if the file is not open or cannot be renamed.
std::optional<std::string> move_aside_if_open(const std::string& path) {
  if (open_existing(path, DELETE, 0, 0).error != std::errc::device_or_resource_busy || !status(path).value.is_regular)
    return std::nullopt;
  const std::string aside = temporary_path(path + "/..") + ".old";
  return move_file(path, aside) ? std::nullopt : std::optional(aside);
}

std::error_code rename_once(const std::string& from, const std::string& to) {
  if (const std::error_code error = rename_like_posix(from, to); !is_unsupported(error)) return error;
  const std::error_code direct = move_file(from, to, MOVEFILE_REPLACE_EXISTING);
  const std::optional<std::string> aside = direct ? move_aside_if_open(to) : std::nullopt;
  if (!aside) return direct;
  const std::error_code error = move_file(from, to);
  if (error) std::ignore = move_file(*aside, to);
  else ::DeleteFileW(native_path(*aside).c_str());
  return error;
}

std::error_code remove_once(const std::string& path) {
  DWORD flags = posix_semantics;
  const std::error_code error = change_name(path, disposition_info_ex, &flags, sizeof flags);
  if (!is_unsupported(error)) return error;
  return error_unless(::DeleteFileW(native_path(move_aside_if_open(path).value_or(path)).c_str()));
}

/// Opening a named pipe would use up a connection.
bool is_named_pipe(const std::string& path) { return with_slashes(path).starts_with("//./pipe/"); }

}  // namespace

Attempt<OwnedHandle> open_existing(const std::string& path, DWORD access, DWORD flags, DWORD share) {
  const std::wstring name = native_path(path);
  OwnedHandle file = own(
      ::CreateFileW(name.c_str(), access, share, nullptr, OPEN_EXISTING, flags | FILE_FLAG_BACKUP_SEMANTICS, nullptr));
  if (!file) return {.error = last_error()};
  return {std::move(file)};
}

Attempt<FileStatus> status_of_handle(HANDLE file) {
  constexpr std::int64_t unix_epoch = 116'444'736'000'000'000, ticks_max = INT64_MAX / 100;
  if (const DWORD type = ::GetFileType(file); type == FILE_TYPE_CHAR || type == FILE_TYPE_PIPE) return {};
  BY_HANDLE_FILE_INFORMATION info{};
  if (!::GetFileInformationByHandle(file, &info)) return {.error = last_error()};
  const bool is_directory = (info.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
  FileStatus result{.is_regular = !is_directory,
                    .is_directory = is_directory,
                    .id = {info.dwVolumeSerialNumber, std::uint64_t{info.nFileIndexHigh} << 32U | info.nFileIndexLow},
                    .size = std::uint64_t{info.nFileSizeHigh} << 32U | info.nFileSizeLow,
                    .modified = std::clamp(ticks_of(info.ftLastWriteTime) - unix_epoch, -ticks_max, ticks_max) * 100};
  read_security(file, result);
  return {result};
}

Attempt<FileStatus> status(const std::string& path) {
  if (is_named_pipe(path)) return {};
  Attempt<OwnedHandle> file = open_existing(path, FILE_READ_ATTRIBUTES | READ_CONTROL);
  if (is_denied(file.error)) file = open_existing(path, FILE_READ_ATTRIBUTES);
  if (file.error) return {.error = file.error};
  return status_of_handle(file.value.get());
}

std::error_code check_permission(const std::string& path, Permission permission) {
  constexpr DWORD rights[] = {FILE_READ_DATA, FILE_WRITE_DATA, FILE_EXECUTE, FILE_READ_DATA | FILE_WRITE_DATA};
  return is_named_pipe(path) ? std::error_code() : open_existing(path, rights[static_cast<int>(permission)]).error;
}

std::error_code rename_file(const std::string& from, const std::string& to) {
  return retry_while_busy([&] { return rename_once(from, to); });
}

std::error_code remove_file(const std::string& path) {
  if (status(path).value.is_directory) return std::make_error_code(std::errc::is_a_directory);
  return retry_while_busy([&] { return remove_once(path); });
}

}  // namespace varpulis::os
