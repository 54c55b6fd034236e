#pragma once
// The file system, as the journal needs it: the only way to it below `live`, so that tests can put a disk in its place that loses power, runs
// full and fails. Errors name the path; ErrorCode::limit_exceeded: there is no room.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::journal {

/// An open file. Any thread may use it.
class File {
 public:
  virtual ~File() = default;
  /// How many bytes were read from this offset on: fewer than asked only where the file ends.
  [[nodiscard]] virtual Result<std::size_t> read(std::uint64_t offset, std::span<char> into) = 0;
  /// How many of the bytes were written: at least one, perhaps not all; see write_all().
  [[nodiscard]] virtual Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) = 0;
  /// What was written is on the disk when this returns. After an error the content is unknown, and a second call proves
  /// nothing.
  [[nodiscard]] virtual Result<void> sync() = 0;
  /// The file has at least so many bytes, and the disk the room for them; new ones are zeros.
  [[nodiscard]] virtual Result<void> reserve(std::uint64_t bytes) = 0;
  [[nodiscard]] virtual Result<std::uint64_t> size() = 0;
};

[[nodiscard]] Result<void> write_all(File& file, std::uint64_t offset, std::string_view bytes);

/// Held as long as it lives, at most as long as the process.
class Lock {
 public:
  virtual ~Lock() = default;
};

class Disk {
 public:
  virtual ~Disk() = default;
  /// A new file, or an old one emptied.
  [[nodiscard]] virtual Result<std::unique_ptr<File>> create(const std::string& path) = 0;
  /// A file that is there, to be read and written.
  [[nodiscard]] virtual Result<std::unique_ptr<File>> open(const std::string& path) = 0;
  /// Replaces what has the new name. On the disk after sync_folder(), like all that changes names.
  [[nodiscard]] virtual Result<void> rename(const std::string& from, const std::string& to) = 0;
  [[nodiscard]] virtual Result<void> remove(const std::string& path) = 0;
  /// Makes a folder with those above it, unless it is there.
  [[nodiscard]] virtual Result<void> make_folder(const std::string& folder) = 0;
  [[nodiscard]] virtual Result<void> sync_folder(const std::string& folder) = 0;
  /// Names in a folder, sorted.
  [[nodiscard]] virtual Result<std::vector<std::string>> list(const std::string& folder) = 0;
  struct Locked {
    std::unique_ptr<Lock> lock;  // null: another process has it
    std::int64_t holder = 0;     // whose process id this is; 0: unknown
  };
  /// Locks by means of a file of this path, which stays.
  [[nodiscard]] virtual Result<Locked> lock(const std::string& path) = 0;
  /// How many bytes more can be stored in the folder.
  [[nodiscard]] virtual Result<std::uint64_t> free_bytes(const std::string& folder) = 0;
};

/// The file system of this machine.
[[nodiscard]] std::unique_ptr<Disk> system_disk();
/// A file of it that is only read.
[[nodiscard]] Result<std::unique_ptr<File>> open_to_read(const std::string& path);

}  // namespace varpulis::journal
