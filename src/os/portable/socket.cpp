#include "os/socket.h"

#include <sys/socket.h>

#include "os/posix/native.h"

namespace varpulis::os {

Socket open_socket(int family, int type, int protocol) {
  const int opened = ::socket(family, type, protocol);
  if (opened >= 0) ::fcntl(opened, F_SETFD, FD_CLOEXEC);
  return Socket{opened};
}

// Only system-specific calls reveal them.
std::set<std::string> unstable_ipv6_addresses() { return {}; }

}  // namespace varpulis::os
