#pragma once
// Programs that any client may try on its own events. Each runs in a process that can do nothing but compute.
#include <atomic>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "hosting/work_queue.h"

namespace varpulis::server {

class Playground {
 public:
  static constexpr std::size_t program_bytes_max = 50'000, events_max = 10'000, waiting_max = 20;
  static constexpr std::int64_t time_max = 10'000'000'000;  // ns

  /// `program` with `argument` answers a request as apps/varpulis/server/trial.h says. `clock` outlives it.
  Playground(std::string program, std::string argument, Clock& clock) : program_(std::move(program)), argument_(std::move(argument)), clock_(clock) {}

  /// Calls `done` with the answer, on another thread. False: too many wait already, and it does not. Errors: `cancelled`, it took too long; else it was too
  /// much for that process.
  [[nodiscard]] bool ask(std::string request, std::function<void(const Result<std::string>&)> done);
  /// Ends what runs, and waits until every request is answered. No ask() may follow.
  void close();

 private:
  const std::string program_, argument_;
  Clock& clock_;
  std::atomic<std::size_t> waiting_ = 0;
  std::atomic<bool> ends_ = false;
  hosting::WorkQueue runs_{2};
};

struct PlaygroundExample {
  std::string_view id, name, category, description, vpl, events;
};
/// Of the folder `examples`.
[[nodiscard]] std::span<const PlaygroundExample> playground_examples();

}  // namespace varpulis::server
