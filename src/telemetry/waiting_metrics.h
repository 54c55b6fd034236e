#pragma once
#include <deque>
#include <vector>

#include "base/mutex.h"
#include "telemetry/otlp_message.h"

namespace varpulis::telemetry {

/// The messages of the newest metrics.
class WaitingMetrics {
 public:
  /// Returns how many values are lost: of the messages that were not taken.
  std::size_t replace(std::vector<OtlpMessage> messages) {
    const MutexLock lock(mutex_);
    std::size_t lost = 0;
    for (const OtlpMessage& message : messages_) lost += message.records;
    messages_.assign(std::make_move_iterator(messages.begin()), std::make_move_iterator(messages.end()));
    return lost;
  }
  [[nodiscard]] OtlpMessage take() {
    const MutexLock lock(mutex_);
    if (messages_.empty()) return {};
    OtlpMessage message = std::move(messages_.front());
    messages_.pop_front();
    return message;
  }

 private:
  Mutex mutex_;
  std::deque<OtlpMessage> messages_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::telemetry
