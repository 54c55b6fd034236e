#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/mutex.h"
#include "base/result.h"

namespace varpulis::server {

/// Returns `count` thread-safe callbacks. When each has been called, `done` gets their values in order. Later calls of
/// a callback are ignored.
template <typename Value>
[[nodiscard]] std::vector<std::function<void(Value)>> gather(std::size_t count,
                                                             std::function<void(std::vector<Value>)> done) {
  struct State {
    State(std::size_t size, std::function<void(std::vector<Value>)> then)
        : values(size), missing(size), finish(std::move(then)) {}
    Mutex mutex;
    std::vector<std::optional<Value>> values VARPULIS_GUARDED_BY(mutex);
    std::size_t missing VARPULIS_GUARDED_BY(mutex);
    std::function<void(std::vector<Value>)> finish;
  };
  const auto state = std::make_shared<State>(count, std::move(done));
  std::vector<std::function<void(Value)>> callbacks(count);
  for (std::size_t i = 0; i < count; ++i) {
    callbacks[i] = [state, i](Value value) {
      MutexLock lock(state->mutex);
      if (state->values[i]) return;
      state->values[i].emplace(std::move(value));
      if (--state->missing > 0) return;
      std::vector<Value> all;
      all.reserve(state->values.size());
      for (std::optional<Value>& each : state->values) all.push_back(std::move(*each));
      lock.unlock();
      std::exchange(state->finish, nullptr)(std::move(all));
    };
  }
  return callbacks;
}

template <typename Value>
[[nodiscard]] Result<void> first_error(const std::vector<Result<Value>>& results) {
  for (const Result<Value>& each : results) {
    if (!each) return each.error();
  }
  return {};
}

/// As gather(); `done` gets the first error, if any.
[[nodiscard]] inline auto gather_errors(std::size_t count, std::function<void(Result<void>)> done) {
  return gather<Result<void>>(count, [done = std::move(done)](const auto& results) { done(first_error(results)); });
}

}  // namespace varpulis::server
