#pragma once
// Programs that the administration runs for all tenants: each tenant has a copy with a state of its own, which it can feed and watch, but not change.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "server/programs.h"

namespace varpulis::server {

/// Any thread.
class GlobalPrograms {
 public:
  /// All outlive it.
  GlobalPrograms(tenancy::Directory& directory, const hosting::Worker& worker, Clock& clock, Programs& programs,
                 tenancy::Chance chance)
      : directory_(directory), worker_(worker), clock_(clock), programs_(programs), chance_(std::move(chance)) {}

  using ProgramPtr = std::shared_ptr<const tenancy::Program>;
  [[nodiscard]] std::vector<ProgramPtr> all() const { return directory_.programs(tenancy::administration); }
  /// Null: there is none of this id.
  [[nodiscard]] ProgramPtr find(std::string_view id) const;
  /// The text was compiled before (Programs::mistakes_in()). Tenants have it when these return. A version is stored once it runs for a tenant;
  /// errors: it runs for none, for the reason of the first one, and nothing has changed.
  [[nodiscard]] Result<ProgramPtr> add(const std::string& name, const std::string& source);
  [[nodiscard]] Result<ProgramPtr> change(const std::string& id, std::optional<std::string> name, std::optional<std::string> source);
  /// The effect of another version on the copy that loses the most state. Waits for the workers.
  [[nodiscard]] StateChanges preview(const std::string& id, const std::string& source) const;
  [[nodiscard]] Result<void> remove(const std::string& id);
  /// Gives every open tenant what it lacks, and takes away what has no original any more. Now and then: there are new tenants.
  void spread();
  /// The same for one new tenant, before its client hears of it. Waits until its copies take events.
  void give_to(const std::string& tenant);

  /// Why the version that is stored does not run for a tenant; empty: it runs for all.
  [[nodiscard]] std::string trouble_of(const tenancy::Program& original) const;

  /// As long as the result lives spread() does nothing: a restore brings copies, with their state, before their originals.
  [[nodiscard]] std::shared_ptr<const void> hold();

  [[nodiscard]] static std::string copy_id(std::string_view original, std::string_view tenant);
  /// Of which program a copy is one.
  [[nodiscard]] static std::string_view original_of(std::string_view copy);

 private:
  [[nodiscard]] Result<void> try_for_tenants(const std::string& original, const std::string& name,
                                             const std::string& source) VARPULIS_REQUIRES(mutex_);
  void bring_up_to_date(const tenancy::Program& original, const std::string& tenant, const std::string& id)
      VARPULIS_REQUIRES(mutex_);

  tenancy::Directory& directory_;
  const hosting::Worker& worker_;
  Clock& clock_;
  Programs& programs_;
  tenancy::Chance chance_;

  Mutex mutex_;                                         // held while copies are made, changed or removed
  bool has_copies_ VARPULIS_GUARDED_BY(mutex_) = true;  // perhaps, from an earlier start
  std::size_t holds_ VARPULIS_GUARDED_BY(mutex_) = 0;
  mutable Mutex given_up_mutex_;
  std::map<std::pair<std::string, std::int64_t>, std::string> given_up_
      VARPULIS_GUARDED_BY(given_up_mutex_);  // why copies did not run, of the original of that time
};

}  // namespace varpulis::server
