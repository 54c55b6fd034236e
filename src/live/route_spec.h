#pragma once
// A route between two pipelines of a group, as one of them sees it.

#include <string>
#include <tuple>
#include <vector>

namespace varpulis::live {

class RouteConnector;

struct RouteSpec {
  bool is_outgoing = false;
  std::string id = {};                        // the same at both ends, and for all routes between the two pipelines
  std::string peer = {}, peer_name = {};      // the pipeline at the other end
  std::vector<std::string> event_types = {};  // names, `prefix*` or `*`
  std::string transport = {};                 // `direct`, `nats` or `mqtt`
  std::string topic = {};                     // the NATS subject or MQTT topic
  std::string broker = {};                    // for MQTT: a program whose only source has the broker's settings
  bool is_awaited = false;                    // the sender is an independent task; the receiver follows the slowest one

  static auto wire_members(auto& of) {
    return std::tie(of.is_outgoing, of.id, of.peer, of.peer_name, of.event_types, of.transport, of.topic, of.broker,
                    of.is_awaited);
  }
};

}  // namespace varpulis::live
