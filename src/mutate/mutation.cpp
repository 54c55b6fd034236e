#include "mutate/mutation.h"

namespace varpulis::mutate {

MistakeText text_of(Mistake mistake) {
  switch (mistake) {
    case Mistake::border: return {"border", "A border on the wrong side", "add an event that lies exactly on it"};
    case Mistake::bound: return {"bound", "A bound moved", "add events just inside and just outside of it"};
    case Mistake::key: return {"key", "A key left out", "mix events of two keys"};
    case Mistake::condition: return {"condition", "A condition left out", "add an event for which it alone decides"};
    case Mistake::logic: return {"logic", "`and` and `or` confused", "add an event for which only one side holds"};
    case Mistake::step: return {"step", "A step left out", "add a case that differs from a match by this step only"};
    case Mistake::count: return {"count", "Another number of events", "add cases with one event more and one less"};
    case Mistake::operation:
      return {"operator", "An operator or setting left out", "add the case that it is there for"};
    case Mistake::flipped: return {"flipped", "The opposite", "expect a result that depends on it"};
    case Mistake::function: return {"function", "A similar function", "give it several values that differ"};
    case Mistake::arithmetic: break;
  }
  return {"arithmetic", "Another calculation", "expect its result, for values other than 0 and 1"};
}

std::string Mutation::applied_to(std::string_view text) const {
  return std::string(text).replace(at.begin, at.size(), replacement);
}

std::string Mutation::describe(const coverage::Suite& suite) const {
  if (replacement.empty() && shown == at) return fmt::format("without `{}`", suite.quote(at));
  const std::string changed =
      std::string(suite.texts().text(shown)).replace(at.begin - shown.begin, at.size(), replacement);
  return fmt::format("`{}` in place of `{}`", coverage::in_one_line(changed), suite.quote(shown));
}

}  // namespace varpulis::mutate
