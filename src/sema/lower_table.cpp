#include "sema/lower_table.h"

#include "base/name.h"
#include "data/any_case.h"
#include "expr/table_site.h"
#include "sema/sql_names.h"

namespace varpulis::sema {
namespace {

using Asks = expr::TableSite::Asks;

struct WrittenLookup {
  const vpl::Expression* table = nullptr;
  const vpl::Expression* key = nullptr;
  Asks asks = Asks::row;
  const vpl::Name* field = nullptr;
};

WrittenLookup as_lookup(const vpl::Expression& expression) {
  const auto* const member = std::get_if<vpl::Member>(&expression.node);
  const bool is_of_field = member != nullptr && !member->null_safe;
  if (const auto* index = std::get_if<vpl::Index>(is_of_field ? &member->object->node : &expression.node)) {
    return {.table = index->object.get(),
            .key = index->index.get(),
            .asks = is_of_field ? Asks::field : Asks::row,
            .field = is_of_field ? &member->name : nullptr};
  }
  const auto* const test = std::get_if<vpl::Binary>(&expression.node);
  if (test == nullptr || (test->op != vpl::BinaryOperator::in && test->op != vpl::BinaryOperator::not_in)) return {};
  return {.table = test->right.get(),
          .key = test->left.get(),
          .asks = test->op == vpl::BinaryOperator::in ? Asks::is_in : Asks::is_not_in};
}

bool is_initializer(const Scope& scope) { return scope.shape == nullptr && !scope.in_function; }

void reject_in_initializer(Analysis& analysis, std::size_t table, SourceSpan at) {
  analysis
      .error(code::table_use, at,
             fmt::format("table `{}` is empty when the program is loaded, so a top-level variable cannot look it up",
                         analysis.bound.tables[table].name))
      .help = "look it up in the stream that needs the value";
}

/// The number of values in a key; 0 if it is unknown.
std::size_t key_width(const vpl::StreamDeclaration& table) {
  for (const vpl::Link& link : table.links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr || call->name.text != "key") continue;
    return call->arguments.size() > 1 ? call->arguments.size() : 0;
  }
  return 0;
}

void check_key_width(Analysis& analysis, const TableSymbol& table, const vpl::Expression& key, const Typed& lowered) {
  const std::size_t width = key_width(*table.node);
  const auto* const list = std::get_if<vpl::ArrayLiteral>(&key.node);
  const bool may_fit = list != nullptr ? list->elements.size() == width
                                       : !is_known(lowered.type.kind) || lowered.type.kind == StaticKind::array;
  if (width == 0 || may_fit) return;
  analysis.error(code::table_use, key.at, fmt::format("a key of table `{}` has {} parts", table.node->name.text, width))
      .help = fmt::format("list them in the order of `.key`: `{}[[a, b]]`", written_name(table.node->name.text));
}

/// SQL may name the column of a file in any case.
vpl::Name spelled_as_in(Analysis& analysis, const std::string& table, vpl::Name field) {
  if (field.any_case) field.text = data::unmarked(resolve_sql_column(analysis, analysis.shape_of(table), field));
  return field;
}

StaticType type_of_field(Analysis& analysis, const std::string& table, const vpl::Name& field) {
  const auto shape = analysis.stream_shapes.find(table);
  if (shape == analysis.stream_shapes.end()) return {};
  if (const StaticType* known = shape->second.find(field.text)) return *known;
  if (!shape->second.may_have(field.text) && field.text != "timestamp")
    warn_unknown_field(analysis, field, shape->second, fmt::format("table `{}`", table));
  return {};
}

}  // namespace

const TableSymbol* table_meant(const Analysis& analysis, const Scope& scope, std::string_view name) {
  const auto found = analysis.declarations.tables.find(name);
  if (found == analysis.declarations.tables.end() || (analysis.binds_sql && !found->second.node->is_sql))
    return nullptr;
  const bool is_hidden = (scope.locals != nullptr && scope.locals->find(name) != nullptr) ||
                         (scope.shape != nullptr && scope.shape->find(name) != nullptr);
  return is_hidden ? nullptr : &found->second;
}

std::optional<Typed> lower_table_lookup(Analysis& analysis, Scope& scope, const vpl::Expression& expression) {
  const WrittenLookup written = as_lookup(expression);
  const std::string* const name = written.table == nullptr ? nullptr : bare_name(*written.table);
  const TableSymbol* const table = name == nullptr ? nullptr : table_meant(analysis, scope, *name);
  if (table == nullptr) return std::nullopt;
  const Typed key = lower(analysis, scope, *written.key);
  check_key_width(analysis, *table, *written.key, key);
  const bool reads_input =
      !scope.in_function && !is_over_rows(scope) && (scope.locals == nullptr || scope.locals->entries.empty());
  const std::optional<vpl::Name> field =
      written.field == nullptr ? std::nullopt : std::optional(spelled_as_in(analysis, *name, *written.field));
  expr::TableSite site{.name = *name,
                       .file = analysis.bound.tables[table->index].file,
                       .read = {.table = table->index, .key = reads_input ? key.expression : nullptr},
                       .asks = written.asks,
                       .field = field ? field->text : std::string()};
  if (!site.file && is_initializer(scope)) reject_in_initializer(analysis, table->index, expression.at);
  else if (!site.file) analysis.table_reads.push_back(site.read);
  StaticType type{written.asks == Asks::row ? StaticKind::map : StaticKind::boolean};
  if (field) type = type_of_field(analysis, *name, *field);
  return Typed{expr::table_lookup(std::move(site), key.expression), type};
}

void note_lookups_of_call(Analysis& analysis, const Scope& scope, const catalog::BoundExpression& call, SourceSpan at) {
  if (analysis.declarations.tables.empty() || scope.in_function) return;
  for (catalog::TableRead& read : call.dependence().tables) {
    if (is_initializer(scope)) return reject_in_initializer(analysis, read.table, at);
    analysis.table_reads.push_back(std::move(read));
  }
}

}  // namespace varpulis::sema
