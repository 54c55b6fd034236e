#include "base/secret.h"

#include <span>

namespace varpulis {
namespace {

// The compiler may remove a memset of memory that is freed next, but not volatile writes.
void overwrite_bytes(std::span<volatile char> bytes) noexcept {
  for (volatile char& each : bytes) each = 0;
}

}  // namespace

void zeroize(std::string& text) noexcept {
  text.resize(text.capacity());
  overwrite_bytes({text.data(), text.size()});
  text.clear();
}

Secret::~Secret() { overwrite_bytes({bytes_.data(), bytes_.size()}); }

bool Secret::matches(std::string_view candidate) const {
  if (bytes_.empty()) return candidate.empty();
  volatile std::size_t difference = bytes_.size() ^ candidate.size();
  for (std::size_t at = 0; at < candidate.size(); ++at)
    difference = difference | static_cast<unsigned char>(candidate[at] ^ bytes_[at % bytes_.size()]);
  return difference == 0;
}

}  // namespace varpulis
