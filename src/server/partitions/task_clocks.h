#pragma once
// Decides which peer marks the independent tasks of one pipeline get, and whose idle clocks are held.
#include "hosting/worker_values.h"
#include "live/input_watch.h"

namespace varpulis::server {

/// It does no I/O and reads no clock. In each round, the caller asks the tasks for their progress.
class TaskClocks {
 public:
  /// Rounds are at least this far apart, which gives an event time to reach its task.
  static constexpr std::int64_t round_interval = ns_per_s;
  /// How long tasks that read their own partitions wait for one that is unreachable, like the default `max_wait`.
  static constexpr std::int64_t wait_max = 5 * ns_per_minute;

  TaskClocks(std::uint32_t tasks, bool is_hashed) : is_hashed_(is_hashed), tasks_(tasks) {}

  /// `is_input_rejected`: by the whole server or cluster.
  void begin_round(std::int64_t now, bool is_input_rejected);
  /// Call this when the task is asked. Returns whether its idle clock is to be held.
  [[nodiscard]] bool begin_call(std::uint32_t task);
  using Marks = std::vector<std::pair<std::int64_t, std::string>>;  // times and types, ascending
  /// Takes the response to that call, and returns the marks to send.
  [[nodiscard]] Marks note_progress(std::uint32_t task, const hosting::TaskProgress& progress);
  void note_delivered(std::uint32_t task, const Marks& marks);
  /// `is_stopped`: it does not recover by itself.
  void note_unreachable(std::uint32_t task, std::int64_t now, bool is_stopped);

 private:
  struct Task {
    std::optional<hosting::TaskProgress> progress;  // the latest
    std::optional<std::int64_t> unreachable_since;
    bool is_stopped = false;
    live::TypeTimes known;    // by its own events and by marks
    live::TypeTimes offered;  // `settled_` when it was asked
  };

  [[nodiscard]] bool are_clients_blocked(std::int64_t now, bool is_input_rejected);
  [[nodiscard]] bool is_most_input_ahead() const;

  bool is_hashed_;
  std::vector<Task> tasks_;
  live::TypeTimes latest_, settled_;  // of all tasks, at the start of this round and of the previous one
  bool holds_all_ = true;
  std::optional<std::int64_t> blocked_since_;
  live::InputWatch clients_;
};

}  // namespace varpulis::server
