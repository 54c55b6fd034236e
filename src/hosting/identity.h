#pragma once
#include <string>

#include "data/fingerprint.h"

namespace varpulis::hosting {

/// Of the new state of a program (live/identity.h). Ids of programs are drawn by chance, and so is this then.
[[nodiscard]] inline std::string identity_for(const std::string& id) { return data::fingerprint(id).substr(0, 16); }

}  // namespace varpulis::hosting
