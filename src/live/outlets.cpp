#include "live/outlets.h"

#include <algorithm>

namespace varpulis::live {

Result<bool> add_outputs(std::vector<OutputPlace>& to, Outlets& outlets, bool with_places) {
  // Unsent rows first: a sink that has none then stays at its place, and the others say where theirs begin.
  const std::vector<OutputPlace> unsent = outlets.unsent();
  if (with_places) {
    VARPULIS_TRY(std::vector<OutputPlace> places, outlets.places());
    for (OutputPlace& place : places) {
      if (std::ranges::find(unsent, place.sink, &OutputPlace::sink) == unsent.end()) to.push_back(std::move(place));
    }
  }
  to.insert(to.end(), unsent.begin(), unsent.end());
  return !unsent.empty();
}

}  // namespace varpulis::live
