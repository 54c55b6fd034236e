#include "sql/chain.h"

#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

vpl::Expression sql_call(std::string_view operation, std::vector<vpl::Expression> operands) {
  const SourceSpan at = operands.front().at;
  return nodes::call(fmt::format("sql.{}", operation), std::move(operands), at);
}

/// Reports the row of a key as deleted when it is withdrawn, unless it had not been emitted.
std::vector<vpl::Call> deletions(const Updates& updates, SourceSpan at) {
  const auto withdrawn = [&] { return nodes::name(updates.withdrawn, at); };
  vpl::Expression was_visible = sql_call("not", nodes::list(nodes::name("#was withdrawn", at)));
  vpl::Expression is_change =
      sql_call("or", nodes::list(sql_call("not", nodes::list(withdrawn())), std::move(was_visible)));
  return nodes::list(
      nodes::operator_call(
          "sql.over",
          nodes::list(nodes::argument("by", nodes::name(updates.key, at)),
                      nodes::argument("rows", nodes::integer(1, at)),
                      nodes::argument("#was withdrawn", nodes::call("lag", nodes::list(withdrawn()), at))),
          at),
      nodes::operator_call("where",
                           nodes::list(nodes::argument(sql_call("condition", nodes::list(std::move(is_change))))), at));
}

}  // namespace

std::size_t StatementScope::add_stream(vpl::Source source) {
  vpl::StreamDeclaration& stream = file_.streams.emplace_back();
  stream.name = {fmt::format("{}#{}", name_.text, ++streams_), name_.at};
  stream.is_sql = true;
  stream.source = std::move(source);
  return file_.streams.size() - 1;
}

bool StatementScope::is_valid() const {
  return std::ranges::count(std::span(file_.diagnostics.all()).subspan(checked_), Severity::error,
                            &Diagnostic::severity) == 0;
}

bool StatementScope::fail(const char* error_code, SourceSpan at, std::string message, std::string_view help) const {
  file_.diagnostics.error(error_code, at, std::move(message)).help = help;
  return false;
}

Chain::Chain(StatementScope& scope, Flow rows, vpl::Source source) : flow(std::move(rows)), scope_(&scope) {
  flow.stream = scope.add_stream(std::move(source));
}

void Chain::add(vpl::Call call) { stream().links.emplace_back(std::move(call)); }

void Chain::add(std::string op, std::vector<vpl::Argument> arguments, SourceSpan at) {
  add(nodes::operator_call(std::move(op), std::move(arguments), at));
}

void Chain::start_stream() { flow.stream = scope_->add_stream(source_named(stream().name)); }

std::string Chain::new_field() {
  flow.relation.needs_projection = true;
  return fmt::format("#v{}", ++flow.internal_fields);
}

Expression Chain::add_internal_column(const std::string& field, Type type, SourceSpan at) {
  flow.relation.columns.push_back({.name = field, .type = type, .is_internal = true});
  return column_named(field, at);
}

Expression Chain::attach(Term term) {
  const SourceSpan at = term.value.at;
  const std::string field = new_field();
  add("sql.attach", nodes::list(nodes::argument(field, std::move(term.value))), at);
  return add_internal_column(field, term.type, at);
}

void Chain::filter(vpl::Expression condition) {
  const SourceSpan at = condition.at;
  if (!flow.updates) return add("where", nodes::list(nodes::argument(std::move(condition))), at);
  // An error makes the condition null, which fails.
  vpl::Expression holds = sql_call("is true", nodes::list(with_explicit_null({std::move(condition)})));
  vpl::Expression fails = sql_call("not", nodes::list(std::move(holds)));
  const std::string earlier = std::exchange(flow.updates->withdrawn, new_field());
  if (!earlier.empty()) fails = sql_call("or", nodes::list(nodes::name(earlier, at), std::move(fails)));
  add("sql.attach", nodes::list(nodes::argument(flow.updates->withdrawn, std::move(fails))), at);
}

void Chain::filter(const std::optional<Expression>& condition) {
  RowResolver resolver = rows();
  if (condition) filter(translate_condition(*condition, resolver, diagnostics()));
}

Chain::Selected Chain::prepare_select(const Query& query, RowResolver& resolver) const {
  TranslatedSelect select = translate_select(query, flow, resolver, diagnostics());
  Selected selected{.sort_keys = {}, .call = std::move(select.call), .output = std::move(select.output)};
  if (!query.order_by.empty())
    selected.sort_keys =
        sort_arguments(expanded_sort_keys(query, flow, resolver, diagnostics()), resolver, diagnostics());
  return selected;
}

