#pragma once
// Describes the streams that were translated from SQL in the words of the SQL text.
#include <map>

#include "engine/compile.h"
#include "sema/sql_conjuncts.h"
#include "sql/lexer.h"
#include "sql/match_syntax.h"
#include "whynot/answer.h"

namespace varpulis::whynot {

/// The name that the user wrote: the parts of a statement or stream are named `Name#1` and so on.
[[nodiscard]] inline std::string written_name(std::string_view stream) {
  return std::string(stream.substr(0, stream.find('#')));
}

class QueryText {
 public:
  /// `program` outlives this.
  explicit QueryText(const engine::Compilation& program);

  [[nodiscard]] bool is_sql(SourceSpan at) const { return tokens_.contains(at.file); }
  /// Whether the stage, or one that it needs, is SQL.
  [[nodiscard]] bool is_used_by(const plan::Stage& stage) const;
  /// The tokens of a span of SQL.
  [[nodiscard]] std::span<const sql::Token> tokens(SourceSpan at) const;
  /// The text of a span of SQL, on one line and without comments.
  [[nodiscard]] std::string quote(SourceSpan at) const;
  /// `WHERE price > 100`; for an operator of VPL, its description.
  [[nodiscard]] std::string label(const catalog::BoundOperator& op) const;
  [[nodiscard]] sql::MatchRecognize syntax_of(const catalog::BoundOperator& row_pattern) const;
  /// Null: the reason is no conjunct of SQL.
  [[nodiscard]] const sema::SqlConjunct* conjunct_of(const Reason& reason) const;
  /// The expression whose value a generated column of the stream holds; other names are unchanged.
  [[nodiscard]] std::string column_name(std::string_view stream, const std::string& column) const;

  /// Changes nothing in a reason of VPL.
  void reword(Reason& reason) const;
  /// Replaces generated names. `event.type` is the stream that made or passed the row.
  void reword(Event& event) const;

 private:
  void add_call(const std::string& stream, const vpl::Call& call);
  void add_conjuncts(const vpl::Expression& condition);
  [[nodiscard]] std::string keyword_before(SourceSpan at) const;

  const engine::Compilation& program_;
  std::map<std::uint32_t, std::vector<sql::Token>> tokens_;  // by file
  std::set<std::string, std::less<>> streams_;
  std::map<SourceSpan, sema::SqlConjunct> conjuncts_;
  std::map<std::pair<std::string, std::string>, std::string> columns_;  // by written stream name and column
};

}  // namespace varpulis::whynot
