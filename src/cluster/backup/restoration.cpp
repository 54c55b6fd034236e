#include "cluster/backup/restoration.h"

#include <ranges>

#include "cluster/etcd/directory_rows.h"
#include "cluster/etcd/etcd_store.h"

namespace varpulis::cluster {
namespace {

using tenancy::Change;
using tenancy::Contents;
using tenancy::Placement;

/// More starts than a cluster has had behind its backup, of which only its workers and sinks know.
constexpr std::uint64_t unknown_starts_max = 1'000'000;

template <typename Record>
Change put(Record record) {
  return std::make_shared<const Record>(std::move(record));
}

class Restorer {
 public:
  Restorer(const Restoration& restoration, const Contents& backup, const Contents& now)
      : restoration_(restoration), backup_(backup), now_(now) {
    const auto tenant = backup.tenants.find(restoration.copy.tenant);
    if (!tenant || tenant->name != tenancy::own_tenant_name) return;
    for (const auto& each : now.tenants.all()) {
      if (each->name == tenancy::own_tenant_name) own_tenant_ = each->id;
    }
  }

  [[nodiscard]] Result<std::vector<Change>> changes() && {
    VARPULIS_CHECK(check());
    const std::vector<Change> present = changes_that_make(now_);
    // Backwards, so that a tenant goes behind its records.
    for (const Change& each : std::views::reverse(present)) {
      if (is_replaced(owner_of(each, now_))) std::visit([this](const auto& record) { remove(record); }, each);
    }
    for (const Change& each : changes_that_make(backup_))
      std::visit([this](const auto& record) { bring(record); }, each);
    return std::move(changes_);
  }

 private:
  [[nodiscard]] bool is_replaced(std::string_view owner) const {
    const std::string_view family = tenancy::family_of(owner);
    return restoration_.copy.tenant.empty() || family == restoration_.copy.tenant ||
           (!family.empty() && family == own_tenant_);
  }

  [[nodiscard]] Result<void> check() const {
    const auto is_ahead = [this](const auto& each) { return each->generation >= restoration_.generation; };
    if (now_.next_program > restoration_.first_number || backup_.next_program < restoration_.first_number ||
        std::ranges::any_of(now_.placements.all(), is_ahead))
      return Error(ErrorCode::unavailable,
                   "another restore ran at the same time as this one. Hint: retry when the other restore has finished");
    const auto taken = [](std::string_view what, const std::string& name) {
      return Error(
          ErrorCode::already_exists,
          fmt::format("{} {} now belongs to another tenant. Hint: remove it from that tenant, then restore again", what,
                      name));
    };
    for (const auto& each : backup_.users.all()) {
      const auto named = now_.user_ids.find(each->name);
      const auto user = now_.users.find(named == now_.user_ids.end() ? each->id : named->second);
      if (user && !is_replaced(user->tenant)) return taken("user", each->name);
    }
    for (const auto& each : backup_.keys.all()) {
      const auto key = now_.keys_by_hash.find(each->hash);
      if (key != now_.keys_by_hash.end() && !is_replaced(key->second->tenant)) return taken("key", each->name);
    }
    for (const auto& each : backup_.programs.all()) {
      const auto program = now_.programs.find(each->id);
      if (program && !is_replaced(program->tenant)) return taken("pipeline", each->id);
    }
    for (const auto& move : now_.moves.all()) {
      if (!move->has_left() || !backup_.programs.find(move->program.id)) continue;
      return Error(ErrorCode::already_exists,
                   fmt::format("{} has moved to {}, and would run twice. Hint: move it back, or remove the move with "
                               "`varpulis moves --remove PIPELINE`",
                               move->program.name, move->target));
    }
    return {};
  }

  // Machines stay; so do placements, until the coordinator has removed their states.
  template <typename Each>
  void remove(const Each& each) {
    if constexpr (std::same_as<Each, tenancy::Usage>) {
      if (!backup_.tenants.find(each.tenant))
        changes_.emplace_back(tenancy::ForgottenUsage{.tenant = each.tenant, .last_month = each.month});
    } else if constexpr (requires { each->source, each->program; }) {
      changes_.emplace_back(
          tenancy::ForgottenVersions{.program = each->program, .first = each->number, .last = each->number});
    } else if constexpr (requires { each->id; }) {
      using Record = std::remove_const_t<typename Each::element_type>;
      if constexpr (!std::same_as<Record, tenancy::Machine> && !std::same_as<Record, Placement>)
        changes_.emplace_back(tenancy::Removed<Record>{each->id});
    }
  }

