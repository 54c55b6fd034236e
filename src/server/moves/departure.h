#pragma once
// One move, as the server that has the pipeline carries it out:
//
//   1. It writes `leaving`, and offers the pipeline.
//   2. It runs transfer::migrate() over HTTP, which commits by writing `moved` or aborts by writing `called_off`.
//   3. It tells the target, which reads `moved` here, starts the pipeline on that alone, and gets the events from then on.
#include <atomic>
#include <optional>
#include <string>

#include "base/secret.h"
#include "server/moves/alert_copy.h"
#include "server/moves/move_parts.h"

namespace varpulis::server {

class Departure {
 public:
  struct Progress {
    std::atomic<std::uint64_t> bytes = 0;
    std::atomic<std::int64_t> pause = -1;  // ns for which events were held; negative: it has not come to that
    std::atomic<bool> is_cancelled = false;
  };
  /// The move is `leaving`, and the caller has the turn of its pipeline. `progress` outlives the departure.
  Departure(const MoveParts& parts, MoveParts::MovePtr move, Progress& progress)
      : parts_(parts), move_(std::move(move)), progress_(progress) {}

  struct Request {
    std::string target;
    Secret key;                 // for the target server; may be empty
    std::string source;         // this server, as the other one reaches it
    bool is_trusted = false;    // as in Move
    bool with_account = false;  // the pipeline stays with its tenant, which goes along
  };
  /// Waits until it is over. Errors: it was called off, or the target has not confirmed it yet; the directory says which.
  [[nodiscard]] Result<void> carry_out(const Request& request);

  /// What the target has left out, for people.
  [[nodiscard]] const std::vector<std::string>& notes() const { return notes_; }

  /// Tells the target what the directory says of a move. Gives whether the source's copy is needed no more.
  /// `own_url` lets the target read the decision from a new leader.
  [[nodiscard]] static Result<bool> tell(Peer& peer, const tenancy::Move& move, std::string_view own_url);

 private:
  [[nodiscard]] Result<void> offer(const Request& request);
  [[nodiscard]] Result<void> check_wanted() const;
  [[nodiscard]] Result<void> send_alerts(bool is_final);
  [[nodiscard]] Result<void> migrate();
  [[nodiscard]] Result<void> hold_input();
  [[nodiscard]] Result<void> confirm();
  [[nodiscard]] Result<void> call_off();
  void end_here();

  const MoveParts& parts_;
  MoveParts::MovePtr move_;
  Progress& progress_;
  hosting::Assignment program_;
  std::unique_ptr<Peer> peer_;
  std::optional<AlertCopy> alerts_;  // none: the target does not accept them
  std::unique_ptr<hosting::StateExport> state_;
  std::vector<std::string> notes_;
  std::optional<std::int64_t> held_since_;
};

}  // namespace varpulis::server
