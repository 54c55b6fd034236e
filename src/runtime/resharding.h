#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "plan/plan.h"

namespace varpulis::runtime {

/// What one operator saved in one shard.
struct ShardBlob {
  std::string_view bytes;
  std::uint32_t version = 1;
};

/// Divides the state of an operator among `shards` shards, as divide_rows() divides rows under `division`. `saved` has
/// one blob for each old shard, whatever their key was. The results have the operator's current state_version().
[[nodiscard]] Result<std::vector<std::string>> reshard(const plan::Plan& plan, const plan::Stage& stage, std::size_t op,
                                                       const plan::Division& division, std::span<const ShardBlob> saved,
                                                       std::uint32_t shards);

}  // namespace varpulis::runtime
