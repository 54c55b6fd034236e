#pragma once
// What is noted beside the journal of a live program when it ends at something that it takes in: it would come again and end the program again.
#include <optional>
#include <string>
#include <vector>

#include "live/intake.h"

namespace varpulis::live {

/// Where the program ended although it was not stopped.
struct StopNote {
  std::uint64_t first = 0, last = 0;  // entries of the journal that it was taking; 0: none
  std::uint64_t left = 0;             // JournalRecord, if is_alone
  bool is_alone = false;              // it was taking that record and nothing else
  int signal = 0;                     // 0: the record was refused
  std::string program;                // by what it ended: other programs and releases may not
};
/// Nothing: it did not, or the note cannot be read.
[[nodiscard]] std::optional<StopNote> read_stop_note(const std::string& folder);
[[nodiscard]] Result<void> write_stop_note(const std::string& folder, const StopNote& note);
void remove_stop_note(const std::string& folder);

/// Ready to be written by a signal handler, which may not allocate anything.
class CrashNote {
 public:
  /// What is noted where the program was taking nothing.
  enum class Idle : std::uint8_t { nothing, first_time, once_more };
  /// `program`: as StopNote has it. `taking` outlives it.
  CrashNote(const std::string& folder, std::string program, const Taking& taking, Idle idle = Idle::nothing);
  /// For the handler of that signal.
  void write(int signal) const;

 private:
  std::string path_, program_;
  const Taking* taking_;
  Idle idle_;
};

/// The beginning of a record. `entry` as the journal has it; `left` as in JournalRecord. Empty: the entry has no messages.
[[nodiscard]] std::string record_excerpt(const journal::Entry& entry, std::uint64_t left);

/// What a program does without, by order of its user.
struct GivenUp {
  std::vector<JournalRecord> records;
  std::uint64_t repairs = 0;  // of the journal, each of which may have lost entries
};
[[nodiscard]] Result<GivenUp> read_given_up(const std::string& folder);
[[nodiscard]] Result<void> write_given_up(const std::string& folder, const GivenUp& given_up);

/// What earlier runs have left for the next one.
struct Past {
  GivenUp given_up;
  std::optional<StopNote> note;
  bool ends_again = false;  // this version has crashed at one record, or twice while it took none: it is not to be run
  std::string record;       // the beginning of that record; empty: it is not known

  /// What the program was taking when it crashed is taken one by one, to find out which record it was.
  void set(Intake::Options& options) const;
};
/// `program` as StopNote has it. Removes the note unless the program ends again.
[[nodiscard]] Result<Past> look_back(const std::string& folder, std::string_view program,
                                     journal::ProgramJournal& journal);

}  // namespace varpulis::live
