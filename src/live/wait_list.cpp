#include "live/wait_list.h"

#include <algorithm>

#include "state/snapshot.h"

namespace varpulis::live {

const WaitList::Connector* WaitList::find(std::string_view connector) const {
  const auto found = std::ranges::find(connectors, connector, &Connector::name);
  return found == connectors.end() ? nullptr : &*found;
}

std::string WaitList::encode() const {
  state::SnapshotWriter to;
  for (const Connector& connector : connectors) {
    to.put(connector.name);
    to.put(connector.group);
    to.put(connector.selected.has_value());
    if (connector.selected) to.put(*connector.selected);
    to.put(std::uint64_t{connector.awaited.size()});
    for (const Split& split : connector.awaited) {
      to.put(split.name);
      to.put(split.is_unreachable);
    }
  }
  if (horizon) {
    to.put(wait_list_connector);
    to.put(horizon->limit);
    to.put(horizon->time);
    to.put(horizon->is_idle);
  }
  return to.take();
}

std::optional<WaitList> WaitList::decode(std::string_view bytes) {
  WaitList list;
  for (state::SnapshotReader from(bytes); !from.at_end();) {
    std::string name;
    if (!from.get(name)) return std::nullopt;
    if (name == wait_list_connector) {
      Horizon& read = list.horizon.emplace();
      if (!from.get(read.limit) || !from.get(read.time) || !from.get(read.is_idle)) return std::nullopt;
      continue;
    }
    Connector& connector = list.connectors.emplace_back(Connector{.name = std::move(name)});
    std::uint64_t count = 0;
    bool has_selected = false;
    if (!from.get(connector.group) || !from.get(has_selected)) return std::nullopt;
    if ((has_selected && !from.get(connector.selected.emplace())) || !from.get(count)) return std::nullopt;
    for (; count > 0; --count) {
      Split& split = connector.awaited.emplace_back();
      if (!from.get(split.name) || !from.get(split.is_unreachable)) return std::nullopt;
    }
  }
  return list;
}

}  // namespace varpulis::live
