#include "server/backups/restore_plan.h"

#include "cluster/backup/route_cut.h"
#include "server/cluster/cluster.h"
#include "server/cluster/group_layout.h"

namespace varpulis::server {
namespace {

class RestorePlanner {
 public:
  RestorePlanner(const transfer::ArchiveContents& contents, const RestoreRequest& request, const BackupParts& parts)
      : contents_(contents), request_(request), directory_(parts.moves.directory), cluster_(parts.cluster) {
    plan.ids = {.own_there = contents.head.own_tenant, .own_here = parts.moves.own_tenant};
    plan.has_whole_tenants = request.pipeline.empty();
    plan.replaces_files = request.replaces && plan.has_whole_tenants;
  }

  [[nodiscard]] Result<void> choose() {
    if (!request_.tenant.empty()) {
      std::vector<tenancy::Tenant> tenants;
      for (const tenancy::Account& account : contents_.accounts) {
        if (account.tenant) tenants.push_back(*account.tenant);
      }
      Result<tenancy::Tenant> chosen = choose_tenant(tenants, request_.tenant);
      if (!chosen) {
        Error error = std::move(chosen).error().during("searching the backup");
        if (error.code() != ErrorCode::not_found) return error;
        return Error(error.code(),
                     fmt::format("{}. Hint: list its contents with `varpulis restore --dry-run`", error.message()));
      }
      tenant_ = chosen->id;
    }
    std::set<std::string> with_programs;
    for (const transfer::ArchiveContents::Program& each : contents_.programs) {
      const tenancy::Program& record = each.record;
      if (tenancy::is_task(record.id)) {
        if (plan.programs.contains(std::string(tenancy::pipeline_of(record.id)))) add_program(each);
        continue;
      }
      const bool is_named =
          request_.pipeline.empty() || request_.pipeline == record.id || request_.pipeline == record.name;
      if (!is_named || !is_chosen(record.tenant)) continue;
      with_programs.insert(record.tenant);
      with_programs.emplace(tenancy::family_of(record.tenant));
      add_program(each);
    }
    if (!request_.pipeline.empty() && with_programs.empty())
      return Error(
          ErrorCode::not_found,
          fmt::format("the backup contains no pipeline {}. Hint: list its contents with `varpulis restore --dry-run`",
                      request_.pipeline));
    for (const tenancy::Account& account : contents_.accounts) {
      const std::string id = account.tenant ? account.tenant->id : std::string();
      if (is_chosen(id) && (request_.pipeline.empty() || with_programs.contains(id)))
        VARPULIS_CHECK(add_account(id, account));
    }
    plan_routes();
    add_files();
    add_cluster_records("model", contents_.cluster.models);
    if (request_.pipeline.empty()) {
      add_cluster_records("connector", contents_.cluster.connectors);
      add_cluster_records("group", contents_.cluster.groups);
    } else {
      for (const tenancy::Group& group : contents_.cluster.groups) note_omitted_routes(group);
    }
    return check_conflicts();
  }

  RestorePlan plan;
  std::uint64_t bytes = 0;  // that it writes

 private:
  [[nodiscard]] bool is_chosen(std::string_view tenant) const {
    return tenant_.empty() || tenant == tenant_ || tenancy::family_of(tenant) == tenant_;
  }

  [[nodiscard]] Result<void> add_account(const std::string& id, const tenancy::Account& account) {
    const std::string family(tenancy::family_of(id));
    if (family != id && !plan.file_tenants.contains(family) && !directory_.tenant(plan.ids.here(family))) {
      return Error(ErrorCode::not_found, fmt::format("sub-tenant {} belongs to tenant {}, which does not exist on this "
                                                     "server. Hint: restore the parent tenant",
                                                     id, family));
    }
    plan.accounts.push_back(plan.ids.here(account));
    plan.file_tenants.insert(id);
    std::ranges::move(clashes_of(plan.accounts.back(), directory_), std::back_inserter(plan.notes));
    return {};
  }

