#include "sql/select_list.h"

#include <charconv>
#include <map>

#include "sql/codes.h"
#include "sql/limits.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

bool is_star_item(const NamedExpression& item) { return item.value.kind == Expression::Kind::star; }

/// Whether `*` or `t.*` includes the unknown columns of the input.
bool is_open_star(const NamedExpression& item, const Flow& input) {
  return is_star_item(item) && input.relation.is_open &&
         (item.value.path.empty() || is_same_name(item.value.path.front(), input.alias));
}

/// The known columns of `*` or `t.*`, except for those that are fields of an open relation already.
void add_star_columns(const NamedExpression& star, const Flow& input, std::vector<NamedExpression>& items) {
  const SourceSpan at = star.value.at;
  for (const Column& column : input.relation.columns) {
    const Identifier& table = column.table.text.empty() ? input.alias : column.table;
    const bool is_meant = star.value.path.empty() ? !column.is_internal
                                                  : is_same_name(star.value.path.front(), table) &&
                                                        (!column.is_internal || !column.table.text.empty());
    if (!is_meant || is_row_time(column) || (input.relation.is_open && column.field.empty())) continue;
    items.push_back({{.text = column.name, .at = at, .is_quoted = true}, reference_to(column, input, at)});
  }
}

/// The items, all named, with the columns of a closed relation in place of `*`.
std::vector<NamedExpression> expanded_items(const Query& query, const Flow& input, Diagnostics& diagnostics) {
  std::vector<NamedExpression> items;
  for (const NamedExpression& item : query.items) {
    const Expression& value = item.value;
    if (is_star_item(item)) {
      if (is_open_star(item, input)) items.push_back(item);
      add_star_columns(item, input, items);
    } else if (items.emplace_back(item).name.text.empty()) {
      items.back().name.text =
          value.kind == Expression::Kind::column ? value.path.back().text : fmt::format("_col{}", items.size() - 1);
    }
    if (items.size() <= list_items_max) continue;
    diagnostics.error(code::too_large, value.at, fmt::format("SELECT has more than {} columns", list_items_max)).help =
        "select fewer columns";
    return {};
  }
  return items;
}

void check_star_qualifier(const Expression& star, const Flow& input, Diagnostics& diagnostics) {
  const Identifier& table = input.alias;
  const auto is_named = [&](const Identifier& each) {
    return star.path.size() == 1 && is_same_name(star.path[0], each);
  };
  if (star.path.empty() || is_named(table) || std::ranges::any_of(input.joined_tables, is_named)) return;
  diagnostics.error(code::unknown_name, star.at, fmt::format("unknown table `{}`", star.path.back().text)).help =
      table.text.empty() ? "write `*`" : fmt::format("the table is named `{}` here", table.text);
}

Column selected(Column source, std::string name, Type type) {
  source.name = std::move(name);
  source.type = type;
  source.table = {};
  source.field.clear();
  source.is_internal = false;
  return source;
}

/// The fields of an event need different names, so the second `a` becomes `a_1`.
void rename_duplicates(std::vector<Column>& columns) {
  std::map<std::string, std::size_t> first_use, suffixes;
  for (std::size_t i = 0; i < columns.size(); ++i) first_use.emplace(columns[i].name, i);
  for (std::size_t i = 0; i < columns.size(); ++i) {
    Column& first = columns[first_use[columns[i].name]];
    if (&first == &columns[i]) continue;
    first.has_duplicate = true;
    while (!first_use.emplace(columns[i].name, i).second)
      columns[i].name = fmt::format("{}_{}", first.name, ++suffixes[first.name]);
  }
}

/// Replaces positions and output names in sort keys with their expressions.
class SortKeyExpansion {
 public:
  SortKeyExpansion(std::vector<NamedExpression> items, const RowResolver& resolver, Diagnostics& diagnostics)
      : items_(std::move(items)), resolver_(resolver), diagnostics_(diagnostics) {}

  Expression expand(Expression key) {
    if (const Expression& item = *by_position(key, items_, diagnostics_); &item != &key) replace(key, item);
    else replace_names(key);
    return key;
  }

  void replace_names(Expression& part) {
    if (is_aggregate(part) || part.over) return;
    for (Expression& operand : part.operands) replace_names(operand);
    if (part.kind != Expression::Kind::column || part.path.size() > 1) return;
    const Expression* meant = nullptr;
    for (const NamedExpression& item : items_) {
      if (!part.path[0].refers_to(item.name.text)) continue;
      if (meant != nullptr && !resolver_.is_same(*meant, item.value)) {
        diagnostics_.error(code::invalid, part.at, fmt::format("column `{}` is ambiguous", item.name.text)).help =
            "give the selected columns different names with AS";
        return;
      }
      meant = &item.value;
    }
    if (meant != nullptr) replace(part, *meant);
  }

 private:
  void replace(Expression& part, const Expression& item) {
    if (copied_bytes_ > text_bytes_max) return;
    copied_bytes_ += item.at.size();
    if (copied_bytes_ <= text_bytes_max) part = item;
    else diagnostics_.error(code::too_large, part.at, "ORDER BY is too large").help = "compute the keys in a subquery";
  }

  std::vector<NamedExpression> items_;
  const RowResolver& resolver_;
  Diagnostics& diagnostics_;
  std::size_t copied_bytes_ = 0;
};

}  // namespace

