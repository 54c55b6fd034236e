#pragma once
// Runs a live::SourceBackfill on the thread pool, while its pipeline continues.
#include "base/mutex.h"
#include "hosting/backfill_status.h"
#include "hosting/executor.h"
#include "hosting/memory_budget.h"
#include "live/source_backfill.h"

namespace varpulis::hosting {

/// A scheduling group of its own keeps a long backfill from lowering the priority of its tenant's pipelines.
struct BackfillGroup {
  Executor::Group group;
};

/// The public functions are for the pipeline's thread.
class BackfillJob final : BackfillGroup, Executor::Task {
 public:
  struct Surroundings {
    Executor& executor;
    MemoryBudget& memory;
    Clock& clock;
    std::string tenant;
    std::function<void()> wake_pipeline;  // after each pass
  };
  BackfillJob(std::string id, Surroundings surroundings);
  ~BackfillJob() override;

  /// Without targets, the job is ready at once.
  [[nodiscard]] Result<void> open(const plan::Plan& next, live::Instance::Surroundings surroundings,
                                  live::SourceBackfill::Options options);

  /// Where the pipeline is.
  struct Pass {
    live::HistoryBounds bounds;
    EventTime clock;
    data::WatermarkLimits limits;
    std::uint64_t pipeline_bytes = 0;  // of its state
    bool is_last = false;              // the pipeline stays there and waits for take_result()
  };
  /// Requires is_idle().
  void begin(Pass pass);
  /// Whether it is between two passes.
  [[nodiscard]] bool is_idle() const;
  /// Set after a last pass, unless that has to be repeated.
  [[nodiscard]] std::optional<live::BackfilledState> take_result();
  [[nodiscard]] std::uint64_t bytes() const { return account_.bytes(); }

  /// Both free its memory.
  void complete(const live::BackfilledState& applied);
  void fail(const Error& error);

  [[nodiscard]] BackfillStatus::State state() const;
  [[nodiscard]] BackfillStatus status() const;

 private:
  Next run() override;
  [[nodiscard]] Result<Next> read();
  [[nodiscard]] Result<void> end_pass();
  [[nodiscard]] Result<void> report_progress();
  [[nodiscard]] Result<void> check_budget() const;
  void add_note(std::string_view text);

  const Surroundings surroundings_;
  MemoryBudget::Account account_;

  // Of the job's thread.
  std::unique_ptr<live::SourceBackfill> backfill_;
  std::optional<Pass> pass_;
  std::int64_t pass_began_at_ = 0, reports_at_ = 0;

  mutable Mutex mutex_;
  BackfillStatus status_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<Pass> next_pass_ VARPULIS_GUARDED_BY(mutex_);
  bool is_idle_ VARPULIS_GUARDED_BY(mutex_) = true;
  std::optional<live::BackfilledState> result_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::hosting
