#include "server/global_programs.h"

#include <set>

#include "data/fingerprint.h"
#include "server/awaited.h"

namespace varpulis::server {
namespace {

constexpr std::size_t id_characters = 36, tenant_digits = 16;

}  // namespace

std::string GlobalPrograms::copy_id(std::string_view original, std::string_view tenant) {
  return fmt::format("{}{}-{}", tenancy::copy_mark, original, data::fingerprint(tenant).substr(0, tenant_digits));
}

std::shared_ptr<const void> GlobalPrograms::hold() {
  const MutexLock lock(mutex_);
  ++holds_;
  return {this, [this](const void* /*programs*/) {
            const MutexLock ended(mutex_);
            --holds_;
          }};
}

std::string_view GlobalPrograms::original_of(std::string_view copy) { return copy.substr(tenancy::copy_mark.size(), id_characters); }

GlobalPrograms::ProgramPtr GlobalPrograms::find(std::string_view id) const {
  ProgramPtr program = directory_.program(id);
  return program && program->tenant == tenancy::administration ? program : nullptr;
}

Result<GlobalPrograms::ProgramPtr> GlobalPrograms::add(const std::string& name, const std::string& source) {
  if (!directory_.tenant(tenancy::administration)) {
    tenancy::Made made = tenancy::make_tenant(std::string(tenancy::administration), {}, {}, clock_.date(), chance_);
    auto& command = std::get<tenancy::AddTenant>(made.command);
    command.tenant.id = command.key.tenant = tenancy::administration;
    // So that its key opens nothing, and nothing runs there.
    command.tenant.state = tenancy::Tenant::State::suspended;
    VARPULIS_CHECK(directory_.apply_and_wait(command));
  }
  const tenancy::Made made = tenancy::make_program({.tenant = std::string(tenancy::administration), .name = name, .source = source}, clock_.date(), chance_);
  {
    const MutexLock lock(mutex_);
    VARPULIS_CHECK(try_for_tenants(made.id, name, source));
    VARPULIS_CHECK(directory_.apply_and_wait(made.command));
  }
  spread();
  return directory_.program(made.id);
}

Result<GlobalPrograms::ProgramPtr> GlobalPrograms::change(const std::string& id, std::optional<std::string> name, std::optional<std::string> source) {
  {
    const MutexLock lock(mutex_);
    if (const ProgramPtr before = find(id); before && source) VARPULIS_CHECK(try_for_tenants(id, name.value_or(before->name), *source));
    VARPULIS_CHECK(directory_.apply_and_wait(tenancy::ChangeProgram{
        .id = id, .changed_at = clock_.date(), .name = std::move(name), .source = std::move(source)}));
  }
  spread();
  return directory_.program(id);
}

StateChanges GlobalPrograms::preview(const std::string& id, const std::string& source) const {
  StateChanges worst;
  std::string uncertainty;
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    const ProgramPtr copy = directory_.program(copy_id(id, tenant->id));
    if (!copy || !tenant->is_open(clock_.date())) continue;
    if (const std::optional<hosting::Status> status = worker_.status(copy->id); !status || !status->is_active())
      uncertainty = fmt::format("the copy of tenant {} is not running, and may restart with empty state", tenant->id);
    std::optional<StateChanges> changes = awaited<Programs::Deployed>([&](Programs::Answer done) {
                                            programs_.preview(copy, source, std::move(done));
                                          }).changes;
    if (!changes) continue;
    if (uncertainty.empty()) uncertainty = changes->uncertainty;
    if (worst.streams.empty() || changes->lost.size() > worst.lost.size()) worst = std::move(*changes);
  }
  worst.uncertainty = std::move(uncertainty);
  return worst;
}

/// Until one of them runs it: only a real start shows whether it can, and a port that one copy listens on is in use for all others. If the original
/// is not stored after that, spread() takes the copy back.
Result<void> GlobalPrograms::try_for_tenants(const std::string& original, const std::string& name, const std::string& source) {
  has_copies_ = true;
  std::optional<Error> first;
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    if (!tenant->is_open(clock_.date())) continue;
    const std::string id = copy_id(original, tenant->id);
    const ProgramPtr copy = directory_.program(id);
    const Programs::Deployed done = copy ? programs_.reload_copy(*copy, source, Programs::Copying::trial)
                                         : programs_.deploy_copy({.id = id, .tenant = tenant->id, .name = name, .source = source}, Programs::Copying::trial);
    if (done.program) return {};
    if (!first)
      first = done.error ? *done.error
                         : Error(ErrorCode::invalid_data, done.mistakes
                                                              ? done.mistakes->message
                                                              : "a tenant's copy of the global "
                                                                "pipeline was removed during the request. Hint: retry");
  }
  return first ? Result<void>(*first) : programs_.check_connectors(std::string(tenancy::administration), name, source);
}

