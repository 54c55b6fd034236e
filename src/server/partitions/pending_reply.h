#pragma once
// The response to a call, for a caller that may stop waiting before it arrives.
#include <condition_variable>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "base/mutex.h"

namespace varpulis::server {

template <typename Value>
class PendingReply {
 public:
  /// Returns the callback, which any thread may call. An earlier call is abandoned.
  [[nodiscard]] std::function<void(Value)> expect() {
    state_ = std::make_shared<State>();
    return [state = state_](Value value) {
      const MutexLock lock(state->mutex);
      state->value.emplace(std::move(value));
      state->arrived.notify_one();
    };
  }
  [[nodiscard]] bool is_expected() const { return state_ != nullptr; }
  void abandon() { state_.reset(); }
  /// Returns the response once. None: it has not arrived.
  [[nodiscard]] std::optional<Value> take(std::chrono::milliseconds timeout = {}) {
    const std::shared_ptr<State> state = state_;
    if (!state) return std::nullopt;
    MutexLock lock(state->mutex);
    if (timeout.count() > 0)
      state->arrived.wait_for(lock, timeout,
                              [&]() VARPULIS_REQUIRES(state->mutex) { return state->value.has_value(); });
    if (state->value) state_.reset();
    return std::move(state->value);
  }

 private:
  struct State {
    Mutex mutex;
    std::condition_variable arrived;
    std::optional<Value> value VARPULIS_GUARDED_BY(mutex);
  };
  std::shared_ptr<State> state_;
};

}  // namespace varpulis::server
