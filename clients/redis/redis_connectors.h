#pragma once
// The connectors of the part for Redis.
#include "clients/connector.h"

namespace varpulis::clients {

extern const varpulis_connector redis_stream_connector;   // streams
extern const varpulis_connector redis_list_connector;     // lists as queues
extern const varpulis_connector redis_channel_connector;  // publish and subscribe

/// As varpulis_connector::reach, for all of them.
varpulis_result reach_redis(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to);

}  // namespace varpulis::clients
