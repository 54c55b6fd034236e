#include "alerts/restored_silences.h"

#include <fmt/format.h>

#include <set>

#include "base/time.h"
#include "tenancy/make_command.h"

namespace varpulis::alerts {
namespace {

std::string restored_silence_title(const hosting::Silence& silence, const RestoreScope& scope) {
  std::string title = "the silence of rule " + silence.rule;
  if (!silence.key.empty()) title += " and key " + silence.key;
  if (silence.program.empty()) return title + " in all pipelines";
  const auto named = scope.pipelines.find(silence.program);
  return title + " in pipeline " + (named == scope.pipelines.end() ? silence.program : named->second);
}

}  // namespace

RestoredSilences choose_silences(const std::vector<hosting::Silence>& saved, const RestoreScope& scope,
                                 const KnownSilences& known) {
  const std::set<std::string> deleted(known.deleted_ids.begin(), known.deleted_ids.end());
  std::set<std::string> active;
  for (const hosting::Silence& each : known.active) active.insert(each.id);
  RestoredSilences chosen;
  std::size_t excess = 0;
  const auto consider = [&](const hosting::Silence& silence) {
    if (active.contains(silence.id)) return;
    const std::string title = restored_silence_title(silence, scope);
    if (deleted.contains(silence.id)) {
      chosen.notes.push_back(title + " is omitted: it was deleted after the backup");
    } else if (active.size() >= known.active_max) {
      ++excess;
    } else {
      active.insert(silence.id);
      chosen.added.push_back(silence);
      chosen.notes.push_back(fmt::format("{} is restored with the id {}, and is active until {}", title, silence.id,
                                         format_time(EventTime{silence.expires_at})));
    }
  };
  for (const hosting::Silence& each : saved) {
    if (scope.is_whole_tenant || !each.program.empty() || active.contains(each.id) || deleted.contains(each.id)) {
      consider(each);
      continue;
    }
    for (const auto& pipeline : scope.pipelines) consider(restricted_to(each, pipeline.first));
  }
  if (excess > 0) {
    chosen.notes.push_back(
        fmt::format("{} {} omitted: the tenant has reached the limit of {} active silences. Hint: delete some, then "
                    "create the missing ones",
                    excess, excess == 1 ? "silence is" : "silences are", known.active_max));
  }
  return chosen;
}

hosting::Silence restricted_to(hosting::Silence silence, const std::string& program) {
  silence.id = tenancy::hash_of(silence.id + program).substr(0, silence.id.size());
  silence.program = program;
  return silence;
}

}  // namespace varpulis::alerts
