#include "sql/translate_match.h"

#include <algorithm>
#include <array>
#include <bit>

#include <fmt/format.h>

#include "base/edit_distance.h"
#include "sql/codes.h"
#include "sql/match_expressions.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

constexpr std::size_t match_readings_max = 1000;

template <typename Items, typename Text>
std::string joined_text(const Items& items, std::string_view separator, Text text_of) {
  std::vector<std::string> texts(items.size());
  std::ranges::transform(items, texts.begin(), text_of);
  return fmt::format("{}", fmt::join(texts, separator));
}

std::string pattern_text(const rowpattern::Pattern& pattern, const std::vector<Identifier>& variables) {
  using Kind = rowpattern::Pattern::Kind;
  const auto parts = [&](std::string_view separator) {
    return joined_text(pattern.parts, separator, [&](const auto& part) { return pattern_text(part, variables); });
  };
  switch (pattern.kind) {
    case Kind::variable: return variables[pattern.variable].canonical();
    case Kind::sequence: return '(' + parts(" ") + ')';
    case Kind::alternation: return '(' + parts(" | ") + ')';
    case Kind::permutation: return "PERMUTE(" + parts(", ") + ')';
    case Kind::exclusion: return "{- " + parts("") + " -}";
    case Kind::partition_start: return "^";
    case Kind::partition_end: return "$";
    case Kind::repetition: break;
  }
  const std::string max = pattern.max == rowpattern::Pattern::unbounded ? "" : std::to_string(pattern.max);
  return fmt::format("{}{{{},{}}}{}", parts(""), pattern.min, max, pattern.is_reluctant ? "?" : "");
}

/// Checkpoints identify the state by this text, so its format must not change.
std::string match_text(const MatchRecognize& match) {
  static constexpr std::array rows{"", " ALL ROWS PER MATCH", " ALL ROWS PER MATCH OMIT EMPTY MATCHES",
                                   " ALL ROWS PER MATCH WITH UNMATCHED ROWS"};
  static constexpr std::array skips{"", " AFTER MATCH SKIP TO NEXT ROW", " AFTER MATCH SKIP TO FIRST ",
                                    " AFTER MATCH SKIP TO LAST "};
  std::string text;
  const auto add = [&](std::string_view keyword, const auto& items, auto text_of) {
    if (!items.empty()) text += fmt::format(" {} {}", keyword, joined_text(items, ", ", text_of));
  };
  add("PARTITION BY", match.partition_by, &canonical_text);
  add("ORDER BY", match.order_by, [](const SortKey& key) {
    return canonical_text(key.value) + (key.is_descending ? " DESC" : "") + (key.has_nulls_first ? " NULLS FIRST" : "");
  });
  add("MEASURES", match.measures,
      [](const NamedExpression& each) { return canonical_text(each.value) + " AS " + each.name.text; });
  text += fmt::format("{}{}{} PATTERN {}", rows[static_cast<std::size_t>(match.rows)],
                      skips[static_cast<std::size_t>(match.skip)], match.skip_target.canonical(),
                      pattern_text(match.pattern, match.variables));
  if (match.within) text += " WITHIN " + canonical_text(*match.within);
  add("SUBSET", match.subsets, [](const Subset& each) {
    return fmt::format("{} = ({})", each.name.canonical(), joined_text(each.members, ", ", &Identifier::canonical));
  });
  add("DEFINE", match.definitions,
      [](const NamedExpression& each) { return each.name.canonical() + " AS " + canonical_text(each.value); });
  return text.substr(1);
}

class MatchTranslation {
 public:
  MatchTranslation(const MatchRecognize& match, const Relation& input, Resolver& columns, Diagnostics& diagnostics)
      : match_(match),
        input_(input),
        diagnostics_(diagnostics),
        expressions_(clause_, names_, match, columns, diagnostics) {}

