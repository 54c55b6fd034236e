#include <random>

#include <dirent.h>
#include <fmt/format.h>

#include "os/file_system.h"
#include "os/path.h"
#include "os/platform.h"
#include "os/temporary_folder.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

struct DirectoryStream {
  std::vector<std::wstring> names;
  std::size_t next = 0;
  _wdirent entry = {};
};

}  // namespace

Attempt<std::vector<std::wstring>> list_directory(const std::string& path) {
  WIN32_FIND_DATAW entry{};
  const std::wstring pattern = native_path(path + (path.ends_with('/') || path.ends_with('\\') ? "*" : "/*"));
  if (const auto [directory, error] = status(path); !directory.is_directory)
    return {.error = error ? error : windows_error(ERROR_DIRECTORY)};
  HANDLE search = ::FindFirstFileW(pattern.c_str(), &entry);
  std::vector<std::wstring> names;
  for (BOOL found = search != INVALID_HANDLE_VALUE; found; found = ::FindNextFileW(search, &entry)) {
    if (const std::wstring_view name = entry.cFileName; name != L"." && name != L"..") names.emplace_back(name);
  }
  const DWORD code = ::GetLastError();
  if (search != INVALID_HANDLE_VALUE) ::FindClose(search);
  if (code != ERROR_NO_MORE_FILES && code != ERROR_FILE_NOT_FOUND) return {.error = windows_error(code)};
  return {std::move(names)};
}

// std::filesystem lists directories with these three functions, whose MinGW versions mishandle long paths.
extern "C" _WDIR* _wopendir(const wchar_t* path) {
  auto [names, error] = list_directory(to_utf8(path));
  // NOLINTNEXTLINE(bugprone-unhandled-exception-at-new): running out of memory ends the process
  if (!error) return reinterpret_cast<_WDIR*>(new DirectoryStream{std::move(names)});
  const std::error_condition condition = error.default_error_condition();
  errno = condition.category() == std::generic_category() ? condition.value() : EIO;
  return nullptr;
}

extern "C" _wdirent* _wreaddir(_WDIR* directory) {
  auto& [names, next, entry] = *reinterpret_cast<DirectoryStream*>(directory);
  if (next == names.size()) return nullptr;
  entry = {};
  // NTFS allows unpaired surrogates, for which path::string() would throw.
  const std::wstring name = to_utf16(to_utf8(names[next++]));
  entry.d_namlen = static_cast<unsigned short>(name.copy(entry.d_name, std::size(entry.d_name) - 1));
  return &entry;
}

extern "C" int _wclosedir(_WDIR* directory) {
  delete reinterpret_cast<DirectoryStream*>(directory);
  return 0;
}

std::error_code make_directory(const std::string& path) {
  const std::error_code error = error_unless(::CreateDirectoryW(native_path(path).c_str(), nullptr));
  return is_denied(error) && exists(path) ? windows_error(ERROR_ALREADY_EXISTS) : error;  // the root of a drive
}

std::error_code remove_empty_directory(const std::string& path) {
  return error_unless(::RemoveDirectoryW(native_path(path).c_str()));
}

std::error_code remove_tree(const std::string& path) {
  const std::wstring name = native_path(path);
  const DWORD attributes = ::GetFileAttributesW(name.c_str());
  if (attributes == INVALID_FILE_ATTRIBUTES) {
    const std::error_code error = last_error();
    return is_missing(error) ? std::error_code() : error;
  }
  if ((attributes & FILE_ATTRIBUTE_READONLY) != 0) ::SetFileAttributesW(name.c_str(), FILE_ATTRIBUTE_NORMAL);
  if ((attributes & FILE_ATTRIBUTE_DIRECTORY) == 0) return remove_file(path);
  if (is_link(path)) return remove_empty_directory(path);
  auto [entries, error] = list_directory(path);
  for (const std::wstring& entry : entries) {
    if (const std::error_code failure = remove_tree(path + "/" + to_utf8(entry))) error = failure;
  }
  return error ? error : remove_empty_directory(path);
}

Attempt<File> open_directory(const std::string& path) {
  Attempt<OwnedHandle> opened = open_existing(path, FILE_READ_ATTRIBUTES | FILE_APPEND_DATA);  // as sync() requires
  if (opened.error) opened = open_existing(path, FILE_READ_ATTRIBUTES);
  auto& [directory, error] = opened;
  if (error) return {.error = error};
  if (!status_of_handle(directory.get()).value.is_directory) return {.error = windows_error(ERROR_DIRECTORY)};
  return {adopt(directory.release())};
}

// Windows resolves `..` without looking at the disk.
std::error_code sync_parent_directory(const std::string& path) { return sync_directory(path + "/.."); }

std::string temporary_path(const std::string& directory) {
  std::random_device random;
  const std::string parent = directory == "/tmp" ? environment_value("TMPDIR").value_or(directory) : directory;
  return fmt::format("{}/.varpulis-{:08x}{:08x}", with_slashes(parent), random(), random());
}

Result<TemporaryFolder> TemporaryFolder::make(const std::string& parent) {
  std::string path = temporary_path(parent);
  const std::error_code error = error_unless(::CreateDirectoryW(native_path(path).c_str(), private_attributes()));
  if (error) return Error(ErrorCode::io, file_error("create the temporary directory", path, error).message());
  return TemporaryFolder(std::move(path));
}

TemporaryFolder::~TemporaryFolder() {
  if (!path_.empty()) std::ignore = remove_tree(path_);
}

}  // namespace varpulis::os
