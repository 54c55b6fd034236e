#pragma once
// Dead letters as commands get them: from a --state-dir, or from a server.
#include <memory>
#include <string>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "letters/letters.h"
#include "letters/replay.h"

namespace varpulis::app {

class LetterPlace {
 public:
  LetterPlace() = default;
  LetterPlace(const LetterPlace&) = delete;
  LetterPlace& operator=(const LetterPlace&) = delete;
  virtual ~LetterPlace() = default;

  /// As letters::Letters::read(). With an id alone the record is whole; else a server may show its beginning.
  [[nodiscard]] virtual Result<letters::Letters::Page> read(const letters::FilterTexts& which, std::size_t offset, std::size_t letters_max) = 0;
  /// Rows go to the connector that had refused them, or with `all_to_input` to the program as events; records always do.
  [[nodiscard]] virtual Result<letters::Replayed> replay(const letters::FilterTexts& which, bool all_to_input) = 0;
  [[nodiscard]] virtual Result<std::uint64_t> remove(const letters::FilterTexts& which) = 0;
};

/// Those below a --state-dir. `program` is the file of the program that runs there, for replay(); empty: none was named.
[[nodiscard]] Result<std::unique_ptr<LetterPlace>> letters_in_folder(const std::string& folder, const std::string& program, Session& session);
/// Those of the program of that name or id, on the server that the options of `invocation` name.
[[nodiscard]] Result<std::unique_ptr<LetterPlace>> letters_on_server(const Invocation& invocation, const std::string& program, Session& session);

}  // namespace varpulis::app
