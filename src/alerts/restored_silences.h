#pragma once
// Decides which silences of a backup take effect. A restore must not suppress alerts that the user expects.
#include <map>
#include <string>
#include <vector>

#include "hosting/alert_view.h"

namespace varpulis::alerts {

/// The pipelines of one tenant that a restore brings back.
struct RestoreScope {
  std::map<std::string, std::string> pipelines;  // names, by id
  bool is_whole_tenant = false;                  // otherwise, tenant-wide silences apply only to `pipelines`
};

/// What the store knows of the same tenant.
struct KnownSilences {
  std::vector<hosting::Silence> active;
  std::vector<std::string> deleted_ids;
  std::size_t active_max = 0;
};

struct RestoredSilences {
  std::vector<hosting::Silence> added;
  std::vector<std::string> notes;  // for the user: what was added, and what was omitted
};
/// `saved` must not contain expired silences.
[[nodiscard]] RestoredSilences choose_silences(const std::vector<hosting::Silence>& saved, const RestoreScope& scope,
                                               const KnownSilences& known);

/// The copy of a tenant-wide silence that applies to one pipeline. Its id is the same on every call.
[[nodiscard]] hosting::Silence restricted_to(hosting::Silence silence, const std::string& program);

}  // namespace varpulis::alerts
