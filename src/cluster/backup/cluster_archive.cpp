#include "cluster/backup/cluster_archive.h"

#include "cluster/backup/route_cut.h"

namespace varpulis::cluster {

Result<journal::ObjectStore::Source> archive_of(const ClusterCopy& copy, const std::string& release,
                                                const StateReader& read,
                                                transfer::ArchiveSource::OpenAlerts open_alerts,
                                                const StateExtender& extend) {
  VARPULIS_TRY(const tenancy::Contents records, contents_in(copy));
  transfer::ArchiveSource source{.head = {.release = release, .created_at = copy.taken_at}, .cluster = copy.cluster};
  for (const auto& tenant : records.tenants.all()) {
    if (tenant->name == tenancy::own_tenant_name) source.head.own_tenant = tenant->id;
  }
  source.open_pipeline =
      [read, extend, placements = records.placements](transfer::ArchiveSource::Pipeline& pipeline) -> Result<bool> {
    const auto placement = placements.find(tenancy::placement_id(pipeline.record->id, pipeline.record->number));
    if (!placement || !placement->is_replicated) return true;
    VARPULIS_TRY(std::deque<hosting::Piece> pieces, read(*placement));
    const auto all = std::make_shared<std::deque<hosting::Piece>>(std::move(pieces));
    if (extend) pipeline.catch_up = [extend, placement, all] { return extend(*placement, *all); };
    pipeline.state = [all, at = std::size_t{0}]() mutable {
      return at < all->size() ? std::optional(std::move((*all)[at++])) : std::nullopt;
    };
    return true;
  };
  source.routed_pipelines = &routed_pipelines;
  source.read_model = [&copy](const tenancy::Model& model) -> Result<std::string> {
    if (const auto found = copy.models.find(model.id); found != copy.models.end()) return found->second;
    return Error(ErrorCode::invalid_data,
                 fmt::format("the file of model {} is missing. Hint: upload the model again, then repeat the backup",
                             model.name));
  };
  source.open_files = [](const std::string& /*tenant*/) { return std::string(); };
  source.open_alerts = std::move(open_alerts);
  const auto writer = std::make_shared<transfer::ArchiveWriter>(std::move(source), records, copy.tenant);
  return journal::ObjectStore::Source([writer] { return writer->next([] { return true; }); });
}

ClusterCopy copy_of(const transfer::ArchiveContents& archive) {
  const transfer::ClusterRecords& records = archive.cluster;
  std::vector<tenancy::Change> changes{tenancy::NextProgram{records.next_program}};
  const auto add = [&changes]<typename Record>(const Record& record) {
    changes.emplace_back(std::make_shared<const Record>(record));
  };
  const auto add_all = [&add](const auto&... lists) { (std::ranges::for_each(lists, add), ...); };
  add_all(records.machines, records.groups, records.connectors, records.models);
  for (const tenancy::Account& account : archive.accounts) {
    if (account.tenant) add(*account.tenant);
    add_all(account.keys, account.users);
    changes.insert(changes.end(), account.usage.begin(), account.usage.end());
  }
  std::uint64_t turn = 0;
  for (const transfer::ArchiveContents::Program& program : archive.programs) {
    const tenancy::Program& record = program.record;
    add(record);
    add_all(program.versions);
    const tenancy::Placement* const saved = archive.placement_of(program);
    if (saved == nullptr && program.bytes == 0) continue;
    tenancy::Placement placement{.id = {},
                                 .created_at = record.created_at,
                                 .program = record.id,
                                 .owner = record.tenant,
                                 .turn = turn++,
                                 .is_replicated = true};
    if (saved != nullptr) placement = *saved;
    placement.id = tenancy::placement_id(record.id, record.number);
    add(placement);
  }
  // Only the archive of all tenants has the account without one.
  const bool is_partial = !archive.accounts.empty() && std::ranges::all_of(archive.accounts, [](const auto& each) {
    return each.tenant.has_value();
  });
  return {.cluster = records.id.empty() ? std::string(server_origin) + archive.head.own_tenant : records.id,
          .taken_at = archive.head.created_at,
          .tenant = is_partial ? archive.accounts.front().tenant->id : "",
          .rows = rows_of(changes),
          .models = archive.models};
}

}  // namespace varpulis::cluster
