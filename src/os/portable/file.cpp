#include "os/file.h"

#include <poll.h>
#include <sys/select.h>

#include "os/posix/native.h"

namespace varpulis::os {

const int search_only_flag = O_RDONLY;
const char* const descriptor_directory = "/dev/fd";

// Prefers select(): on macOS, poll() supports neither devices nor the end of a named pipe.
int poll_file(const File& file, short events, int timeout_ms) {
  const int number = descriptor(file);
  if (number < 0 || number >= FD_SETSIZE) {
    pollfd waited{.fd = number, .events = events, .revents = 0};
    return ::poll(&waited, 1, timeout_ms);
  }
  fd_set waited;
  FD_ZERO(&waited);
  FD_SET(number, &waited);
  timeval timeout{.tv_sec = timeout_ms / 1000, .tv_usec = static_cast<suseconds_t>(timeout_ms % 1000) * 1000};
  return ::select(number + 1, events == POLLIN ? &waited : nullptr, events == POLLOUT ? &waited : nullptr, nullptr,
                  timeout_ms < 0 ? nullptr : &timeout);
}

void File::start_writeback(std::uint64_t /*offset*/, std::size_t /*size*/) const {}

// macOS has no posix_fallocate(), and ftruncate() allocates nothing.
std::error_code File::reserve(std::uint64_t size) const {
  auto [found, error] = status();
  const std::string zeros(std::size_t{256} << 10U, '\0');
  for (std::uint64_t end = found.size; !error && end < size; end += zeros.size())
    error = write_at(end, std::string_view(zeros).substr(0, size - end));
  return error;
}

Result<Pipe> make_pipe() {
  const MutexLock lock(spawn_mutex());
  int ends[2] = {};
  if (::pipe(ends) != 0) return pipe_error();
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return Pipe{adopt(ends[0]).value, adopt(ends[1]).value};
}

void close_descriptors_above(unsigned last_kept) {
  for (int number = ::getdtablesize() - 1; std::cmp_greater(number, last_kept); --number) ::close(number);
}

}  // namespace varpulis::os
