#pragma once
#include "base/clock.h"
#include "catalog/catalog.h"
#include "plan/plan.h"

namespace varpulis::hosting {

/// Whether the connectors of a program can be opened, as far as that is known without starting them.
[[nodiscard]] Result<void> check_connectors(const plan::Plan& plan, const catalog::Catalog& catalog, Clock& clock,
                                            const catalog::PermissionsPtr& permissions);

}  // namespace varpulis::hosting
