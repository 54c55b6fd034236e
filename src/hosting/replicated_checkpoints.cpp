#include "hosting/replicated_checkpoints.h"

#include "hosting/program.h"
#include "os/text_file.h"

namespace varpulis::hosting {

Result<void> ReplicatedCheckpoints::save(const live::Checkpoint& checkpoint) {
  VARPULIS_CHECK(local_.save(checkpoint));
  VARPULIS_TRY(const std::optional<live::CheckpointFolder::Stored> stored, local_.latest_stored());
  if (!stored)
    return Error(ErrorCode::io,
                 fmt::format("cannot read back the checkpoint just written to {}. Hint: check the disk for errors",
                             local_.path()));
  const auto text_of = [this](std::string_view name) {
    Result<std::string> text = os::read_file(folder_ + std::string(name));
    if (!text && text.error().code() == ErrorCode::not_found) text = std::string();
    return text;
  };
  VARPULIS_TRY(const std::string memory, text_of(state_size_name));
  VARPULIS_TRY(const std::string letters, text_of(live::dead_letters_name));
  // The program may be writing the last line.
  const std::string_view whole_letters = std::string_view(letters).substr(0, letters.rfind('\n') + 1);
  return replica_.keep({.bytes = stored->file.bytes(),
                        .first_entry = live::first_entry_of(stored->inputs),
                        .memory = memory,
                        .letters = whole_letters});
}

}  // namespace varpulis::hosting
