#pragma once
// Where a sink delivers its rows, so that the sinks of two programs can be compared.
#include <memory>
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::compare {

struct Destination {
  std::string connector;  // its name; of a webhook, the host
  /// Equal for sinks that reach the same receiver, topics aside. Never displayed: a URL may be a secret.
  std::string address;
  std::string topic;   // empty: it has none, or each row has its own
  data::Map encoding;  // parameters that change how the receiver sees a row
  bool for_alerts = false;
};

/// One for each of Plan::sinks. Credentials and tuning parameters are ignored.
[[nodiscard]] std::vector<std::shared_ptr<const Destination>> destinations_of(const plan::Plan& plan);

}  // namespace varpulis::compare
