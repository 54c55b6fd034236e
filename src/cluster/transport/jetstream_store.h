#pragma once
// Checkpoints in a stream of their own, for machines that share no folder. Later releases read it, too.
//
//   checkpoint.<state>.<name>.h   an ObjectHead when the writing begins, and one when it is whole
//   checkpoint.<state>.<name>.p   its ObjectParts, between the two
#include "cluster/transport/jetstream.h"
#include "cluster/wire.h"
#include "journal/object_store.h"

namespace varpulis::cluster {

/// The value of --checkpoint-store.
inline constexpr std::string_view jetstream_place = "jetstream";

struct ObjectHead {
  std::uint64_t form = 1;
  std::uint64_t begun = 0;  // the sequence of the head before the parts; 0: this is that head
  std::uint64_t parts = 0;
};
struct ObjectPart {
  std::uint64_t number = 0;  // from 1
  std::string bytes = {};
};
auto members(Wire /*wire*/, A<ObjectHead> auto& of) { return std::tie(of.form, of.begun, of.parts); }
auto members(Wire /*wire*/, A<ObjectPart> auto& of) { return std::tie(of.number, of.bytes); }

/// `stream` is of the kind `checkpoints`; it and `scheduler` outlive the store. Names have no dot. An object that is written
/// again is gone meanwhile, and names() has unfinished ones, too, so that they get removed. Errors: also `limit_exceeded`,
/// the stream is full, and has nothing of that object then.
[[nodiscard]] std::unique_ptr<journal::ObjectStore> jetstream_store(JetStream& stream, Scheduler& scheduler,
                                                                    const std::string& state);

}  // namespace varpulis::cluster
