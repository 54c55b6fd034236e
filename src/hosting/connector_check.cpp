#include "hosting/connector_check.h"

#include "live/intake.h"
#include "live/sink_ports.h"

namespace varpulis::hosting {

Result<void> check_connectors(const plan::Plan& plan, const catalog::Catalog& catalog, Clock& clock,
                              const catalog::PermissionsPtr& permissions) {
  VARPULIS_CHECK(
      live::Intake::open(plan, catalog, clock, {.input = {}, .host = {.identity = {}, .permissions = permissions}}));
  VARPULIS_CHECK(
      live::SinkPorts::open(plan, catalog, {.show = [](std::string_view) {}, .permissions = permissions}, clock));
  return {};
}

}  // namespace varpulis::hosting
