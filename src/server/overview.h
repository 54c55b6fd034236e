#pragma once
// How programs are, in words: whether they keep up, and if not, because of what.
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hosting/worker_values.h"
#include "server/health/issue.h"

namespace varpulis::server {

/// Whether a pipeline runs and keeps up, which is all that probes report. The worst first.
enum class Health : std::uint8_t { failed, late, starting, silent, fine, paused, stopped };
[[nodiscard]] std::string_view name(Health health);

/// Open alerts that are not silenced.
struct UnhandledAlerts {
  std::uint64_t critical = 0, others = 0;
  std::uint64_t evicted = 0;  // recently, while they were open
};

/// What is known of a program.
struct ProgramFacts {
  std::string_view name;
  hosting::Status::State state = hosting::Status::State::running;
  hosting::Cause failure = {};                           // why it has stopped; empty: on request
  const hosting::Numbers* numbers = nullptr;             // null: it has not told any yet
  std::int64_t unanswered = 0;                           // ns since it was asked for newer ones; 0: it has answered
  /// For each sink of the numbers, for how many ns no row has arrived although some wait.
  std::span<const std::int64_t> stalls = {};
  hosting::Cause waits_for = {};                   // as in hosting::Status
  hosting::Cause degradation = {};                 // likewise
  hosting::Cause stall = {};                       // likewise
  bool has_request_failed = false;                 // the last one for numbers
  std::span<const HealthIssue> input_issues = {};  // from SilenceWatch, LossWatch and OrderWatch
  UnhandledAlerts alerts = {};
  std::optional<std::uint64_t> dead_letters = 0;  // none: unknown
  std::string low_disk_worker = {};
};

struct Judgement {
  Health health = Health::fine;
  std::string status;  // a sentence about the program
  hosting::Cause cause = {};             // of a failed or late one; summary() lists the messages of late ones
  std::vector<HealthIssue> issues = {};  // the worst first; includes `cause`

  [[nodiscard]] HealthLevel level() const;
};
/// `date` as Clock::date().
[[nodiscard]] Judgement judge(const ProgramFacts& facts, std::int64_t date);

struct JudgedProgram {
  std::string name;
  Judgement judgement;
};
/// All of them in a sentence: "2 pipelines late: sink `alerts` is slow".
[[nodiscard]] std::string summary(std::span<const JudgedProgram> programs, std::span<const HealthIssue> of_tenant = {});

/// How far the time of a program has come.
struct TimeReached {
  std::optional<EventTime> furthest;  // of all streams; none: no stream needs time, or no event has come
  struct Held {
    std::string stream, by;
    std::optional<EventTime> time;  // none: it has not begun
  };
  std::optional<Held> held;  // the stream that is furthest behind because of another name
};
[[nodiscard]] TimeReached time_reached(const engine::Statistics& statistics);

/// Totals of programs, for the operator.
struct Sums {
  std::uint64_t events = 0, results = 0;
  std::uint64_t open_matches = 0;
  std::uint64_t waiting_events = 0, waiting_rows = 0;  // that were not read yet, and that are on their way to connectors
  std::uint64_t refused_rows = 0, bad_records = 0;
  std::uint64_t dead_letters = 0;  // that are there now; sums_of() does not know them

  Sums& operator+=(const Sums& other);
};
[[nodiscard]] Sums sums_of(const hosting::Numbers& numbers);

}  // namespace varpulis::server
