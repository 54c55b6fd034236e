// The loop of the machine: fetches instructions and does them.
#include "expr/arithmetic.h"
#include "expr/limit_error.h"
#include "expr/machine_frame.h"

namespace varpulis::expr {

using catalog::NoValueCause;
using data::Kind;
using data::Value;

namespace {

bool compares(BinaryOperator op, auto a, auto b) {
  switch (op) {
    case BinaryOperator::equal: return a == b;
    case BinaryOperator::not_equal: return a != b;
    case BinaryOperator::less: return a < b;
    case BinaryOperator::less_equal: return a <= b;
    case BinaryOperator::greater: return a > b;
    default: return a >= b;
  }
}

Value make_array(const Value* values, std::size_t count) {
  data::Array array;
  array.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    if (!values[i].is_missing()) array.push_back(values[i]);
  }
  return data::if_within_limits(Value::array(std::move(array)));
}

Value make_map(const Value* values, const std::vector<std::string>& keys) {
  data::Map map;
  map.reserve(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!values[i].is_missing()) map.set(keys[i], values[i]);
  }
  return data::if_within_limits(Value::map(std::move(map)));
}

// A loop lives in three registers: what it goes over (missing: ints), the index or int that is next, and the last one.

void begin_range(Value* loop, std::int64_t first, std::int64_t end, bool inclusive) {
  const bool empty = inclusive ? end < first : end <= first;
  loop[0] = Value();
  loop[1] = Value::integer(empty ? 1 : first);
  loop[2] = Value::integer(empty ? 0 : inclusive ? end : end - 1);
}

/// False: there is nothing to go over.
bool begin_loop(Value* loop, const Value& over) {
  switch (over.kind()) {
    case Kind::integer: begin_range(loop, 0, over.as_integer(), false); return true;
    case Kind::array: begin_range(loop, 0, static_cast<std::int64_t>(over.as_array().size()), false); break;
    case Kind::map: begin_range(loop, 0, static_cast<std::int64_t>(over.as_map().size()), false); break;
    default: return false;
  }
  loop[0] = over;
  return true;
}

/// False at the end.
bool next_of_loop(Value* loop, Value& into) {
  const std::int64_t at = loop[1].as_integer();
  if (at > loop[2].as_integer()) return false;
  if (at == loop[2].as_integer()) {  // the last one; there need not be an int after it
    loop[1] = Value::integer(1);
    loop[2] = Value::integer(0);
  } else {
    loop[1] = Value::integer(at + 1);
  }
  if (loop[0].is_missing()) {
    into = Value::integer(at);
  } else if (loop[0].kind() == Kind::array) {
    into = loop[0].as_array()[static_cast<std::size_t>(at)];
  } else {
    const auto& [key, value] = loop[0].as_map().entries()[static_cast<std::size_t>(at)];
    into = Value::array({Value::text(key), value});
  }
  return true;
}

}  // namespace

