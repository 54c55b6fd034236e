#include "mqtt/gathering.h"

#include <algorithm>

namespace varpulis::mqtt {
namespace {

constexpr std::int64_t span_ns = std::chrono::nanoseconds(2 * Gathering::pause).count();
constexpr std::size_t dense_messages_min = 16;  // in two spans
/// Such a read is worth its cost, and the socket may have more than the buffer took.
constexpr std::size_t large_read_bytes = std::size_t{16} << 10U;

}  // namespace

Gathering::Wait Gathering::after(const Read& read) {
  if (read.messages == 0) return Wait::not_at_all;
  count(read);
  const std::size_t messages = previous_.messages + current_.messages;
  // A sender that waits for the answer to each message may be quick, but never has two in one read.
  const bool is_dense = messages >= dense_messages_min && messages > previous_.reads + current_.reads;
  if (!is_dense || read.bytes >= large_read_bytes) return Wait::not_at_all;
  // A broker whose window is full sends nothing until it hears from us: a whole pause would slow it down.
  const std::size_t needed = std::max(previous_.unacknowledged_max, current_.unacknowledged_max);
  if (needed > 0 && 4 * needed <= window_) return Wait::double_pause;
  if (2 * needed <= window_) return Wait::whole_pause;
  return read.unacknowledged > 0 ? Wait::until_acknowledged : Wait::not_at_all;
}

void Gathering::count(const Read& read) {
  if (const std::int64_t passed = read.now - begin_; passed >= span_ns) {
    previous_ = passed < 2 * span_ns ? current_ : Span();
    current_ = {};
    begin_ = read.now;
  }
  ++current_.reads;
  current_.messages += read.messages;
  current_.unacknowledged_max = std::max(current_.unacknowledged_max, read.unacknowledged);
  window_ = std::max(window_, read.unacknowledged);
}

}  // namespace varpulis::mqtt
