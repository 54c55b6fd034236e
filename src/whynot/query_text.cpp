#include "whynot/query_text.h"

#include "catalog/sql_names.h"
#include "data/text.h"
#include "sql/parser.h"
#include "sql/translate.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

std::string sql_value_text(const data::Value& value) {
  if (value.is_absent()) return "NULL";
  if (value.kind() == data::Kind::text) return sql::string_literal(value.as_text());
  if (value.kind() == data::Kind::timestamp) return format_time(value.as_time());
  if (value.kind() == data::Kind::duration) return duration_text(value.as_duration());
  return value.kind() == data::Kind::boolean ? sql::ascii_upper(data::display(value)) : data::display(value);
}

bool is_generated_column(std::string_view name) {
  return name.empty() || static_cast<unsigned char>(name.front()) < ' ' || name.front() == '#' || name == "_partition";
}

/// Their names end with a number, unlike the options of the operator.
bool is_aggregate_column(std::string_view op, std::string_view name) {
  return op == "aggregate" ||
         (sql::is_among(op, {"sql.group", "sql.over"}) && name.back() >= '0' && name.back() <= '9');
}

}  // namespace

QueryText::QueryText(const engine::Compilation& program) : program_(program) {
  for (std::uint32_t file = 0; file < program.sources.size(); ++file) {
    if (!sql::is_sql(program.sources.text(file))) continue;
    Diagnostics none;
    sql::TokenCursor in(program.sources.text(file), file, none);
    std::vector<sql::Token>& tokens = tokens_[file];
    while (!in.at(sql::Token::Kind::end)) tokens.push_back(in.take());
  }
  for (const vpl::Statement& statement : program.program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr || !is_sql(statement.at)) continue;
    streams_.insert(stream->name.text);
    for (const vpl::Link& link : stream->links) {
      if (const auto* const call = std::get_if<vpl::Call>(&link)) add_call(stream->name.text, *call);
    }
  }
}

void QueryText::add_call(const std::string& stream, const vpl::Call& call) {
  for (const vpl::Argument& argument : call.arguments) {
    if (!argument.value) continue;
    add_conjuncts(*argument.value);
    if (argument.name && is_aggregate_column(call.name.text, argument.name->text))
      columns_[{written_name(stream), argument.name->text}] = argument.at == call.at ? "COUNT(*)" : quote(argument.at);
  }
}

void QueryText::add_conjuncts(const vpl::Expression& condition) {
  if (const auto* const both = std::get_if<vpl::Binary>(&condition.node)) {
    add_conjuncts(*both->left);
    add_conjuncts(*both->right);
  }
  for (const sema::SqlConjunct& each : sema::sql_conjuncts(condition)) conjuncts_.emplace(each.whole->at, each);
}

bool QueryText::is_used_by(const plan::Stage& stage) const {
  const auto is_query = [&](std::uint32_t rank) { return streams_.contains(program_.plan->stages[rank].name); };
  return is_query(stage.rank) || std::ranges::any_of(stage.needed, is_query);
}

std::span<const sql::Token> QueryText::tokens(SourceSpan at) const {
  const std::vector<sql::Token>& all = tokens_.at(at.file);
  const auto begin_of = [](const sql::Token& token) { return token.at.begin; };
  return {std::ranges::lower_bound(all, at.begin, {}, begin_of), std::ranges::lower_bound(all, at.end, {}, begin_of)};
}

std::string QueryText::quote(SourceSpan at) const {
  std::string text;
  std::uint32_t end = 0;
  for (const sql::Token& token : tokens(at)) {
    if (token.at.begin < end) continue;  // a further token of a constant
    if (!text.empty() && token.at.begin > end) text += ' ';
    text += program_.sources.text(token.at);
    end = token.at.end;
  }
  return text;
}

