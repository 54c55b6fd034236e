#pragma once
// Folders of plain files, as replicas are copied and exchanged.
#include <string>

#include "base/result.h"

namespace varpulis::server {

/// It is there afterwards, has nothing, and is for its owner alone.
[[nodiscard]] Result<void> make_empty_folder(const std::string& folder);
/// A file or a folder. Nothing happens where there is none.
[[nodiscard]] Result<void> move_if_there(const std::string& from, const std::string& to);

}  // namespace varpulis::server
