#include "sql/translate_joins.h"

#include "sql/clauses.h"
#include "sql/codes.h"
#include "sql/joins.h"
#include "sql/select_list.h"

namespace varpulis::sql {
namespace {

class JoinsTranslation {
 public:
  JoinsTranslation(Chain& chain, const Query& query, std::vector<JoinedTable> tables)
      : chain_(chain), query_(query), tables_(std::move(tables)), filters_(conjuncts_of(query.where)) {}

  bool run(std::optional<Expression>& where) {
    if (!name_tables()) return false;
    chain_.flow.needs_qualifiers = undeclared_ > 1;
    keep_row_time(chain_);
    for (std::size_t i = 0; i < tables_.size(); ++i) {
      if (!add_join(i)) return false;
    }
    where = conjunction_of(std::move(filters_));
    return true;
  }

 private:
  bool name_tables() {
    note_table(chain_.flow.alias, chain_.flow.relation);
    for (std::size_t i = 0; i < tables_.size(); ++i) {
      const From& from = query_.joins[i].right;
      const Identifier alias = tables_[i].rows                ? tables_[i].rows->flow.alias
                               : from.alias.name.text.empty() ? from.table
                                                              : from.alias.name;
      const auto is_same = [&](const Identifier& other) { return is_same_name(alias, other); };
      if (!alias.text.empty() && std::ranges::any_of(aliases_, is_same))
        return chain_.scope().fail(code::invalid, alias.at, fmt::format("two tables are named `{}`", alias.text),
                                   "give one of them an alias");
      Relation relation =
          tables_[i].rows ? tables_[i].rows->flow.relation : Relation{.columns = {}, .is_open = from.file.has_value()};
      for (const NamedExpression& column :
           tables_[i].stored ? tables_[i].stored->columns : std::vector<NamedExpression>())
        relation.columns.push_back({.name = column.name.text});
      for (const Identifier& name : !from.unnest                 ? std::vector<Identifier>()
                                    : from.alias.columns.empty() ? std::vector{alias}
                                                                 : from.alias.columns)
        relation.columns.push_back({.name = name.text});
      note_table(alias, relation);
    }
    return true;
  }

  void note_table(const Identifier& alias, const Relation& relation) {
    aliases_.push_back(alias);
    undeclared_ += relation.is_open ? 1 : 0;
    for (const Column& column : relation.columns) known_names_.push_back(column.name);
  }

  /// Whether the reference means a column of this undeclared table. Without a table name, it must be the only one.
  [[nodiscard]] bool is_column_of(const Identifier& alias, const Expression& column) const {
    const Identifier& first = column.path.front();
    const auto is_first = [&](const Identifier& each) { return is_same_name(first, each); };
    if (column.path.size() > 1 && std::ranges::any_of(aliases_, is_first)) return is_first(alias);
    return undeclared_ == 1 &&
           std::ranges::none_of(known_names_, [&](const std::string& name) { return first.refers_to(name); });
  }

  bool check_no_star(const Identifier& alias) const {
    return std::ranges::all_of(query_.items, [&](const NamedExpression& item) {
      const Expression& star = item.value;
      return star.kind != Expression::Kind::star || (!star.path.empty() && !is_same_name(star.path[0], alias)) ||
             chain_.scope().fail(
                 code::unsupported, star.at,
                 fmt::format("`*` is not supported here, because the columns of `{}` are unknown", alias.text),
                 "list the columns, or declare them with CREATE TABLE");
    });
  }

  /// A joined row has only one timestamp, so `t.$rowtime` has to become a column before the join.
  void keep_row_time(Chain& side) const {
    std::optional<Expression> reference;
    for_each_mentioned_column(query_, [&](const Expression& each) {
      if (each.path.size() == 2 && is_same_name(each.path[0], side.flow.alias) && each.path[1].text == row_time_column)
        reference = each;
    });
    RowResolver rows = side.rows();
    if (!reference || rows.known_column(*reference) != nullptr) return;
    Column column = rows.lineage(*reference);
    column.field = side.attach(translate_term(*reference, rows, side.diagnostics())).path.front().text;
    column.type = Type::timestamp;
    column.table = side.flow.alias;
    column.is_internal = true;
    side.flow.relation.columns.back() = std::move(column);
  }

  bool close(Chain& side) const {
    if (!side.flow.relation.is_open) return true;
    const Identifier alias = side.flow.alias;
    if (!check_no_star(alias)) return false;
    close_relation(side, query_, [&](const Expression& column) { return is_column_of(alias, column); });
    return true;
  }

  bool add_join(std::size_t i) {
    const Join& join = query_.joins[i];
    JoinStep step{.query = query_, .join = join, .alias = aliases_[i + 1], .conditions = conjuncts_of(join.on)};
    // WHERE would also remove the unmatched rows that a later join adds.
    if (join.kind == Join::Kind::inner &&
        std::ranges::none_of(std::span(query_.joins).subspan(i), &Join::preserves_right))
      step.filters = &filters_;
    if (!add_using(step)) return false;
    if (join.right.unnest) return join_unnest(chain_, std::move(step));
    if (tables_[i].stored != nullptr) return join_stored_table(chain_, *tables_[i].stored, std::move(step));
    std::optional<Chain>& right = tables_[i].rows;
    if (!right) {
      const auto is_own = [&](const Expression& column) { return is_column_of(aliases_[i + 1], column); };
      return check_no_star(step.alias) && join_file(chain_, std::move(step), is_own);
    }
    keep_row_time(*right);
    if (!close(chain_) || !close(*right)) return false;
    return join_streams(chain_, std::move(*right), std::move(step), join.as_of && !chain_.input_ends());
  }

  bool add_using(JoinStep& step) const {
    for (const Identifier& name : step.join.using_columns) {
      if (step.join.preserves_right() || step.alias.text.empty() || chain_.flow.alias.text.empty()) {
        return chain_.scope().fail(code::unsupported, name.at,
                                   "USING is supported only in JOIN and LEFT JOIN, between tables that have names",
                                   "write ON a.key = b.key");
      }
      const Column* const known = chain_.rows().known_column({.kind = Expression::Kind::column, .path = {name}});
      const Identifier& left = known != nullptr && !known->table.text.empty() ? known->table : chain_.flow.alias;
      step.conditions.push_back(
          operation_of("=", {{.kind = Expression::Kind::column, .at = name.at, .path = {left, name}},
                             {.kind = Expression::Kind::column, .at = name.at, .path = {step.alias, name}}}));
    }
    return true;
  }

  Chain& chain_;
  const Query& query_;
  std::vector<JoinedTable> tables_;
  std::vector<Expression> filters_;
  std::vector<Identifier> aliases_;
  std::vector<std::string> known_names_;
  std::size_t undeclared_ = 0;
};

}  // namespace

bool add_joins(Chain& chain, const Query& query, std::vector<JoinedTable> tables, std::optional<Expression>& where) {
  return JoinsTranslation(chain, query, std::move(tables)).run(where);
}

}  // namespace varpulis::sql
