#pragma once
// A state in the stream, copied while its owner goes on, and written there again under another name.
#include "cluster/storage/storage.h"
#include "cluster/wire.h"

namespace varpulis::cluster {

/// The newest checkpoint that counts, and the journal behind it. Later releases read it, too (tests/stored/README.md).
struct StateCopy {
  std::uint64_t form = 1;
  std::string memory = {}, checkpoint = {},
              letters = {};  // as in hosting::KeptCheckpoint; without a checkpoint all are empty
  std::uint64_t first_entry = 1;
  std::vector<std::string> entries = {};  // each with its kind in front
};
auto members(Wire /*wire*/, A<StateCopy> auto& of) {
  return std::tie(of.form, of.memory, of.checkpoint, of.letters, of.first_entry, of.entries);
}

/// Has all that was acknowledged before the call. Waits; `is_wanted` false ends that.
[[nodiscard]] Result<StateCopy> copy_state(const Storage& storage, const std::string& state,
                                           const std::function<bool()>& is_wanted);
/// As the owner of this generation, of a state that has had no owner. Waits likewise.
[[nodiscard]] Result<void> write_state(const Storage& storage, const std::string& state, std::uint64_t generation,
                                       const StateCopy& copy, const std::function<bool()>& is_wanted);

}  // namespace varpulis::cluster