std::string GlobalPrograms::trouble_of(const tenancy::Program& original) const {
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    if (!tenant->is_open(clock_.date())) continue;
    const std::string id = copy_id(original.id, tenant->id);
    const ProgramPtr copy = directory_.program(id);
    std::string cause = copy ? Programs::failure_of(*copy, worker_.status(id)).message : std::string();
    const MutexLock lock(given_up_mutex_);
    const auto given_up = given_up_.find({id, original.changed_at});
    if (given_up != given_up_.end() && (!copy || copy->source != original.source)) cause = given_up->second;
    if (!cause.empty()) return fmt::format("not running for tenant {}: {}", tenant->id, cause);
  }
  return {};
}

Result<void> GlobalPrograms::remove(const std::string& id) {
  VARPULIS_CHECK(directory_.apply_and_wait(tenancy::RemoveProgram{.id = id}));
  spread();
  return {};
}

void GlobalPrograms::spread() {
  const MutexLock lock(mutex_);
  const std::vector<ProgramPtr> originals = all();
  if (holds_ > 0 || (originals.empty() && !has_copies_)) return;
  std::set<std::string> wanted;
  const std::int64_t now = clock_.date();
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : directory_.tenants()) {
    for (const ProgramPtr& original : originals) {
      std::string id = copy_id(original->id, tenant->id);
      if (tenant->is_open(now)) bring_up_to_date(*original, tenant->id, id);
      wanted.insert(std::move(id));
    }
  }
  for (const ProgramPtr& program : directory_.programs({})) {
    if (!tenancy::is_copy(program->id) || wanted.contains(program->id)) continue;
    if (const Result<void> removed = programs_.remove(program); !removed) programs_.tell(removed.error().message());
  }
  has_copies_ = !originals.empty();
}

void GlobalPrograms::give_to(const std::string& tenant) {
  const std::shared_ptr<const tenancy::Tenant> record = directory_.tenant(tenant);
  if (all().empty() || !record || !record->is_open(clock_.date())) return;
  const MutexLock lock(mutex_);
  if (holds_ > 0) return;
  for (const ProgramPtr& original : all()) bring_up_to_date(*original, tenant, copy_id(original->id, tenant));
}

void GlobalPrograms::bring_up_to_date(const tenancy::Program& original, const std::string& tenant, const std::string& id) {
  {
    const MutexLock lock(given_up_mutex_);
    if (given_up_.contains({id, original.changed_at})) return;
  }
  const ProgramPtr copy = directory_.program(id);
  if (copy && copy->source == original.source && copy->name == original.name) return;
  const auto give_up = [&](const std::string& cause) {
    const MutexLock lock(given_up_mutex_);
    given_up_.emplace(std::pair(id, original.changed_at), cause);
    programs_.tell(fmt::format("global pipeline {} is not running for tenant {}: {}", original.name, tenant, cause));
  };
  if (copy && copy->source == original.source) {
    const Result<void> renamed =
        directory_.apply_and_wait(tenancy::ChangeProgram{.id = id, .changed_at = clock_.date(), .name = original.name});
    if (!renamed) give_up(renamed.error().message());
    return;
  }
  const std::optional<hosting::Status> status = copy ? worker_.status(id) : std::nullopt;
  const bool can_take_over = status && status->is_active();
  if (copy && !can_take_over) {
    if (const Result<void> removed = programs_.remove(copy); !removed) return give_up(removed.error().message());
    programs_.note(*copy, "was not running, so the new version has reset the state of all its streams",
                   telemetry::LogLevel::warn);
  }
  const Programs::Deployed done = can_take_over ? programs_.reload_copy(*copy, original.source, Programs::Copying::for_good)
                                                : programs_.deploy_copy({.id = id, .tenant = tenant, .name = original.name, .source = original.source}, Programs::Copying::for_good);
  if (done.mistakes) give_up(done.mistakes->message);
  else if (done.error) give_up(done.error->message());
}

}  // namespace varpulis::server
