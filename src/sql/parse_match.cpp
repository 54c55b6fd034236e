// The MATCH_RECOGNIZE clause.
#include <map>

#include "sql/codes.h"
#include "sql/dialects.h"
#include "sql/parser.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

Identifier parse_variable(TokenCursor& in) { return in.name("a pattern variable"); }

class PatternParser {
  using Pattern = rowpattern::Pattern;

 public:
  PatternParser(TokenCursor& in, std::vector<Identifier>& variables) : in_(in), variables_(variables) {}

  /// The pattern before `closer`.
  Pattern group(std::string_view closer) {
    Pattern inner = in_.at(")") ? Pattern{} : alternation();
    in_.expect(closer);
    return inner;
  }

 private:
  static Pattern unwrapped(Pattern list) { return list.parts.size() == 1 ? std::move(list.parts[0]) : std::move(list); }

  Pattern alternation() {
    Pattern result{.kind = Pattern::Kind::alternation};
    do {
      result.parts.push_back(in_.nested([this](TokenCursor&) { return sequence(); }));
    } while (in_.accept("|"));
    return unwrapped(std::move(result));
  }

  Pattern sequence() {
    Pattern result;
    do {
      result.parts.push_back(quantified(primary()));
    } while ((in_.at_name() && !at_next_clause()) || in_.at_any({"(", "^", "$", "{ -"}));
    return unwrapped(std::move(result));
  }

  /// Finds a missing `)` where it belongs, although keywords are valid variables.
  [[nodiscard]] bool at_next_clause() const {
    return in_.at("WITHIN INTERVAL") || (in_.at("DEFINE") && in_.at("AS", 2));
  }

  Pattern primary() {
    if (in_.accept("^")) return {.kind = Pattern::Kind::partition_start};
    if (in_.accept("$")) return {.kind = Pattern::Kind::partition_end};
    if (in_.accept("(")) return group(")");
    if (in_.accept("{ -")) return {.kind = Pattern::Kind::exclusion, .parts = nodes::list(group("- }"))};
    if (in_.accept("PERMUTE (")) {
      std::vector<Pattern> parts = in_.list([this](TokenCursor&) { return alternation(); });
      in_.expect(")");
      return {.kind = Pattern::Kind::permutation, .parts = std::move(parts)};
    }
    Identifier name = parse_variable(in_);
    const auto [found, is_new] = numbers_.try_emplace(name.canonical(), static_cast<std::uint32_t>(variables_.size()));
    if (is_new) variables_.push_back(std::move(name));
    return {.kind = Pattern::Kind::variable, .variable = found->second};
  }

  Pattern quantified(Pattern body) {
    if (!in_.at_any({"*", "+", "?", "{"}) || in_.at("{ -")) return body;
    const Token& quantifier = in_.take();
    Pattern result{.kind = Pattern::Kind::repetition,
                   .parts = nodes::list(std::move(body)),
                   .min = quantifier.text == "+" ? 1U : 0U,
                   .max = quantifier.text == "?" ? 1U : Pattern::unbounded};
    if (quantifier.text == "{") bounds(result, quantifier.at);
    result.is_reluctant = in_.accept("?");
    return result;
  }

  void bounds(Pattern& repetition, SourceSpan brace) {
    const auto count = [this] { return static_cast<std::uint32_t>(in_.count("a repetition count", INT32_MAX)); };
    if (!in_.at(",")) repetition.min = count();
    if (!in_.accept(",")) repetition.max = repetition.min;
    else if (!in_.at("}")) repetition.max = count();
    in_.expect("}");
    if (repetition.max >= std::max(repetition.min, 1U)) return;
    in_.fail(code::invalid, in_.since(brace), fmt::format("invalid maximum of {} repetitions", repetition.max),
             "the maximum must be at least 1 and at least the minimum");
  }

  TokenCursor& in_;
  std::vector<Identifier>& variables_;
  std::map<std::string, std::uint32_t> numbers_;
};

