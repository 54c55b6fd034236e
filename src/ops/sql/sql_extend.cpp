// `SELECT *, e AS x` over events of unknown fields: adds or replaces fields. Stateless.
#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "ops/lookups/added_fields.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/projection.h"

namespace varpulis::ops {
namespace {

class SqlExtend final : public catalog::Operator {
 public:
  explicit SqlExtend(std::shared_ptr<const Projection> fields) : fields_(std::move(fields)) {}
  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    const data::Rows dense = data::compact(rows);
    const data::BatchPtr added = fields_->apply(dense, context);
    out.emit(with_events(dense, with_fields(*dense.batch, added->schema->names(), added->columns)));
  }

 private:
  std::shared_ptr<const Projection> fields_;
};

class SqlExtendSpec final : public catalog::OperatorSpec, public catalog::UsesHistory, public catalog::UsesKeys {
 public:
  explicit SqlExtendSpec(const std::vector<OutputField>& fields)
      : fields_(std::make_shared<Projection>("SELECT", fields)) {
    for (const OutputField& field : fields) names_.push_back(field.name);
  }
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<SqlExtend>(fields_);
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("select(*, {})", fields_->describe()); }
  void collect_fields(catalog::FieldUse& use) const override { fields_->collect_fields(use); }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return names_; }
  [[nodiscard]] catalog::FieldUse fields_read(catalog::FieldUse use) const override {
    for (const std::string& name : names_) use.fields.erase(name);
    collect_fields(use);
    return use;
  }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override {
    return std::ranges::count(names_, field) > 0 ? fields_->carried(field) : OperatorSpec::carried(field);
  }
  [[nodiscard]] catalog::KeyUse key_use() const override { return {.fields = fields_->definitions()}; }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return fields_->history_use(); }

 private:
  std::shared_ptr<const Projection> fields_;
  std::vector<std::string> names_;
};

catalog::OperatorSpecPtr bind_sql_extend(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  return std::make_shared<SqlExtendSpec>(output_fields(call.arguments, call.name, diagnostics));
}

}  // namespace

catalog::OperatorDescriptor sql_extend_operator() {
  return {.name = "sql.extend", .traits = {.open_arguments = true}, .bind = &bind_sql_extend};
}

}  // namespace varpulis::ops
