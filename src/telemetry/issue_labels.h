#pragma once
#include <string_view>

namespace varpulis::telemetry {

/// An issue of the server's health model. Both views refer to literals.
struct IssueLabels {
  std::string_view cause, level;
};

}  // namespace varpulis::telemetry
