#pragma once
// The machine that runs bytecode, one row at a time.
#include <algorithm>
#include <deque>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "catalog/evaluation.h"
#include "data/batch.h"
#include "expr/bytecode.h"

namespace varpulis::expr {

/// Runs code for rows of one batch. Not thread-safe; made anew for every evaluation, and cheap to make.
class Machine {
 public:
  /// Both must outlive the machine.
  Machine(const data::Rows& rows, catalog::EvaluationContext& context);
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;
  ~Machine();

  /// The value of an expression for the i-th row, which is row `origin` of the Rows given to BoundExpression::evaluate().
  [[nodiscard]] data::Value evaluate(const Code& code, std::size_t i, std::uint32_t origin) { return evaluate(code, {}, i, origin); }
  /// The same with values for the first locals.
  [[nodiscard]] data::Value evaluate(const Code& code, std::span<const data::Value> locals, std::size_t i, std::uint32_t origin);
  /// Calls a function; `arguments` become its parameters. `salt` tells this call in the program from others, for random().
  [[nodiscard]] data::Value call(const FunctionCode& function, std::span<const data::Value> arguments, std::size_t i,
                                 std::uint32_t origin, std::uint64_t salt);
  /// Where to note why something had no value; the last reason stays. Null (the default): nowhere.
  void explain_to(catalog::NoValue* why) { why_ = why; }
  /// Evaluates the i-th row and returns its remarks. `text`: of the expression.
  [[nodiscard]] std::vector<catalog::Remark> audit(const Code& code, std::string_view text,
                                                   std::span<const data::Value> locals, std::size_t i);

 private:
  struct Audit;
  class AuditedPlace;
  class FrameLambda;
  struct Binding;  // the names of a code in the batch
  struct Frame;

  [[nodiscard]] Binding& binding_of(const Code& code);
  void begin_row(std::size_t i, std::uint32_t origin, std::uint64_t salt);
  [[nodiscard]] data::Value run(Frame& frame, std::size_t entry);
  [[nodiscard]] data::Value run_function(const FunctionCode& function, const data::Value* arguments, std::size_t count);
  [[nodiscard]] data::Value call_builtin(const CallSite& site, const data::Value* arguments);
  [[nodiscard]] data::Value call_lambda(const LambdaCallSite& site, Frame& frame, const data::Value* arguments);
  [[nodiscard]] data::Value look_up(const TableSite& site, const data::Value& key);
  [[nodiscard]] data::Value* registers(std::size_t depth, std::size_t count);
  [[nodiscard]] data::Value unbound(const Frame& frame, Register local);
  [[nodiscard]] data::Value field(const Frame& frame, std::uint32_t index);
  void run_sql(const Frame& frame, const Instruction& instruction);
  void finish_sql(data::Value& result);
  void run_as_time(const Frame& frame, const Instruction& instruction, const data::Value& value);
  void emit(const Frame& frame, const Instruction& instruction);
  void exhausted(catalog::NoValueCause cause);
  /// Takes fuel for a result, as far as there is any.
  void charge(const data::Value& value);

  /// True in an audit that still wants such a remark. Otherwise marks the row as suspect.
  [[nodiscard]] bool words_remark(catalog::Remark::Kind kind);
  void add_remark(catalog::Remark::Kind kind, std::string message);
  /// The evaluation continues without a value that is missing.
  [[gnu::cold]] void hide_missing();
  void hide_missing(const data::Value* values, std::size_t count) {
    if (std::any_of(values, values + count, [](const data::Value& value) { return value.is_missing(); }))
      hide_missing();
  }
  /// The same for the result of a lambda.
  [[gnu::cold]] void hide_missing_result();
  /// The program handles a missing value itself, so its reason is no hidden error.
  void handle_missing() {
    if (audit_ != nullptr) *why_ = {};
  }
  /// After `<` or a relative of it, of which an operand is a string.
  void note_order(const Code& code, const Instruction& instruction, const data::Value& left, const data::Value& right);
  void note_sql(const SqlSite& site, std::span<const data::Value> operands, const data::Value& result);
  void note_json(std::string_view member_name);
  [[nodiscard]] data::Value as_time(const TimeSite& site, const data::Value& value);

  const data::Rows& rows_;
  catalog::EvaluationContext& context_;
  std::size_t row_ = 0;  // of rows_
  std::uint32_t batch_row_ = 0;
  std::uint32_t origin_ = 0;
  std::uint64_t salt_ = 0;
  std::uint64_t fuel_ = 0;
  std::uint32_t depth_ = 0;  // user functions being called
  bool out_of_fuel_ = false;
  catalog::NoValue* why_ = nullptr;
  std::vector<catalog::NoValue> sql_reasons_;  // by register, while explaining: SQL also evaluates unused operands
  std::vector<std::pair<const SqlSite*, catalog::Remark::Kind>> sql_noted_;  // once for each machine
  Audit* audit_ = nullptr;                                                   // not null: neither is why_
  std::vector<std::pair<const Code*, std::unique_ptr<Binding>>> bindings_;
  std::deque<std::vector<data::Value>> frames_;  // the registers by depth, kept for the next call
  std::unordered_map<std::uint64_t, std::uint64_t>
      call_numbers_;  // calls of impure builtins for this row, by call site
};

/// "`f` has no value for string", or the limit that the call has just exceeded (data::take_exceeded_limit()).
[[nodiscard]] catalog::NoValue call_without_value(std::string_view function, const std::vector<data::Value>& arguments);

}  // namespace varpulis::expr
