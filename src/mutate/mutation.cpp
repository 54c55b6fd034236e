#include "mutate/mutation.h"

namespace varpulis::mutate {

MistakeText text_of(Mistake mistake) {
  switch (mistake) {
    case Mistake::border:
      return {"border", "inclusive and exclusive boundary swapped", "add an event exactly on the boundary"};
    case Mistake::bound: return {"bound", "threshold shifted", "add events just above and just below the threshold"};
    case Mistake::key: return {"key", "key removed", "interleave events with two different keys"};
    case Mistake::condition:
      return {"condition", "condition removed", "add an event whose outcome depends only on this condition"};
    case Mistake::logic: return {"logic", "`and` and `or` swapped", "add an event for which only one operand is true"};
    case Mistake::step: return {"step", "step removed", "add a case that differs from a match by this step only"};
    case Mistake::count: return {"count", "event count changed", "add cases with one event more and one fewer"};
    case Mistake::operation:
      return {"operator", "operator or setting removed", "add a case that depends on the operator or setting"};
    case Mistake::flipped: return {"flipped", "logic inverted", "expect a result that depends on this logic"};
    case Mistake::function:
      return {"function", "function replaced by a similar one", "test with several different values"};
    case Mistake::arithmetic: break;
  }
  return {"arithmetic", "arithmetic changed", "check the result for values other than 0 and 1"};
}

std::string Mutation::applied_to(std::string_view text) const {
  return std::string(text).replace(at.begin, at.size(), replacement);
}

std::string Mutation::describe(const coverage::Suite& suite) const {
  if (replacement.empty() && shown == at) return fmt::format("without `{}`", suite.quote(at));
  const std::string changed =
      std::string(suite.texts().text(shown)).replace(at.begin - shown.begin, at.size(), replacement);
  return fmt::format("`{}` instead of `{}`", coverage::in_one_line(changed), suite.quote(shown));
}

}  // namespace varpulis::mutate
