#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/cli/version.h"
#include "base/time_zone.h"

namespace varpulis::app {
namespace {

int run(const Invocation& /*invocation*/, Session& session) {
  const std::string zones = time_zone_data_version();
  session.out.write(fmt::format("{} {} (time zones: {})\n", program_name, version(), zones.empty() ? "none" : zones));
  return exit_fine;
}

}  // namespace

std::string_view version() { return VARPULIS_VERSION; }

std::string version_line() { return fmt::format("{} {}\n", program_name, version()); }

Command version_command() {
  return {.name = "version",
          .summary = "Show the versions of Varpulis and the time zone database",
          .examples = {{"show the installed version", "varpulis version"}},
          .run = &run};
}

}  // namespace varpulis::app
