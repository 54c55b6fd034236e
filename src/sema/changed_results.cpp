#include "sema/changed_results.h"

#include <algorithm>

#include "sema/before_arrow.h"
#include "sema/changed_keys.h"

namespace varpulis::sema {
namespace {

const vpl::Argument* named(const vpl::Call& call, std::string_view name) {
  const auto found = std::ranges::find_if(call.arguments, [&](const vpl::Argument& argument) { return argument.name && argument.name->text == name; });
  return found == call.arguments.end() ? nullptr : &*found;
}

bool is_repeated(const vpl::Step& step) { return step.mark != vpl::StepMark::one && step.mark != vpl::StepMark::optional && !step.negated; }

bool has_window_in_some(const vpl::Call& fork) {
  const auto windows = std::ranges::count_if(fork.arguments, [](const vpl::Argument& branch) {
    return std::ranges::any_of(branch.branch, [](const vpl::Call& call) { return call.name.text == "window"; });
  });
  return windows > 0 && static_cast<std::size_t>(windows) < fork.arguments.size();
}

class Search {
 public:
  std::vector<ChangedResult> found;

  void look_at(const vpl::StreamDeclaration& stream) {
    if (stream.is_sql) return;
    std::vector<const vpl::Call*> calls;
    for (const vpl::Link& link : stream.links) {
      if (const auto* call = std::get_if<vpl::Call>(&link)) calls.push_back(call);
    }
    const bool is_join = std::holds_alternative<vpl::CompositeSource>(stream.source.node);
    const auto has = [&](std::string_view name) {
      return std::ranges::any_of(calls, [&](const vpl::Call* call) { return call->name.text == name; });
    };
    for (const vpl::Call* call : calls) {
      const bool is_timed = !call->arguments.empty() && call->arguments[0].value != nullptr &&
                            !std::holds_alternative<vpl::IntegerLiteral>(call->arguments[0].value->node);
      if (!is_join && call->name.text == "window" && is_timed && named(*call, "sliding") != nullptr && !has("watermark")) {
        found.push_back({call->at,
                         "the window now excludes an event exactly as old as its size, and also emits the events that "
                         "follow its last result"});
      }
    }
    if (has("within") && !(has("longest") || has("subsets"))) {
      if (const auto* source = std::get_if<vpl::EventSource>(&stream.source.node); source != nullptr && is_repeated(source->step)) tell_run(source->step);
      if (const auto* source = std::get_if<vpl::SequenceSource>(&stream.source.node);
          source != nullptr && !source->steps.empty() && is_repeated(source->steps[0])) {
        tell_run(source->steps[0]);
      }
    }
    const vpl::Step* last = nullptr;
    for (const vpl::Link& link : stream.links) {
      if (const auto* step = std::get_if<vpl::Step>(&link)) last = step;
    }
    if (last != nullptr && last->mark == vpl::StepMark::optional && has("longest")) {
      found.push_back(
          {last->at, "this optional step now produces one match instead of two (with and without the event)"});
    }
    for (const vpl::Call* call : calls) {
      if (call->name.text == "on" && named(*call, "unmatched") != nullptr && !has("watermark")) {
        found.push_back({call->at, "out-of-order events are now joined by event time before they count as unmatched"});
      }
      if (has_moved_to_first_step(stream, *call))
        found.push_back(
            {call->at, "this operator now applies to the events of the first step instead of the matches", "0.4"});
      if (call->name.text == "fork" && has_window_in_some(*call)) {
        found.push_back(
            {call->at, "a window emitted in one branch now counts separately from the event that filled it"});
      }
    }
    look_for_ranking(calls);
    look_for_keys(calls);
  }

  void look_at(const vpl::PatternDeclaration& declaration) {
    if (declaration.within == nullptr) return;
    const vpl::Pattern* first = &declaration.pattern;
    while (const auto* sequence = std::get_if<vpl::PatternSequence>(&first->node)) {
      if (sequence->items.empty()) return;
      first = &sequence->items[0];
    }
    if (const auto* step = std::get_if<vpl::Step>(&first->node); step != nullptr && is_repeated(*step)) tell_run(*step);
  }

 private:
  void tell_run(const vpl::Step& step) {
    found.push_back({step.at,
                     "expired events are now evicted from a repeated first step instead of ending the match, so more "
                     "bursts are detected"});
  }
  void look_for_ranking(const std::vector<const vpl::Call*>& calls) {
    bool in_window = false;
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const std::string& name = calls[i]->name.text;
      if (name == "window") in_window = true;
      else if (name == "aggregate" || name == "collect") in_window = false;
      const bool is_limit = name == "limit" || name == "first";
      if (in_window && is_limit && i > 0 && calls[i - 1]->name.text == "order_by")
        found.push_back({calls[i]->at, "this operator now applies to each window instead of the whole stream"});
    }
  }
  void look_for_keys(const std::vector<const vpl::Call*>& calls) {
    bool has_key = false;
    for (const vpl::Call* call : calls) {
      if (call->name.text == "window" || call->name.text == "aggregate") has_key = false;
      if (call->name.text != "partition_by") continue;
      if (has_key)
        found.push_back({call->at, "this key is now combined with the previous key instead of replacing it"});
      has_key = true;
    }
  }
};

}  // namespace

std::vector<ChangedResult> changed_results(const vpl::Program& program) {
  Search search;
  for (const vpl::Statement& statement : program.statements) {
    if (const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node)) {
      search.look_at(*stream);
      find_changed_keys(program, *stream, search.found);
    }
    if (const auto* pattern = std::get_if<vpl::PatternDeclaration>(&statement.node)) search.look_at(*pattern);
  }
  std::ranges::stable_sort(search.found, {}, &ChangedResult::at);
  return std::move(search.found);
}

}  // namespace varpulis::sema
