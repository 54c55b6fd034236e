// `x == 1 or x == 2 or ...` evaluated as `x in [1, 2, ...]`.
#include <algorithm>

#include "expr/node.h"

namespace varpulis::expr {
namespace {

constexpr std::size_t looked_up_min = 8;  // fewer comparisons are as fast as hashing

/// Evaluates like `fast`, and is written like the chain: plans, warnings and saved state do not change.
class LookedUp final : public Node {
 public:
  LookedUp(ExpressionPtr chain, ExpressionPtr fast) : chain_(std::move(chain)), fast_(std::move(fast)) {}
  Datum run(const Scope& scope) const override { return as_node(fast_).run(scope); }
  catalog::NoValue why(const Scope& scope) const override { return as_node(fast_).why(scope); }
  data::Bitmap lacking(const Scope& scope, const data::Bitmap& missing) const override {
    return as_node(fast_).lacking(scope, missing);
  }
  void compile(CodeWriter& to, Register into) const override { as_node(fast_).compile(to, into); }
  bool writes_early() const override { return as_node(fast_).writes_early(); }
  Structure structure() const override { return structure_of(fast_); }
  Effort effort() const override { return as_node(fast_).effort(); }
  void collect_fields(catalog::FieldUse& use) const override { chain_->collect_fields(use); }
  int precedence() const override { return as_node(chain_).precedence(); }
  void write(std::string& out) const override { as_node(chain_).write(out); }

 private:
  ExpressionPtr chain_, fast_;
};

/// A term of a chain; `subject == constant` if it has a subject.
struct ChainTerm {
  ExpressionPtr whole, subject;
  std::string subject_text;
  data::Value constant;
};

ChainTerm term_of(ExpressionPtr whole) {
  std::optional<Operands> sides = as_node(whole).operands_of(BinaryOperator::equal);
  if (sides && sides->left->constant() != nullptr) std::swap(sides->left, sides->right);
  const data::Value* const constant = sides ? sides->right->constant() : nullptr;
  if (constant == nullptr || constant->is_missing() || as_node(sides->left).effort() == Effort::observable)
    return {.whole = std::move(whole)};
  return {
      .whole = std::move(whole), .subject = sides->left, .subject_text = sides->left->text(), .constant = *constant};
}

}  // namespace

ExpressionPtr with_set_lookups(ExpressionPtr chain) {
  std::vector<ExpressionPtr> written;
  ExpressionPtr rest = chain;
  while (const std::optional<Operands> sides = as_node(rest).operands_of(BinaryOperator::logical_or)) {
    written.push_back(sides->right);
    rest = sides->left;
  }
  written.push_back(std::move(rest));
  if (written.size() < looked_up_min) return chain;
  std::vector<ChainTerm> terms;
  terms.reserve(written.size());
  std::for_each(written.rbegin(), written.rend(),
                [&terms](const ExpressionPtr& each) { terms.push_back(term_of(each)); });
  ExpressionPtr fast;
  bool has_lookup = false;
  const auto append = [&fast](ExpressionPtr next) {
    fast = fast ? binary(BinaryOperator::logical_or, fast, std::move(next)) : std::move(next);
  };
  for (auto begin = terms.begin(); begin != terms.end();) {
    const auto end = std::find_if(begin + 1, terms.end(), [&](const ChainTerm& term) {
      return !term.subject || term.subject_text != begin->subject_text;
    });
    if (static_cast<std::size_t>(end - begin) >= looked_up_min) {
      data::Array constants;
      std::for_each(begin, end, [&constants](const ChainTerm& term) { constants.push_back(term.constant); });
      append(binary(BinaryOperator::in, begin->subject, literal(data::Value::array(std::move(constants)))));
      has_lookup = true;
    } else {
      std::for_each(begin, end, [&append](const ChainTerm& term) { append(term.whole); });
    }
    begin = end;
  }
  return has_lookup ? std::make_shared<LookedUp>(std::move(chain), std::move(fast)) : chain;
}

}  // namespace varpulis::expr
