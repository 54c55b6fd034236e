#include "ops/windows/window_fold.h"

#include <cctype>

#include "data/text.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/misnamed_field.h"
#include "ops/rows/passed_over.h"
#include "ops/windows/accumulated_window.h"
#include "ops/windows/empty_windows.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

constexpr std::string_view notes_text = "#notes";

/// Calls may differ from place to place (`random()`) or have effects: only what is computed without them is computed once.
bool calls_functions(std::string_view text) {
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == '(' && (std::isalnum(static_cast<unsigned char>(text[at - 1])) != 0 || text[at - 1] == '_')) return true;
  }
  return false;
}

/// `sum(amount)`, by which saved states know a call.
std::string text_of(const BoundAggregate& call, std::size_t given) {
  std::string text(call.descriptor->name);
  text += '(';
  for (std::size_t a = 0; a < given; ++a) {
    if (a > 0) text += ", ";
    text += call.arguments[a] ? call.arguments[a]->text() : data::display(call.constants[a]);
  }
  return text + ')';
}

}  // namespace

WindowFold::WindowFold(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots, bool sliding, State state)
    : plan_(std::move(plan)), roots_(roots), state_(state), events_(plan_), results_(plan_->calls.size()) {
  ArgumentPlaces places;
  for (const BoundAggregate& bound : plan_->calls) {
    Call call;
    if (bound.descriptor->make_windowed != nullptr && (state == State::saved || !bound.descriptor->rounds_by_history)) {
      call.aggregate = bound.descriptor->make_windowed(bound.constants, sliding);
    } else {
      call.aggregate = std::make_unique<AccumulatedWindow>(bound, sliding);
    }
    const std::size_t given = arguments_given(bound);
    for (std::size_t a = 0; a < given; ++a) {
      call.arguments.push_back(bound.arguments[a] ? argument_index(bound.arguments[a], places) : none);
      if (call.arguments.back() != none && sliding && call.aggregate->wants_evicted()) arguments_[call.arguments.back()].evicted = true;
    }
    if (call.aggregate->takes_numbers()) arguments_[call.arguments[0]].wants_numbers = true;
    if (call.aggregate->takes_numbers() && !takes_timestamps(bound.descriptor->name))
      arguments_[call.arguments[0]].skips_times = true;
    call.text = text_of(bound, given);
    calls_.push_back(std::move(call));
  }
}

std::size_t WindowFold::argument_index(const ExpressionPtr& expression, ArgumentPlaces& places) {
  std::string text = expression->text();
  if (!calls_functions(text)) {
    const auto [place, is_new] = places.try_emplace(text, arguments_.size());
    if (!is_new) return place->second;
  }
  arguments_.push_back({.expression = expression, .text = std::move(text)});
  return arguments_.size() - 1;
}

std::vector<data::ColumnPtr> WindowFold::evaluate_arguments(const data::Rows& rows, OperatorContext& context) const {
  std::vector<data::ColumnPtr> columns;
  columns.reserve(arguments_.size());
  for (const Argument& argument : arguments_) {
    columns.push_back(evaluate_optional(*argument.expression, rows, context));
    if (argument.wants_numbers)
      report_skipped(argument.text, *columns.back(), argument.skips_times, rows, context.effects);
  }
  for (std::size_t k = 0; k < calls_.size(); ++k) {
    const std::vector<std::size_t>& given = calls_[k].arguments;
    if (!given.empty() && given[0] != none)
      report_counted_null(plan_->calls[k], *columns[given[0]], rows, context.effects);
  }
  return columns;
}

