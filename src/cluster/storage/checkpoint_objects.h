#pragma once
// Checkpoints in the store that all machines reach: an object each, written once, of frames (journal/frames.h).

#include "cluster/storage/journal_form.h"
#include "hosting/replica.h"
#include "journal/object_store.h"

namespace varpulis::cluster {

[[nodiscard]] Result<void> write_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                                            const hosting::KeptCheckpoint& content);

/// Gives an import, which has its identity, all up to the first entry. Errors: `not_found` and `invalid_data` where the
/// object is gone or damaged, and the import has got no piece of the kind `journal` then.
/// An increment is merged with its base, in memory.
[[nodiscard]] Result<void> read_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                                           hosting::StateImport& into);

/// Removes the objects that are older than `newest`, but for `before` and the bases of both: also those that no message has ever named.
[[nodiscard]] Result<void> remove_old_checkpoints(journal::ObjectStore& store, const NamedCheckpoint& newest,
                                                  const NamedCheckpoint& before);

[[nodiscard]] std::string object_name(const NamedCheckpoint& checkpoint);

}  // namespace varpulis::cluster