  template <typename Each>
  void bring(const Each& each) {
    changes_.emplace_back(each);
  }
  void bring(const std::shared_ptr<const tenancy::Machine>& /*machine*/) {}
  void bring(const tenancy::Usage& usage) {
    if (usage.events > now_.events_of(usage.tenant, usage.month)) changes_.emplace_back(usage);
  }
  void bring(const std::shared_ptr<const tenancy::StoredKey>& key) {
    tenancy::StoredKey restored = *key;
    if (const auto present = now_.keys.find(key->id); present && present->revoked_at != 0)
      restored.revoked_at = present->revoked_at;
    changes_.push_back(put(std::move(restored)));
  }
  /// A state that is on a machine alone is in no backup: its program goes on with what that machine has.
  void bring(const std::shared_ptr<const Placement>& saved) {
    const std::shared_ptr<const Placement> present = now_.placements.find(saved->id);
    Placement placement = present ? *present : *saved;
    placement.generation = restoration_.generation;
    placement.target.clear();
    placement.target_number = 0;
    if (!present && !placement.machine.empty()) {
      const auto then = backup_.machines.find(placement.machine), machine = now_.machines.find(placement.machine);
      // Only a whole restore lets the workers of another cluster in.
      const bool may_come = !machine && restoration_.copy.tenant.empty();
      if (then && may_come) changes_.emplace_back(then);
      else if (!then || !machine || machine->disk != then->disk) placement.machine.clear();
    }
    changes_.push_back(put(std::move(placement)));
  }

  const Restoration& restoration_;
  const Contents &backup_, &now_;
  std::string own_tenant_;  // of `now`, where the backup is of the own tenant, whose id may be another one
  std::vector<Change> changes_;
};

/// A sink may also know of a cluster into which this backup was restored before, and which is lost, too: hence the date.
std::uint64_t generation_above(const Contents& backup, const Contents& now, std::int64_t date) {
  std::uint64_t highest = 0;
  for (const Contents* const contents : {&backup, &now}) {
    for (const auto& each : contents->placements.all()) highest = std::max(highest, each->generation);
  }
  return std::max(highest + unknown_starts_max,
                  static_cast<std::uint64_t>(std::max<std::int64_t>(date, 0) / ns_per_ms));
}

}  // namespace

Result<RestorePlan> plan_restore(ClusterCopy backup, const Contents& now, std::int64_t date, std::uint16_t chance) {
  VARPULIS_TRY(Contents contents, contents_in(backup));
  RestorePlan plan;
  Restoration& restoration = plan.restoration;
  restoration.generation = generation_above(contents, now, date);
  std::uint64_t number = restoration.first_number =
      std::max(contents.next_program, now.next_program) + unknown_starts_max + chance;
  const auto programs = contents.programs.all();
  if (number + programs.size() > std::numeric_limits<std::uint32_t>::max() - unknown_starts_max)
    return Error(ErrorCode::limit_exceeded,
                 "cannot restore: this cluster has used up its internal ids for pipelines; the backup is intact. Hint: "
                 "create a new cluster with `varpulis cluster init`, and import the backup there with `varpulis "
                 "restore`, which assigns new ids");
  std::vector<Change> placements;
  for (const auto& saved : programs) {
    const auto before = contents.placements.find(tenancy::placement_id(saved->id, saved->number));
    if (before && !before->is_replicated) {
      placements.emplace_back(before);
      continue;
    }
    tenancy::Program program = *saved;
    program.number = static_cast<std::uint32_t>(number++);
    contents.take(put(program));
    if (!before) continue;
    Placement placement = *before;
    placement.id = plan.states[before->id] = tenancy::placement_id(program.id, program.number);
    placement.machine.clear();
    placements.push_back(put(std::move(placement)));
  }
  contents.next_program = number;
  std::vector<Change> changes = changes_that_make(contents);
  std::erase_if(changes,
                [](const Change& each) { return std::holds_alternative<std::shared_ptr<const Placement>>(each); });
  changes.insert(changes.end(), placements.begin(), placements.end());
  restoration.copy = std::move(backup);
  restoration.copy.rows = rows_of(changes);
  return plan;
}

Result<std::vector<Change>> restoring_changes(const Restoration& restoration, const Contents& now) {
  VARPULIS_TRY(const Contents backup, contents_in(restoration.copy));
  return Restorer(restoration, backup, now).changes();
}

}  // namespace varpulis::cluster