std::vector<data::ColumnPtr> WindowFold::compute(const WindowScript& script, std::span<const data::ColumnPtr> added,
                                                 std::span<const data::ColumnPtr> evicted) {
  std::vector<data::ColumnPtr> results;
  if (script.steps.empty()) return results;
  for (std::size_t k = 0; k < calls_.size(); ++k) {
    const Call& call = calls_[k];
    joining_.clear();
    leaving_.clear();
    for (const std::size_t a : call.arguments) {
      joining_.push_back(a == none || a >= added.size() ? nullptr : added[a]);
      leaving_.push_back(a == none || a >= evicted.size() ? nullptr : evicted[a]);
    }
    call.aggregate->run(script, {.added = joining_, .evicted = leaving_}, results_[k], 0);
  }
  joining_.clear();
  leaving_.clear();
  if (script.emitted == 0) return results;
  results.reserve(results_.size());
  for (data::ColumnBuilder& builder : results_) results.push_back(builder.finish(script.emitted));
  return results;
}

void WindowFold::run(const WindowScript& script, std::span<const data::ColumnPtr> added,
                     std::span<const data::ColumnPtr> evicted, WindowStamps stamps, OperatorContext& context,
                     Emitter& out, std::span<const std::uint32_t> order) {
  if (script.steps.empty()) return;
  std::vector<data::ColumnPtr> results = compute(script, added, evicted);
  if (script.emitted == 0) return report_other_kinds({}, order, context);
  VARPULIS_DCHECK(stamps.position.size() == script.emitted);
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  keys->position = std::move(stamps.position);
  keys->time = std::move(stamps.time);
  keys->list = std::move(stamps.list);
  keys->deadline = std::move(stamps.deadline);
  keys->flags = std::move(stamps.flags);
  keys->root.resize(script.emitted);
  roots_.next(keys->root.data(), script.emitted);
  std::vector<LeftOut> left_out;
  for (std::size_t k = 0; k < calls_.size(); ++k) {
    for (const WindowedAggregate::LeftOut& each : calls_[k].aggregate->take_left_out()) {
      const std::size_t result = order.empty() ? each.result : static_cast<std::size_t>(std::ranges::find(order, each.result) - order.begin());
      left_out.push_back({.call = k, .result = result, .values = each.values});
    }
  }
  if (!left_out.empty()) {
    std::ranges::sort(left_out, {}, [](const LeftOut& each) { return std::pair(each.call, each.result); });
    if (keys->flags.empty()) keys->flags.resize(script.emitted, 0);
    for (const LeftOut& each : left_out) keys->flags[each.result] |= data::Keys::truncated;
  }
  for (data::ColumnPtr& column : results) {
    if (!order.empty()) column = data::gather(*column, order.data(), order.size());
  }
  if (!stamps.empty.empty() && stamps.key) fill_key_aggregates(*plan_, *stamps.key, stamps.empty, results);
  data::Rows events = events_.make(std::move(results), std::move(keys), stamps.key, stamps.span, context);
  for (const LeftOut& each : left_out) report_left_out(*plan_, each.call, each.values, events, each.result, context);
  report_other_kinds(events, order, context);
  out.emit(std::move(events));
}

void WindowFold::report_other_kinds(const data::Rows& events, std::span<const std::uint32_t> order, OperatorContext& context) {
  for (const Call& call : calls_) {
    const WindowedAggregate::OtherKind other = call.aggregate->take_other_kind();
    // A state that is rebuilt would count its rows again.
    const std::uint64_t errors = state_ == State::saved ? other.rows : other.results.size();
    if (errors > 0) context.effects.count(Counter::type_error, errors);
    if (other.results.empty()) continue;
    const auto has_both = [&](std::uint32_t result) { return std::ranges::binary_search(other.results, std::size_t{result}); };
    const std::size_t first = order.empty() ? other.results.front() : static_cast<std::size_t>(std::ranges::find_if(order, has_both) - order.begin());
    warn_of_kinds(arguments_[call.arguments[0]].text, events, first, context.effects);
  }
}

bool WindowFold::has_missed(std::size_t argument, const data::Column& held) const {
  return std::ranges::any_of(calls_, [&](const Call& call) { return call.aggregate->has_missed(held) && call.arguments[0] == argument; });
}

std::uint64_t WindowFold::bytes() const {
  std::uint64_t bytes = 0;
  for (const Call& call : calls_) bytes += call.aggregate->bytes();
  return bytes;
}

