#include "live/handover.h"

#include "state/snapshot.h"

namespace varpulis::live {

std::string Handover::bytes() const {
  state::SnapshotWriter to;
  to.put(position);
  to.put(clock);
  to.put(inputs_bytes(places));
  to.put(outputs_bytes(places));
  return to.take();
}

Result<Handover> Handover::of(std::string_view bytes) {
  Handover handover;
  std::string inputs, outputs;
  state::SnapshotReader from(bytes);
  VARPULIS_CHECK(from.get(handover.position));
  VARPULIS_CHECK(from.get(handover.clock));
  VARPULIS_CHECK(from.get(inputs));
  VARPULIS_CHECK(from.get(outputs));
  VARPULIS_CHECK(read_places(inputs, outputs, handover.places));
  return handover;
}

}  // namespace varpulis::live
