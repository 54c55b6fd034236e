#include "apps/varpulis/remote/health_text.h"

#include <fmt/format.h>

#include "apps/varpulis/remote/remote_options.h"
#include "data/members.h"

namespace varpulis::app {

std::string health_text(std::string_view heading, const data::Map& response) {
  const std::string level = text_member(response, "level");
  if (level.empty()) return fmt::format("{}: unknown (the server does not report it)\n", heading);
  std::string out = fmt::format("{}: {}\n", heading, one_line(level));
  const std::vector<data::Map> issues = objects_member(response, "issues");
  for (const data::Map& issue : issues) {
    const std::string pipeline = text_member(issue, "pipeline");
    const std::string subject = pipeline.empty() ? "tenant " + text_member(issue, "tenant_id") : pipeline;
    out += fmt::format("  {:8}  {}: {}\n", one_line(text_member(issue, "level")), one_line(subject),
                       one_line(text_member(issue, "message")));
  }
  if (const std::int64_t omitted = number_member(response, "issue_count") - std::ssize(issues); omitted > 0)
    out += fmt::format("  and {} more\n", omitted);
  for (const data::Map& each : objects_member(response, "coverage"))
    out += fmt::format("Sigma rules of {}: {}\n", one_line(text_member(each, "pipeline")),
                       one_line(text_member(each, "summary")));
  return out;
}

bool passes_health_check(const data::Map& response) {
  const std::string level = text_member(response, "level");
  return level == "ok" || level == "inactive";
}

}  // namespace varpulis::app
