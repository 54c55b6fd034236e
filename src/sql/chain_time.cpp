// Which value is the time of a chain's rows.
#include "sql/chain.h"
#include "sql/codes.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {

/// The origin whose stream has another time column; null if there is none.
const TableColumn* Chain::conflicting_origin(const Column& column) const {
  for (std::size_t i = 0; i < column.origins.size(); ++i) {
    const vpl::StreamDeclaration& reader = scope_->file().streams[flow.table_streams[i]];
    if (!reader.time_column || reader.time_column->text == row_time_column) continue;
    TableColumn declared;
    declared.name.text = reader.time_column->text;
    declared.name.is_quoted = !reader.time_column->any_case;
    declared.format = reader.time_reading.format;
    if (!is_same_time(column.origins[i], declared)) return &column.origins[i];
  }
  return nullptr;
}

bool Chain::can_use_time(const Expression& time) const {
  const Column column = rows().lineage(time);
  if (flow.updates) return false;
  if (column.is_event_time || column.time_shift) return true;
  return !flow.table_streams.empty() && !column.origins.empty() && conflicting_origin(column) == nullptr;
}

bool Chain::is_time_attribute(const Expression& time) const {
  const Column column = rows().lineage(time);
  const auto is_conventional = [](const TableColumn& origin) {
    return origin.is_implied ||
           is_among(ascii_upper(origin.name.text), {"TIMESTAMP", "TS", "EVENT_TIME", "ROWTIME", "PROCTIME"});
  };
  return can_use_time(time) &&
         (column.is_event_time || column.time_shift || std::ranges::all_of(column.origins, is_conventional));
}

std::optional<std::int64_t> Chain::use_time(const Expression& time) {
  RowResolver resolver = rows();
  (void)translate_term(time, resolver, diagnostics());  // reports unknown columns
  if (!scope_->is_valid()) return std::nullopt;
  if (flow.updates) {
    scope_->fail(code::unsupported, time.at,
                 fmt::format("the changing rows of {} have no event time", flow.updates->cause),
                 "use a window instead; to deduplicate, order by the column of WATERMARK FOR, by `timestamp` or by "
                 "`$rowtime`, ascending");
    return std::nullopt;
  }
  const Column column = resolver.lineage(time);
  if (!flow.table_streams.empty() && !column.origins.empty())
    return set_time_column(column, time.at) ? std::optional(std::int64_t{0}) : std::nullopt;
  if (column.time_shift) restamp(time, column);
  if (column.time_shift || column.is_event_time) return column.time_shift.value_or(0);
  scope_->fail(
      code::unsupported, time.at, "this value is not the event time of the rows",
      flow.table_streams.empty()
          ? "select window_time after a window, or measure MATCH_ROWTIME() after a pattern, and use that "
            "column; rows that ORDER BY has sorted, and those of a join without time bounds, have no event time"
          : "name a column of the table, not a computed value, except for TO_TIMESTAMP(column) and "
            "TO_TIMESTAMP_LTZ(column, 3); `--time-format` sets how it is parsed");
  return std::nullopt;
}

bool Chain::use_exact_time(const Expression& time) {
  Column column = rows().lineage(time);
  if (flow.updates || column.time_shift.value_or(0) == 0) return use_time(time).has_value();
  column.time_lag += std::max<std::int64_t>(*column.time_shift, 0);
  column.time_shift = 0;
  restamp(time, column);
  return true;
}

void Chain::stay_in_window(const Expression& time) {
  const Column* const bound = rows().column_name(time) == nullptr ? nullptr : rows().known_column(time);
  if (bound == nullptr || !bound->window || !bound->window->is_inside || !bound->time_shift) return;
  Column& column = flow.relation.columns[static_cast<std::size_t>(bound - flow.relation.columns.data())];
  column.time_shift = *bound->time_shift - 1;
}

std::optional<std::int64_t> Chain::order_by_time(const Expression& time) {
  const std::size_t links = stream().links.size(), before = flow.stream;
  const std::optional<std::int64_t> shift = use_time(time);
  const bool is_restamped = flow.stream != before || stream().links.size() != links;
  if (shift && flow.table_streams.empty() && !is_restamped) reorder({}, time.at);
  use_watermark(time.at);
  return shift;
}

