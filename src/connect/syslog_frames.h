#pragma once
// Messages of syslog in a stream of bytes (RFC 6587): each ends with a line feed, or has its length in front.
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

namespace varpulis::connect {

class SyslogFrames {
 public:
  static constexpr std::size_t message_bytes_max = 65'536;

  /// Adds the whole messages at the front of `bytes`. Returns how many bytes are done with; the others come again, with more.
  std::size_t read(std::string_view bytes, std::vector<std::string_view>& messages);
  /// What the end of the connection leaves of a message that was to end with a line feed.
  [[nodiscard]] static std::string_view last(std::string_view rest);
  /// Messages that were too long, since the last call.
  [[nodiscard]] std::size_t take_too_long() { return std::exchange(too_long_, 0); }

 private:
  std::size_t to_skip_ = 0;   // bytes of a message that is too long
  bool skips_line_ = false;   // up to its end
  std::size_t too_long_ = 0;
};

}  // namespace varpulis::connect