Value Machine::run(Frame& frame, std::size_t entry) {
  Value* const r = frame.registers;
  const Code& code = frame.code;
  const Value* const constants = code.constants.data();
  const Instruction* const program = code.instructions.data();
  const Instruction* next = program + entry;
  std::uint64_t fuel = fuel_;  // here it can be a register; calls see fuel_
  Value left;
  Value right;
  const auto operand = [r, constants](Operand o) -> const Value& {
    return (o & constant_operand) != 0 ? constants[o & ~constant_operand] : r[o];
  };
  // Like operand(), and what an unbound local means.
  const auto fetch = [&](Operand o, Value& scratch) -> const Value& {
    const Value& value = operand(o);
    if (!value.is_missing() || o >= code.locals) return value;
    scratch = unbound(frame, o);
    return scratch;
  };
  // 1, 0, or -1 where there is no value.
  const auto compare_operands = [&](const Instruction& at, Operand a, Operand b) -> int {
    const auto op = static_cast<BinaryOperator>(at.detail);
    const Value& x = operand(a);
    const Value& y = operand(b);
    if (x.kind() == Kind::integer && y.kind() == Kind::integer)
      return compares(op, x.as_integer(), y.as_integer()) ? 1 : 0;
    const Value& first = fetch(a, left);
    const Value& second = fetch(b, right);
    const Value result = compare(op, first, second, why_);
    if (op >= BinaryOperator::less && (first.kind() == Kind::text || second.kind() == Kind::text))
      note_order(code, at, first, second);
    return result.is_missing() ? -1 : result.is_true() ? 1 : 0;
  };
  // Two ints or two floats at once; everything else by the scalar operator.
  const auto arithmetic = [&](const Instruction& at, auto overflows, auto of_reals, auto otherwise) {
    const Value& x = operand(at.b);
    const Value& y = operand(at.c);
    if (x.kind() == Kind::integer && y.kind() == Kind::integer) {
      std::int64_t result = 0;
      if (!overflows(x.as_integer(), y.as_integer(), &result)) {
        r[at.a] = Value::integer(result);
        return;
      }
    } else if (x.kind() == Kind::real && y.kind() == Kind::real) {
      r[at.a] = Value::real(of_reals(x.as_real(), y.as_real()));
      return;
    }
    r[at.a] = otherwise(fetch(at.b, left), fetch(at.c, right), why_);
    fuel -= std::min(fuel, cost_of(r[at.a]));
  };
  for (;;) {
    if (fuel == 0) {
      fuel_ = 0;
      out_of_fuel_ = true;
      return {};
    }
    --fuel;
    const Instruction& at = *next++;
    switch (at.opcode) {
      case Opcode::move: r[at.a] = operand(at.b); break;
      case Opcode::local:
        if (r[at.b].is_missing() && depth_ > 0) hide_missing();  // an assignment may have failed
        r[at.a] = r[at.b].is_missing() ? field(frame, at.c) : r[at.b];
        break;
      case Opcode::field: r[at.a] = field(frame, at.b); break;
      case Opcode::qualified: {
        bool is_of_json = false;
        r[at.a] = frame.binding.qualified[at.b].value(rows_, row_, is_of_json);
        if (is_of_json) note_json(code.qualified[at.b].name);
        if (why_ != nullptr && r[at.a].is_missing()) {
          *why_ = {NoValueCause::missing_field,
                   fmt::format("field `{}.{}` is missing", code.qualified[at.b].alias, code.qualified[at.b].name)};
        }
        break;
      }
      case Opcode::add:
        arithmetic(at, [](auto x, auto y, auto* sum) { return __builtin_add_overflow(x, y, sum); }, std::plus<>(), add);
        break;
      case Opcode::subtract:
        arithmetic(
            at, [](auto x, auto y, auto* rest) { return __builtin_sub_overflow(x, y, rest); }, std::minus<>(),
            subtract);
        break;
      case Opcode::multiply:
        arithmetic(
            at, [](auto x, auto y, auto* product) { return __builtin_mul_overflow(x, y, product); },
            std::multiplies<>(), multiply);
        break;
      case Opcode::divide: r[at.a] = divide(fetch(at.b, left), fetch(at.c, right), why_); break;
      case Opcode::remainder: r[at.a] = remainder(fetch(at.b, left), fetch(at.c, right), why_); break;
      case Opcode::binary:
        r[at.a] = apply(static_cast<BinaryOperator>(at.detail), fetch(at.b, left), fetch(at.c, right), why_);
        fuel -= std::min(fuel, cost_of(r[at.a]));
        break;
      case Opcode::compare: {
        const int result = compare_operands(at, at.b, at.c);
        if (result < 0) r[at.a] = Value();
        else r[at.a] = Value::boolean(result > 0);
        break;
      }
      case Opcode::unary: r[at.a] = apply(static_cast<UnaryOperator>(at.detail), fetch(at.b, left), why_); break;
      case Opcode::is_null:
        if (operand(at.b).is_missing()) handle_missing();
        r[at.a] = Value::boolean(fetch(at.b, left).is_absent() != (at.detail != 0));
        break;
      case Opcode::logical_and:
      case Opcode::logical_or: {
        const Value& x = fetch(at.b, left);
        const Value& y = fetch(at.c, right);
        Value value = at.opcode == Opcode::logical_and ? logical_and(x, y, why_) : logical_or(x, y, why_);
        if (x.is_missing() && !value.is_missing()) handle_missing();  // the other side decides
        r[at.a] = std::move(value);
        break;
      }
      case Opcode::in_set: {
        const Value& x = fetch(at.b, left);
        r[at.a] = x.is_missing() ? Value() : Value::boolean(code.sets[at.c]->contains(x) != (at.detail != 0));
        break;
      }
      case Opcode::look_up: r[at.a] = look_up(code.tables[at.c], fetch(at.b, left)); break;
      case Opcode::as_time: run_as_time(frame, at, fetch(at.b, left)); break;
      case Opcode::sql: run_sql(frame, at); break;
      case Opcode::sql_result: finish_sql(r[at.a]); break;
      case Opcode::member: {
        const Value& object = fetch(at.b, left);
        Value value = member(object, code.names[at.c], at.detail != 0, why_);
        if (object.kind() == Kind::text && !value.is_missing()) note_json(code.names[at.c]);
        r[at.a] = std::move(value);
        break;
      }
      case Opcode::index: {
        const Value& object = fetch(at.b, left);
        const Value& index = fetch(at.c, right);
        Value value = element(object, index, why_);
        if (object.kind() == Kind::text && index.kind() == Kind::text && !value.is_missing())
          note_json(index.as_text());
        r[at.a] = std::move(value);
        break;
      }
      case Opcode::slice: {
        const Value* begin = (at.detail & 1U) != 0 ? &r[at.c] : nullptr;
        const Value* end = (at.detail & 2U) != 0 ? &r[at.c + 1] : nullptr;
        r[at.a] = slice(fetch(at.b, left), begin, end, why_);
        fuel -= std::min(fuel, cost_of(r[at.a]));
        break;
      }
      case Opcode::array:
        hide_missing(r + at.b, at.c);
        r[at.a] = explain_limit(make_array(r + at.b, at.c), why_);
        break;
      case Opcode::map:
        hide_missing(r + at.b, code.key_lists[at.c].size());
        r[at.a] = explain_limit(make_map(r + at.b, code.key_lists[at.c]), why_);
        break;
      case Opcode::call:
        fuel_ = fuel;
        r[at.a] = call_builtin(code.calls[at.b], r + at.c);
        fuel = fuel_;
        break;
      case Opcode::call_lambda:
        fuel_ = fuel;
        r[at.a] = call_lambda(code.lambda_calls[at.b], frame, r + at.c);
        fuel = fuel_;
        break;
      case Opcode::call_user: {
        const UserCallSite& site = code.user_calls[at.b];
        hide_missing(r + at.c, site.arguments);
        fuel_ = fuel;
        r[at.a] = run_function(*site.function, r + at.c, site.arguments);
        if (out_of_fuel_) return {};
        fuel = fuel_;
        break;
      }
      case Opcode::jump: next = program + at.c; break;
      case Opcode::jump_if_false:
        if (fetch(at.a, left).is_false()) next = program + at.c;
        break;
      case Opcode::jump_if_true:
        if (fetch(at.a, left).is_true()) next = program + at.c;
        break;
      case Opcode::jump_unless_true: {
        const Value& condition = fetch(at.a, left);
        if (condition.is_true()) break;
        if (condition.is_missing()) hide_missing();
        next = program + at.c;
        break;
      }
      case Opcode::jump_unless_compare: {
        const int result = compare_operands(at, at.a, at.b);
        if (result > 0) break;
        if (result < 0) hide_missing();
        next = program + at.c;
        break;
      }
      case Opcode::loop_begin:
        if (begin_loop(r + at.a, fetch(at.b, left))) break;
        hide_missing();
        next = program + at.c;
        break;
      case Opcode::loop_range:
        if (r[at.a].kind() == Kind::integer && r[at.a + 1].kind() == Kind::integer) {
          begin_range(r + at.a, r[at.a].as_integer(), r[at.a + 1].as_integer(), at.detail != 0);
        } else {
          hide_missing();
          next = program + at.c;
        }
        break;
      case Opcode::loop_next:
        if (!next_of_loop(r + at.a, r[at.b])) next = program + at.c;
        break;
      case Opcode::jump_unless_emitting:
        if (context_.emitted == nullptr) next = program + at.c;
        break;
      case Opcode::emit:
        fuel_ = fuel;
        emit(frame, at);
        fuel = fuel_;
        break;
      case Opcode::end_lambda:
      case Opcode::finish: fuel_ = fuel; return fetch(at.a, left);
    }
  }
}

}  // namespace varpulis::expr
