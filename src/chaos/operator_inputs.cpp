#include "chaos/operator_inputs.h"

#include <algorithm>
#include <iterator>

#include "data/fingerprint.h"
#include "data/text.h"

namespace varpulis::chaos {

void OperatorInputs::add_span(Spans& spans, EventTime start, Span span) {
  auto at = spans.upper_bound(start);
  if (at != spans.begin() && std::prev(at)->second.last >= start) --at;
  while (at != spans.end() && at->first <= span.last) {
    start = std::min(start, at->first);
    span.last = std::max(span.last, at->second.last);
    at = spans.erase(at);
  }
  spans.emplace(start, span);
}

void OperatorInputs::add_window(const compare::MadeRow& window, EventTime last, std::uint32_t first_slot) {
  Selected& selected = operators_[{window.stage, window.op}];
  selected.key_fields.clear();
  std::string key;
  for (const auto& [name, value] : window.key.entries()) {
    selected.key_fields.push_back(name);
    data::append_bytes(key, data::display(value));
  }
  const EventTime start = std::min(window.start.value_or(last), last);
  add_span(selected.by_key[key], start, {.last = last, .next_slot = first_slot});
  add_span(selected.of_any_key, start, {.last = last, .next_slot = first_slot});
}

bool OperatorInputs::has_windows(const std::string& stage, std::size_t op) const {
  const auto found = operators_.find({stage, op});
  return found != operators_.end() && !found->second.by_key.empty();
}

OperatorInputs::Span* OperatorInputs::span_of(Selected& selected, const data::Rows& rows, std::size_t i) {
  const auto covering = [time = rows.time(i)](Spans& spans) -> Span* {
    const auto after = spans.upper_bound(time);
    return after == spans.begin() || std::prev(after)->second.last < time ? nullptr : &std::prev(after)->second;
  };
  Span* const of_any_key = covering(selected.of_any_key);
  if (of_any_key == nullptr) return nullptr;
  std::string key;
  for (const std::string& field : selected.key_fields) {
    const data::Column* const column = rows.batch->find(field);
    if (column == nullptr || column->is_missing(rows.row(i))) return of_any_key;
    data::append_bytes(key, data::display(column->value(rows.row(i))));
  }
  const auto spans = selected.by_key.find(key);
  return spans == selected.by_key.end() ? nullptr : covering(spans->second);
}

void OperatorInputs::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in,
                                 const data::Rows& /*out*/) {
  if (in.empty()) return;
  const auto found = operators_.find({std::string(stream), op});
  if (found == operators_.end()) return;
  for (std::size_t i = 0; i < in.size(); ++i) {
    Span* const span = span_of(found->second, in, i);
    if (span == nullptr && !found->second.selects_all) continue;
    // A row that a function or another operator made counts for the event at which it was made.
    const bool is_event = (in.root(i) & data::Keys::made_root) == 0;
    const std::uint64_t position = is_event ? in.root(i) : in.keys->first_position + in.position(i);
    if (span != nullptr) mark_(position, Target::Evidence::traced, span->next_slot++);
    else mark_(position, Target::Evidence::possible, 0);
  }
}

Result<void> OperatorInputs::find_events(const compare::Contender& of, const compare::Setup& setup, Mark mark) {
  if (operators_.empty()) return {};
  mark_ = std::move(mark);
  VARPULIS_TRY(const std::unique_ptr<compare::Run> run, compare::Run::open(setup, of.program, of.version.plan, this));
  return compare::run_to_end(*run, [](const std::vector<compare::Alert>& /*alerts*/) {});
}

}  // namespace varpulis::chaos