  TranslatedMatch run() {
    if (!add_pattern()) return {.call = {}, .output = {.columns = {}, .is_open = true}};
    add_subsets();
    add_skip_and_within();
    add_definitions();
    add_keys();
    add_measures();
    if (has_all_rows()) add_input_columns();
    else if (output_.columns.empty())
      reject(match_.at, "MATCH_RECOGNIZE has no output columns", "add MEASURES, or write ALL ROWS PER MATCH");
    if (clause_.readings.size() > match_readings_max) {
      reject(match_.at, fmt::format("MATCH_RECOGNIZE reads more than {} different values", match_readings_max),
             "use fewer navigations and aggregates", code::too_large);
    }
    clause_.text = match_text(match_);
    std::vector<vpl::Argument> arguments = expressions_.take_arguments();
    arguments.push_back(nodes::argument(nodes::text(clause_.text, match_.at)));  // for hashes of the syntax tree
    vpl::Call call = nodes::operator_call("match_recognize", std::move(arguments), match_.at);
    call.row_pattern = std::make_shared<const rowpattern::Clause>(std::move(clause_));
    return {.call = std::move(call), .output = std::move(output_)};
  }

 private:
  [[nodiscard]] bool has_all_rows() const { return match_.rows != rowpattern::RowsPerMatch::one; }

  void reject(SourceSpan at, std::string message, std::string hint, const char* which = code::invalid) {
    diagnostics_.error(which, at, std::move(message)).help = std::move(hint);
  }

  bool add_pattern() {
    if (match_.variables.size() > rowpattern::variables_max) {
      reject(match_.pattern_at,
             fmt::format("the pattern has {} variables; the limit is {}", match_.variables.size(),
                         rowpattern::variables_max),
             "use one variable for rows with the same condition", code::too_large);
      return false;
    }
    std::optional<rowpattern::Program> program = rowpattern::compile(match_.pattern);
    if (!program) {
      reject(match_.pattern_at, fmt::format("the pattern expands to more than {} steps", rowpattern::instructions_max),
             "use fewer parts in PERMUTE, or replace a large bound with `+` and a condition on COUNT", code::too_large);
      return false;
    }
    if (program->has_exclusion && match_.rows == rowpattern::RowsPerMatch::all_with_unmatched)
      reject(match_.pattern_at, "WITH UNMATCHED ROWS does not allow `{- -}`", "remove one of the two");
    clause_.program = std::move(*program);
    clause_.rows = match_.rows;
    for (const Identifier& variable : match_.variables) {
      names_[variable.canonical()] = rowpattern::only(clause_.variables.size());
      clause_.variables.push_back({.name = variable.canonical()});
    }
    primary_ = names_;
    return true;
  }

  /// 0 after an error.
  rowpattern::Variables find_variable(const Identifier& name, const VariableNames& among) {
    if (const auto found = among.find(name.canonical()); found != among.end()) return found->second;
    std::vector<std::string> known(among.size());
    std::ranges::transform(among, known.begin(), &VariableNames::value_type::first);
    const std::optional<std::string> meant = nearest_name(name.canonical(), known);
    reject(name.at, fmt::format("`{}` is not a variable of the pattern", name.text),
           meant ? fmt::format("did you mean `{}`?", *meant) : "use a name from PATTERN", code::unknown_name);
    return 0;
  }

  void add_subsets() {
    for (const Subset& subset : match_.subsets) {
      rowpattern::Variables members = 0;
      for (const Identifier& member : subset.members) members |= find_variable(member, primary_);
      if (!names_.emplace(subset.name.canonical(), members).second)
        reject(subset.name.at, fmt::format("`{}` is already a pattern variable", subset.name.text),
               "rename the subset");
    }
  }

  void add_skip_and_within() {
    clause_.skip = match_.skip;
    if (match_.skip == rowpattern::Skip::to_first || match_.skip == rowpattern::Skip::to_last)
      clause_.skip_target = find_variable(match_.skip_target, names_);
    if (!match_.within) return;
    if (match_.within->text == "MONTH" || match_.within->amount < 0)
      reject(match_.within->at, "the interval of WITHIN is negative or has no fixed length",
             "use days or a smaller unit");
    clause_.within = static_cast<std::uint64_t>(match_.within->amount);
  }

  void add_definitions() {
    for (const NamedExpression& definition : match_.definitions) {
      const rowpattern::Variables found = find_variable(definition.name, primary_);
      if (found == 0) continue;
      const auto variable = static_cast<std::size_t>(std::countr_zero(found));
      if (!std::exchange(clause_.variables[variable].definition, canonical_text(definition.value)).empty()) {
        reject(definition.name.at, fmt::format("`{}` is defined twice", definition.name.text),
               "combine the conditions with AND or OR");
      }
      warn_of_bare_functions(definition.value);
      expressions_.define(variable, definition.value);
    }
  }

