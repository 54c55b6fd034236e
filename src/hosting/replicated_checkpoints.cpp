#include "hosting/replicated_checkpoints.h"

#include "hosting/program.h"
#include "live/checkpoint_file.h"
#include "os/text_file.h"

namespace varpulis::hosting {

void ReplicatedCheckpoints::stage(live::Checkpoint& checkpoint, const SaveState& save_state,
                                  std::uint64_t backlog_bytes) {
  const bool may_be_increment = replicated_base_ != 0 && replica_.accepts_increments();
  local_.stage(checkpoint, save_state, may_be_increment ? backlog_bytes : requires_full);
}

Result<void> ReplicatedCheckpoints::save(const live::Checkpoint& checkpoint) {
  const std::uint64_t base = replicated_base_.exchange(0);
  VARPULIS_CHECK(local_.save(checkpoint));
  VARPULIS_TRY(const std::vector<std::uint64_t> numbers, local_.numbers());
  VARPULIS_TRY(const auto file, live::CheckpointFile::open(local_.path(numbers.empty() ? 1 : numbers.back())));
  const Result<std::uint64_t> checksum = state::verify_checksum(file.bytes);
  if (!checksum || (file.increment && file.increment->base_checksum != base))
    return Error(ErrorCode::io, fmt::format("cannot read back the checkpoint just written to {}. Hint: check the disk "
                                            "for errors, then restart the worker",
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
  VARPULIS_CHECK(replica_.keep({.bytes = file.bytes,
                                .first_entry = live::first_entry_of(checkpoint.inputs),
                                .memory = memory,
                                .letters = whole_letters,
                                .is_increment = file.increment.has_value()}));
  replicated_base_ = file.increment ? base : *checksum;
  return {};
}

}  // namespace varpulis::hosting
