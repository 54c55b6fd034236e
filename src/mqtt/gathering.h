#pragma once
// When the client lets messages gather in its socket before it reads again. Waking the threads of a program costs as
// much as some dozen messages, and so does a sync of its journal: a dense stream is cheaper in larger pieces.
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace varpulis::mqtt {

/// For one connection. What was read is always handed over at once, and messages that come one by one never wait.
class Gathering {
 public:
  static constexpr std::chrono::milliseconds pause{1};

  struct Read {
    std::int64_t now = 0;  // ns since some moment
    std::size_t bytes = 0;
    std::size_t messages = 0;
    std::size_t unacknowledged = 0;  // with QoS 1 and 2, of this read and earlier ones
  };
  enum class Wait : std::uint8_t {
    not_at_all,
    until_acknowledged,  // all that came, and for `pause` at most
    whole_pause,
    double_pause,  // messages that are acknowledged may cost a sync each time
  };
  /// How long the next read waits after this one.
  [[nodiscard]] Wait after(const Read& read);

 private:
  /// The reads of a few milliseconds.
  struct Span {
    std::size_t reads = 0, messages = 0;
    std::size_t unacknowledged_max = 0;
  };
  void count(const Read& read);

  std::int64_t begin_ = 0;  // of current_
  Span current_, previous_;
  std::size_t window_ = 0;  // the broker has sent so many ahead of their acknowledgements, and may allow no more
};

}  // namespace varpulis::mqtt
