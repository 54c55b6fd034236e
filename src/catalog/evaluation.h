#pragma once
// What bound expressions are and what they see. The implementations are in expr/; operators only evaluate.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/batch.h"

namespace varpulis::catalog {

class AnswerLog;
class LateObserver;
class PatternObserver;
class TableAccess;

/// Why something has no value. `missing_field` is ordinary life with irregular events; the others are counted as errors and seen
/// by `.on_error`, except for `absent_key`, the regular result of a lookup in a table that has no such row.
enum class NoValueCause : std::uint8_t {
  missing_field,
  type_error,
  division_by_zero,
  overflow,
  out_of_range,
  fuel,
  recursion,
  absent_key
};
[[nodiscard]] std::string_view name(NoValueCause cause);
struct NoValue {
  NoValueCause cause = NoValueCause::missing_field;
  std::string text;  // "field `celsius` is missing", "cannot add string and int"
  bool is_expected = false;  // an operand is null, or the function exists to return no value

  /// Whether it is more than irregular data, and not reported by itself as exhausted fuel and depth are.
  [[nodiscard]] bool is_error() const {
    return !is_expected && cause != NoValueCause::missing_field && cause != NoValueCause::fuel &&
           cause != NoValueCause::recursion && cause != NoValueCause::absent_key;
  }
};

/// Something that happened in an evaluation and that its value does not show.
struct Remark {
  enum class Kind : std::uint8_t {
    hidden_error,     // a part failed, and a lambda, a function, an `if` or a collection continued without it
    numbers_as_text,  // two strings are numbers, and their order as text is not that of the numbers
    json_in_text,     // a member was read from a string that holds a JSON object
    doubtful_time,    // a local time occurs twice or not at all
    missing_member,   // a lambda has no value for an element that lacks a member
    // Of SQL. Each operation marks only its first such row of a batch.
    quoted_number,     // a sort key is a number in a string
    inexact_decimal,   // a decimal has more digits than a float holds
    integer_division,  // it dropped a remainder; reported only with the next kind
    float_division,
  };
  Kind kind = Kind::hidden_error;
  std::string topic;  // warnings are given once for each
  std::string message;
  std::uint64_t count = 1;
  std::uint32_t row = 0;  // index in the evaluated Rows
};

/// A row for which a remark may be due. Kernels also compute rows that the language skips, so only BoundExpression::remarks() can tell.
struct Suspect {
  std::uint32_t row = 0;  // index in the evaluated Rows
  Remark::Kind kind = Remark::Kind::hidden_error;
  friend auto operator<=>(const Suspect&, const Suspect&) = default;
};

/// Top-level variables and constants, by slot. They change only between positions (at load, through the host).
class Globals {
 public:
  struct Entry {
    std::string name;
    bool is_mutable = false;
    data::Value value;
  };
  std::vector<Entry> entries;
  bool has_tables = false;  // the program declares some
  [[nodiscard]] const Entry* find(std::string_view name) const {
    for (const Entry& entry : entries) {
      if (entry.name == name) return &entry;
    }
    return nullptr;
  }
  [[nodiscard]] std::vector<std::size_t> mutable_slots() const {
    std::vector<std::size_t> slots;
    for (std::size_t slot = 0; slot < entries.size(); ++slot) {
      if (entries[slot].is_mutable) slots.push_back(slot);
    }
    return slots;
  }
};

/// Events that a user function emitted, in order, with the row (index in the evaluated Rows) whose evaluation emitted them.
struct EmittedEvent {
  std::uint32_t row = 0;
  std::string type;
  data::Map fields;
};

/// Run-time limits and outcomes of user functions.
struct FunctionLimits {
  std::uint64_t fuel = 10'000'000;      // instructions for one call from a stream
  std::uint32_t recursion_depth = 256;
};

/// What an evaluation may see beside its rows. One per stream and epoch.
struct EvaluationContext {
  const data::Epoch* epoch = nullptr;      // engine clock per position, first position
  std::string_view stream;                 // name of the stream, part of the key of uuid() and random()
  std::uint64_t seed = 0;
  const Globals* globals = nullptr;
  FunctionLimits limits;
  std::uint64_t matches_max = 10'000;        // results of one completed match of a pattern
  std::uint64_t state_max = UINT64_MAX;      // bytes, about, that unfinished matches of one pattern may need
  std::uint64_t memory_budget = UINT64_MAX;  // bytes, about, at which an operator that evicts begins to do so
  std::uint32_t task_count = 1;              // tasks that divide the keys, and therefore `memory_budget`, equally
  std::span<const std::string> input_types;  // the types of input events that reach the stream
  PatternObserver* pattern_observer = nullptr;        // null: no observer
  AnswerLog* answers = nullptr;                       // null: those of lookups and models are not kept
  LateObserver* late_observer = nullptr;              // null: late rows are only counted
  const TableAccess* tables = nullptr;                // null: the stream neither is nor reads a table that changes
  NoValueCause sought = NoValueCause::missing_field;  // by BoundExpression::lacking_fields(): this or `absent_key`
  std::vector<EmittedEvent>* emitted = nullptr;  // where `emit T(...)` goes; null: it has no effect here
  // Rows (index in the evaluated Rows) whose user function ran out of fuel or depth; null: not collected.
  std::vector<std::pair<std::uint32_t, NoValueCause>>* exhausted = nullptr;
  std::vector<Suspect>* suspects = nullptr;  // null: not collected

