#pragma once
#include "letters/letter_journal.h"

namespace varpulis::hosting {

/// The dead letters of the pipeline whose state is in `directory`.
[[nodiscard]] std::shared_ptr<letters::LetterJournal> letters_in(const std::string& directory,
                                                                 std::shared_ptr<journal::ProgramJournal> journal,
                                                                 Clock& clock, bool is_replicated);

}  // namespace varpulis::hosting
