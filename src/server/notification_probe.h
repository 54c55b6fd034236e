#pragma once
// One test notification, sent through the sink that a deployed program would open.
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "catalog/catalog.h"
#include "plan/plan.h"

namespace varpulis::server {

struct NotificationProbe {
  const catalog::ConnectorDescriptor* type = nullptr;
  catalog::ConnectorSettings settings;
  catalog::PermissionsPtr permissions;
  std::string message;
};

struct ProbeResult {
  enum class Outcome : std::uint8_t { delivered, unconfirmed, failed };
  Outcome outcome = Outcome::failed;
  std::string cause = {};  // empty if it was delivered

  [[nodiscard]] std::string_view outcome_name() const;
};

/// The probe for a notification destination of the program, without permissions and message. `connector` may be empty
/// if the program has only one. `catalog` outlives the probe.
[[nodiscard]] Result<NotificationProbe> probe_for(const plan::Plan& plan, const catalog::Catalog& catalog,
                                                  std::string_view connector);

/// Blocks until the first attempt has ended, or `may_go_on` returns false. There is no retry.
[[nodiscard]] ProbeResult send_probe(const NotificationProbe& probe, Clock& clock,
                                     const std::function<bool()>& may_go_on);

}  // namespace varpulis::server