bool Chain::set_time_column(const Column& column, SourceSpan at) {
  if (const TableColumn* const other = conflicting_origin(column)) {
    const auto index = static_cast<std::size_t>(other - column.origins.data());
    const std::optional<vpl::Name>& declared = scope_->file().streams[flow.table_streams[index]].time_column;
    return scope_->fail(
        code::unsupported, at, fmt::format("a second time column `{}` is not supported", other->name.text),
        fmt::format("an earlier query orders these rows by `{}`; use the same column", declared ? declared->text : ""));
  }
  for (std::size_t i = 0; i < column.origins.size(); ++i) {
    const TableColumn& origin = column.origins[i];
    vpl::StreamDeclaration& reader = scope_->file().streams[flow.table_streams[i]];
    if (origin.is_implied && reader.time_column) continue;
    reader.time_column = vpl::Name{origin.name.text, at, !origin.name.is_quoted};
    reader.time_reading = {.format = origin.format, .is_optional = origin.name.refers_to(arrival_column)};
  }
  if (!column.origins.front().is_implied || !flow.time_column) flow.time_column = column.origins.front();
  for (Column& each : flow.relation.columns) {
    if (each.is_event_time && column.origins.front().is_implied) continue;
    each.is_event_time = std::ranges::equal(each.origins, column.origins, is_same_time);
    if (each.is_event_time && each.type == Type::unknown) each.type = Type::time_column;
  }
  return true;
}

/// The other bounds of the same window remain times of the rows.
void Chain::restamp(const Expression& time, const Column& column) {
  const std::int64_t shift = column.time_shift.value_or(0);
  vpl::Expression value = nodes::name(column.field_name(), time.at);
  if (RowResolver resolver = rows(); column.type != Type::timestamp)
    value = translate_term(time, resolver, diagnostics(), Type::timestamp).value;
  std::vector<vpl::Argument> arguments = nodes::list(nodes::argument(shifted_time(std::move(value), shift)));
  if (column.time_lag > 0) arguments.push_back(duration_argument("lag", column.time_lag, time.at));
  reorder(std::move(arguments), time.at);
  leave_tables();
  flow.time_column.reset();
  for (Column& each : flow.relation.columns) {
    const bool is_sibling =
        each.window && column.window && each.window->window == column.window->window && column.window->is_exact;
    const bool is_chosen = each.field_name() == column.field_name();
    each.is_event_time = is_chosen && shift == 0;
    each.time_shift.reset();
    each.time_lag = 0;
    if (is_sibling && !each.is_event_time) each.time_shift = each.window->to_end - column.window->to_end + shift;
    else if (is_chosen && shift != 0) each.time_shift = shift;
    if (each.window) each.window->leave();
    if (!is_sibling && !is_chosen) each.window.reset();
  }
}

void Chain::delay_by(std::int64_t ns, SourceSpan at) {
  reorder(nodes::list(nodes::argument(shifted_time(nodes::call("event_time", {}, at), ns))), at);
  leave_tables();
  flow.time_column.reset();
  shift_times(flow.relation, ns);
}

void Chain::reorder(std::vector<vpl::Argument> new_time, SourceSpan at) {
  if (!stream().links.empty()) start_stream();
  use_watermark(at);
  add("sql.reorder", std::move(new_time), at);
}

void Chain::use_watermark(SourceSpan at) {
  if (const std::optional<std::uint64_t> bound = std::exchange(flow.out_of_order, std::nullopt))
    add("watermark", nodes::list(nodes::argument("out_of_order", nodes::duration(*bound, at))), at);
}

const Expression* Chain::window_key(std::span<const Expression* const> keys) const {
  const Expression* best = nullptr;
  std::int64_t least = INT64_MAX;
  for (const Expression* const key : keys) {
    const Column column = rows().lineage(*key);
    if (!column.window || !can_use_time(*key) || column.window->to_end >= least) continue;
    best = key;
    least = column.window->to_end;
  }
  return best;
}

/// Once the rows have the key as their timestamp, the shortest window holds them.
std::optional<vpl::Call> Chain::window_of(const Expression& key) {
  const WindowRole window = rows().lineage(key).window.value_or(WindowRole());
  std::vector<vpl::Argument> arguments =
      nodes::list(duration_argument("size", std::max<std::int64_t>(window.tumble_size, 1), key.at));
  if (window.tumble_size == 0) {
    stay_in_window(key);
    if (!order_by_time(key)) return std::nullopt;
  } else {
    if (flow.table_streams.empty()) start_stream();
    use_watermark(key.at);
    if (window.tumble_offset != 0) arguments.push_back(duration_argument("offset", window.tumble_offset, key.at));
  }
  arguments.push_back(flag_argument("align", key.at));
  leave_tables();
  return nodes::operator_call("window", std::move(arguments), key.at);
}

/// Flow::time_column stays, because it still describes the fields of an open relation.
void Chain::leave_tables() {
  flow.table_streams.clear();
  for (Column& column : flow.relation.columns) column.origins.clear();
}

void Chain::forget_times() {
  leave_tables();
  flow.time_column.reset();
  for (Column& column : flow.relation.columns) {
    column.is_event_time = false;
    column.time_shift.reset();
    column.window.reset();
  }
}

void shift_times(Relation& relation, std::int64_t ns) {
  for (Column& column : relation.columns) {
    if (ns != 0 && (column.is_event_time || column.time_shift)) column.time_shift = column.time_shift.value_or(0) + ns;
    column.is_event_time = column.is_event_time && ns == 0;
    if (column.window) column.window->leave();
  }
}

}  // namespace varpulis::sql
