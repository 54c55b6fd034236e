#include "sql/window_clause.h"

#include "base/time.h"
#include "sql/codes.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

constexpr std::int64_t window_ns_max = 36'500 * ns_per_day;
constexpr std::int64_t windows_per_row_max = 100'000;

const Expression* first_aggregate(const Expression& expression) {
  const Expression* found = nullptr;
  walk(expression, [&](const Expression& each) {
    if (found == nullptr && is_aggregate(each) && !each.over) found = &each;
    return found == nullptr;
  });
  return found;
}

class WindowBinding {
 public:
  WindowBinding(const Query& query, const RowResolver& rows, Diagnostics& diagnostics)
      : query_(query), rows_(rows), diagnostics_(diagnostics) {}

  std::optional<WindowClause> run() {
    if (!find_call() || (window_.call != nullptr && !bind_intervals())) return std::nullopt;
    bind_keys();
    return check_session_keys() ? std::optional(std::move(window_)) : std::nullopt;
  }

  std::optional<WindowClause> run_without_keys(const Expression& call) {
    window_ = {.call = &call, .is_table_function = true};
    return bind_intervals() ? std::optional(std::move(window_)) : std::nullopt;
  }

 private:
  bool find_call() {
    if (query_.from.window && groups_by_table_function(query_))
      window_ = {.call = &query_.from.window->call, .is_table_function = true};
    for (const Expression& key : query_.group_by) {
      if (key.kind != Expression::Kind::call || !is_among(key.text, {"TUMBLE", "HOP", "SESSION"})) continue;
      if (window_.call != nullptr)
        return fail(code::invalid, key, "the query has two windows", "move one into a subquery");
      window_.call = &key;
    }
    return true;
  }

  bool bind_intervals() {
    const Expression& call = *window_.call;
    const std::size_t size_index = call.text == "HOP" || window_.is_cumulative() ? 2 : 1;
    const bool has_offset = !window_.is_session() && call.operands.size() == size_index + 2;
    if (call.operands.size() != size_index + 1 && !has_offset) {
      return fail(code::invalid, call, fmt::format("wrong number of arguments for {}", call.text),
                  "after the time column, TUMBLE takes a size, HOP a slide and a size, CUMULATE a step and a size, and "
                  "SESSION a gap");
    }
    for (std::size_t i = 1; i < call.operands.size(); ++i) {
      if (!check_interval(call.operands[i], i <= size_index)) return false;
    }
    window_.slide = call.operands[1].amount;
    window_.size = call.operands[size_index].amount;
    const std::int64_t period = window_.is_cumulative() ? window_.size : window_.slide;
    if (has_offset) window_.offset = (call.operands.back().amount % period + period) % period;
    if (window_.is_cumulative() && window_.size % window_.slide != 0)
      return fail(code::invalid, call, "the size of CUMULATE is not a multiple of its step",
                  "write the step first, then the size");
    return window_.size / window_.slide <= windows_per_row_max ||
           fail(code::too_large, call, fmt::format("each row would be in more than {} windows", windows_per_row_max),
                "use a longer slide");
  }

  bool check_interval(const Expression& interval, bool is_length) {
    if (interval.kind != Expression::Kind::interval)
      return fail(code::invalid, interval, "expected an interval literal", "write INTERVAL '10' MINUTE");
    if (interval.text == "MONTH") {
      return fail(code::unsupported, interval, "a window in months or years is not supported",
                  "in VPL, write `.window(1mo, align: true)`");
    }
    return !is_length || (interval.amount > 0 && interval.amount <= window_ns_max) ||
           fail(code::invalid, interval, "the window interval is out of range",
                "use a positive interval of up to 36500 days");
  }

  void bind_keys() {
    for (const Expression& written : query_.group_by) {
      const Expression& key = *by_position(written, query_.items, diagnostics_);
      if (&key == window_.call || window_bound(key, window_, rows_) != WindowBound::none) continue;
      if (std::ranges::count(window_.keys, &key) == 0) window_.keys.push_back(&key);
    }
  }

  bool check_session_keys() {
    if (!window_.is_table_function || !window_.is_session()) return true;
    std::vector<const Expression*> partition;
    for (const Expression& key : query_.from.window->partition_by) partition.push_back(&key);
    const auto is_same = [this](const Expression* a, const Expression* b) { return rows_.is_same(*a, *b); };
    return std::ranges::is_permutation(partition, window_.keys, is_same) ||
           fail(
               code::unsupported, *window_.call,
               "SESSION with different PARTITION BY and GROUP BY keys is not supported",
               "list the same keys in both: SESSION(TABLE t PARTITION BY k, ...) GROUP BY k, window_start, window_end");
  }

