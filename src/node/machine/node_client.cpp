#include "node/machine/node_client.h"

#include "codec/json_answer.h"
#include "data/members.h"
#include "node/members/member.h"
#include "node/security/certificate_files.h"

namespace varpulis::node {

NodeClient::NodeClient(Clock& clock, const std::string& directory, const Invitation& cluster)
    : key_(cluster.key),
      threads_(clock),
      etcd_(loop_, net::MemberTls(tls_directory_in(directory)).files()),
      pool_(loop_, net::MemberTls(tls_directory_in(directory)).files()) {
  use(cluster.coordinators);
}

void NodeClient::use(std::vector<Member> members) {
  members_ = std::move(members);
  std::vector<std::string> urls(members_.size());
  std::ranges::transform(members_, urls.begin(), &etcd_client_url);
  etcd_.set_members(std::move(urls));
}

Result<std::vector<Member>> NodeClient::coordinators() {
  Result<std::vector<Member>> members = read_members(etcd_, threads_);
  for (std::size_t asked = 1; !members && asked < members_.size(); ++asked) members = read_members(etcd_, threads_);
  if (!members) return members;
  if (members->empty())
    return Error(ErrorCode::unavailable, "the first coordinator is still starting. Hint: retry in a few seconds");
  const std::vector<std::string> before = etcd_.members();
  use(*members);
  // A new list starts at its first member, which may be down: find one that responds.
  if (etcd_.members() != before) return coordinators();
  return members;
}

Result<data::Map> NodeClient::status() {
  constexpr std::chrono::seconds node_status_timeout{5};
  const cluster::HttpPool::Request request{.url = members_[failures_ % members_.size()].url,
                                           .method = "GET",
                                           .path = "/api/v1/cluster/status",
                                           .headers = fmt::format("x-api-key: {}\r\n", key_.reveal()),
                                           .timeout = node_status_timeout};
  const auto answer = pool_.send_and_wait(threads_, request);
  Result<data::Map> body = answer ? codec::read_answer(answer->body) : answer.error();
  if (body && answer->status == 200) return body;
  ++failures_;
  return Error(ErrorCode::unavailable,
               "cannot read the cluster status: " + (body ? text_member(*body, "error") : body.error().message()));
}

void NodeClient::close() {
  etcd_.close();
  pool_.close();
}

}  // namespace varpulis::node