  void plan_routes() {
    const cluster::RestoredRoutes restored = cluster::restored_routes(
        contents_, [this](const auto& each) { return plan.programs.contains(each.record.id); });
    for (const std::string& id : restored.continued)
      plan.programs.at(id).purpose = hosting::StateImport::Purpose::restore_with_receivers;
    plan.notes.insert(plan.notes.end(), restored.notes.begin(), restored.notes.end());
  }

  /// Routes are stored in the group, which the restore of a single pipeline omits.
  void note_omitted_routes(const tenancy::Group& group) {
    bool exists = false;
    directory_.read([&](const tenancy::Contents& now) { exists = now.groups.find(group.id) != nullptr; });
    if (exists) return;
    const GroupLayout layout = GroupLayout::stored(group.layout);
    for (const GroupLayout::Member& each : layout.members) {
      const auto is_end = [&each](const GroupLayout::Route& route) {
        return !route.transport.empty() && (route.from == each.name || route.to == each.name);
      };
      if (plan.programs.contains(each.program) && std::ranges::any_of(layout.routes, is_end))
        plan.notes.push_back(fmt::format(
            "the routes of {} are omitted: this server does not have the group {}. Hint: restore the whole tenant",
            each.name, group.name));
    }
  }

  void add_files() {
    for (const transfer::ArchiveContents::File& file : contents_.files) {
      if (!plan.file_tenants.contains(file.tenant)) continue;
      if (cluster_ == nullptr || file.tenant.empty()) bytes += file.bytes;
      else if (file.model.empty())
        plan.notes.push_back(
            fmt::format("the file {} is omitted: a restore does not copy files to workers", file.path));
    }
  }

  template <typename Record>
  void add_cluster_records(std::string_view kind, const std::vector<Record>& records) {
    constexpr bool is_model = std::same_as<Record, tenancy::Model>;
    for (const Record& stored : records) {
      if (!plan.file_tenants.contains(stored.tenant)) continue;
      Record record = stored;
      record.tenant = plan.ids.here(record.tenant);
      if constexpr (!std::same_as<Record, tenancy::Group>) record.id = tenancy::named_id(record.tenant, record.name);
      bool exists = false;
      directory_.read([&](const tenancy::Contents& now) {
        exists = tenancy::Contents::table_of<Record>(now).find(record.id) != nullptr;
      });
      if (cluster_ == nullptr && !std::same_as<Record, tenancy::Group>) {
        plan.notes.push_back(fmt::format("the {0} {1} is omitted{2}: only a cluster has {0}s", kind, record.name,
                                         is_model ? ", except for its file" : ""));
      } else if (!plan.replaces_files && exists) {
        plan.notes.push_back(fmt::format("the {} {} already exists, and is unchanged", kind, record.name));
      } else {
        if (is_model && contents_.models.contains(stored.id)) plan.models[record.id] = contents_.models.at(stored.id);
        plan.cluster_records.emplace_back(tenancy::Put<Record>{.record = std::move(record)});
      }
    }
  }

