#pragma once
#include "catalog/alert_lifecycle.h"

namespace varpulis::live {

/// Lets a driver suppress the rows that `.alert` sends. Used on the pipeline's thread.
class AlertGate : public catalog::AlertFeed {
 public:
  /// Whether sink rows wait for the end of this epoch. The key of an alert may come from a later `.emit`.
  [[nodiscard]] virtual bool is_active() const = 0;
  /// Valid once the driver has seen the end of the row's epoch.
  [[nodiscard]] virtual bool is_silenced(const data::Rows& rows, std::size_t i) const = 0;
};

}  // namespace varpulis::live