  /// For evaluating again without any effect.
  [[nodiscard]] EvaluationContext quiet() const {
    EvaluationContext copy = *this;
    copy.emitted = nullptr;
    copy.exhausted = nullptr;
    copy.suspects = nullptr;
    return copy;
  }
};

class BoundExpression;
using ExpressionPtr = std::shared_ptr<const BoundExpression>;

/// The fields of its input event that something reads.
struct FieldUse {
  using Names = std::set<std::string, std::less<>>;
  /// Among `fields`: something reads `timestamp` of events that were collected into maps. No program can write this name.
  static constexpr std::string_view times_of_elements = "#times";
  bool everything = false;
  Names fields;
  // What readers of the input can do once for all their consumers.
  bool passes_everything = false;  // whole events go on as they came
  Names passed;                    // these fields do
  Names searched;                  // functions look into their texts

  std::vector<ExpressionPtr> aggregated = {};  // arguments of aggregates, which skip missing values silently
};

/// Evaluates one expression for one row at a time, where the row meets values that were captured before it (`alias.field` of an earlier
/// step of a pattern). Not thread-safe.
class RowEvaluation {
 public:
  RowEvaluation() = default;
  RowEvaluation(const RowEvaluation&) = delete;
  RowEvaluation& operator=(const RowEvaluation&) = delete;
  virtual ~RowEvaluation() = default;
  /// The rows that the next calls are about; both stay until the next begin().
  virtual void begin(const data::Rows& rows, EvaluationContext& context) = 0;
  /// The value for the i-th row; missing where it cannot be computed. `captured` by slot, missing where nothing was captured.
  [[nodiscard]] virtual data::Value evaluate(std::size_t i, std::span<const data::Value> captured) = 0;
  /// Why there is no value; requires that there is none.
  [[nodiscard]] virtual NoValue explain(std::size_t i, std::span<const data::Value> captured) = 0;
  /// Evaluates a suspect row again.
  [[nodiscard]] virtual std::vector<Remark> remarks(std::size_t /*i*/, std::span<const data::Value> /*captured*/) {
    return {};
  }
};

/// A field, and the constant that it has to equal: a text, an int or a float.
struct Selector {
  std::string field;
  data::Value constant;
  ExpressionPtr rest;  // what else a condition asks where the field equals the constant; null: nothing
};

/// The outermost operator of a condition, if it is `and`, `or`, `==` or `in`.
struct Junction {
  enum class Kind : std::uint8_t { other, all, any, equal, member };
  Kind kind = Kind::other;
  ExpressionPtr left = nullptr, right = nullptr;
};

/// A lookup in a table that changes with the input.
struct TableRead {
  std::size_t table = 0;        // by declaration order
  ExpressionPtr key = nullptr;  // over the operator's input; null: it reads something else, such as a local
};

/// What the value of an expression depends on.
struct Dependence {
  std::vector<std::string> fields = {};                           // of the row, by bare name
  std::vector<std::pair<std::string, std::string>> members = {};  // `alias.name`, also of the row
  std::vector<std::uint32_t> captured = {};                       // slots
  std::vector<std::size_t> variables = {};                        // slots in Globals
  std::vector<TableRead> tables = {};                             // these make it opaque
  bool reads_time = false;  // it may read the event time, or parse a time as the input does
  bool is_opaque = false;   // it has effects or reads more, such as a random number