  bool fail(const char* error_code, const Expression& cause, std::string message, std::string_view help) {
    diagnostics_.error(error_code, cause.at, std::move(message)).help = help;
    return false;
  }

  const Query& query_;
  const RowResolver& rows_;
  Diagnostics& diagnostics_;
  WindowClause window_;
};

}  // namespace

std::int64_t WindowClause::shifted_offset() const {
  const std::int64_t period = is_cumulative() ? size : slide;
  return (offset + shift % period + period) % period;
}

Column WindowClause::column(WindowBound bound) const {
  constexpr std::int64_t last_millisecond = 1'000'000;
  if (bound == WindowBound::start && is_session()) return {};
  const bool is_start = bound == WindowBound::start, tumbles = call->text == "TUMBLE";
  return {.type = Type::timestamp,
          .time_shift = shift + (is_start ? size : 0),
          .time_lag = bound == WindowBound::time ? last_millisecond : 0,
          .window = WindowRole{.window = call->at,
                               .to_end = is_start                     ? size
                                         : bound == WindowBound::time ? last_millisecond
                                                                      : 0,
                               .is_exact = !is_start || !is_cumulative(),
                               .tumble_size = tumbles ? size : 0,
                               .tumble_offset = tumbles ? shifted_offset() : 0,
                               .is_inside = bound != WindowBound::time}};
}

vpl::Call WindowClause::operator_call() const {
  std::vector<vpl::Argument> arguments;
  const auto add = [&](const char* name, std::int64_t ns) {
    arguments.push_back(nodes::argument(name, nodes::duration(static_cast<std::uint64_t>(ns), call->at)));
  };
  add(is_session() ? "session" : "size", size);
  if (slide != size) add("sliding", slide);
  if (!is_session() && shifted_offset() != 0) add("offset", shifted_offset());
  if (!is_session()) arguments.push_back(nodes::argument("align", nodes::boolean(true, call->at)));
  return nodes::operator_call("window", std::move(arguments), call->at);
}

WindowBound window_bound(const Expression& expression, const WindowClause& window, const RowResolver& rows) {
  if (window.call == nullptr) return WindowBound::none;
  const Identifier* const name = rows.column_name(expression);
  const auto is_same = [&](const Expression& a, const Expression& b) { return rows.is_same(a, b); };
  const auto is_bound = [&](std::string_view column, const char* suffix) {
    if (window.is_table_function) return name != nullptr && name->refers_to(column);
    return expression.kind == Expression::Kind::call && expression.text == window.call->text + suffix &&
           std::ranges::equal(expression.operands, window.call->operands, is_same);
  };
  if (is_bound("window_start", "_START")) return WindowBound::start;
  if (is_bound("window_end", "_END")) return WindowBound::end;
  return is_bound("window_time", "_ROWTIME") || is_bound("window_time", "_PROCTIME") ? WindowBound::time
                                                                                     : WindowBound::none;
}

const Expression* grouping_cause(const Query& query) {
  if (!query.group_by.empty()) return &query.group_by.front();
  for (const NamedExpression& item : query.items) {
    if (const Expression* found = first_aggregate(item.value)) return found;
  }
  return query.having ? &*query.having : nullptr;
}

bool groups_by_table_function(const Query& query) {
  if (!query.from.window || !query.joins.empty()) return false;
  Diagnostics ignored;  // bind_window() reports invalid positions
  const auto is_bound = [&](const Expression& written) {
    const Expression& key = *by_position(written, query.items, ignored);
    const auto is_named = [&](std::string_view name) { return key.path.back().refers_to(name); };
    // Many windows of CUMULATE have one start.
    return key.kind == Expression::Kind::column &&
           (is_named("window_end") || is_named("window_time") ||
            (is_named("window_start") && query.from.window->call.text != "CUMULATE"));
  };
  return std::ranges::any_of(query.group_by, is_bound);
}

std::optional<WindowClause> bind_table_function(const Expression& call, Diagnostics& diagnostics) {
  const Query no_query;
  const Flow no_flow;
  const RowResolver no_rows(no_flow, diagnostics);
  return WindowBinding(no_query, no_rows, diagnostics).run_without_keys(call);
}

std::optional<WindowClause> bind_window(const Query& query, const RowResolver& rows, Diagnostics& diagnostics) {
  return WindowBinding(query, rows, diagnostics).run();
}

}  // namespace varpulis::sql
