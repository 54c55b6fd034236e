#include "ops/tables/table_output.h"

#include "catalog/carried_key.h"

namespace varpulis::ops {

void TableOutput::add(std::uint32_t id, ResultCause cause, std::uint64_t root, catalog::OperatorContext& context) {
  // Otherwise each input row has at most one result, which stays in its list.
  if (plan_.use.has_aggregates || plan_.use.file) cause.list = context.next_list++;
  rows_.add(table_, id, table_.current(id));
  keys_.add(cause, table_.current(id).time, root);
}

void TableOutput::add_current(std::uint32_t id, const ResultCause& cause, std::optional<std::uint64_t> root,
                              catalog::OperatorContext& context) {
  if (context.is_read) add(id, cause, root ? *root : roots_.next(), context);
}

void TableOutput::add_removed(std::uint32_t id, const ResultCause& cause, std::int64_t time, bool is_replaced,
                              catalog::OperatorContext& context) {
  if (!plan_.use.has_aggregates || !table_.current(id).exists()) return;
  removed_.timestamp(keys_.size(), {time});
  replaced_.boolean(keys_.size(), is_replaced);
  add(id, cause, data::Keys::made_root, context);
}

void TableOutput::emit(const catalog::OperatorContext& context, catalog::Emitter& out) {
  const std::size_t count = keys_.size();
  if (count == 0) return;
  data::Rows rows{.batch = rows_.finish(),
                  .keys = keys_.finish(context.epoch),
                  .selection = data::Selection::all(count),
                  .type = plan_.name,
                  .types = nullptr};
  if (removed_.rows() > 0) {
    rows.batch = catalog::with_hidden_column(*rows.batch, catalog::removed_column, removed_.finish(count));
    rows.batch = catalog::with_hidden_column(*rows.batch, catalog::replaced_column, replaced_.finish(count));
  }
  out.emit(std::move(rows));
}

}  // namespace varpulis::ops
