#include "hosting/program_letters.h"

#include "hosting/program.h"

namespace varpulis::hosting {

std::shared_ptr<letters::LetterJournal> letters_in(const std::string& directory,
                                                   std::shared_ptr<journal::ProgramJournal> journal, Clock& clock,
                                                   bool is_replicated) {
  const auto first_entry = [directory]() -> Result<std::uint64_t> {
    VARPULIS_TRY(const auto stored, live::CheckpointFolder(directory, checkpoints_name).latest_stored());
    return stored ? live::first_entry_of(stored->inputs) : std::uint64_t{1};
  };
  return std::make_shared<letters::LetterJournal>(
      std::move(journal), clock,
      letters::LetterJournal::Options{.path = directory + std::string(live::dead_letters_name),
                                      .is_replicated = is_replicated,
                                      .first_entry = first_entry});
}

}  // namespace varpulis::hosting
