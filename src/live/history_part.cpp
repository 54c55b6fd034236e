#include "live/history_part.h"

#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::string_view history_key_prefix = "\nhistory";

}  // namespace

std::string HistoryPart::key() const {
  state::SnapshotWriter to;
  to.put(static_cast<std::uint64_t>(kind));
  to.put(end);
  to.put(sends_alerts);
  to.put(upload);
  return std::string(history_key_prefix) + to.bytes();
}

std::optional<HistoryPart> HistoryPart::of(std::string_view key) {
  if (!key.starts_with(history_key_prefix)) return std::nullopt;
  state::SnapshotReader from(key.substr(history_key_prefix.size()));
  HistoryPart part;
  std::uint64_t number = 0;
  if (!from.get(number) || number > static_cast<std::uint64_t>(Kind::end)) return std::nullopt;
  if (!from.get(part.end) || !from.get(part.sends_alerts) || !from.get(part.upload)) return std::nullopt;
  part.kind = static_cast<Kind>(number);
  return part;
}

}  // namespace varpulis::live