  [[nodiscard]] bool reads_row() const { return !fields.empty() || !members.empty(); }
  /// Whether a second evaluation for the same row, at any later time, gives the same value.
  [[nodiscard]] bool is_repeatable(std::span<const std::size_t> mutable_variables) const {
    return !is_opaque && std::ranges::find_first_of(variables, mutable_variables) == variables.end();
  }
};

/// A checked, bound expression. Immutable and thread-safe; the same object serves every shard.
class BoundExpression {
 public:
  BoundExpression() = default;
  BoundExpression(const BoundExpression&) = delete;
  BoundExpression& operator=(const BoundExpression&) = delete;
  virtual ~BoundExpression() = default;

  /// The value of each row, as a dense column of rows.size() rows. Missing where it cannot be computed. Cost: a few ns per row and
  /// operation when kinds are regular; falls back to row by row otherwise.
  [[nodiscard]] virtual data::ColumnPtr evaluate(const data::Rows& rows, EvaluationContext& context) const = 0;
  /// Why the i-th row has no value; requires that it has none. Re-evaluates parts for this one row: not for hot paths.
  [[nodiscard]] virtual NoValue explain(const data::Rows& rows, std::size_t i, EvaluationContext& context) const = 0;
  /// Of the rows in `missing`, for which evaluate() gave no value, those for which explain() is sure to say the cause `sought`; it may leave
  /// some out. Cost: like evaluate(), so ask it before explaining many rows one by one.
  [[nodiscard]] virtual data::Bitmap lacking_fields(const data::Rows& rows, const data::Bitmap&, EvaluationContext&) const {
    return data::Bitmap(rows.size(), false);
  }
  /// Evaluates the suspects of evaluate() again, row by row; they are ascending. Finds every hidden error, and the first remark of each other kind.
  [[nodiscard]] virtual std::vector<Remark> remarks(const data::Rows&, std::span<const Suspect>,
                                                    const EvaluationContext&) const {
    return {};
  }
  /// The elements of a list, `[a, b]`; empty: it is something else.
  [[nodiscard]] virtual std::span<const ExpressionPtr> elements() const { return {}; }
  /// The value if it is the same for every event (literals and what folds to them), or null.
  [[nodiscard]] virtual const data::Value* constant() const { return nullptr; }
  /// Of a condition that begins with `field == constant and`: where the field holds another text (another number, if the constant is one), the
  /// condition is false, and skipping its evaluation has no visible effect.
  [[nodiscard]] virtual std::optional<Selector> selector() const { return std::nullopt; }
  /// The same expression with fields `$0`, `$1`, ... of the event (names that no program can write) in place of its literals, whose values are put
  /// behind those in `values` and count on from there: then expressions that differ in literals only are one expression, of events that hold
  /// these too. Null where it is made of more than fields, literals, comparisons, arithmetic, `and`, `or`, `not`.
  [[nodiscard]] virtual ExpressionPtr with_parameters(std::vector<data::Value>& /*values*/) const { return nullptr; }
  [[nodiscard]] virtual Junction junction() const { return {}; }
  /// Linear in the size of the expression.
  [[nodiscard]] virtual Dependence dependence() const { return {.is_opaque = true}; }
  virtual void collect_fields(FieldUse& use) const = 0;
  /// The same expression row by row, if it can be evaluated so; it must outlive the result. Costs some 50 ns for each row, more for calls.
  [[nodiscard]] virtual std::unique_ptr<RowEvaluation> row_evaluation() const { return nullptr; }
  /// Canonical text, for plans and listings.
  [[nodiscard]] virtual std::string text() const = 0;
};

}  // namespace varpulis::catalog
