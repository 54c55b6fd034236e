#pragma once
// The data path to pipelines: events in, results out.
#include "hosting/lend.h"
#include "hosting/results.h"
#include "hosting/worker_values.h"
#include "live/request_keys.h"

namespace varpulis::hosting {

/// Thread-safe. Errors and callbacks are as for Worker.
class Gateway {
 public:
  virtual ~Gateway() = default;

  /// None: the pipeline is unknown.
  [[nodiscard]] virtual std::optional<Status> status(std::string_view id) const = 0;
  [[nodiscard]] virtual Shortage shortage() const = 0;
  /// `events` are JSON objects that name their type, and are needed only during the call. `done` is called when they
  /// are durable and their immediate results are emitted. Fails if the queue is full. `lend` may be null.
  virtual void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                    std::function<void(Result<Taken>)> done, const Lend& lend) = 0;
  /// Subscribes to the results of a pipeline, across pauses and restarts. An empty id means all pipelines of `owner`.
  [[nodiscard]] virtual ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                        ResultFeed::Listener listener) = 0;
};

}  // namespace varpulis::hosting
