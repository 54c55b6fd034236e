#pragma once
// Where programs run, as the server sees it: in this process or on another machine.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hosting/lend.h"
#include "hosting/results.h"
#include "hosting/runner.h"
#include "letters/letters.h"
#include "letters/replay.h"
#include "live/recent_events.h"

namespace varpulis::hosting {

/// What needs a program that runs has the errors `unavailable` where it does not, and `cancelled` where it is paused.
class Worker : public Runner {
 public:
  // What the worker has reported. Cheap enough for each request.

  [[nodiscard]] virtual std::vector<Reported> report() const = 0;
  [[nodiscard]] virtual Shortage shortage() const = 0;
  [[nodiscard]] virtual WorkerNumbers own_numbers() const = 0;
  /// Whether programs have checkpoints and dead letters.
  [[nodiscard]] virtual bool keeps_state() const = 0;

  /// Whether the connectors of a program can be opened, as far as that is known without starting them.
  virtual void check(Assignment program, Done<void> done) = 0;

  // A program that runs.

  /// Events as JSON objects that name their type; the texts are needed only during the call. With the answer they are
  /// safe, and all that they set off at once is out. Further errors: so much waits already. `lend` may be null.
  virtual void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                    Done<Taken> done, const Lend& lend) = 0;
  virtual void snapshot(std::string_view id, Done<Snapshot> done) = 0;
  /// The state becomes that one; streams that it does not know begin anew. Gives the events that it has seen.
  virtual void restore(std::string_view id, std::string snapshot, Done<std::uint64_t> done) = 0;

  // A program that is with the worker, in whatever state.

  /// Answered between two steps: late where the program is busy with one.
  virtual void numbers(std::string_view id, Done<Numbers> done) = 0;
  virtual void recent(std::string_view id, Done<Recent> done) = 0;
  /// Further errors: `unsupported` where the worker keeps none.
  virtual void recent_events(std::string_view id, const live::Stretch& stretch, Done<live::RecentEvents> done) = 0;
  /// Of a stream or a type of events, as StreamSamples::ask(). Further errors: `not_found`, it has no such name.
  virtual void sample(std::string_view id, std::string name, Done<Sample> done) = 0;
  /// The newest first.
  virtual void list_checkpoints(std::string_view id, Done<std::vector<CheckpointFile>> done) = 0;

  // Any program, here or not yet.

  /// What a program of `owner` gives out from now on, over pauses and new starts; an empty id: all of its programs.
  [[nodiscard]] virtual ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                        ResultFeed::Listener listener) = 0;
  /// How many dead letters each has, in their order; 0 where that is not known.
  virtual void count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) = 0;
  /// As letters::Letters::read(), with all that the program has found so far.
  virtual void read_letters(const std::string& id, letters::Filter filter, std::size_t offset, std::size_t letters_max,
                            Done<letters::Letters::Page> done) = 0;
  /// Likewise. Gives their number.
  virtual void remove_letters(const std::string& id, letters::Filter filter, Done<std::uint64_t> done) = 0;
  /// Of a program that runs; needs keeps_state(). Further errors: `limit_exceeded` where too many replays wait, and
  /// `io` for the file.
  virtual void replay_letters(const std::string& id, Replay replay, Done<letters::Replayed> done) = 0;

  /// For a program that does not run, and has gone on elsewhere from the state that is kept here: as
  /// live::forget_row_numbers().
  [[nodiscard]] virtual Result<void> renew_row_numbers(const std::string& id) = 0;

  /// Waits for the work that the worker does beside its programs. Gives a count that grows with all such work.
  virtual std::uint64_t drain() = 0;
};

}  // namespace varpulis::hosting
