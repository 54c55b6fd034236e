#pragma once
#include <future>
#include <memory>

namespace varpulis::server {

/// Calls `ask` with a callback, and waits for the value that this gets. Only for the main thread and slow handlers:
/// the network thread and the callbacks of the worker and the directory must not wait.
template <typename T, typename Ask>
[[nodiscard]] T awaited(const Ask& ask) {
  const auto answer = std::make_shared<std::promise<T>>();
  std::future<T> value = answer->get_future();
  ask([answer](T given) { answer->set_value(std::move(given)); });
  return value.get();
}

}  // namespace varpulis::server
