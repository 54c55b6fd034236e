#include "os/file.h"

#include <poll.h>
#include <sys/file.h>

#include "base/display_width.h"
#include "os/file_system.h"
#include "os/posix/native.h"

namespace varpulis::os {
namespace {

int open_flags(const OpenOptions& options) {
  constexpr int by_access[] = {O_RDONLY, O_WRONLY, O_RDWR};
  constexpr int by_create[] = {0, O_CREAT, O_CREAT | O_TRUNC, O_CREAT | O_EXCL};
  return O_CLOEXEC | by_access[static_cast<int>(options.access)] | by_create[static_cast<int>(options.create)] |
         (options.appends ? O_APPEND : 0) | (options.blocks ? 0 : O_NONBLOCK);
}

/// Opens one component after the other, so that none can become a link between a check and its use.
Attempt<File> open_without_links(const std::string& path, int flags, mode_t mode) {
  const int search = search_only_flag | O_DIRECTORY | O_CLOEXEC;
  Attempt<File> opened = adopt(::open(path.starts_with('/') ? "/" : ".", search));
  for (std::size_t begin = 0, end = 0; !opened.error && end != std::string::npos; begin = end + 1) {
    end = path.find('/', begin);
    if (end == begin) continue;
    const std::string name = path.substr(begin, end - begin);
    const int wanted = end == std::string::npos ? flags : search;
    opened = adopt(::openat(descriptor(opened.value), name.c_str(), wanted | O_NOFOLLOW, mode));
  }
  return opened;
}

/// macOS rejects a read or write of 2 GiB or more.
std::size_t per_call(std::size_t bytes) { return std::min(bytes, std::size_t{1} << 30U); }

/// Waits even if another process has made a shared pipe non-blocking.
Attempt<std::size_t> transfer_bytes(const File& file, short events, const auto& call) {
  for (;; poll_file(file, events, -1)) {
    if (const ssize_t count = retry_interrupted(call); count >= 0) return {static_cast<std::size_t>(count)};
    if (errno != EAGAIN) return {.error = last_error()};
  }
}

/// `write_from(done)` writes some of the remaining bytes.
std::error_code write_fully(const File& file, std::size_t size, const auto& write_from) {
  for (std::size_t done = 0; done < size;) {
    const auto [count, error] = transfer_bytes(file, POLLOUT, [&] { return write_from(done); });
    if (count == 0) return error ? error : std::make_error_code(std::errc::io_error);
    done += count;
  }
  return {};
}

template <int Number>
const File& standard_stream() {
  static const File* const never_closed = new File(File::Handle{Number});
  return *never_closed;
}

}  // namespace

Error file_error(std::string_view action, const std::string& path, std::error_code error) {
  ErrorCode code = ErrorCode::io;
  if (error.value() == ENOENT) code = ErrorCode::not_found;
  if (error.value() == EACCES) code = ErrorCode::permission_denied;
  if (error.value() == ENOSPC || error.value() == EDQUOT) code = ErrorCode::limit_exceeded;
  return {code, fmt::format("cannot {} {}: {}", action, one_line(path), error.message())};
}

Attempt<File> File::open(const std::string& path, const OpenOptions& options) {
  const mode_t mode = options.visibility == Visibility::owner_only ? 0600 : 0666;
  const int flags = open_flags(options);
  return options.follows_links ? adopt(::open(path.c_str(), flags, mode)) : open_without_links(path, flags, mode);
}

Attempt<File> File::temporary(const std::string& directory) {
  std::string name = directory + "/varpulis-XXXXXX";
  Attempt<File> opened = adopt(::mkostemp(name.data(), O_CLOEXEC));
  if (!opened.error) remove_file(name);
  return opened;
}

std::error_code File::close() {
  return error_of(is_open() ? ::close(static_cast<int>(std::exchange(handle_, Handle::none))) : 0);
}

Attempt<FileStatus> File::status() const {
  if (struct stat native{}; ::fstat(descriptor(*this), &native) == 0) return {portable_status(native)};
  return {.error = last_error()};
}

bool File::wait_readable(int timeout_ms) const {
  const int count = poll_file(*this, POLLIN, timeout_ms);
  return count > 0 || (count < 0 && errno != EINTR);  // read() reports other errors
}

Attempt<std::size_t> File::read(std::span<char> into) const {
  return transfer_bytes(*this, POLLIN, [&] { return ::read(descriptor(*this), into.data(), per_call(into.size())); });
}

Attempt<std::size_t> File::read_at(std::uint64_t offset, std::span<char> into) const {
  std::size_t done = 0;
  while (done < into.size()) {
    const ssize_t got =
        ::pread(descriptor(*this), &into[done], per_call(into.size() - done), static_cast<off_t>(offset + done));
    if (got == 0) break;
    if (got > 0) done += static_cast<std::size_t>(got);
    else if (errno != EINTR) return {.error = last_error()};
  }
  return {done};
}

std::error_code File::write(std::string_view bytes) const {
  return write_fully(*this, bytes.size(), [&](std::size_t done) {
    return ::write(descriptor(*this), &bytes[done], per_call(bytes.size() - done));
  });
}

std::error_code File::write_at(std::uint64_t offset, std::string_view bytes) const {
  return write_fully(*this, bytes.size(), [&](std::size_t done) {
    return ::pwrite(descriptor(*this), &bytes[done], per_call(bytes.size() - done), static_cast<off_t>(offset + done));
  });
}

std::error_code File::truncate(std::uint64_t size) const {
  return error_of(::ftruncate(descriptor(*this), static_cast<off_t>(size)));
}

std::error_code File::sync_if_supported() const {
  const std::error_code error = sync();
  // For a regular file, EROFS means that the file system has become read-only after an error.
  const bool is_special = error.value() == EROFS && !status().value.is_regular;
  return is_special || error.value() == EINVAL || error.value() == ENOTSUP ? std::error_code() : error;
}

std::error_code File::try_lock(LockMode mode) const {
  return error_of(::flock(descriptor(*this), (mode == LockMode::shared ? LOCK_SH : LOCK_EX) | LOCK_NB));
}

bool File::lock_as(const std::string& path) const {
  retry_interrupted([this] { return ::flock(descriptor(*this), LOCK_EX); });
  const auto [own, error] = status();
  return error || own.id == os::status(path).value.id;
}

void File::unlock() const { ::flock(descriptor(*this), LOCK_UN); }

std::error_code File::copy_owner(const FileStatus& from) const {
  const auto [own, error] = status();
  if (error || (own.owner == from.owner && own.group == from.group)) return error;
  return error_of(::fchown(descriptor(*this), from.owner, from.group));
}

std::error_code File::copy_permissions(const FileStatus& from) const {
  // File systems without permissions reject fchmod(), but report the same permissions for all files.
  if (const auto [own, error] = status(); error || own.permissions == from.permissions) return error;
  return error_of(::fchmod(descriptor(*this), static_cast<mode_t>(from.permissions)));
}

const File& standard_input() { return standard_stream<STDIN_FILENO>(); }
const File& standard_output() { return standard_stream<STDOUT_FILENO>(); }
const File& standard_error() { return standard_stream<STDERR_FILENO>(); }

}  // namespace varpulis::os
