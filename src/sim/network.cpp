#include "sim/network.h"

namespace varpulis::sim {

void Network::mend(const std::string& from, const std::string& to) {
  if (const auto found = cuts_.find({from, to}); found != cuts_.end()) cuts_.erase(found);
}

void Network::mend_all() {
  cuts_.clear();
  disturbed_until_.clear();
  slow_links_.clear();
}

bool Network::is_disturbed(const Process& process) const {
  const auto found = disturbed_until_.find(process.machine());
  return found != disturbed_until_.end() && world_.timeline().now() < found->second;
}

std::int64_t Network::sending_time(const Process& from, std::size_t bytes) const {
  const auto found = slow_links_.find(from.machine());
  if (found == slow_links_.end() || world_.timeline().now() >= found->second.end) return 0;
  return static_cast<std::int64_t>(bytes) * ns_per_s / found->second.bytes_per_s;
}

void Network::send(const Request& request, std::function<void()> arrive, const std::function<void()>& give_up) {
  const bool is_refused = !request.from.touch(request.edge) || request.to == nullptr || request.to->is_dead();
  // A machine without power does not even refuse.
  const bool is_known_at_once = is_refused && !world_.one_in(3);
  request.from.after(is_known_at_once ? world_.about(20 * ns_per_ms, 200 * ns_per_ms) : request.patience, give_up);
  if (is_refused) return;
  request.from.post(
      [this, request, arrive = std::move(arrive)] { carry(request.from, *request.to, request.bytes, arrive); });
}

void Network::carry(Process& from, Process& to, std::size_t bytes, std::function<void()> arrive) {
  if (from.is_dead()) return;
  // The message is lost if its sender dies meanwhile.
  if (const std::int64_t time = sending_time(from, bytes); time > 0)
    return from.after(time, [this, &from, &to, arrive = std::move(arrive)] { carry(from, to, 0, arrive); });
  const bool is_slow = is_disturbed(from) || is_disturbed(to);
  if (is_cut(from.machine(), to.machine()) || (is_slow && world_.one_in(10))) return world_.count("messages lost");
  world_.timeline().after(world_.about(ns_per_ms / 10, is_slow ? 6 * ns_per_s : 3 * ns_per_ms),
                          [&to, arrive = std::move(arrive)] {
                            to.after(0, [&to, arrive] {
                              if (!to.is_dead()) arrive();
                            });
                          });
}

}  // namespace varpulis::sim
