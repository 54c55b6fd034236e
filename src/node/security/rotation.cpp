// The nodes carry out a rotation; this starts one and reports its progress.
#include "cluster/threads.h"
#include "node/machine/node_client.h"
#include "node/security/rollout.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t rotation_poll_interval = 250 * ns_per_ms, rotation_report_interval = 45 * ns_per_s;

struct RotationWatch {
  const Foreground& process;
  std::int64_t timeout;
  NodeClient client;
  SecurityStore store{client.etcd(), client.threads()};

  Result<void> run() {
    VARPULIS_TRY(Trust trust, start());
    VARPULIS_TRY(const std::string both, trust.pins());
    print("During the rotation, clients need VARPULIS_CA_PIN=" + both);
    while (!trust.is_settled()) {
      print(trust.description());
      VARPULIS_TRY(trust, await_step(trust));
    }
    VARPULIS_TRY(const std::string pin, trust.pins());
    print("The cluster secret and the authority are replaced, and earlier join tokens are invalid.");
    print("The root API key is unchanged. To use the cluster:\n  export VARPULIS_CA_PIN=" + pin);
    return {};
  }

  Result<Trust> start() {
    VARPULIS_CHECK(client.coordinators());
    // The second read also finds a rotation that another command has started at the same time.
    for (bool has_written = false;; has_written = true) {
      VARPULIS_TRY(const SecurityStore::Target target, store.target());
      if (!target.trust || target.trust->mode != TlsMode::require)
        return Error(ErrorCode::unavailable, "the cluster is still starting. Hint: retry when all nodes are up");
      if (!target.trust->is_settled()) {
        if (!has_written) print("A rotation is already in progress.");
        return *target.trust;
      }
      VARPULIS_CHECK(store.replace(target, target.trust->next()));
    }
  }

  Result<Trust> await_step(const Trust& step) {
    cluster::Threads& threads = client.threads();
    const std::int64_t began_at = threads.now();
    for (std::int64_t reported_at = began_at; !process.interrupted && threads.now() - began_at < timeout;
         threads.pause(rotation_poll_interval)) {
      const Result<SecurityStore::Target> target = store.target();
      if (target && target->trust && target->trust->revision > step.revision) return *target->trust;
      if (threads.now() - reported_at < rotation_report_interval) continue;
      reported_at = threads.now();
      if (const Result<void> done = check_step(step); !done) print("  " + done.error().message());
    }
    if (const Result<void> done = check_step(step); !done) print("  " + done.error().message());
    return Error(ErrorCode::unavailable,
                 "the rotation has not finished, and continues in the background. Hint: run `varpulis cluster rotate` "
                 "again to wait for it");
  }

  Result<void> check_step(const Trust& step) {
    VARPULIS_TRY(const std::vector<Member> coordinators, client.coordinators());
    VARPULIS_TRY(const SecurityStore::Nodes nodes, store.nodes());
    Result<data::Map> status = client.status();
    for (std::size_t asked = 1; !status && asked < coordinators.size(); ++asked) status = client.status();
    if (!status) return status.error();
    VARPULIS_CHECK(check_engines_in_sync(*status));
    return check_all_applied(*status, nodes, step);
  }

  void print(std::string_view line) const { process.log(false, std::string(line)); }
};

}  // namespace

Result<void> rotate_cluster(const Foreground& process, const std::string& directory, const Invitation& cluster,
                            std::int64_t timeout) {
  VARPULIS_TRY(const std::optional<Trust> trust, read_trust_file(directory));
  if (!trust || trust->mode == TlsMode::accept)
    return Error(ErrorCode::unsupported,
                 "a rotation needs a cluster that has switched to mutual TLS. Hint: upgrade all nodes to this release "
                 "with `varpulis cluster upgrade`; the cluster then switches automatically");
  return RotationWatch{process, timeout, NodeClient(process.clock, directory, cluster)}.run();
}

}  // namespace varpulis::node
