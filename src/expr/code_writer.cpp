#include "expr/code_writer.h"

#include <algorithm>

#include "expr/node.h"

namespace varpulis::expr {

CodeWriter::CodeWriter(std::uint32_t locals) : next_(locals + 1), locals_seen_(locals) {
  code_.locals = locals;
  code_.registers = next_;
  code_.local_fields.resize(locals);
}

Register CodeWriter::temporary(std::uint32_t count) {
  const Register first = next_;
  next_ += count;
  code_.registers = std::max(code_.registers, next_);
  return first;
}

std::size_t CodeWriter::append(Instruction instruction) {
  code_.instructions.push_back(instruction);
  return code_.instructions.size() - 1;
}

void CodeWriter::land(const std::vector<std::size_t>& jumps) {
  for (const std::size_t jump : jumps) land(jump, here());
}

void CodeWriter::land(std::size_t jump, std::size_t target) {
  code_.instructions[jump].c = static_cast<std::uint32_t>(target);
}

Operand CodeWriter::constant(const data::Value& value) {
  const Operand next = static_cast<Operand>(code_.constants.size()) | constant_operand;
  if (value.kind() != data::Kind::array && value.kind() != data::Kind::map) {
    // By bits, because 0.0 and -0.0 are equal.
    const bool is_text = value.kind() == data::Kind::text;
    const auto [known, is_new] = constants_.try_emplace(
        {value.kind(), is_text ? 0 : value.bits(), std::string(is_text ? value.as_text() : "")}, next);
    if (!is_new) return known->second;
  }
  code_.constants.push_back(value);
  return next;
}

std::uint32_t CodeWriter::field(const FieldReference& reference) {
  const auto [known, is_new] =
      fields_.try_emplace({reference.name, reference.global}, static_cast<std::uint32_t>(code_.fields.size()));
  if (is_new) code_.fields.push_back(reference);
  return known->second;
}

std::uint32_t CodeWriter::qualified(const QualifiedReference& reference) {
  code_.qualified.push_back(reference);
  return static_cast<std::uint32_t>(code_.qualified.size() - 1);
}

std::uint32_t CodeWriter::name(const std::string& name) {
  const auto [known, is_new] = names_.try_emplace(name, static_cast<std::uint32_t>(code_.names.size()));
  if (is_new) code_.names.push_back(name);
  return known->second;
}

std::uint32_t CodeWriter::keys(std::vector<std::string> keys) {
  code_.key_lists.push_back(std::move(keys));
  return static_cast<std::uint32_t>(code_.key_lists.size() - 1);
}

std::uint32_t CodeWriter::call(CallSite site) {
  code_.calls.push_back(std::move(site));
  return static_cast<std::uint32_t>(code_.calls.size() - 1);
}

std::uint32_t CodeWriter::table(TableSite site) {
  code_.tables.push_back(std::move(site));
  return static_cast<std::uint32_t>(code_.tables.size() - 1);
}

std::uint32_t CodeWriter::set(std::shared_ptr<const ConstantSet> set) {
  code_.sets.push_back(std::move(set));
  return static_cast<std::uint32_t>(code_.sets.size() - 1);
}

std::uint32_t CodeWriter::time(TimeSite site) {
  code_.times.push_back(std::move(site));
  return static_cast<std::uint32_t>(code_.times.size() - 1);
}

std::uint32_t CodeWriter::sql(SqlSite site) {
  code_.sql_sites.push_back(std::move(site));
  return static_cast<std::uint32_t>(code_.sql_sites.size() - 1);
}

std::uint32_t CodeWriter::lambda_call(LambdaCallSite site) {
  code_.lambda_calls.push_back(std::move(site));
  return static_cast<std::uint32_t>(code_.lambda_calls.size() - 1);
}

std::uint32_t CodeWriter::user_call(UserCallSite site) {
  code_.user_calls.push_back(site);
  return static_cast<std::uint32_t>(code_.user_calls.size() - 1);
}

Register CodeWriter::local(std::size_t slot) {
  locals_seen_ = std::max(locals_seen_, static_cast<std::uint32_t>(slot + 1));
  return static_cast<Register>(slot);
}

bool CodeWriter::bind_local(std::size_t slot, const FieldReference& reference) {
  if (local(slot) >= code_.locals) return true;  // this code is thrown away
  const std::uint32_t meaning = field(reference);
  if (!code_.local_fields[slot]) code_.local_fields[slot] = meaning;
  return code_.local_fields[slot] == meaning;
}

Code CodeWriter::take() { return std::move(code_); }

Code compile_expression(const Node& node) {
  std::uint32_t locals = 0;
  for (;;) {
    CodeWriter writer(locals);
    const Operand value = node.operand(writer);
    writer.append({.opcode = Opcode::finish, .a = value});
    if (writer.locals_seen() == locals) return writer.take();
    locals = writer.locals_seen();
  }
}

}  // namespace varpulis::expr
