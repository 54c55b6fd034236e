#pragma once
// A replicated state as a stream of pieces, read from and written to the storage without a worker.
#include <deque>

#include "cluster/storage/storage.h"
#include "cluster/storage/takeover.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {

struct StoredState {
  const Storage& storage;
  std::string name;                 // tenancy::Placement::id
  std::function<bool()> is_wanted;  // false ends every wait
};

/// All pieces, from `identity` to `end`, with everything that was acknowledged before the call. The owner keeps
/// running. `program` is the id of the pipeline. `copied` receives the position for extend_state(). Blocks.
[[nodiscard]] Result<std::deque<hosting::Piece>> read_state(const StoredState& state, const std::string& program,
                                                            Claim* copied = nullptr);
/// Adds the entries that were journaled since read_state() to its result, once. Errors: `unavailable` if later
/// checkpoints have released them. Blocks.
[[nodiscard]] Result<void> extend_state(const StoredState& state, const Claim& copied,
                                        std::deque<hosting::Piece>& pieces);

/// Fences lower generations, and replaces the state atomically at the piece `end`. The next owner needs a generation
/// above `generation`. There is no standby; the checkpoint and the dead letters are buffered in memory.
[[nodiscard]] std::unique_ptr<hosting::StateImport> open_stored_import(StoredState state, std::uint64_t generation,
                                                                       hosting::StateImport::Purpose purpose);

}  // namespace varpulis::cluster
