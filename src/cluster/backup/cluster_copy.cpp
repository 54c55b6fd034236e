#include "cluster/backup/cluster_copy.h"

#include "cluster/etcd/directory_rows.h"
#include "cluster/etcd/etcd_store.h"

namespace varpulis::cluster {
namespace {

Result<std::string> id_of_tenant(const tenancy::Contents& contents, std::string_view wanted) {
  std::vector<std::string> found;
  const bool is_id = contents.tenants.find(wanted) != nullptr;
  for (const auto& each : contents.tenants.all()) {
    if ((is_id ? each->id : each->name) == wanted) found.push_back(each->id);
  }
  if (found.empty())
    return Error(ErrorCode::not_found,
                 fmt::format("--tenant: tenant {} not found. Hint: pass the name or id of an existing tenant", wanted));
  if (found.size() > 1)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--tenant: several tenants are named {}. Hint: pass one of these ids: {}", wanted,
                             fmt::join(found, ", ")));
  if (const std::string_view family = tenancy::family_of(found.front()); family != found.front())
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("--tenant: {} is a sub-tenant and cannot be selected separately. Hint: pass its parent tenant, {}",
                    wanted, family));
  return found.front();
}

}  // namespace

std::map<std::string, std::string> rows_of(const std::vector<tenancy::Change>& changes) {
  std::map<std::string, std::string> rows;
  for (auto& [key, value] : RowWriter().rows_of(changes)) {
    if (value) rows.emplace(key, std::move(*value));
  }
  return rows;
}

Result<tenancy::Contents> contents_in(const ClusterCopy& copy) {
  if (copy.form > ClusterCopy().form)
    return Error(ErrorCode::version_mismatch,
                 "the backup was created by a newer release. Hint: upgrade Varpulis before restoring");
  RowWriter reader;
  std::vector<tenancy::Change> changes;
  for (const auto& [key, value] : copy.rows) {
    Result<tenancy::Change> change = reader.change_of({.key = key, .value = value});
    if (!change)
      return Error(ErrorCode::invalid_data, fmt::format("backup record {} is corrupt or was written by a newer "
                                                        "release. Hint: use another backup, or upgrade Varpulis",
                                                        key));
    changes.push_back(std::move(*change));
  }
  return contents_of(std::move(changes));
}

std::string_view owner_of(const tenancy::Change& change, const tenancy::Contents& contents) {
  return std::visit(
      [&contents]<typename Each>(const Each& each) -> std::string_view {
        if constexpr (std::same_as<Each, std::shared_ptr<const tenancy::Tenant>>) {
          return each->id;
        } else if constexpr (std::same_as<Each, std::shared_ptr<const tenancy::Version>>) {
          const auto program = contents.programs.find(each->program);
          return program ? std::string_view(program->tenant) : std::string_view();
        } else if constexpr (requires { each->owner; }) {
          return each->owner;
        } else if constexpr (requires { each->tenant; }) {
          return each->tenant;
        } else if constexpr (std::same_as<Each, tenancy::Usage>) {
          return each.tenant;
        } else {
          return {};
        }
      },
      change);
}

Result<ClusterCopy> part_of(const ClusterCopy& copy, std::string_view tenant) {
  VARPULIS_TRY(const tenancy::Contents contents, contents_in(copy));
  ClusterCopy part{.cluster = copy.cluster, .taken_at = copy.taken_at};
  VARPULIS_TRY(part.tenant, id_of_tenant(contents, tenant));
  std::vector<tenancy::Change> changes = changes_that_make(contents);
  std::erase_if(changes, [&](const tenancy::Change& each) {
    const bool is_of_cluster = std::holds_alternative<tenancy::NextProgram>(each) ||
                               std::holds_alternative<std::shared_ptr<const tenancy::Machine>>(each);
    return !is_of_cluster && tenancy::family_of(owner_of(each, contents)) != part.tenant;
  });
  part.rows = rows_of(changes);
  for (const auto& [id, bytes] : copy.models) {
    const auto model = contents.models.find(id);
    if (model && tenancy::family_of(model->tenant) == part.tenant) part.models.emplace(id, bytes);
  }
  return part;
}

}  // namespace varpulis::cluster
