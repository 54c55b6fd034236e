#pragma once
// The lives of programs, and their states: the part of a worker that the agent of a cluster uses.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hosting/transfer.h"
#include "hosting/worker_values.h"

namespace varpulis::hosting {

/// Programs are named by their ids. Any thread may call everything, and only transfers wait.
///
/// Each `done` is called once, on any thread, perhaps before the call returns; it must not wait. start(), pause(), end()
/// and remove() of one program take place in the order of their calls.
class Runner {
 public:
  template <typename T>
  using Done = std::function<void(Result<T>)>;
  /// Stores a version, and calls `kept` when that is done or has failed.
  using Keep = std::function<void(Done<void> kept)>;

  virtual ~Runner() = default;

  /// None: the program is not with this worker.
  [[nodiscard]] virtual std::optional<Status> status(std::string_view id) const = 0;

  // The life of a program.

  enum class Start : std::uint8_t {
    as_stored,    // a program with which the process has crashed twice stays stopped
    new_attempt,  // it is tried all the same, and its sources open first: a version that cannot run changes nothing
  };
  /// The program goes on from what it has kept; one that runs already stays as it is. `opened`: it is with the worker.
  /// Only after that `started`: it takes events, or has stopped before it could.
  virtual void start(Assignment program, Start how, Done<void> opened, Done<Recovery> started) = 0;
  /// Another version takes over, with all of the state that still has a meaning. `keep` is called when its connectors
  /// are open, and it gets no event before the answer. After an error the version before goes on.
  virtual void reload(Assignment program, Keep keep, Done<void> done) = 0;
  /// Answers the requests that are under way, saves a last checkpoint and closes the connectors; it keeps what sinks lack.
  /// Gives a sentence for each thing that was left for the next start(), which loses nothing. Needs Worker::keeps_state().
  virtual void pause(const std::string& id, std::function<void(std::vector<std::string> notes)> done) = 0;
  /// Ends it at once, if it runs. start() goes on from what it has kept.
  virtual void end(const std::string& id, std::function<void()> done) = 0;
  /// Ends it, and removes all that it has kept, whether it runs or not. `number` as in its Assignment.
  virtual void remove(const std::string& id, std::uint32_t number, Done<void> done) = 0;

  /// Whether it stores dead letters itself.
  [[nodiscard]] virtual bool stores_letters() const { return false; }
  /// Serves the dead letters of a replicated pipeline that is not running, until end(). Its state has been imported. Blocks.
  virtual void open_letters(const Assignment& /*program*/) {}

  // Transfers, which need Worker::keeps_state() and end before the worker. The caller sees to it that the program is neither
  // started, changed nor paused meanwhile.

  [[nodiscard]] virtual Result<std::unique_ptr<StateExport>> export_state(const Assignment& program,
                                                                          StateExport::Purpose purpose) = 0;
  /// Removes all that is kept under its id. The number is one that no program has had.
  [[nodiscard]] virtual Result<std::unique_ptr<StateImport>> import_state(Assignment program,
                                                                          StateImport::Purpose purpose) = 0;
};

}  // namespace varpulis::hosting