  /// Null: it is no column that is known before the events arrive.
  [[nodiscard]] const Column* input_column(const Expression& expression) const {
    if (expression.path.empty()) return nullptr;
    const auto found = std::ranges::find_if(
        input_.columns, [&](const Column& column) { return expression.path.back().refers_to(column.name); });
    return found == input_.columns.end() ? nullptr : &*found;
  }

  void warn_of_bare_functions(const Expression& expression) {
    for (const Expression& operand : expression.operands) warn_of_bare_functions(operand);
    if (expression.path.size() != 1 || expression.path[0].is_quoted || input_column(expression) != nullptr) return;
    const std::string name = expression.path[0].canonical();
    if (!is_among(name, {"CLASSIFIER", "MATCH_NUMBER", "MATCH_SEQUENCE_NUMBER", "MATCH_ROW_NUMBER"})) return;
    diagnostics_.warning(code::misleading, expression.at, fmt::format("{} without parentheses is a column", name))
        .help = fmt::format("write {}() for the function, or put the name of the column in double quotes", name);
  }

  void pass_column(const Column* column) {
    if (column != nullptr && std::ranges::count(output_.columns, column->name, &Column::name) == 0)
      output_.columns.push_back(*column);
  }

  void add_keys() {
    for (const Expression& key : match_.partition_by) {
      if (key.kind != Expression::Kind::column) {
        reject(key.at, "PARTITION BY accepts only columns", "compute the key in a subquery, and give it a name");
        continue;
      }
      const MatchExpressions::Added added = expressions_.add_row_expression(key);
      clause_.partition_by.push_back(added.index);
      const Column* const known = input_column(key);
      const Column column{.name = known != nullptr ? known->name : key.path.back().text, .type = added.type};
      if (has_all_rows()) pass_column(known);
      else add_output(key.path.back(), column, expressions_.add_start_value(added.index, key));
    }
    for (const SortKey& key : match_.order_by) {
      if (has_all_rows()) pass_column(input_column(key.value));
      if (&key == &match_.order_by.front()) continue;
      clause_.tie_breakers.push_back({.expression = expressions_.add_row_expression(key.value).index,
                                      .is_descending = key.is_descending,
                                      .has_nulls_first = key.has_nulls_first});
    }
  }

  /// Whether a measure is the time of its output row.
  [[nodiscard]] bool is_row_time(const Expression& measure) const {
    const bool is_call = measure.kind == Expression::Kind::call;
    const bool is_last = is_call && measure.text == "LAST" && measure.operands.size() == 1 &&
                         (measure.semantics != Expression::Semantics::final || !has_all_rows());
    if (clause_.program.matches_empty) return false;
    return (is_call && measure.text == "MATCH_ROWTIME") ||
           canonical_text(is_last ? measure.operands.front() : measure) ==
               canonical_text(match_.order_by.front().value);
  }

  void add_measures() {
    for (const NamedExpression& measure : match_.measures) {
      warn_of_bare_functions(measure.value);
      const MatchExpressions::Added added = expressions_.add_measure(measure.value);
      const bool is_time = match_.rows != rowpattern::RowsPerMatch::all_with_unmatched && is_row_time(measure.value);
      add_output(measure.name, {.name = measure.name.text, .type = added.type, .is_event_time = is_time}, added.index);
    }
  }

  void add_output(const Identifier& name, const Column& column, std::uint32_t formula) {
    const auto conflicts = [&](const Column& other) { return name.refers_to(other.name); };
    if (std::ranges::any_of(output_.columns, conflicts) ||
        (has_all_rows() && std::ranges::any_of(input_.columns, conflicts)))
      reject(name.at, fmt::format("the output already has a column `{}`", name.text), "use another name");
    clause_.measures.push_back({.name = column.name, .formula = formula});
    output_.columns.push_back(column);
  }

  void add_input_columns() {
    for (const Column& column : input_.columns) pass_column(&column);
    output_.is_open = input_.is_open;
  }

  const MatchRecognize& match_;
  const Relation& input_;
  Diagnostics& diagnostics_;
  rowpattern::Clause clause_;
  VariableNames names_, primary_;  // with and without the subsets
  MatchExpressions expressions_;
  Relation output_;
};

}  // namespace

TranslatedMatch translate_match(const MatchRecognize& clause, const Relation& input, Resolver& columns,
                                Diagnostics& diagnostics) {
  return MatchTranslation(clause, input, columns, diagnostics).run();
}

}  // namespace varpulis::sql
