#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "catalog/source.h"
#include "codec/dead_letter.h"
#include "input/reader.h"
#include "journal/program_journal.h"
#include "live/journal_record.h"

namespace varpulis::live {

class AnswerJournal;
class Backfill;
class HistoryRange;
class Receipts;
class RouteConnector;

/// The settings of an Intake and its stages. Whatever they point to outlives the intake.
struct IntakeOptions {
  codec::ReaderOptions input;                  // how messages are decoded; it has no path
  journal::ProgramJournal* journal = nullptr;  // null: input since the last checkpoint is lost with the process
  catalog::SourceHost host = {};
  bool keeps = true;                               // false: the journal is recovered, but gets no new messages
  std::vector<JournalRecord> left_out = {};        // become bad records, because the pipeline crashed on them
  std::uint64_t alone_from = 0, alone_to = 0;      // entries whose records are processed singly, to find such a record
  std::uint64_t repairs = 0;                       // of the journal; each may have lost entries whose output remains
  journal::ProgramJournal* recording = nullptr;    // gets a copy of every entry that is read
  bool is_replay = false;                          // the journal is the only input, and is not written
  bool takes_requests = false;                     // accepts Intake::take(), so the input never ends
  std::optional<std::int64_t> until = {};          // a replay omits the messages that arrived later
  std::size_t waiting_bytes_max = 64U << 20U;      // of messages that wait for the journal; the sources pause above it
  std::size_t kept_bytes_max = 16U << 20U;         // of journaled messages that are not decoded yet
  std::function<void()> wake = nullptr;            // any thread: read() may have input. For drivers that do not block
  const Receipts* receipts = nullptr;              // read() returns in time for their next poll
  codec::DeadLetters* dead_letters = nullptr;      // if set, the same object as `input.bad_records`
  AnswerJournal* answers = nullptr;                // places() record the first entry that recovery needs of them
  Taking* taking = nullptr;                        // is kept up to date
  std::function<bool()> holds_clock = nullptr;     // true: the driver knows that events may be waiting elsewhere
  RouteConnector* routes = nullptr;                // required if the plan has routes, except for a replay
  Backfill* backfill = nullptr;                    // holds the sources and the clock until the history is complete
  std::vector<std::string> protected_inputs = {};  // of a replay without its start: see Intake::protected_inputs()
  /// True: other tasks may still advance time. Suppresses ticks, but unlike `holds_clock` it is not an outage.
  std::function<bool()> awaits_peers = nullptr;
  /// Any thread. The sources also pause at this many waiting bytes, which may change at any time.
  std::function<std::size_t()> pause_bytes = nullptr;
  /// The memory for what the clients of all sources fetch in advance. Null: they use their defaults.
  std::function<std::uint64_t()> prefetch_bytes = nullptr;
  HistoryRange* history = nullptr;  // makes the sources end
};

}  // namespace varpulis::live
