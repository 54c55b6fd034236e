#pragma once
// Appends operators and streams to a flow of rows. A query without joins and unions is one chain.
#include <span>

#include "sql/query_syntax.h"
#include "sql/translate_query.h"

namespace varpulis::sql {

/// What the chains of one statement share. Each step returns false after an error, so that none causes further errors.
class StatementScope {
 public:
  /// Both arguments outlive the scope.
  StatementScope(const vpl::Name& name, FileTranslation& file)
      : name_(name), file_(file), checked_(file.diagnostics.all().size()) {}

  [[nodiscard]] FileTranslation& file() const { return file_; }
  /// The index of a new stream, which is named `Name#1` and so on.
  std::size_t add_stream(vpl::Source source);
  [[nodiscard]] bool is_valid() const;
  bool fail(const char* error_code, SourceSpan at, std::string message, std::string_view help) const;

 private:
  const vpl::Name& name_;
  FileTranslation& file_;
  std::size_t checked_;  // the diagnostics before this statement
  std::size_t streams_ = 0;
};

class Chain {
 public:
  /// Starts a stream that reads `source`, whose rows `rows` describes.
  Chain(StatementScope& scope, Flow rows, vpl::Source source);

  [[nodiscard]] StatementScope& scope() const { return *scope_; }
  [[nodiscard]] Diagnostics& diagnostics() const { return scope_->file().diagnostics; }
  [[nodiscard]] bool input_ends() const { return scope_->file().input_ends; }
  [[nodiscard]] vpl::StreamDeclaration& stream() const { return scope_->file().streams[flow.stream]; }
  /// It follows the changes of the flow.
  [[nodiscard]] RowResolver rows() const { return {flow, diagnostics()}; }

  void add(vpl::Call call);
  void add(std::string op, std::vector<vpl::Argument> arguments, SourceSpan at);
  /// Continues in a new stream that reads the current one.
  void start_stream();

  /// A name for a field that no column has.
  [[nodiscard]] std::string new_field();
  /// Makes a field available to expressions, as the column that is returned.
  Expression add_internal_column(const std::string& field, Type type, SourceSpan at);
  /// The same for a computed value.
  Expression attach(Term term);

  /// WHERE, HAVING or QUALIFY. Of updates, it withdraws the rows that fail.
  void filter(vpl::Expression condition);
  void filter(const std::optional<Expression>& condition);
  /// `resolver` resolves the columns of the flow, or of its groups. The result is for finish_select().
  struct Selected {
    std::vector<vpl::Argument> sort_keys;
    std::optional<vpl::Call> call;
    Relation output;
  };
  [[nodiscard]] Selected prepare_select(const Query& query, RowResolver& resolver) const;
  /// ORDER BY, LIMIT and the SELECT list.
  void finish_select(const Query& query, Selected selected);
  void select(const Query& query);
  /// Renames the columns of a closed relation, and drops all other fields.
  void rename(std::span<const std::string> names, SourceSpan at);

  /// Replaces updates with their final rows, because `reader` cannot follow changes. That requires finite input.
  void settle(std::string_view reader, SourceSpan at);
  void require_finite_input(vpl::FiniteConstruct construct) const;

  // chain_time.cpp
  /// Whether use_time() would succeed.
  [[nodiscard]] bool can_use_time(const Expression& time) const;
  /// Whether the value is a time of the rows already, as opposed to a column that could become one.
  [[nodiscard]] bool is_time_attribute(const Expression& time) const;
  /// Makes `time` plus the returned nanoseconds the timestamp of each row. None after an error.
  std::optional<std::int64_t> use_time(const Expression& time);
  /// Makes `time` itself the timestamp, also where that moves rows back. False after an error.
  bool use_exact_time(const Expression& time);
  /// Also makes it the order in which the next operator receives the rows.
  std::optional<std::int64_t> order_by_time(const Expression& time);
  /// If `time` is a window bound, a following use_time() stamps the rows with the last instant of their window.
  void stay_in_window(const Expression& time);
  /// Adds `ns` to the timestamps.
  void delay_by(std::int64_t ns, SourceSpan at);
  /// The current stream waits for the declared watermark, if there is one.
  void use_watermark(SourceSpan at);
  /// Among `keys`, the column that says best when a window is complete; null if none does.
  [[nodiscard]] const Expression* window_key(std::span<const Expression* const> keys) const;
  /// Prepares, but does not add, a `.window` that holds the rows with one value of a window_key().
  [[nodiscard]] std::optional<vpl::Call> window_of(const Expression& key);
  /// The rows are no longer those of their tables, in their order.
  void leave_tables();
  void forget_times();

  Flow flow;

 private:
  [[nodiscard]] const TableColumn* conflicting_origin(const Column& column) const;
  bool set_time_column(const Column& column, SourceSpan at);
  void restamp(const Expression& time, const Column& column);
  void reorder(std::vector<vpl::Argument> new_time, SourceSpan at);

  StatementScope* scope_;
};

/// Adjusts the columns to timestamps that are up to `ns` later.
void shift_times(Relation& relation, std::int64_t ns);
[[nodiscard]] vpl::Source source_named(vpl::Name type);
/// An argument that only has to be present.
[[nodiscard]] vpl::Argument flag_argument(std::string name, SourceSpan at);
[[nodiscard]] vpl::Argument duration_argument(std::string name, std::int64_t ns, SourceSpan at);

}  // namespace varpulis::sql
