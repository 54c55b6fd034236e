#include "os/socket.h"

#include <sys/socket.h>

namespace varpulis::os {

Socket open_socket(int family, int type, int protocol) {
  return Socket{::socket(family, type | SOCK_CLOEXEC, protocol)};
}

}  // namespace varpulis::os
