#include "net/member_tls.h"

#include <sys/stat.h>
#include <unistd.h>

namespace varpulis::net {

void Address::use(const Tls& settings) {
  if (tls || settings.expects_member) tls = settings;
  members = settings.members;
}

MemberTls::Mode MemberTls::mode() {
  for (auto [from, to] : {std::pair(Mode::accept, Mode::connect), {Mode::connect, Mode::require}}) {
    if (mode_ == from && ::access(fmt::format("{}/{}", directory_, mode_name(to)).c_str(), F_OK) == 0)
      mode_.compare_exchange_strong(from, to);
  }
  return mode_;
}

Tls MemberTls::files() const {
  return {.ca_file = fmt::format("{}/{}", directory_, authority_file),
          .certificate_file = fmt::format("{}/{}", directory_, certificate_file),
          .key_file = {},
          .expects_member = true};
}

std::string MemberTls::version() const {
  struct stat status = {};
  if (::stat(files().certificate_file.c_str(), &status) != 0) return {};
  return fmt::format("{} {}.{}", status.st_ino, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

}  // namespace varpulis::net
