#pragma once
// The response of `/api/v1/alerts/{id}/values`.
#include "alerts/alert_records.h"
#include "base/json_writer.h"
#include "tenancy/records.h"

namespace varpulis::server {

class Services;

struct AlertValuesQuery {
  std::string event_type, field;  // empty: the one that the rule is about
};

/// Blocks: it compiles the version that raised the alert, and waits for the pipeline's recording.
[[nodiscard]] Result<JsonObject> alert_values_json(Services& services, const tenancy::Program& program,
                                                   const alerts::StoredAlert& alert, const AlertValuesQuery& query);

}  // namespace varpulis::server
