#include "tenancy/contents.h"

#include "tenancy/tasks.h"

namespace varpulis::tenancy {
namespace {

struct Taker {
  Contents& to;

  void operator()(const std::shared_ptr<const Tenant>& tenant) {
    to.tenants.put(tenant);
    to.placed.stamp_machines_of(tenant->id);
  }
  void operator()(const std::shared_ptr<const StoredKey>& key) {
    to.keys.put(key);
    to.keys_by_hash[key->hash] = key;
  }
  void operator()(const std::shared_ptr<const Program>& program) {
    const auto before = to.programs.find(program->id);
    to.programs.put(program);
    if (before) forget_program(*before);
    index_anew(*program);
    if (is_task(program->id)) return;
    to.program_names.emplace(program->tenant, program->name, program->id);
    if (program->partitioning != Partitioning()) to.partitioned.insert(program->id);
    for (std::uint32_t i = 0; i < shuffle_task_count(*program); ++i) {
      const std::shared_ptr<const Program> task = task_record(*program, i, 0);
      to.shuffle_tasks.put(task);
      index_anew(*task);
    }
  }
  void operator()(const std::shared_ptr<const User>& user) {
    forget_name(user->id);
    to.users.put(user);
    to.user_ids[user->name] = user->id;
  }
  void operator()(const Removed<Tenant>& removed) {
    to.tenants.remove(removed.id);
    to.placed.stamp_machines_of(removed.id);
  }
  void operator()(const Removed<StoredKey>& removed) {
    if (const auto key = to.keys.find(removed.id)) to.keys_by_hash.erase(key->hash);
    to.keys.remove(removed.id);
  }
  void operator()(const Removed<Program>& removed) {
    const auto before = to.programs.find(removed.id);
    to.programs.remove(removed.id);
    if (before) forget_program(*before);
  }
  void operator()(const Removed<User>& removed) {
    forget_name(removed.id);
    to.users.remove(removed.id);
  }
  void operator()(const NextProgram& next) { to.next_program = next.number; }
  void operator()(const Usage& usage) { to.usage[usage.tenant][usage.month] = usage.events; }
  void operator()(const ForgottenUsage& forgotten) {
    const auto found = to.usage.find(forgotten.tenant);
    if (found == to.usage.end()) return;
    found->second.erase(found->second.begin(), found->second.upper_bound(forgotten.last_month));
    if (found->second.empty()) to.usage.erase(found);
  }
  void operator()(const std::shared_ptr<const Version>& version) {
    auto& versions = to.versions[version->program];
    versions.insert(std::ranges::upper_bound(versions, version->number, {}, &Version::number), version);
  }
  void operator()(const ForgottenVersions& forgotten) {
    const auto found = to.versions.find(forgotten.program);
    if (found == to.versions.end()) return;
    std::erase_if(found->second,
                  [&](const auto& each) { return each->number >= forgotten.first && each->number <= forgotten.last; });
    if (found->second.empty()) to.versions.erase(found);
  }
  void operator()(const std::shared_ptr<const Placement>& placement) {
    if (const auto before = to.placements.find(placement->id)) to.placed.remove(before);
    to.placements.put(placement);
    to.placed.add(placement, to.program_of(*placement) != nullptr);
  }
  void operator()(const Removed<Placement>& removed) {
    if (const auto before = to.placements.find(removed.id)) to.placed.remove(before);
    to.placements.remove(removed.id);
  }
  void operator()(const std::shared_ptr<const Move>& move) {
    to.moves.put(move);
    index_anew(move->program);
  }
  void operator()(const Removed<Move>& removed) {
    const auto move = to.moves.find(removed.id);
    to.moves.remove(removed.id);
    if (move) index_anew(move->program);
  }
  void operator()(const std::shared_ptr<const Model>& model) {
    to.models.put(model);
    to.placed.stamp_machines_of(model->tenant);
  }
  void operator()(const Removed<Model>& removed) {
    if (const auto model = to.models.find(removed.id)) to.placed.stamp_machines_of(model->tenant);
    to.models.remove(removed.id);
  }
  template <typename Record>
  void operator()(const std::shared_ptr<const Record>& record) {
    Contents::table_of<Record>(to).put(record);
  }
  template <typename Record>
  void operator()(const Removed<Record>& removed) {
    Contents::table_of<Record>(to).remove(removed.id);
  }

  void forget_program(const Program& program) {
    to.program_names.erase({program.tenant, program.name, program.id});
    index_anew(program);
    if (to.partitioned.erase(program.id) == 0) return;
    for (const auto& task : tasks_in(to.shuffle_tasks, program.id)) {
      to.shuffle_tasks.remove(task->id);
      index_anew(*task);
    }
  }
  void index_anew(const Program& program) {
    const auto placement = to.placements.find(placement_id(program.id, program.number));
    if (!placement) return;
    to.placed.remove(placement);
    to.placed.add(placement, to.program_of(*placement) != nullptr);
  }
  void forget_name(const std::string& id) {
    if (const auto user = to.users.find(id)) to.user_ids.erase(user->name);
  }
};

}  // namespace

Account Contents::account_of(std::string_view tenant) const {
  Account found;
  if (const auto record = tenants.find(tenant)) found.tenant = *record;
  for (const auto& each : keys.of(tenant)) found.keys.push_back(*each);
  for (const auto& each : users.of(tenant)) found.users.push_back(*each);
  if (const auto months = usage.find(tenant); months != usage.end()) {
    for (const auto& [month, events] : months->second)
      found.usage.push_back({.tenant = std::string(tenant), .month = month, .events = events});
  }
  return found;
}

std::uint64_t Contents::events_of(std::string_view tenant, std::int64_t month) const {
  const auto months = usage.find(tenant);
  if (months == usage.end()) return 0;
  const auto events = months->second.find(month);
  return events == months->second.end() ? 0 : events->second;
}

const std::vector<std::shared_ptr<const Version>>& Contents::versions_of(std::string_view program) const {
  static const std::vector<std::shared_ptr<const Version>> none;
  const auto found = versions.find(program);
  return found == versions.end() ? none : found->second;
}

std::shared_ptr<const Program> Contents::program_or_task(std::string_view id) const {
  std::shared_ptr<const Program> program = programs.find(id);
  return program ? program : shuffle_tasks.find(id);
}

std::shared_ptr<const Program> Contents::program_of(const Placement& placement) const {
  std::shared_ptr<const Program> program = program_or_task(placement.program);
  if (program && placement_id(program->id, program->number) == placement.id) return program;
  for (const std::shared_ptr<const Move>& move : moves.of(placement.owner)) {
    const Program& moved = move->program;
    if (moved.id == placement.program && move->has_state() && placement_id(moved.id, moved.number) == placement.id)
      return {move, &moved};
  }
  return nullptr;
}

std::shared_ptr<const Program> Contents::program_with_state(std::string_view id) const {
  if (std::shared_ptr<const Program> program = programs.find(id)) return program;
  for (const std::shared_ptr<const Move>& move : moves.beginning_with({})) {
    if (move->program.id == id && move->has_state()) return {move, &move->program};
  }
  return nullptr;
}

void Contents::take(const Change& change) { std::visit(Taker{*this}, change); }

}  // namespace varpulis::tenancy
