#pragma once
// Open files, pipes and the standard streams. Child processes do not inherit them, and interrupted calls are retried.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include "base/result.h"

namespace varpulis::os {

/// `auto [file, error] = File::open(path)`. With an error, which compares with std::errc, the value is `T{}`.
template <typename T>
struct [[nodiscard]] Attempt {
  T value = {};
  std::error_code error = {};
};

/// "cannot <action> <path>: <cause>", as `not_found`, `permission_denied`, `limit_exceeded` (a full disk) or `io`.
Error file_error(std::string_view action, const std::string& path, std::error_code error);
[[nodiscard]] inline bool is_missing(std::error_code error) { return error == std::errc::no_such_file_or_directory; }
[[nodiscard]] inline bool is_denied(std::error_code error) {
  using enum std::errc;
  return error == permission_denied || error == operation_not_permitted || error == read_only_file_system;
}

/// Identifies a file across renames.
struct FileId {
  std::uint64_t device = 0, number = 0;
  bool operator==(const FileId&) const = default;
};

struct FileStatus {
  bool is_regular = false, is_directory = false;
  FileId id;
  std::uint64_t size = 0;
  std::int64_t modified = 0;      // ns since 1970
  std::uint32_t permissions = 0;  // the bits of std::filesystem::perms
  std::uint32_t owner = 0, group = 0;
  bool operator==(const FileStatus&) const = default;
};

enum class Access { read, write, read_write };
enum class Create { never, if_missing, or_truncate, exclusive };
enum class Visibility { usual, owner_only };
enum class LockMode { shared, exclusive };

struct OpenOptions {
  Access access = Access::read;
  Create create = Create::never;
  Visibility visibility = Visibility::usual;  // of a new file
  bool appends = false;
  bool follows_links = true;  // false: fails if any component of the path is a symbolic link
  bool blocks = true;         // false: does not wait for the other end of a named pipe
};

/// open() with `follows_links`, write() and close() are safe in a crash handler. Calls on a closed file fail.
class File {
 public:
  /// Only the back ends interpret it.
  enum class Handle : std::intptr_t { none = -1 };

  File() = default;
  explicit File(Handle handle) : handle_(handle) {}
  File(File&& other) noexcept : handle_(std::exchange(other.handle_, Handle::none)) {}
  File& operator=(File other) noexcept {
    std::swap(handle_, other.handle_);
    return *this;
  }
  ~File() { close(); }

  static Attempt<File> open(const std::string& path, const OpenOptions& options = {});
  /// A file without a name, which disappears however the process ends.
  static Attempt<File> temporary(const std::string& directory);
  std::error_code close();
  [[nodiscard]] bool is_open() const { return handle_ != Handle::none; }
  [[nodiscard]] Handle handle() const { return handle_; }
  Attempt<FileStatus> status() const;

  /// Whether read() would return at once. False after the timeout (negative: none) or a signal.
  [[nodiscard]] bool wait_readable(int timeout_ms) const;
  /// Waits for at least one byte; 0 is the end.
  Attempt<std::size_t> read(std::span<char> into) const;
  /// Fills `into`, unless the file ends first.
  Attempt<std::size_t> read_at(std::uint64_t offset, std::span<char> into) const;
  Attempt<std::string> read_to_end() const;
  /// Both write all bytes, or fail.
  [[nodiscard]] std::error_code write(std::string_view bytes) const;
  [[nodiscard]] std::error_code write_at(std::uint64_t offset, std::string_view bytes) const;
  [[nodiscard]] std::error_code truncate(std::uint64_t size) const;
  /// Allocates disk space, and extends the file to at least `size`.
  [[nodiscard]] std::error_code reserve(std::uint64_t size) const;

  /// Makes the file durable.
  [[nodiscard]] std::error_code sync() const;
  /// The same without its timestamps.
  [[nodiscard]] std::error_code sync_data() const;
  /// Like sync(), but succeeds for pipes and devices.
  [[nodiscard]] std::error_code sync_if_supported() const;
  /// A hint that shortens the next sync.
  void start_writeback(std::uint64_t offset, std::size_t size) const;

  /// An advisory lock, held until unlock() or close(). `operation_would_block`: another handle holds it.
  std::error_code try_lock(LockMode mode) const;
  /// Waits for the exclusive lock. False: `path` no longer names this file, so open it again.
  [[nodiscard]] bool lock_as(const std::string& path) const;
  void unlock() const;

  std::error_code copy_owner(const FileStatus& from) const;
  [[nodiscard]] std::error_code copy_permissions(const FileStatus& from) const;

 private:
  Handle handle_ = Handle::none;
};

[[nodiscard]] const File& standard_input();
[[nodiscard]] const File& standard_output();
[[nodiscard]] const File& standard_error();

}  // namespace varpulis::os
