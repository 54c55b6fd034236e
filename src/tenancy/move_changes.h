#pragma once
// What the commands about moves do to a directory. A program is either a Program or in one Move that has its state.
#include <vector>

#include "tenancy/contents.h"

namespace varpulis::tenancy {

[[nodiscard]] Result<std::vector<Change>> departure_changes(Move move, const Contents& now);
/// The program of `move` was checked, and has the next number.
[[nodiscard]] Result<std::vector<Change>> arrival_changes(Move move, const std::vector<Version>& versions,
                                                          const Contents& now);
[[nodiscard]] Result<std::vector<Change>> move_changes(const ChangeMove& command, const Contents& now);
[[nodiscard]] Result<std::vector<Change>> move_changes(const RemoveMove& command, const Contents& now);
void remove_move(const Move& move, std::vector<Change>& changes);

}  // namespace varpulis::tenancy
