#include "plan/changes_json.h"

#include "data/text.h"

namespace varpulis::plan {

std::string_view name(StreamChange::Fate fate) {
  using Fate = StreamChange::Fate;
  switch (fate) {
    case Fate::unchanged: return "unchanged";
    case Fate::goes_on: return "goes_on";
    case Fate::begins_anew: return "begins_anew";
    case Fate::is_new: return "new";
    case Fate::is_gone: return "gone";
  }
  return "";
}

std::string changes_json(std::span<const StreamChange> changes) {
  std::string out = "[";
  for (const StreamChange& change : changes) {
    out += out.size() == 1 ? "{\"stream\": " : ", {\"stream\": ";
    data::append_json_text(out, change.stream);
    out += fmt::format(", \"state\": \"{}\", \"reasons\": [", name(change.fate));
    for (std::size_t i = 0; i < change.reasons.size(); ++i) {
      if (i > 0) out += ", ";
      data::append_json_text(out, change.reasons[i]);
    }
    out += "]}";
  }
  return out + "]";
}

}  // namespace varpulis::plan
