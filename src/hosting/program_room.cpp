// What a program does where the server has too little room for it.
#include "hosting/program.h"

namespace varpulis::hosting {

/// Why no events are taken now. Any thread.
std::optional<Error> Program::lack_of_room() const {
  if (surroundings_.disk != nullptr && surroundings_.disk->is_full()) return DiskRoom::refusal();
  return std::nullopt;
}

/// A checkpoint that is put off loses nothing: the journal has what it would have had.
bool Program::may_save() { return surroundings_.disk == nullptr || surroundings_.disk->may_save(); }

/// They came just before the disk was found full. Parts of them may be in the journal, so they are not taken back.
void Program::refuse_stuck_requests() {
  if (surroundings_.disk == nullptr || !surroundings_.disk->is_journal_full()) return;
  std::deque<Request> requests;
  {
    const std::lock_guard lock(mutex_);
    requests = std::exchange(requests_, {});
  }
  const Error in_doubt(ErrorCode::unavailable,
                       "the disk of the server ran full during this request: its events are not acknowledged, and may "
                       "be taken when there is room; sent again, they may count twice");
  for (Request& request : requests) request.done(in_doubt);
}

}  // namespace varpulis::hosting
