#pragma once
#include <array>
#include <cstdint>
#include <string>

namespace varpulis::alerts {

/// The alerts of a pipeline that are open and not silenced.
struct OpenAlerts {
  static constexpr std::size_t critical = 4;

  std::string tenant, program;
  std::array<std::uint64_t, critical + 1> by_severity = {};  // indexed like catalog::SeverityLevel::names
};

}  // namespace varpulis::alerts
