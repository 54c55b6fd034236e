// Lookups in tables.
#include "base/name.h"
#include "expr/code_writer.h"
#include "expr/node.h"
#include "expr/operator_text.h"
#include "expr/table_site.h"

namespace varpulis::expr {
namespace {

class TableLookup final : public Node {
 public:
  TableLookup(TableSite site, ExpressionPtr key) : site_(std::move(site)), key_(std::move(key)) {}

  Datum run(const Scope& scope) const override { return reader(scope).values(keys(scope)); }
  catalog::NoValue why(const Scope& scope) const override {
    const data::Value key = value_of(key_, scope);
    return key.is_missing() ? as_node(key_).why(scope) : reader(scope).why(key, 0);
  }
  data::Bitmap lacking(const Scope& scope, const data::Bitmap& missing) const override {
    data::Bitmap rows = lacking_in_operands(scope, missing, {&key_});
    if (scope.context.sought != catalog::NoValueCause::absent_key || effort() == Effort::observable) return rows;
    data::Bitmap absent = reader(scope).absent(keys(scope));
    absent &= missing;
    rows |= absent;
    return rows;
  }
  void compile(CodeWriter& to, Register into) const override {
    const CodeWriter::Temporaries temporaries(to);
    const Operand key = as_node(key_).operand(to);
    to.append({.opcode = Opcode::look_up, .a = into, .b = key, .c = to.table(site_)});
  }
  Effort effort() const override { return std::max(Effort::costly, as_node(key_).effort()); }
  void collect_fields(catalog::FieldUse& use) const override { key_->collect_fields(use); }
  int precedence() const override { return is_test() ? binary_precedence(BinaryOperator::in) : tightest; }
  void write(std::string& out) const override {
    if (is_test()) {
      write_operand(out, key_, precedence() + 1);
      out += site_.asks == TableSite::Asks::is_in ? " in " : " not in ";
      out += written_name(site_.name);
      return;
    }
    out += fmt::format("{}[{}]", written_name(site_.name), key_->text());
    if (site_.asks == TableSite::Asks::field) out += "." + written_name(site_.field);
  }

 private:
  [[nodiscard]] bool is_test() const {
    return site_.asks == TableSite::Asks::is_in || site_.asks == TableSite::Asks::is_not_in;
  }
  [[nodiscard]] TableReader reader(const Scope& scope) const { return {site_, scope.rows, scope.context}; }
  [[nodiscard]] data::ColumnPtr keys(const Scope& scope) const {
    return as_node(key_).run(scope).materialize(scope.size());
  }

  TableSite site_;
  ExpressionPtr key_;
};

}  // namespace

ExpressionPtr table_lookup(TableSite site, ExpressionPtr key) {
  return std::make_shared<TableLookup>(std::move(site), std::move(key));
}

}  // namespace varpulis::expr
