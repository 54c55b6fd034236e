#include "sema/sql_names.h"

#include "data/any_case.h"
#include "sema/pipeline.h"
#include "vpl/tree_node.h"

namespace varpulis::sema {
namespace {

void for_each_tree_node(const vpl::TreeNode& node, const std::function<void(const vpl::TreeNode&)>& use) {
  use(node);
  for (const vpl::TreeField& field : node.fields) {
    for (const vpl::TreeNode& child : field.nodes) for_each_tree_node(child, use);
  }
}

/// Empty if the node lacks it.
std::string tree_text(const vpl::TreeNode& node, std::string_view name) {
  const auto found = std::ranges::find(node.fields, name, &vpl::TreeField::name);
  const auto* const text = found == node.fields.end() ? nullptr : std::get_if<std::string>(&found->scalar);
  return text == nullptr ? std::string() : *text;
}

/// The stream or event type that the node declares, reads or emits; empty: none.
std::string type_named_by(const vpl::TreeNode& node) {
  if (node.kind == "stream" || node.kind == "table" || node.kind == "event" || node.kind == "pattern")
    return tree_text(node, "name");
  if (node.kind == "step" || node.kind == "source_item" || node.kind == "emit") return tree_text(node, "type");
  return node.kind == "call" ? tree_text(node, "as") : std::string();
}

/// None: no candidate matches. Reports an ambiguous name.
std::optional<std::string> known_spelling(const vpl::Name& name, const auto& candidates, Diagnostics& diagnostics) {
  std::vector<std::string> matches;
  for (const std::string& candidate : candidates) {
    if (candidate == name.text) return candidate;
    if (data::equal_in_any_case(candidate, name.text)) matches.push_back(candidate);
  }
  if (matches.empty()) return std::nullopt;
  if (matches.size() > 1) {
    diagnostics
        .error(std::string(code::unknown_name), name.at,
               fmt::format("`{}` is ambiguous: it matches `{}`", name.text, fmt::join(matches, "` and `")))
        .help = fmt::format("write the exact name, such as \"{}\"", matches.front());
  }
  return matches.front();
}

/// The names in the expressions of a stream.
struct QueryNames {
  std::map<std::string, vpl::Name> all;
  bool has_any_case = false;  // also of a member

  void add(const vpl::TreeNode& node) {
    const bool any_case = std::ranges::count(node.fields, "any_case", &vpl::TreeField::name) > 0;
    has_any_case = has_any_case || any_case;
    if (node.kind != "name") return;
    const vpl::Name name{.text = tree_text(node, "name"), .at = node.at};
    all.try_emplace(name.text, name).first->second.any_case |= any_case;
  }
};

/// Quoted columns need no alias. They are listed for the warning about a column that no event has.
void add_quoted_columns(const QueryNames& names, std::span<const catalog::BoundOperator> operators,
                        catalog::InputColumns& columns) {
  catalog::FieldUse use;
  for (std::size_t op = operators.size(); op-- > 0;) use = operators[op].spec->fields_read(std::move(use));
  for (const std::string& field : use.fields) {
    if (names.all.contains(field) && field != "window_start" && field != "window_end")
      columns.try_emplace(field, field);
  }
}

}  // namespace

void resolve_sql_tables(vpl::Program& program, Diagnostics& diagnostics) {
  std::vector<std::pair<std::string, vpl::Name*>> tables;  // with the stream that reads each
  std::vector<const vpl::Statement*> others;
  std::set<std::string> fixed, open;
  for (vpl::Statement& statement : program.statements) {
    auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    auto* const source = stream == nullptr ? nullptr : std::get_if<vpl::EventSource>(&stream->source.node);
    if (source != nullptr && source->step.type.any_case) tables.emplace_back(stream->name.text, &source->step.type);
    else others.push_back(&statement);
  }
  if (tables.empty()) return;
  for (const auto& [stream, table] : tables) fixed.insert(stream);
  for (const vpl::Statement* const statement : others)
    for_each_tree_node(vpl::tree_node(*statement),
                       [&](const vpl::TreeNode& node) { fixed.insert(type_named_by(node)); });
  for (const auto& [stream, table] : tables) {
    auto own = fixed.extract(stream);
    const std::optional<std::string> known = known_spelling(*table, fixed, diagnostics);
    fixed.insert(std::move(own));
    table->any_case = !known;
    table->text = known ? *known : known_spelling(*table, open, diagnostics).value_or(table->text);
    if (!known) open.insert(table->text);
  }
}

std::string resolve_sql_column(Analysis& analysis, const Shape& shape, const vpl::Name& name) {
  if (!name.any_case) return name.text;
  return known_spelling(name, names_of(shape.fields), analysis.diagnostics).value_or(data::any_case_name(name.text));
}

bool reads_row_time(const vpl::StreamDeclaration& query) {
  bool is_found = false;
  const auto note = [&is_found](const vpl::TreeNode& node) {
    const auto callee = std::ranges::find(node.fields, "callee", &vpl::TreeField::name);
    if (callee != node.fields.end() && tree_text(callee->nodes.front(), "name") == "event_time") is_found = true;
  };
  for (const vpl::Link& link : query.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr) continue;
    for (const vpl::Argument& argument : call->arguments) {
      if (argument.value) for_each_tree_node(vpl::tree_node(*argument.value), note);
    }
  }
  return is_found;
}

std::vector<catalog::BoundOperator> bind_sql_operators(Analysis& analysis, Pipeline& pipeline,
                                                       std::span<const vpl::Call* const> calls) {
  QueryNames names;
  // Decoders choose among the spellings of the time column by the same rule, but only the operator reports it.
  const vpl::StreamDeclaration& declaration = *analysis.declarations.streams.at(pipeline.stream);
  if (const auto& time = declaration.time_column; time && time->text != sql_row_time) names.all[time->text] = *time;
  for (const vpl::Call* const call : calls) {
    for (const vpl::Argument& argument : call->arguments) {
      if (argument.value)
        for_each_tree_node(vpl::tree_node(*argument.value), std::bind_front(&QueryNames::add, &names));
    }
  }
  const Shape input = pipeline.shape;
  catalog::InputColumns columns;
  for (const auto& [text, name] : names.all) {
    if (!name.any_case) continue;
    columns[text] = resolve_sql_column(analysis, input, name);
    if (const StaticType* const type = input.find(columns[text])) pipeline.shape.fields[text] = *type;
  }
  analysis.binds_sql = true;
  std::vector<catalog::BoundOperator> operators = bind_operators(analysis, pipeline, calls);
  analysis.binds_sql = false;
  if (std::ranges::all_of(operators, [](const catalog::BoundOperator& each) { return each.spec->passes_event(); })) {
    for (const auto& [name, field] : columns) {
      if (input.find(name) == nullptr) pipeline.shape.fields.erase(name);  // hidden from later streams
    }
  }
  if (!input.closed && !declaration.is_table) add_quoted_columns(names, operators, columns);
  if (calls.empty() || (columns.empty() && !names.has_any_case)) return operators;
  operators.insert(operators.begin(), {.name = std::string(catalog::input_columns_name),
                                       .spec = catalog::input_columns(std::move(columns)),
                                       .at = calls.front()->at});
  return operators;
}

}  // namespace varpulis::sema
