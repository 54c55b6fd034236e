#include "apps/varpulis/input/sigma_options.h"

#include "detect/sigma_rules.h"

namespace varpulis::app {
namespace {

Option sigma_list_option(std::string_view name, std::string_view value, std::string_view summary) {
  return {.name = name, .kind = ValueKind::text, .value_name = value, .summary = summary, .repeated = true};
}

}  // namespace

std::vector<Option> with_sigma_options(std::vector<Option> own) {
  own.push_back({.name = "pipeline",
                 .kind = ValueKind::file,
                 .summary = "Mapping of the log sources and fields of Sigma rules: a pySigma processing pipeline, auto "
                            "for the built-in mappings, or none; may be repeated. Default: auto",
                 .repeated = true});
  own.push_back(choice_option("correlation-alerts", "WHEN", {"each", "once"},
                              "Whether a Sigma correlation alerts on each event that meets its condition, or once per "
                              "burst")
                    .or_default("each"));
  own.push_back(choice_option("min-level", "LEVEL", {detect::sigma_levels.begin(), detect::sigma_levels.end()},
                              "Select the Sigma rules of this level or higher"));
  own.push_back(
      sigma_list_option("status", "LIST", "Select the Sigma rules with one of these statuses, such as stable,test"));
  own.push_back(sigma_list_option(
      "tag", "LIST", "Select the Sigma rules with one of these tags; attack.t1059 includes attack.t1059.001"));
  return own;
}

std::vector<Option> with_live_sigma_options(std::vector<Option> own) {
  own = with_sigma_options(std::move(own));
  own.push_back(sigma_list_option("alert-to", "CONNECTOR",
                                  "Send a notification for each Sigma alert to this connector, which a VPL file in the "
                                  "directory of rules declares; may be repeated"));
  own.push_back(sigma_list_option("rows-to", "CONNECTOR",
                                  "As --alert-to, but send each alert as a row with separate fields, as .to does"));
  return own;
}

std::string_view given_sigma_option(const Invocation& invocation) {
  for (const Option& option : with_live_sigma_options({})) {
    if (invocation.gave(option.name)) return option.name;
  }
  return {};
}

std::vector<std::string> sigma_pipeline_files(const Invocation& invocation) {
  std::vector<std::string> files = invocation.all("pipeline");
  std::erase_if(files, [](const std::string& each) { return each == "auto" || each == "none"; });
  return files;
}

Result<detect::SigmaSettings> sigma_settings_of(const Invocation& invocation) {
  const std::vector<std::string> pipelines = invocation.all("pipeline");
  const bool is_automatic = pipelines.empty() || std::ranges::count(pipelines, "auto") > 0;
  if (is_automatic && std::ranges::count(pipelines, "none") > 0)
    return Error(ErrorCode::invalid_argument,
                 "--pipeline auto and --pipeline none cannot be used together. Hint: remove one of them");
  for (const std::string_view list : {"status", "tag", "alert-to", "rows-to"}) {
    if (invocation.has(list) && invocation.items(list).empty())
      return Error(ErrorCode::invalid_argument,
                   fmt::format("--{} is empty. Hint: specify a value, or remove the option", list));
  }
  return detect::SigmaSettings{.pipelines = sigma_pipeline_files(invocation),
                               .uses_mappings = is_automatic,
                               .alerts_once = invocation.text("correlation-alerts") == "once",
                               .selection = {.level_min = invocation.text("min-level"),
                                             .statuses = invocation.items("status"),
                                             .tags = invocation.items("tag")},
                               .given_option = std::string(given_sigma_option(invocation))};
}

}  // namespace varpulis::app
