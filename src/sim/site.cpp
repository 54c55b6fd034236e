#include "sim/site.h"

#include "sim/worker_process.h"

namespace varpulis::sim {

Connections::Connections(Site& site, Process& process)
    : site_(site),
      process_(process),
      stream_(site.stream.connect(process)),
      storage_{.stream = *stream_,
               .open_store = [this](const std::string& state) -> Result<std::unique_ptr<journal::ObjectStore>> {
                 return store_over(site_.world, site_.checkpoints[state],
                                   [this](bool writes) { return reach_store(writes); });
               },
               .scheduler = process} {}

void Connections::send(const cluster::Endpoint& worker, std::string_view name, std::string bytes,
                       cluster::Done<std::string> done) {
  const auto found = site_.workers.find(worker.url);
  WorkerProcess* const to = found != site_.workers.end() ? found->second : nullptr;
  const Network::Request request{
      .from = process_, .to = to == nullptr ? nullptr : &to->process(), .bytes = bytes.size()};
  site_.network.ask<std::string>(
      request,
      [to, worker, call = std::string(name), bytes = std::move(bytes)](const auto& reply) {
        if (to->endpoint() == worker) to->serve(call, bytes, reply);
        else reply(Error(ErrorCode::unavailable, "the token belongs to another process"));
      },
      std::move(done));
}

Result<void> Connections::reach_store(bool writes) {
  if (!writes || process_.touch(Edge::store)) process_.pause(site_.world.about(ns_per_ms / 2, 30 * ns_per_ms));
  if (process_.is_dead() || site_.network.is_cut(process_.machine(), Site::store_machine))
    return Error(ErrorCode::io, "the store does not answer");
  return {};
}

}  // namespace varpulis::sim
