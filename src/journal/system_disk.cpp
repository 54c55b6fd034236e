#include <charconv>
#include <filesystem>
#include <thread>

#include "journal/disk.h"
#include "os/disk_space.h"
#include "os/file_system.h"
#include "os/process.h"

namespace varpulis::journal {
namespace {

Result<void> disk_result(std::string_view what, const std::string& path, std::error_code error) {
  if (!error) return {};
  Error failure = os::file_error(what, path, error);
  if (error == std::errc::file_too_large) return Error(ErrorCode::limit_exceeded, failure.message());
  if (os::is_denied(error)) return Error(ErrorCode::permission_denied, failure.message());
  return failure;
}

template <typename T>
Result<T> disk_result(std::string_view what, const std::string& path, os::Attempt<T> attempt) {
  VARPULIS_CHECK(disk_result(what, path, attempt.error));
  return std::move(attempt.value);
}

/// A process that was killed can be gone a moment before the system has closed its files and so given back its locks:
/// another process may be looking at them. A lock that another process holds without being seen, on another machine or
/// in another container, is not waited for longer than five seconds.
constexpr int lock_attempts_max = 500, lock_pause_ms = 10;

class SystemFile final : public File {
 public:
  SystemFile(os::File file, std::string path) : file_(std::move(file)), path_(std::move(path)) {}

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
    return disk_result("read", path_, file_.read_at(offset, into));
  }
  Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) override {
    VARPULIS_CHECK(disk_result("write", path_, file_.write_at(offset, bytes)));
    if (bytes.size() >= early_bytes_min) file_.start_writeback(offset, bytes.size());
    return bytes.size();
  }
  Result<void> sync() override { return disk_result("sync", path_, file_.sync_data()); }
  Result<void> reserve(std::uint64_t bytes) override {
    return disk_result("allocate space for", path_, file_.reserve(bytes));
  }
  Result<std::uint64_t> size() override {
    VARPULIS_TRY(const os::FileStatus status, disk_result("read", path_, file_.status()));
    return status.size;
  }

 private:
  /// Of one write, from which on the disk gets it while the next one is copied, and not only with the sync behind all.
  static constexpr std::size_t early_bytes_min = 128 << 10;

  os::File file_;
  std::string path_;
};

Result<std::unique_ptr<File>> open_system_file(std::string_view what, const std::string& path, os::OpenOptions how) {
  VARPULIS_TRY(os::File file, disk_result(what, path, os::File::open(path, how)));
  return std::unique_ptr<File>(std::make_unique<SystemFile>(std::move(file), path));
}

struct SystemLock final : Lock {
  explicit SystemLock(os::File locked) : file(std::move(locked)) {}
  os::File file;
};

class SystemDisk final : public Disk {
 public:
  Result<std::unique_ptr<File>> create(const std::string& path) override {
    return open_system_file("create", path, {os::Access::read_write, os::Create::or_truncate});
  }
  Result<std::unique_ptr<File>> open(const std::string& path) override {
    return open_system_file("open", path, {os::Access::read_write});
  }
  Result<void> rename(const std::string& from, const std::string& to) override {
    return disk_result("rename", from, os::rename_file(from, to));
  }
  Result<void> remove(const std::string& path) override { return disk_result("remove", path, os::remove_file(path)); }
  Result<void> make_folder(const std::string& folder) override {
    std::error_code error = os::make_directory(folder);
    if (error == std::errc::file_exists) return {};
    const std::string above = std::filesystem::path(folder).parent_path().string();
    if (os::is_missing(error) && !above.empty() && above != folder) {
      VARPULIS_CHECK(make_folder(above));
      error = os::make_directory(folder);
    }
    if (error != std::errc::file_exists) VARPULIS_CHECK(disk_result("create", folder, error));
    return sync_folder(folder + "/..");
  }
  Result<void> sync_folder(const std::string& folder) override {
    VARPULIS_TRY(const os::File directory, disk_result("open", folder, os::open_directory(folder)));
    const std::error_code error = directory.sync();
    // Some file systems of networks have no such call; they write names at once.
    if (error == std::errc::invalid_argument || error == std::errc::not_supported) return {};
    return disk_result("sync", folder, error);
  }
  Result<std::vector<std::string>> list(const std::string& folder) override {
    std::vector<std::string> names;
    std::error_code error;
    std::filesystem::directory_iterator at(folder, error);
    for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) names.push_back(at->path().filename().string());
    VARPULIS_CHECK(disk_result("read", folder, error));
    std::ranges::sort(names);
    return names;
  }
  Result<Locked> lock(const std::string& path) override {
    constexpr os::OpenOptions how{os::Access::read_write, os::Create::if_missing};
    VARPULIS_TRY(os::File file, disk_result("lock", path, os::File::open(path, how)));
    for (int attempt = 1; const std::error_code error = file.try_lock(os::LockMode::exclusive); ++attempt) {
      if (error != std::errc::operation_would_block) return disk_result("lock", path, error).error();
      Locked locked;
      char text[32] = {};  // empty while the holder is about to write its id
      std::from_chars(text, text + file.read_at(0, text).value, locked.holder);
      if (os::process_exists(locked.holder) || attempt == lock_attempts_max) return locked;
      std::this_thread::sleep_for(std::chrono::milliseconds(lock_pause_ms));
    }
    VARPULIS_CHECK(disk_result("lock", path, file.truncate(0)));
    VARPULIS_CHECK(disk_result("lock", path, file.write_at(0, fmt::format("{}\n", os::process_id()))));
    return Locked{.lock = std::make_unique<SystemLock>(std::move(file))};
  }
  Result<std::uint64_t> free_bytes(const std::string& folder) override {
    const auto [bytes, error] = os::available_bytes(folder);
    VARPULIS_CHECK(disk_result("read", folder, error));
    return bytes;
  }
};

}  // namespace

Result<std::unique_ptr<File>> open_to_read(const std::string& path) { return open_system_file("open", path, {}); }

Result<void> write_all(File& file, std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    VARPULIS_TRY(const std::size_t written, file.write(offset, bytes));
    bytes.remove_prefix(written);
    offset += written;
  }
  return {};
}

std::unique_ptr<Disk> system_disk() { return std::make_unique<SystemDisk>(); }

}  // namespace varpulis::journal
