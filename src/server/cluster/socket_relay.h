#pragma once
// A WebSocket message that needs the control plane, on its way from a worker to the leader.
#include <cstdint>
#include <string>
#include <tuple>

namespace varpulis::server {

struct RelayedMessage {
  std::string key_id;  // empty: the client is anonymous
  std::string peer, request_id, text;
  std::int64_t answer_time = 0, answers = 0;  // of the connection's events, for `get_metrics`

  static auto wire_members(auto& of) {
    return std::tie(of.key_id, of.peer, of.request_id, of.text, of.answer_time, of.answers);
  }
};

}  // namespace varpulis::server