NamedExpression parse_measure(TokenCursor& in) {
  Expression value = parse_expression(in);
  if (!in.accept("AS") && (!in.at_name() || in.at_any({"ONE ROW", "ALL ROWS", "AFTER MATCH", "PATTERN ("})))
    in.fail_expected("AS and the name of the measure");
  return {.name = in.name("the name of the measure"), .value = std::move(value)};
}

rowpattern::RowsPerMatch parse_rows_per_match(TokenCursor& in) {
  using Rows = rowpattern::RowsPerMatch;
  if (!in.accept("ALL")) {
    if (in.accept("ONE")) in.expect("ROW PER MATCH");
    return Rows::one;
  }
  in.expect("ROWS PER MATCH");
  if (in.accept("OMIT EMPTY MATCHES")) return Rows::all_omit_empty;
  if (in.accept("WITH UNMATCHED ROWS")) return Rows::all_with_unmatched;
  in.accept("SHOW EMPTY MATCHES");
  return Rows::all_show_empty;
}

void parse_skip(TokenCursor& in, MatchRecognize& clause) {
  in.expect("AFTER MATCH SKIP");
  if (in.accept("PAST")) return in.expect("LAST ROW");
  if (!in.accept("TO")) in.fail_expected("PAST LAST ROW or TO");
  clause.skip = rowpattern::Skip::to_next_row;
  if (in.accept("NEXT ROW")) return;
  const bool has_side = in.at_any({"FIRST", "LAST"}) && !in.at("PATTERN (", 1);
  clause.skip = has_side && in.take().text == "FIRST" ? rowpattern::Skip::to_first : rowpattern::Skip::to_last;
  clause.skip_target = parse_variable(in);
}

Subset parse_subset(TokenCursor& in) {
  Subset subset{.name = in.name("the name of the subset")};
  in.expect("= (");
  subset.members = in.list(parse_variable);
  in.expect(")");
  return subset;
}

NamedExpression parse_definition(TokenCursor& in) {
  Identifier name = parse_variable(in);
  in.expect("AS");
  return {.name = std::move(name), .value = parse_expression(in)};
}

}  // namespace

MatchRecognize parse_match(TokenCursor& in) {
  constexpr std::string_view help =
      "separate items with commas, and write the parts in this order: PARTITION BY, ORDER BY, MEASURES, ONE ROW or ALL "
      "ROWS PER MATCH, AFTER MATCH SKIP, PATTERN, WITHIN, SUBSET, DEFINE";
  MatchRecognize clause;
  clause.at = in.peek().at;
  in.expect("MATCH_RECOGNIZE (");
  if (in.accept("PARTITION BY")) clause.partition_by = in.list(parse_expression);
  if (in.accept("ORDER BY")) clause.order_by = in.list(parse_sort_key);
  if (in.accept("MEASURES")) clause.measures = in.list(parse_measure);
  clause.rows = parse_rows_per_match(in);
  if (in.at("AFTER")) parse_skip(in, clause);
  if (!in.accept("PATTERN")) in.fail_expected("PATTERN", help);
  const SourceSpan opening = in.peek().at;
  in.expect("(");
  clause.pattern = PatternParser(in, clause.variables).group(")");
  clause.pattern_at = in.since(opening);
  if (in.accept("WITHIN")) clause.within = parse_interval(in);
  if (in.accept("SUBSET")) clause.subsets = in.list(parse_subset);
  if (!clause.within && in.accept("WITHIN")) clause.within = parse_interval(in);
  if (in.accept("DEFINE")) clause.definitions = in.list(parse_definition);
  if (!in.accept(")")) in.fail_expected("`)`", in.at_name() ? help : "");
  for (NamedExpression& measure : clause.measures) standardize_match_functions(measure.value);
  for (NamedExpression& definition : clause.definitions) standardize_match_functions(definition.value);
  return clause;
}

}  // namespace varpulis::sql