std::string QueryText::quote_value(SourceSpan at) const {
  const std::span<const sql::Token> before = tokens({.file = at.file, .begin = 0, .end = at.begin});
  const std::span<const sql::Token> after = tokens({.file = at.file, .begin = at.end, .end = UINT32_MAX});
  const bool is_argument =
      before.size() > 1 && before.back().text == "(" && !after.empty() && sql::is_among(after.front().text, {")", ","});
  if (!is_argument || !sql::is_among(before[before.size() - 2].text, {"PREV", "NEXT", "FIRST", "LAST"}))
    return quote(at);
  const auto closing = std::ranges::find(after, ")", &sql::Token::text);
  return closing == after.end() ? quote(at) : quote_value(cover(before[before.size() - 2].at, closing->at));
}

/// Empty: there is none.
std::string QueryText::keyword_before(SourceSpan at) const {
  const std::span<const sql::Token> before = tokens({.file = at.file, .begin = 0, .end = at.begin});
  return before.empty() || before.back().kind != sql::Token::Kind::word ? std::string() : before.back().text;
}

std::string QueryText::label(const catalog::BoundOperator& op) const {
  if (op.at.empty() || !is_sql(op.at)) return op.spec->describe();
  const std::string_view name = catalog::without_sql_prefix(op.name);
  const std::string keyword = keyword_before(op.at);
  std::string text = quote(op.at);
  if (name == "match_recognize") return "MATCH_RECOGNIZE";
  if (name == "sort") return "ORDER BY with LIMIT";
  if (name == "limit") return "LIMIT";
  if (name == "group") return "GROUP BY";
  if (name == "on" || name == "join") return "JOIN";
  if (name == "distinct" && sql::ascii_upper(text).starts_with("SELECT")) return "DISTINCT";
  if (name == "reorder") return fmt::format("the order by {}", text);
  if (sql::is_among(keyword, {"WHERE", "HAVING", "QUALIFY", "ON", "OVER"})) return fmt::format("{} {}", keyword, text);
  return text;
}

sql::MatchRecognize QueryText::syntax_of(const catalog::BoundOperator& row_pattern) const {
  Diagnostics none;
  sql::TokenCursor in(program_.sources.text(row_pattern.at.file), row_pattern.at.file, none);
  while (!in.at(sql::Token::Kind::end) && in.peek().at.begin < row_pattern.at.begin) in.take();
  return sql::parse_match(in);
}

const sema::SqlConjunct* QueryText::conjunct_of(const Reason& reason) const {
  const auto found = reason.at ? conjuncts_.find(*reason.at) : conjuncts_.end();
  return found == conjuncts_.end() ? nullptr : &found->second;
}

std::string QueryText::column_name(std::string_view stream, const std::string& column) const {
  const auto found = columns_.find({written_name(stream), column});
  return found == columns_.end() ? column : found->second;
}

void QueryText::reword(Reason& reason) const {
  if (!reason.at || !is_sql(*reason.at)) return;
  reason.text = quote_value(*reason.at);
  reason.as_found.clear();
  const sema::SqlConjunct* const conjunct = conjunct_of(reason);
  if (conjunct == nullptr || conjunct->operands.empty() || reason.found.starts_with("no value")) return;
  const std::string left = sql_value_text(reason.left), right = sql_value_text(reason.right);
  const auto tell = [&](const vpl::Expression* operand, std::string_view value) {
    reason.found = fmt::format("{} is {}", quote_value(operand->at), value);
  };
  if (conjunct->comparison.empty() || reason.left.is_absent()) {
    tell(conjunct->operands.front(), left);
  } else if (reason.right.is_absent()) {
    if (conjunct->comparison == "between") reason.found = "a bound is NULL";
    else tell(conjunct->operands.back(), right);
  } else if (conjunct->comparison == "==") {
    reason.found = fmt::format("{} is not {}", left, right);
  } else if (conjunct->comparison == "!=") {
    reason.found = fmt::format("both are {}", left);
  } else if (!reason.distance) {
    reason.found = fmt::format("{} is compared with {}", left, right);
  }
}

void QueryText::reword(Event& event) const {
  if (!streams_.contains(event.type)) return;
  data::Map fields;
  for (const auto& [name, value] : event.fields.entries()) {
    if (!is_generated_column(name)) fields.set(column_name(event.type, name), value);
  }
  event.fields = std::move(fields);
  event.type = written_name(event.type);
}

}  // namespace varpulis::whynot
