#include <fmt/format.h>

#include "base/display_width.h"
#include "os/file_system.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

struct ErrorMapping {
  DWORD code;
  std::errc condition;
};

constexpr ErrorMapping posix_errors[] = {{ERROR_FILE_NOT_FOUND, std::errc::no_such_file_or_directory},
                                         {ERROR_PATH_NOT_FOUND, std::errc::no_such_file_or_directory},
                                         {ERROR_INVALID_DRIVE, std::errc::no_such_file_or_directory},
                                         {ERROR_DELETE_PENDING, std::errc::no_such_file_or_directory},
                                         {ERROR_ACCESS_DENIED, std::errc::permission_denied},
                                         {ERROR_WRITE_PROTECT, std::errc::read_only_file_system},
                                         {ERROR_FILE_EXISTS, std::errc::file_exists},
                                         {ERROR_ALREADY_EXISTS, std::errc::file_exists},
                                         {ERROR_DIRECTORY, std::errc::not_a_directory},
                                         {ERROR_DIR_NOT_EMPTY, std::errc::directory_not_empty},
                                         {ERROR_DISK_FULL, std::errc::no_space_on_device},
                                         {ERROR_HANDLE_DISK_FULL, std::errc::no_space_on_device},
                                         {disk_quota_exceeded, std::errc::no_space_on_device},
                                         {ERROR_BROKEN_PIPE, std::errc::broken_pipe},
                                         {ERROR_NO_DATA, std::errc::broken_pipe},
                                         {ERROR_PIPE_NOT_CONNECTED, std::errc::broken_pipe},
                                         {ERROR_INVALID_HANDLE, std::errc::bad_file_descriptor},
                                         {ERROR_INVALID_PARAMETER, std::errc::invalid_argument}};

/// These keep the system's message, because the C library has none or a vaguer one.
constexpr ErrorMapping equivalent_errors[] = {{ERROR_INVALID_NAME, std::errc::no_such_file_or_directory},
                                              {ERROR_BAD_PATHNAME, std::errc::no_such_file_or_directory},
                                              {ERROR_SHARING_VIOLATION, std::errc::device_or_resource_busy},
                                              {ERROR_LOCK_VIOLATION, std::errc::operation_would_block},
                                              {ERROR_NOT_SUPPORTED, std::errc::not_supported},
                                              {ERROR_INVALID_FUNCTION, std::errc::not_supported},
                                              {ERROR_CALL_NOT_IMPLEMENTED, std::errc::not_supported},
                                              {stopped_on_link, std::errc::too_many_symbolic_link_levels},
                                              {WSAEACCES, std::errc::permission_denied},
                                              {WSAEADDRINUSE, std::errc::address_in_use},
                                              {WSAEADDRNOTAVAIL, std::errc::address_not_available},
                                              {WSAEAFNOSUPPORT, std::errc::address_family_not_supported}};

class WindowsCategory final : public std::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "windows"; }

  [[nodiscard]] std::string message(int code) const override {
    wchar_t wide[512];
    const DWORD length = ::FormatMessageW(FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS, nullptr,
                                          static_cast<DWORD>(code), 0, wide, ARRAYSIZE(wide), nullptr);
    const std::string text = to_utf8({wide, length});
    return text.empty() ? fmt::format("Windows error {}", code) : text.substr(0, text.find_last_not_of(". \r\n") + 1);
  }

  [[nodiscard]] std::error_condition default_error_condition(int code) const noexcept override {
    const auto* const found = std::ranges::find(equivalent_errors, static_cast<DWORD>(code), &ErrorMapping::code);
    return found == std::end(equivalent_errors) ? std::error_condition(code, *this) : found->condition;
  }
};

}  // namespace

std::error_code windows_error(DWORD code) {
  static const WindowsCategory category;
  if (code == ERROR_SUCCESS) return {};
  const auto* const found = std::ranges::find(posix_errors, code, &ErrorMapping::code);
  if (found != std::end(posix_errors)) return std::make_error_code(found->condition);
  return {static_cast<int>(code), category};
}

Error file_error(std::string_view action, const std::string& path, std::error_code error) {
  ErrorCode code = ErrorCode::io;
  if (is_missing(error)) code = ErrorCode::not_found;
  if (error == std::errc::permission_denied) code = ErrorCode::permission_denied;
  if (error == std::errc::no_space_on_device) code = ErrorCode::limit_exceeded;
  return {code, fmt::format("cannot {} {}: {}", action, one_line(path), error.message())};
}

bool mentions_full_disk(std::string_view text) {
  return text.find(windows_error(ERROR_DISK_FULL).message()) != std::string_view::npos;
}

}  // namespace varpulis::os
