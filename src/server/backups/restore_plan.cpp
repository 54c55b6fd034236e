#include "server/backups/restore_plan.h"

#include "cluster/releases.h"
#include "server/record_bytes.h"
#include "server/release.h"

namespace varpulis::server {
namespace {

Error newer_backup(std::string_view what) {
  return {ErrorCode::invalid_data,
          fmt::format("the backup is of a newer release ({}): update this server first", what)};
}

/// It stays in the folder that it is written to.
bool is_plain_path(std::string_view path) {
  const std::string closed = fmt::format("/{}/", path);
  return !path.empty() && path.find('\0') == std::string_view::npos &&
         std::ranges::none_of(std::array{"//", "/../", "/./"},
                              [&closed](const char* part) { return closed.find(part) != std::string::npos; });
}

class RestorePlanner {
 public:
  RestorePlanner(const BackupContents& contents, const RestoreRequest& request, const BackupParts& parts)
      : contents_(contents), request_(request), directory_(parts.moves.directory) {
    plan.ids = {.own_there = contents.head.own_tenant, .own_here = parts.moves.own_tenant};
    plan.replaces_files = request.replaces && request.pipeline.empty();
  }

  [[nodiscard]] Result<void> choose() {
    if (!request_.tenant.empty()) {
      std::vector<tenancy::Tenant> tenants;
      for (const tenancy::Account& account : contents_.accounts) {
        if (account.tenant) tenants.push_back(*account.tenant);
      }
      Result<tenancy::Tenant> chosen = choose_tenant(tenants, request_.tenant);
      if (!chosen) return std::move(chosen).error().during("looking through the backup");
      tenant_ = chosen->id;
    }
    std::set<std::string> with_programs;
    for (const BackupContents::Program& each : contents_.programs) {
      const tenancy::Program& record = each.record;
      const bool is_named =
          request_.pipeline.empty() || request_.pipeline == record.id || request_.pipeline == record.name;
      if (!is_named || !is_chosen(record.tenant)) continue;
      with_programs.insert(record.tenant);
      with_programs.emplace(tenancy::family_of(record.tenant));
      add_program(each);
    }
    if (!request_.pipeline.empty() && with_programs.empty())
      return Error(ErrorCode::not_found, fmt::format("the backup has no pipeline {}", request_.pipeline));
    for (const tenancy::Account& account : contents_.accounts) {
      const std::string id = account.tenant ? account.tenant->id : std::string();
      if (is_chosen(id) && (request_.pipeline.empty() || with_programs.contains(id)))
        VARPULIS_CHECK(add_account(id, account));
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
      return Error(ErrorCode::not_found,
                   fmt::format("{} belongs to the tenant {}, which this server lacks: restore that one", id, family));
    }
    plan.accounts.push_back(plan.ids.here(account));
    plan.file_tenants.insert(id);
    if (const auto files = contents_.file_bytes.find(id); files != contents_.file_bytes.end()) bytes += files->second;
    std::ranges::move(clashes_of(plan.accounts.back(), directory_), std::back_inserter(plan.notes));
    return {};
  }

  void add_program(const BackupContents::Program& stored) {
    tenancy::Program record = stored.record;
    record.tenant = plan.ids.here(record.tenant);
    const bool is_copy = tenancy::is_copy(record.id);
    if (is_copy) {
      const std::string original(GlobalPrograms::original_of(record.id));
      if (!directory_.program(original) && (!tenant_.empty() || !request_.pipeline.empty()))
        return plan.notes.push_back(record.name + " is left out: the administration of this server does not have it");
      record.id = GlobalPrograms::copy_id(original, record.tenant);
    }
    for (const MoveParts::MovePtr& move : directory_.moves({})) {
      if (move->program.id != record.id || !(move->has_left() || move->has_state())) continue;
      return plan.notes.push_back(
          fmt::format("{} is left out, since it would run twice: it {}; see `varpulis moves`", record.name,
                      move->is_arrival() ? "is on its way here" : "has moved to " + move->target));
    }
    std::vector<Programs::ProgramPtr> replaced = directory_.programs_named(record.tenant, record.name);
    std::erase_if(replaced,
                  [&](const auto& each) { return is_copy || tenancy::is_copy(each->id) || is_in_backup(*each); });
    if (Programs::ProgramPtr same = directory_.program(record.id)) replaced.push_back(std::move(same));
    // A copy that began by itself on this server is no one's work.
    if (!replaced.empty() && !is_copy) conflicts_.push_back(record.name);
    bytes += 2 * stored.bytes;  // its checkpoint may be written a second time
    plan.programs[stored.record.id] = {
        .record = std::move(record), .versions = stored.versions, .replaced = std::move(replaced)};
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
    return Error(
        ErrorCode::already_exists,
        fmt::format("this server has {} already: --replace sets {} back to the backup, and what {} learnt "
                    "since is lost; --tenant and --pipeline choose less",
                    fmt::join(conflicts_, ", "), count == 1 ? "it" : "them", count == 1 ? "it has" : "they have"));
  }

  const BackupContents& contents_;
  const RestoreRequest& request_;
  const tenancy::Directory& directory_;
  std::string tenant_;  // its id in the backup
  std::vector<std::string> conflicts_;
};

}  // namespace

Result<void> BackupContents::add(const journal::Frame& frame, const ArchiveHead& read_head, std::string_view release) {
  const Error unknown(ErrorCode::invalid_data, "the backup has a part that this release cannot read");
  std::string path;
  switch (static_cast<ArchiveKind>(frame.kind)) {
    case ArchiveKind::head:
      head = read_head;
      if (cluster::is_later_release(head.release, release))
        return newer_backup(fmt::format("{}; this is {}", head.release, release));
      return {};
    case ArchiveKind::account: return read_records(frame.bytes, accounts.emplace_back()) ? Result<void>() : unknown;
    case ArchiveKind::program: {
      Program& program = programs.emplace_back();
      return read_records(frame.bytes, program.record, program.versions) ? Result<void>() : unknown;
    }
    case ArchiveKind::file:
      return read_records(frame.bytes, file_tenant_, path) && !file_tenant_.empty() && is_plain_path(path)
                 ? Result<void>()
                 : unknown;
    case ArchiveKind::audit_file:
      file_tenant_.clear();
      return read_records(frame.bytes, path) && is_plain_path(path) ? Result<void>() : unknown;
    case ArchiveKind::file_bytes: file_bytes[file_tenant_] += frame.bytes.size(); return {};
    case ArchiveKind::end: return {};
  }
  if (programs.empty() || frame.kind == 0 || frame.kind > static_cast<std::uint8_t>(hosting::PieceKind::end))
    return unknown;
  programs.back().bytes += frame.bytes.size();
  return {};
}

Result<RestorePlan> RestorePlan::of(const BackupContents& contents, const RestoreRequest& request,
                                    const BackupParts& parts) {
  RestorePlanner planner(contents, request, parts);
  VARPULIS_CHECK(planner.choose());
  if (const auto disk = parts.moves.worker.own_numbers().disk; disk && disk->free_bytes < planner.bytes) {
    return Error(ErrorCode::unavailable,
                 fmt::format("the restore may need {} MB on the disk of the server, which has {}", planner.bytes >> 20U,
                             disk->free_bytes >> 20U));
  }
  return std::move(planner.plan);
}

}  // namespace varpulis::server
