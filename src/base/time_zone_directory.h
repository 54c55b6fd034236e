#pragma once
#include <string>

namespace varpulis {

/// Replaces /usr/share/zoneinfo. Call it before any thread looks up a time zone.
void set_time_zone_directory(std::string directory);

}  // namespace varpulis