  void add_program(const transfer::ArchiveContents::Program& stored) {
    tenancy::Program record = stored.record;
    record.tenant = plan.ids.here(record.tenant);
    const bool is_copy = tenancy::is_copy(record.id);
    if (is_copy) {
      const std::string original(GlobalPrograms::original_of(record.id));
      if (!directory_.program(original) && (!tenant_.empty() || !request_.pipeline.empty()))
        return plan.notes.push_back(record.name + " is omitted: this server does not have that global pipeline");
      record.id = GlobalPrograms::copy_id(original, record.tenant);
    }
    for (const MoveParts::MovePtr& move : directory_.moves({})) {
      if (move->program.id != record.id || !(move->has_left() || move->has_state())) continue;
      return plan.notes.push_back(
          fmt::format("{} is omitted to avoid running it twice: the pipeline {}; see `varpulis moves`", record.name,
                      move->is_arrival() ? "is being moved to this server" : "has moved to " + move->target));
    }
    std::vector<Programs::ProgramPtr> replaced = directory_.programs_named(record.tenant, record.name);
    std::erase_if(replaced,
                  [&](const auto& each) { return is_copy || tenancy::is_copy(each->id) || is_in_backup(*each); });
    if (Programs::ProgramPtr same = directory_.program(record.id)) replaced.push_back(std::move(same));
    if (tenancy::is_task(record.id)) replaced.clear();  // removed with its pipeline
    if (std::string omission = contents_.omission_of(stored); !omission.empty()) {
      plan.notes.push_back(std::move(omission));
      if (stored.bytes == 0 && !replaced.empty())
        return plan.notes.push_back(record.name + " is unchanged, because replacing it would erase its state");
    }
    // A copy that began by itself on this server is no one's work.
    if (!replaced.empty() && !is_copy) conflicts_.push_back(record.name);
    bytes += 2 * stored.bytes;  // its checkpoint may be written a second time
    const tenancy::Placement* const placement = contents_.placement_of(stored);
    plan.programs[stored.record.id] = {.record = std::move(record),
                                       .versions = stored.versions,
                                       .replaced = std::move(replaced),
                                       .has_state = stored.bytes > 0,
                                       .affinity = placement == nullptr ? "" : placement->affinity};
  }

  [[nodiscard]] bool is_in_backup(const tenancy::Program& program) const {
    return std::ranges::any_of(contents_.programs, [&](const auto& each) { return each.record.id == program.id; });
  }

  [[nodiscard]] Result<void> check_conflicts() {
    constexpr std::size_t named_max = 10;
    if (conflicts_.empty() || request_.replaces) return {};
    const std::size_t count = conflicts_.size();
    if (count > named_max) {
      conflicts_.resize(named_max);
      conflicts_.push_back(fmt::format("and {} more", count - named_max));
    }
    return Error(ErrorCode::already_exists, fmt::format("this server already has {}. Hint: use --replace to overwrite "
                                                        "{} from the backup, losing the state {} accumulated since, or "
                                                        "narrow the restore with --tenant and --pipeline",
                                                        fmt::join(conflicts_, ", "), count == 1 ? "it" : "them",
                                                        count == 1 ? "it has" : "they have"));
  }

  const transfer::ArchiveContents& contents_;
  const RestoreRequest& request_;
  const tenancy::Directory& directory_;
  const Cluster* const cluster_;
  std::string tenant_;  // its id in the backup
  std::vector<std::string> conflicts_;
};

}  // namespace

Result<RestorePlan> RestorePlan::of(const transfer::ArchiveContents& contents, const RestoreRequest& request,
                                    const BackupParts& parts) {
  RestorePlanner planner(contents, request, parts);
  VARPULIS_CHECK(planner.choose());
  for (const auto& [id, program] : planner.plan.programs) {
    if (program.record.partitioning.is_independent && !tenancy::is_task(id))
      VARPULIS_CHECK(check_upgraded_for(parts.cluster, program.record.partitioning));
    VARPULIS_CHECK(check_upgraded_for_source(parts.cluster, program.record.source));
    for (const tenancy::Version& version : program.versions)
      VARPULIS_CHECK(check_upgraded_for_source(parts.cluster, version.source));
  }
  if (const auto disk = parts.moves.worker.own_numbers().disk; disk && disk->free_bytes < planner.bytes) {
    return Error(ErrorCode::unavailable, fmt::format("the restore may need {} MB of disk space, but the server has {} "
                                                     "MB free. Hint: free up space, or narrow the restore "
                                                     "with --tenant or --pipeline",
                                                     planner.bytes >> 20U, disk->free_bytes >> 20U));
  }
  return std::move(planner.plan);
}

}  // namespace varpulis::server