TranslatedSelect translate_select(const Query& query, const Flow& input, RowResolver& resolver,
                                  Diagnostics& diagnostics) {
  for (const NamedExpression& item : query.items) {
    if (is_star_item(item)) check_star_qualifier(item.value, input, diagnostics);
  }
  if (query.items.size() == 1 && is_star_item(query.items[0]) && !input.relation.needs_projection)
    return {.call = std::nullopt, .output = input.relation};
  const auto is_open = [&](const NamedExpression& item) { return is_open_star(item, input); };
  Relation output{.columns = {}, .is_open = std::ranges::any_of(query.items, is_open)};
  for (const Column& column : input.relation.columns) {
    if (output.is_open && column.field.empty() && !column.is_internal) output.columns.push_back(column);
  }
  const std::size_t inherited = output.columns.size();
  std::vector<vpl::Argument> fields;
  for (const NamedExpression& item : expanded_items(query, input, diagnostics)) {
    if (is_star_item(item)) continue;
    Term term = translate_term(item.value, resolver, diagnostics);
    Column& column = output.columns.emplace_back(selected(resolver.lineage(item.value), item.name.text, term.type));
    fields.push_back(nodes::argument(column.name, with_explicit_null(std::move(term))));
  }
  rename_duplicates(output.columns);
  for (std::size_t i = 0; i < fields.size(); ++i) fields[i].name->text = output.columns[inherited + i].name;
  if (output.is_open && fields.empty()) return {.call = std::nullopt, .output = std::move(output)};
  return {nodes::operator_call(output.is_open ? "sql.extend" : "select", std::move(fields), query.at),
          std::move(output)};
}

void carry_updates(const Flow& flow, std::vector<vpl::Argument>& fields, SourceSpan at) {
  if (!flow.updates) return;
  for (const std::string& field : {flow.updates->key, flow.updates->withdrawn}) {
    if (!field.empty()) fields.push_back(nodes::argument(field, nodes::name(field, at)));
  }
}

Expression reference_to(const Column& column, const Flow& flow, SourceSpan at) {
  Expression reference = column_named(column.name, at);
  const Identifier& table = column.table.text.empty() ? flow.alias : column.table;
  if (!flow.joined_tables.empty() && !table.text.empty()) reference.path.insert(reference.path.begin(), table);
  return reference;
}

std::vector<SortKey> expanded_sort_keys(const Query& query, const Flow& input, const RowResolver& resolver,
                                        Diagnostics& diagnostics) {
  SortKeyExpansion expansion(expanded_items(query, input, diagnostics), resolver, diagnostics);
  std::vector<SortKey> keys = query.order_by;
  for (SortKey& key : keys) key.value = expansion.expand(std::move(key.value));
  return keys;
}

Expression with_aliases_expanded(Expression condition, const Query& query, const Flow& input,
                                 const RowResolver& resolver, Diagnostics& diagnostics) {
  SortKeyExpansion(expanded_items(query, input, diagnostics), resolver, diagnostics).replace_names(condition);
  return condition;
}

vpl::Expression sort_value(const Expression& key, Resolver& resolver, Diagnostics& diagnostics) {
  Term term = translate_term(key, resolver, diagnostics);
  if (term.type == Type::time_column) term = translate_term(key, resolver, diagnostics, Type::timestamp);
  return with_explicit_null(as_sort_key(std::move(term)));
}

std::vector<vpl::Argument> sort_arguments(std::span<const SortKey> keys, Resolver& resolver, Diagnostics& diagnostics) {
  std::vector<vpl::Argument> arguments;
  for (const SortKey& key : keys) {
    arguments.push_back(nodes::argument(key.has_nulls_first ? "nulls_first" : "nulls_last",
                                        sort_value(key.value, resolver, diagnostics)));
    if (key.is_descending) arguments.back().order = vpl::SortOrder::descending;
  }
  return arguments;
}

vpl::Expression key_value(std::span<const Expression> parts, Resolver& resolver, Diagnostics& diagnostics,
                          SourceSpan at) {
  std::vector<vpl::Expression> values;
  values.reserve(parts.size());
  for (const Expression& part : parts)
    values.push_back(with_explicit_null(translate_term(part, resolver, diagnostics)));
  if (values.empty()) return nodes::boolean(true, at);
  return values.size() == 1 ? std::move(values.front()) : nodes::array(std::move(values), at);
}

const Expression* by_position(const Expression& key, std::span<const NamedExpression> items, Diagnostics& diagnostics) {
  if (key.kind != Expression::Kind::number || key.text.find_first_of(".eE") != std::string::npos) return &key;
  std::size_t position = 0;
  std::from_chars(key.text.data(), key.text.data() + key.text.size(), position);
  if (std::ranges::any_of(items.first(std::min(position, items.size())), is_star_item)) {
    diagnostics.error(code::unsupported, key.at, "a column position is not supported with this `*`").help =
        "write the name of the column";
  } else if (position < 1 || position > items.size()) {
    diagnostics.error(code::invalid, key.at, fmt::format("SELECT has no column at position {}", key.text)).help =
        fmt::format("use a position from 1 to {}, or a name", items.size());
  } else {
    return &items[position - 1].value;
  }
  return &key;
}

}  // namespace varpulis::sql
