#pragma once
// The lifecycle tables of `alerts.db` and the writes to them. Each result depends only on the arguments and the file.
#include "alerts/alert_records.h"
#include "alerts/statements.h"

namespace varpulis::alerts {

/// Migrates from format 1, within the caller's transaction. Existing alerts become open.
[[nodiscard]] Result<void> add_lifecycle_tables(Statements& sql);

/// Where a new row of `alerts` is.
struct AlertPlace {
  std::string_view tenant, program;  // the caller's
  std::int64_t number = 0, stored_at = 0;
};
[[nodiscard]] Result<void> add_open_state(Statements& sql, const AlertPlace& place, const hosting::Alert& alert);
/// Fills in the lifecycle members of an alert whose number is set.
[[nodiscard]] Result<void> read_state(Statements& sql, const std::string& tenant, StoredAlert& stored);

/// The number of alerts that the transition would change.
[[nodiscard]] Result<std::int64_t> count_affected(Statements& sql, const Transition& transition);
/// `transition.last` must not exceed the tenant's last number.
[[nodiscard]] Result<void> apply_transition(Statements& sql, const Transition& transition);
/// `newest` is the tenant's last alert. Those after `earlier` arrived in the same batch as the resolution.
[[nodiscard]] Result<void> apply_resolution(Statements& sql, const AlertPlace& newest, std::int64_t earlier,
                                            const hosting::AlertResolution& resolution);

/// Whether a silence or a `resolve_after` has expired.
[[nodiscard]] Result<bool> has_expirations(Statements& sql, std::int64_t date);
/// Applies a bounded number of them, and returns the tenants concerned.
[[nodiscard]] Result<std::vector<std::string>> apply_expirations(Statements& sql, std::int64_t date);
/// Records a deletion until the silence would have expired, so that a restore does not undo it.
[[nodiscard]] Result<void> remember_deleted_silence(Statements& sql, const hosting::Silence& silence,
                                                    std::int64_t date);
[[nodiscard]] Result<std::vector<std::string>> deleted_silence_ids(Statements& sql, const std::string& tenant);
/// Deletes the actions whose alerts are all gone.
[[nodiscard]] Result<void> remove_unused_actions(Statements& sql, const std::string& tenant);

}  // namespace varpulis::alerts
