#pragma once
// Going on with what is left of a journal.
#include "apps/varpulis/state/stored_journal.h"

namespace varpulis::app {

/// Makes a new journal of the entries that can be read; the old one is kept beside it, in the folder that is returned. `stored` is what
/// stored_journal() found in `folder`.
[[nodiscard]] Result<std::string> repair_journal(const std::string& folder, const StoredJournal& stored);

}  // namespace varpulis::app
