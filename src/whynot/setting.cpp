#include "whynot/setting.h"

#include <algorithm>

namespace varpulis::whynot {

engine::Compilation compile(const Case& of, const engine::Compilation* original, const std::vector<Edit>& edits) {
  engine::CompileOptions options{.purpose = sema::Purpose::simulate,
                                 .input_ends = of.input_ends,
                                 .outside = of.outside,
                                 .records_matches = true,
                                 .explains = true};
  options.read_file = of.read_file;
  return original == nullptr ? engine::compile(of.name, of.text, of.catalog, options)
                             : engine::compile_edited(of.name, of.text, of.catalog, options, *original, edits);
}

std::vector<Edit> selection_edits(const engine::Compilation& program, std::string_view stream) {
  std::vector<Edit> edits;
  for (const vpl::Statement& statement : program.program.statements) {
    const auto* declared = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (declared == nullptr || declared->name.text != stream) continue;
    for (const vpl::Link& link : declared->links) {
      const auto* call = std::get_if<vpl::Call>(&link);
      if (call != nullptr && call->name.text == "selection") edits.push_back({.at = call->at, .text = ""});
    }
  }
  return edits;
}

catalog::FieldUse::Names Setting::fields() const {
  catalog::FieldUse use;
  if (where_) where_->collect_fields(use);
  return std::move(use.fields);
}

data::Bitmap Setting::fitting(const data::Rows& rows, catalog::EvaluationContext& context) const {
  data::Bitmap fits(rows.size(), true);
  if (!where_) return fits;
  const data::ColumnPtr holds = where_->evaluate(rows, context);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const data::Value value = holds->value(i);
    fits.set(i, value.kind() == data::Kind::boolean && value.as_boolean());
  }
  return fits;
}

void Setting::add_derived(const data::Rows& rows, std::unordered_set<std::uint64_t>& roots) const {
  catalog::EvaluationContext evaluation;
  evaluation.globals = &globals_;
  std::optional<data::Bitmap> fits;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if ((rows.root(i) & data::Keys::made_root) == 0 || !in_window(rows.time(i))) continue;
    if (!fits) fits = fitting(rows, evaluation);
    if ((*fits)[i]) roots.insert(rows.root(i));
  }
}

void FittingEvents::add(const data::Epoch& epoch) {
  catalog::EvaluationContext evaluation;
  evaluation.epoch = &epoch;
  evaluation.stream = stream_;
  evaluation.globals = &setting_.globals();
  for (const data::Rows& rows : epoch.types) {
    if (rows.empty()) continue;
    setting_.fitting(rows, evaluation).for_each([&](std::size_t i) {
      if (setting_.in_window(rows.time(i))) roots_.insert(rows.root(i));
    });
  }
}

}  // namespace varpulis::whynot
