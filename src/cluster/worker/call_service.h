#pragma once
#include "cluster/worker/agent.h"
#include "cluster/worker/response_cache.h"
#include "cluster/worker/result_relay.h"

namespace varpulis::cluster {

class ResultExchange;
class TaskService;
class RouteNetwork;

/// Answers the calls of hosting/calls.h, cluster/calls.h and move.h. All of it outlives the answers.
struct CallService {
  hosting::Worker& worker;
  Agent& agent;
  ResultRelay& relay;
  /// Must not wait. Null: it has no such call.
  std::function<Result<void>(const RestartCall& call)> restart = nullptr;
  ResultExchange* exchange = nullptr;  // null: results go only to the leader
  TaskService* tasks = nullptr;        // null: it runs no tasks
  RouteNetwork* routes = nullptr;      // null: no pipeline has routes
  std::shared_ptr<ResponseCache> responses = std::make_shared<ResponseCache>();

  /// Does not wait. False: there is no such call, and `reply` is not called.
  [[nodiscard]] bool serve(std::string_view name, std::string_view bytes,
                           const std::function<void(std::string)>& reply) const;
};

}  // namespace varpulis::cluster