void WindowFold::save(state::SnapshotWriter& to, const std::function<void(state::SnapshotWriter&)>& notes) const {
  roots_.save(to);
  to.put(std::uint64_t{calls_.size() + (notes ? 1 : 0)});
  for (const Call& call : calls_) {
    to.put(call.text);
    state::put_nested(to, *call.aggregate);
  }
  if (!notes) return;
  to.put(notes_text);
  state::put_nested_items(to, notes);
}

/// `call` is null if the program no longer has the saved call. False: its text does not show which arguments it stored.
bool WindowFold::add_saved_arguments(std::string_view text, const Call* call, std::vector<std::string>& to) const {
  const auto add = [&](std::string_view argument) {
    if (calls_functions(argument) || std::ranges::count(to, argument) == 0) to.emplace_back(argument);
  };
  if (call != nullptr) {
    for (const std::size_t a : call->arguments) {
      if (a != none) add(arguments_[a].text);
    }
    return true;
  }
  if (text.ends_with("()")) return true;
  const std::size_t open = text.find('(');
  if (open == std::string_view::npos || text.find(',') != std::string_view::npos) return false;
  const std::string_view argument = text.substr(open + 1, text.size() - open - 2);
  if (argument.empty() || std::isalpha(static_cast<unsigned char>(argument.front())) == 0) return false;
  add(argument);
  return true;
}

Result<void> WindowFold::load(state::SnapshotReader& from, Saved* saved) {
  VARPULIS_CHECK(roots_.load(from));
  if (from.version() == 1) {  // of the same program: by place
    for (const Call& call : calls_) VARPULIS_CHECK(call.aggregate->load(from));
    for (std::size_t a = 0; saved != nullptr && a < arguments_.size(); ++a)
      saved->arguments.push_back(arguments_[a].text);
    return {};
  }
  for (Call& call : calls_) call.is_new = true;
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  bool knows_arguments = saved != nullptr;
  for (; count > 0; --count) {
    std::string_view text, bytes;
    VARPULIS_CHECK(from.get(text));
    VARPULIS_CHECK(from.get(bytes));
    if (text == notes_text) {
      if (saved != nullptr) saved->notes = bytes;
      continue;
    }
    // Of several with one text, as with random numbers in them, each has its own.
    const auto call = std::ranges::find_if(calls_, [&](const Call& each) { return each.is_new && each.text == text; });
    knows_arguments =
        knows_arguments && add_saved_arguments(text, call == calls_.end() ? nullptr : &*call, saved->arguments);
    if (call == calls_.end()) continue;
    state::SnapshotReader own(bytes, from.version());
    VARPULIS_CHECK(call->aggregate->load(own));
    call->is_new = false;
  }
  if (saved != nullptr) saved->lacks_calls = std::ranges::any_of(calls_, &Call::is_new);
  return {};
}

bool WindowFold::catch_up(const WindowScript& rows, std::span<const data::ColumnPtr> values) {
  bool lacks_some = false;
  const data::ColumnPtr unknown = data::ColumnBuilder().finish(rows.added);
  for (std::size_t k = 0; k < calls_.size(); ++k) {
    Call& call = calls_[k];
    if (call.aggregate->takes_numbers() && values[call.arguments[0]] && call.aggregate->has_missed(*values[call.arguments[0]])) {
      call.aggregate = plan_->calls[k].descriptor->make_windowed(plan_->calls[k].constants, true);
      call.is_new = true;
    }
    if (!std::exchange(call.is_new, false)) continue;
    if (rows.added == 0) {
      lacks_some = true;
      continue;
    }
    std::vector<data::ColumnPtr> added;
    for (const std::size_t a : call.arguments) {
      added.push_back(a == none ? nullptr : values[a] ? values[a] : unknown);
      lacks_some = lacks_some || added.back() == unknown;
    }
    const std::vector<data::ColumnPtr> evicted(added.size());
    call.aggregate->run(rows, {.added = added, .evicted = evicted}, results_[k], 0);
  }
  return lacks_some;
}

}  // namespace varpulis::ops
