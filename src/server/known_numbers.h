#pragma once
// The numbers of pipelines, for handlers that look at many at once.
#include <condition_variable>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "hosting/worker.h"
#include "server/health/loss_watch.h"
#include "server/health/order_watch.h"
#include "server/health/pipeline_history.h"
#include "server/health/rate_history.h"
#include "server/overview.h"
#include "tenancy/records.h"

namespace varpulis::server {

/// Pipelines tell their numbers between two steps. One that is busy must not hide the others: what it told last stands
/// for it. Any thread.
class KnownNumbers {
 public:
  static constexpr std::int64_t fresh_ns = 500 * ns_per_ms;  // newer ones are not asked for again, however many look on
  static constexpr std::int64_t patience_ns = 200 * ns_per_ms;  // for all programs together

  /// `worker` outlives this, and `clock` the worker.
  KnownNumbers(hosting::Worker& worker, Clock& clock)
      : worker_(worker), clock_(clock), shared_(std::make_shared<Shared>()) {}

  struct Known {
    std::optional<hosting::Status> status = {};                 // none: the worker does not have it
    std::shared_ptr<const hosting::Numbers> numbers = nullptr;  // null: it has not told any yet
    std::int64_t date = 0;                                     // of the numbers, as Clock::date()
    std::int64_t told_at = 0;                                  // likewise, as Clock::now()
    std::int64_t unanswered = 0;                               // ns since it was asked for newer ones; 0: it has answered
    std::vector<std::int64_t> stalls = {};                     // as in ProgramFacts
    bool has_request_failed = false;                           // likewise
    std::vector<HealthIssue> input_issues = {};                // likewise

    /// For judge(). They refer to this and to `program`.
    [[nodiscard]] ProgramFacts facts(const tenancy::Program& program) const;
  };
  /// Asks all programs at once, and waits for those that are not known to be busy. The answers are in their order.
  [[nodiscard]] std::vector<Known> ask(std::span<const std::shared_ptr<const tenancy::Program>> programs);
  /// Updates only the history of a pipeline, without blocking. Does not wake an idle pipeline.
  void sample(const std::string& id);
  /// Extends the rates of a pipeline, from its status and the last sample. Does not block.
  void record_rates(const tenancy::Program& program);
  [[nodiscard]] std::vector<RateHistory::Point> rates(const std::string& id) const;
  /// What the samples of a pipeline have shown since the last call, for the log.
  [[nodiscard]] std::vector<std::string> take_warnings(const std::string& id);
  /// Removes the entries of pipelines that no longer exist.
  void sweep();

  /// Includes what was restored for pipelines that have not been sampled yet.
  [[nodiscard]] PipelineHistories histories() const;
  /// Before the first sample.
  void restore(PipelineHistories stored);

 private:
  /// How a sink gets on.
  struct Progress {
    std::uint64_t settled = 0;  // rows
    bool is_waiting = false;
    std::int64_t since = 0;  // Clock::now() when one was settled, or none waited
  };
  /// Under the mutex of Shared.
  struct Entry {
    std::uint64_t run = 0;  // as in the status
    std::shared_ptr<const hosting::Numbers> numbers;
    std::int64_t told_at = 0, date = 0;    // Clock::now() and date() of the numbers
    std::optional<std::int64_t> asked_at;  // and it has not answered yet
    std::vector<Progress> sinks;           // of the numbers
    bool has_request_failed = false;
    std::uint64_t requests = 0;  // by ask()
    bool is_sampling = false;
    std::optional<std::uint64_t> sampled_activity;  // the sum of the status counters at the last sample
    PipelineHistory history;
    RateHistory rates;
    RateHistory::Lag lag;          // of the last numbers
    std::int64_t observed_at = 0;  // their Clock::now()
    LossWatch losses;
    OrderWatch order;
  };
  /// Programs may answer after all else has gone.
  struct Shared {
    Mutex mutex;
    std::condition_variable answered;
    std::map<std::string, std::shared_ptr<Entry>, std::less<>> entries
        VARPULIS_GUARDED_BY(mutex);                         // by id of the program
    PipelineHistories restored VARPULIS_GUARDED_BY(mutex);  // until a pipeline has an entry
    std::int64_t swept_at VARPULIS_GUARDED_BY(mutex) = 0;

    /// Each run of a pipeline gets a new entry.
    [[nodiscard]] std::shared_ptr<Entry> entry(const std::string& id, std::uint64_t run) VARPULIS_REQUIRES(mutex);
  };
  /// Asks unless its numbers are fresh or asked for already. Null: the worker does not have it.
  [[nodiscard]] std::shared_ptr<Entry> ask_one(const std::string& id, std::int64_t now);
  static void observe(Entry& entry, const hosting::Numbers& numbers, std::int64_t now, std::int64_t date);
  static void take(Entry& entry, hosting::Numbers numbers, std::int64_t now, std::int64_t date);
  [[nodiscard]] static Known known(const Entry& entry, std::int64_t now);

  hosting::Worker& worker_;
  Clock& clock_;
  std::shared_ptr<Shared> shared_;
};

}  // namespace varpulis::server
