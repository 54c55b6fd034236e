#include "apps/options/program_changes.h"

#include "apps/options/text_table.h"

namespace varpulis::app {
namespace {

using Fate = plan::StreamChange::Fate;

std::string_view in_words(Fate fate) {
  switch (fate) {
    case Fate::unchanged: return "unchanged";
    case Fate::goes_on: return "changed; state preserved";
    case Fate::begins_anew: return "state reset";
    case Fate::is_new: return "new";
    case Fate::is_gone: return "removed; state discarded";
  }
  return "";
}

}  // namespace

std::string changes_text(std::span<const plan::StreamChange> changes, bool tells_all) {
  TableColumn streams{.heading = "stream", .cells = {}}, states{.heading = "state", .cells = {}};
  for (const plan::StreamChange& change : changes) {
    if (change.fate == Fate::unchanged && !tells_all) continue;
    streams.cells.push_back(change.stream);
    const std::string reasons = change.reasons.empty() ? "" : fmt::format(": {}", fmt::join(change.reasons, "; "));
    states.cells.push_back(fmt::format("{}{}", in_words(change.fate), reasons));
  }
  if (streams.cells.empty()) return {};
  return text_table({std::move(streams), std::move(states)});
}

}  // namespace varpulis::app
