#pragma once
// A change to the dead letters of a pipeline, as a journal entry.
//
// Older releases reject unknown entry kinds but skip the receipts of unknown sinks. A change is therefore encoded as a
// receipt (live/receipts.cpp) with a reserved sink mark.
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::letters {

struct Change {
  enum class Kind : char {
    added = '+',    // `lines` are lines of the dead-letter file
    removed = '-',  // `lines` are ids
    synced = '=',   // the file on the journal's own disk contains all earlier changes
  };
  Kind kind = Kind::added;
  std::string lines = {};  // each ends with a line feed

  [[nodiscard]] std::string bytes() const;
  /// None: the entry is not a change that this release knows.
  [[nodiscard]] static std::optional<Change> of(std::string_view bytes);
};

}  // namespace varpulis::letters
