#include <cerrno>
#include <charconv>
#include <filesystem>

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "journal/disk.h"

namespace varpulis::journal {
namespace {

Error disk_error(std::string_view what, const std::string& path, int number) {
  ErrorCode code = ErrorCode::io;
  if (number == ENOSPC || number == EDQUOT || number == EFBIG) code = ErrorCode::limit_exceeded;
  if (number == ENOENT) code = ErrorCode::not_found;
  if (number == EACCES || number == EPERM || number == EROFS) code = ErrorCode::permission_denied;
  return Error(code, fmt::format("cannot {} {}: {}", what, path, std::strerror(number)));
}

/// A process that was killed can be gone a moment before the system has closed its files and so given back its locks:
/// another process may be looking at them. A lock that another process holds without being seen, on another machine or
/// in another container, is not waited for longer than five seconds.
constexpr int lock_attempts_max = 500, lock_pause_ms = 10;

/// A process without a number cannot be looked up: it is about to write that.
bool is_there(std::int64_t process) { return process != 0 && (::kill(static_cast<pid_t>(process), 0) == 0 || errno != ESRCH); }

class OpenFile {
 public:
  OpenFile(int number, std::string path) : number_(number), path_(std::move(path)) {}
  ~OpenFile() { ::close(number_); }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  [[nodiscard]] int number() const { return number_; }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  int number_;
  std::string path_;
};

class SystemFile final : public File {
 public:
  SystemFile(int number, std::string path) : file_(number, std::move(path)) {}

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
    std::size_t done = 0;
    while (done < into.size()) {
      const ssize_t got = ::pread(file_.number(), into.data() + done, into.size() - done, static_cast<off_t>(offset + done));
      if (got == 0) break;
      if (got > 0) done += static_cast<std::size_t>(got);
      else if (errno != EINTR) return disk_error("read", file_.path(), errno);
    }
    return done;
  }
  Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) override {
    for (;;) {
      const ssize_t written = ::pwrite(file_.number(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
      if (written >= early_bytes_min) send_to_disk(offset, written);
      if (written > 0) return static_cast<std::size_t>(written);
      if (written == 0) return disk_error("write", file_.path(), EIO);
      if (errno != EINTR) return disk_error("write", file_.path(), errno);
    }
  }
  Result<void> sync() override {
    if (::fdatasync(file_.number()) != 0) return disk_error("sync", file_.path(), errno);
    return {};
  }
  Result<void> reserve(std::uint64_t bytes) override {
    int number = EINTR;
    while (number == EINTR) number = ::posix_fallocate(file_.number(), 0, static_cast<off_t>(bytes));
    if (number != 0) return disk_error("make room for", file_.path(), number);
    return {};
  }
  Result<std::uint64_t> size() override {
    struct stat status{};
    if (::fstat(file_.number(), &status) != 0) return disk_error("read", file_.path(), errno);
    return static_cast<std::uint64_t>(status.st_size);
  }

 private:
  /// Of one write, from which on the disk gets it while the next one is copied, and not only with the sync behind all.
  static constexpr ssize_t early_bytes_min = 128 << 10;

  /// Does not wait, and promises nothing: what goes wrong is told by sync().
  void send_to_disk([[maybe_unused]] std::uint64_t offset, [[maybe_unused]] ssize_t bytes) const {
#ifdef SYNC_FILE_RANGE_WRITE
    ::sync_file_range(file_.number(), static_cast<off_t>(offset), bytes, SYNC_FILE_RANGE_WRITE);
#endif
  }

  OpenFile file_;
};

class SystemLock final : public Lock {
 public:
  SystemLock(int number, const std::string& path) : file_(number, path) {}
  [[nodiscard]] int number() const { return file_.number(); }

 private:
  OpenFile file_;
};

class SystemDisk final : public Disk {
 public:
  Result<std::unique_ptr<File>> create(const std::string& path) override { return open(path, O_CREAT | O_TRUNC, "create"); }
  Result<std::unique_ptr<File>> open(const std::string& path) override { return open(path, 0, "open"); }
  Result<void> rename(const std::string& from, const std::string& to) override {
    if (::rename(from.c_str(), to.c_str()) != 0) return disk_error("rename", from, errno);
    return {};
  }
  Result<void> remove(const std::string& path) override {
    if (::unlink(path.c_str()) != 0) return disk_error("remove", path, errno);
    return {};
  }
  Result<void> make_folder(const std::string& folder) override {
    if (::mkdir(folder.c_str(), 0777) == 0) return sync_folder(folder + "/..");
    if (errno == EEXIST) return {};
    const std::string above = std::filesystem::path(folder).parent_path().string();
    if (errno != ENOENT || above.empty() || above == folder) return disk_error("create", folder, errno);
    VARPULIS_CHECK(make_folder(above));
    if (::mkdir(folder.c_str(), 0777) != 0 && errno != EEXIST) return disk_error("create", folder, errno);
    return sync_folder(folder + "/..");
  }
  Result<void> sync_folder(const std::string& folder) override {
    const int number = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (number < 0) return disk_error("open", folder, errno);
    const OpenFile file(number, folder);
    // Some file systems of networks have no such call; they write names at once.
    if (::fsync(number) != 0 && errno != EINVAL && errno != ENOTSUP) return disk_error("sync", folder, errno);
    return {};
  }
  Result<std::vector<std::string>> list(const std::string& folder) override {
    std::vector<std::string> names;
    std::error_code error;
    std::filesystem::directory_iterator at(folder, error);
    for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) names.push_back(at->path().filename().string());
    if (error) return disk_error("read", folder, error.value());
    std::ranges::sort(names);
    return names;
  }
  Result<Locked> lock(const std::string& path) override {
    const int number = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (number < 0) return disk_error("lock", path, errno);
    auto lock = std::make_unique<SystemLock>(number, path);
    char text[32] = {};
    for (int attempt = 1; ::flock(number, LOCK_EX | LOCK_NB) != 0; ++attempt) {
      if (errno != EWOULDBLOCK) return disk_error("lock", path, errno);
      Locked locked;
      const ssize_t size = ::pread(number, text, sizeof text, 0);
      if (size > 0) std::from_chars(text, text + size, locked.holder);
      if (is_there(locked.holder) || attempt == lock_attempts_max) return locked;
      ::poll(nullptr, 0, lock_pause_ms);
    }
    const char* const end = fmt::format_to(text, "{}\n", ::getpid());
    const auto size = static_cast<std::size_t>(end - text);
    if (::ftruncate(number, 0) != 0 || ::pwrite(number, text, size, 0) < 0) return disk_error("lock", path, errno);
    return Locked{.lock = std::move(lock)};
  }
  Result<std::uint64_t> free_bytes(const std::string& folder) override {
    struct statvfs status{};
    if (::statvfs(folder.c_str(), &status) != 0) return disk_error("read", folder, errno);
    return static_cast<std::uint64_t>(status.f_bavail) * status.f_frsize;
  }

 private:
  static Result<std::unique_ptr<File>> open(const std::string& path, int flags, std::string_view what) {
    const int number = ::open(path.c_str(), O_RDWR | O_CLOEXEC | flags, 0666);
    if (number < 0) return disk_error(what, path, errno);
    return std::unique_ptr<File>(std::make_unique<SystemFile>(number, path));
  }
};

}  // namespace

Result<std::unique_ptr<File>> open_to_read(const std::string& path) {
  const int number = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (number < 0) return disk_error("open", path, errno);
  return std::unique_ptr<File>(std::make_unique<SystemFile>(number, path));
}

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
