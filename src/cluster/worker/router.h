#pragma once
// Takes the events of a worker's clients to their pipeline: directly if it runs here, and otherwise in one hop.
#include "cluster/coordinator/deliveries.h"
#include "cluster/worker/call_service.h"
#include "cluster/worker/result_exchange.h"
#include "cluster/worker/routing_table.h"

namespace varpulis::cluster {

struct RouteCall;

class Router final : public hosting::Gateway, Link {
 public:
  /// `local`, `table` and `scheduler` outlive this, and this outlives the responses of the agent's link.
  /// `run` is as for Deliveries.
  Router(const CallService& local, const RoutingTable& table, Scheduler& scheduler, Endpoint own, std::string run);

  /// Retries forwarded requests and updates subscriptions. Called periodically, and after each snapshot.
  void reconcile();
  [[nodiscard]] bool is_forwarding() { return !deliveries_.is_empty(); }
  /// As RouteNetwork::Forward.
  void forward(const std::string& pipeline, const RouteCall& message, Done<Nothing> done);
  /// Rejects all queued and future forwarded requests.
  void close() { deliveries_.close(); }

  [[nodiscard]] std::optional<hosting::Status> status(std::string_view id) const override;
  [[nodiscard]] hosting::Shortage shortage() const override;
  void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            Done<hosting::Taken> done, const hosting::Lend& lend) override;
  [[nodiscard]] hosting::ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                         hosting::ResultFeed::Listener listener) override;

 private:
  /// Returns `done` if the pipeline is not accepting events, or else null.
  [[nodiscard]] Done<hosting::Taken> take_locally(const std::string& id, const std::vector<std::string_view>& events,
                                                  const live::RequestKeys& keys, Done<hosting::Taken> done,
                                                  const hosting::Lend& lend);
  void send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) override;

  const CallService& local_;
  const RoutingTable& table_;
  Scheduler& scheduler_;
  const Endpoint own_;
  Deliveries deliveries_;
};

}  // namespace varpulis::cluster
