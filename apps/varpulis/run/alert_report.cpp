#include "apps/varpulis/run/alert_report.h"

#include <algorithm>
#include <filesystem>

#include "apps/varpulis/run/near_misses.h"
#include "os/text_file.h"

namespace varpulis::app {

Result<void> AlertReport::write(report::AlertPageFacts facts, const plan::Plan& plan, const whynot::Case* again) const {
  const auto has_pattern = [](const plan::Stage& stage) { return std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->pattern() != nullptr; }); };
  if (again != nullptr) {
    add_near_misses(*again, plan, log_, facts);
  } else if (std::ranges::any_of(plan.stages, has_pattern)) {
    facts.why_not_note =
        "Near-miss analysis was skipped because the input could not be processed a second time. Save the events to a "
        "file and "
        "run `varpulis whynot`.";
  }
  return os::write_file(path_, report::alert_page(facts, log_, collector_, report::AddedFields(plan)));
}

bool can_run_again(const std::vector<std::string>& paths, const plan::Plan& plan) {
  const auto is_file = [](const std::string& path) {
    std::error_code error;
    return path != "-" && std::filesystem::is_regular_file(path, error);
  };
  const auto asks_others = [](const plan::Stage& stage) { return std::ranges::any_of(stage.operators, [](const auto& each) { return each.name == "enrich"; }); };
  return std::ranges::all_of(paths, is_file) && std::ranges::none_of(plan.stages, asks_others);
}

}  // namespace varpulis::app
