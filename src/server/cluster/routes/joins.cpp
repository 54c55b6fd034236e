// A new node exchanges its join token for the credentials of the cluster.
#include <nlohmann/json.hpp>

#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"

namespace varpulis::server {

void admit_node(Services& services, const CallPtr& call) {
  const auto& redeem = services.cluster->parts().redeem_token;
  if (!redeem)
    return call->refuse(401, "invalid_token",
                        "this cluster has no join tokens. Hint: they need a cluster of `varpulis cluster init`");
  const Result<Secret> credentials = redeem(Secret(text_member(json_in(call->body), "token")));
  if (credentials) return call->answer(200, std::string(credentials->reveal()));
  if (credentials.error().code() == ErrorCode::permission_denied)
    return call->refuse(401, "invalid_token", credentials.error().message());
  call->refuse(503, "unavailable", credentials.error().message());
}

}  // namespace varpulis::server
