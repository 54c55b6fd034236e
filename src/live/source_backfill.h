#pragma once
// Warms up streams of the next version from the pipeline's own sources, beside the running version (docs/adr/0071).
#include "engine/silent_sink.h"
#include "live/backfill_plan.h"
#include "live/fetch/history_range.h"
#include "live/instance.h"

namespace varpulis::live {

/// Has its own input stages and engine, no journal and no output. It reads in *passes*, each up to offsets that the
/// pipeline has reached. Used by one thread at a time.
class SourceBackfill {
 public:
  struct Options {
    std::vector<BackfillTarget> targets;  // not empty
    EventTime from;
    engine::EngineOptions engine = {};
    Intake::Options intake = {};
    bool needs_whole_objects = false;
  };
  /// Of `surroundings` it uses the catalog, the clock, the identity, the permissions and `tell`.
  [[nodiscard]] static Result<std::unique_ptr<SourceBackfill>> open(const plan::Plan& next,
                                                                    const Instance::Surroundings& surroundings,
                                                                    Options options);

  [[nodiscard]] Result<void> begin_pass(HistoryBounds bounds);
  enum class Progress : std::uint8_t { made, none, pass_complete };
  [[nodiscard]] Result<Progress> step();
  /// Follows Progress::pass_complete.
  void close_sources() { static_cast<void>(instance_->intake()->hand_over()); }
  /// Whether the last pass has read every split.
  [[nodiscard]] bool has_read_all_splits() const { return !range_.has_omitted_split(); }

  /// After a pass. Time advances to that of the pipeline, so that what was due earlier is not emitted later.
  [[nodiscard]] Result<BackfilledState> finish(EventTime clock, const data::WatermarkLimits& limits);

  [[nodiscard]] Instance& instance() { return *instance_; }

 private:
  SourceBackfill(const Instance::Surroundings& surroundings, Options options)
      : options_(std::move(options)), tell_(surroundings.tell) {}
  [[nodiscard]] EventTime missing_until() const;
  [[nodiscard]] bool is_useful(const BackfillTarget& target, EventTime missing_until) const;

  Options options_;
  std::function<void(Severity, std::string_view)> tell_;
  engine::SilentSink discarded_;
  HistoryRange range_;
  std::optional<EventTime> first_time_;
  std::unique_ptr<Instance> instance_;
};

}  // namespace varpulis::live
