#include "letters/change.h"

#include "state/snapshot.h"

namespace varpulis::letters {
namespace {

constexpr std::string_view change_mark = "(dead letters)";

}  // namespace

std::string Change::bytes() const {
  state::SnapshotWriter to;
  to.put(change_mark);
  to.put(std::string(1, static_cast<char>(kind)));
  to.put(lines);
  return to.take();
}

std::optional<Change> Change::of(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  std::string mark, sign, text;
  if (!from.get(mark) || mark != change_mark || !from.get(sign) || !from.get(text)) return std::nullopt;
  if (sign != "+" && sign != "-" && sign != "=") return std::nullopt;
  return Change{.kind = static_cast<Kind>(sign.front()), .lines = std::move(text)};
}

}  // namespace varpulis::letters
