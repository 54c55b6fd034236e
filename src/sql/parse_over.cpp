// OVER and the WINDOW clause.
#include "sql/codes.h"
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

void parse_frame(TokenCursor& in, Over& over) {
  constexpr std::string_view supported =
      "a frame ends at CURRENT ROW, or covers the whole partition; NEXT in MATCH_RECOGNIZE reads later rows";
  over.has_frame = true;
  over.counts_rows = in.take().text == "ROWS";
  const bool has_end = in.accept("BETWEEN");
  if (const SourceSpan at = in.peek().at; in.accept("CURRENT ROW")) {
    over.preceding = number_literal(0, at);
    if (!over.counts_rows) over.preceding = {.kind = Expression::Kind::interval, .at = at, .text = "NANOSECOND"};
  } else {
    if (!in.accept("UNBOUNDED")) over.preceding = parse_operand(in);
    if (in.at("FOLLOWING")) in.reject("a frame that starts after the current row", supported);
    in.expect("PRECEDING");
  }
  if (has_end) in.expect("AND");
  over.reaches_end = has_end && !over.preceding && in.accept("UNBOUNDED FOLLOWING");
  if (has_end && !over.reaches_end && !in.accept("CURRENT ROW")) in.reject("this end of a frame", supported);
  in.reject_any({"EXCLUDE"}, "subtract the value of the current row instead");
}

Over parse_window(TokenCursor& in) {
  Over over{.at = in.peek().at};
  in.expect("(");
  if (in.at_name() && !in.at_any({"PARTITION BY", "ORDER BY", "ROWS", "RANGE", "GROUPS"}))
    over.base = in.name("a window name");
  if (in.accept("PARTITION BY")) over.partition_by = in.list(parse_expression);
  if (in.accept("ORDER BY")) over.order_by = in.list(parse_sort_key);
  in.reject_any({"GROUPS"}, "use ROWS or RANGE");
  if (in.at_any({"ROWS", "RANGE"})) parse_frame(in, over);
  in.expect(")");
  over.at = in.since(over.at);
  return over;
}

Over with_base(TokenCursor& in, std::span<const NamedWindow> windows, Over over) {
  const Identifier name = std::exchange(over.base, {});
  if (name.text.empty()) return over;
  const auto found =
      std::ranges::find_if(windows, [&](const NamedWindow& each) { return name.refers_to(each.name.text); });
  if (found == windows.end()) {
    in.fail(code::unknown_name, name.at, fmt::format("unknown window `{}`", name.text),
            fmt::format("define it after FROM and GROUP BY: WINDOW {} AS (PARTITION BY ... ORDER BY ...)", name.text));
    return over;
  }
  const Over& base = found->over;
  if (!over.partition_by.empty() || (!over.order_by.empty() && !base.order_by.empty()) ||
      (over.has_frame && base.has_frame)) {
    in.fail(code::invalid, over.at, fmt::format("this clause overrides a part of window `{}`", name.text),
            "add only the ORDER BY or the frame that the window lacks");
  }
  Over merged = over.has_frame ? over : base;
  merged.at = over.at;
  merged.ignores_nulls = over.ignores_nulls;
  merged.partition_by = base.partition_by;
  merged.order_by = over.order_by.empty() ? base.order_by : over.order_by;
  return merged;
}

void apply_windows(TokenCursor& in, std::span<const NamedWindow> windows, Expression& expression) {
  for (Expression& operand : expression.operands) apply_windows(in, windows, operand);
  if (expression.over && !expression.over->base.text.empty())
    expression.over = std::make_shared<const Over>(with_base(in, windows, *expression.over));
}

}  // namespace

void parse_over(TokenCursor& in, Expression& call) {
  const bool picks_value = is_among(call.text, {"FIRST_VALUE", "LAST_VALUE"});
  if (!picks_value) in.reject_any({"IGNORE NULLS"}, "use LAST_VALUE(x) IGNORE NULLS in a subquery");
  const bool ignores_nulls = in.accept("IGNORE NULLS");
  if (!in.at("RESPECT NULLS OVER")) in.reject_any({"RESPECT NULLS"}, "use it with OVER; aggregates skip NULL");
  in.accept("RESPECT NULLS");
  if (!in.accept("OVER")) return;
  Over over = in.at("(") ? parse_window(in) : Over{.at = in.peek().at, .base = in.name("a window name or `(`")};
  over.ignores_nulls = ignores_nulls;
  call.over = std::make_shared<const Over>(std::move(over));
}

std::vector<NamedWindow> parse_named_windows(TokenCursor& in) {
  std::vector<NamedWindow> windows;
  do {
    Identifier name = in.name("a window name");
    in.expect("AS");
    Over over = with_base(in, windows, parse_window(in));
    windows.push_back({std::move(name), std::move(over)});
  } while (in.accept(",") && in.check_limit(windows.size() + 1, nesting_max, "named windows"));
  return windows;
}

void apply_named_windows(TokenCursor& in, std::span<const NamedWindow> windows, Query& query) {
  for (NamedExpression& item : query.items) apply_windows(in, windows, item.value);
  for (SortKey& key : query.order_by) apply_windows(in, windows, key.value);
  if (query.qualify) apply_windows(in, windows, *query.qualify);
}

}  // namespace varpulis::sql