/// The sort precedes the SELECT list, because its keys need not be selected.
void Chain::finish_select(const Query& query, Selected selected) {
  const bool sorts = !query.order_by.empty();
  if (sorts) require_finite_input({"a final ORDER BY", "remove ORDER BY", query.order_at});
  if (sorts || query.limit) settle(sorts ? "ORDER BY" : "LIMIT", query.at);
  if (sorts) {
    if (query.limit)
      selected.sort_keys.push_back(nodes::argument("limit", nodes::integer(*query.limit, query.order_at)));
    add("sql.sort", std::move(selected.sort_keys), query.order_at);
  } else if (query.limit) {
    add("limit", nodes::list(nodes::argument(nodes::integer(*query.limit, query.at))), query.at);
  }
  if (selected.call && !selected.output.is_open) {
    carry_updates(flow, selected.call->arguments, query.at);
    selected.output.needs_projection = flow.updates.has_value();
  }
  if (selected.call) add(std::move(*selected.call));
  flow.relation = std::move(selected.output);
  flow.joined_tables.clear();
  flow.needs_qualifiers = false;
  if (sorts) forget_times();
}

void Chain::select(const Query& query) {
  RowResolver resolver = rows();
  finish_select(query, prepare_select(query, resolver));
}

void Chain::rename(std::span<const std::string> names, SourceSpan at) {
  std::vector<Column>& columns = flow.relation.columns;
  std::erase_if(columns, [](const Column& each) { return each.is_internal; });
  std::vector<vpl::Argument> fields;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    fields.push_back(nodes::argument(names[i], nodes::name(columns[i].field_name(), at)));
    columns[i].name = names[i];
    columns[i].field.clear();
    columns[i].has_duplicate = false;
  }
  carry_updates(flow, fields, at);
  add("select", std::move(fields), at);
  flow.relation.needs_projection = flow.updates.has_value();
}

void Chain::settle(std::string_view reader, SourceSpan at) {
  if (!flow.updates) return;
  const Updates updates = std::move(*flow.updates);
  flow.updates.reset();
  if (!input_ends()) {
    require_finite_input({fmt::format("{} over the changing rows of {}", reader, updates.cause),
                          "use a window, or deduplicate in ascending order of the time column", at});
  }
  add("sql.rank",
      nodes::list(nodes::argument("by", nodes::name(updates.key, at)), nodes::argument("limit", nodes::integer(1, at)),
                  nodes::argument("as", nodes::text(new_field(), at)), flag_argument("latest", at)),
      at);
  if (!updates.withdrawn.empty()) filter(sql_call("not", nodes::list(nodes::name(updates.withdrawn, at))));
  forget_times();
}

void Chain::require_finite_input(vpl::FiniteConstruct construct) const {
  if (!stream().needs_finite_input) stream().needs_finite_input = std::move(construct);
}

vpl::Source source_named(vpl::Name type) {
  vpl::Source source{.node = vpl::EventSource(), .at = type.at};
  vpl::Step& step = std::get<vpl::EventSource>(source.node).step;
  step.at = type.at;
  step.type = std::move(type);
  return source;
}

vpl::Argument flag_argument(std::string name, SourceSpan at) {
  return nodes::argument(std::move(name), nodes::boolean(true, at));
}

vpl::Argument duration_argument(std::string name, std::int64_t ns, SourceSpan at) {
  return nodes::argument(std::move(name), nodes::duration(static_cast<std::uint64_t>(ns), at));
}

/// A final `.select` becomes the `.emit`, unless it has a field that `.emit` reserves.
void emit_rows(vpl::StreamDeclaration& stream, const Flow& flow) {
  const SourceSpan at = stream.name.at;
  const bool deletes = flow.updates && !flow.updates->withdrawn.empty();
  if (deletes) {
    for (auto& call : deletions(*flow.updates, at)) stream.links.emplace_back(std::move(call));
  }
  std::vector<vpl::Argument> fields;
  if (flow.relation.needs_projection && !flow.relation.is_open) {
    for (const Column& column : flow.relation.columns)
      fields.push_back(nodes::argument(column.name, nodes::name(column.field_name(), at)));
  }
  if (deletes) fields.push_back(nodes::argument("_deleted", nodes::name(flow.updates->withdrawn, at)));
  if (!fields.empty())
    stream.links.emplace_back(
        nodes::operator_call(flow.relation.is_open ? "sql.extend" : "select", std::move(fields), at));
  vpl::Call* const last = stream.links.empty() ? nullptr : &std::get<vpl::Call>(stream.links.back());
  const auto is_reserved = [](const vpl::Argument& field) { return field.name->text == "context"; };
  if (last != nullptr && last->name.text == "select" && std::ranges::none_of(last->arguments, is_reserved))
    last->name.text = "emit";
  else stream.links.emplace_back(nodes::operator_call("emit", {}, at));
}

}  // namespace varpulis::sql
