#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "catalog/operator.h"
#include "data/merge_rows.h"
#include "plan/plan.h"
#include "runtime/idle_gaps.h"
#include "runtime/raw_rows.h"
#include "state/snapshot.h"

namespace varpulis::runtime {

/// The events of an epoch by position, for stages that follow time.
struct Arrivals {
  /// Without `with_times`, for graphs in which nothing asks for it, `time` stays empty.
  Arrivals(const data::Epoch& from, bool with_times);
  const data::Epoch& epoch;
  data::Buffer<std::int64_t> time;  // event time by position; undefined where the type has no rows (no stream reads it)
};

/// Stream time of one stage (docs/reference/semantics.md#stream-time): the running maximum of event time over the raw types from
/// which rows can reach it; under `.watermark` its watermark. Both go on with the engine clock while the input is idle.
class StageTime {
 public:
  /// `stage` outlives this. Both durations are in ns of the engine clock; the stage's own `max_delay` counts if it is longer.
  StageTime(const plan::Stage& stage, std::int64_t idle_timeout, std::int64_t max_delay = 0);

  /// Observes the positions [begin, end) of the epoch and appends the steps that they cause. Under `.watermark` the arrivals must have times;
  /// otherwise the cost is that of `own`, the rows of the types that move the stage's time, and of pauses between them that reach the idle
  /// timeout.
  void observe(const Arrivals& arrivals, const RawRows::List& own, std::uint32_t begin, std::uint32_t end, std::vector<catalog::TimeStep>& steps);
  /// The same for a whole epoch whose events are in order of time, without steps. False, and nothing is observed, where a pause of the stage's
  /// types reached the idle timeout.
  [[nodiscard]] bool pass(const data::Epoch& epoch, const RawRows::List& own, const IdleGaps& pauses);
  /// For epochs whose events are in order of time: the last row of the stage's types that came, and the engine clock at it; then the engine clock at the
  /// end of the epoch. Deadlines that this reaches are for the caller to see.
  void pass_to(EventTime row, EventTime clock) { arrive({.moves_time = true}, row, clock); }
  void pass_idle(EventTime clock) { idle(clock); }
  /// Whether an epoch without rows of the stage's types leaves its time where it is.
  [[nodiscard]] bool stays(const data::Epoch& epoch) const;
  /// As observe(), with the ticks of timers and the rows that other stages have handed to this one. The arrivals must have times.
  void observe(const Arrivals& arrivals, std::span<const data::Rows* const> ticks, const data::Rows& rows,
               std::uint32_t begin, std::uint32_t end, std::vector<catalog::TimeStep>& steps);
  /// Whether the watermark follows the rows of a stream that has no frontier.
  [[nodiscard]] bool follows_rows() const { return std::ranges::any_of(sources_, &Source::follows_rows); }
  /// End of input: the engine clock counts without waiting for the idle timeout.
  void end_input(EventTime clock);

  /// What deadlines are compared with.
  [[nodiscard]] EventTime time() const { return under_watermark_ ? watermark_ : time_; }
  /// The same without a watermark's bound.
  [[nodiscard]] EventTime event_time() const { return std::max(time_, time()); }
  /// The limit that a stream which has had no event sets for its readers. `origin`: when the input began.
  [[nodiscard]] EventTime frontier_without_events(EventTime clock, EventTime origin) const;
  /// The engine clock at which that reaches `to`.
  [[nodiscard]] EventTime earliest_clock_without_events(EventTime to, EventTime origin) const;
  [[nodiscard]] std::int64_t idle_timeout() const { return idle_timeout_; }
  /// The engine clock at which time() reaches `to` if nothing comes any more, `clock` being now; none: never. Where it is there already, a moment that is over.
  [[nodiscard]] std::optional<EventTime> earliest_clock(EventTime to, EventTime clock) const;
  /// The next moment after `clock` at which one of several names that a stage under `.watermark` reads falls idle, if nothing comes any more: from then on
  /// it does not hold the watermark back until all are idle.
  [[nodiscard]] std::optional<EventTime> next_idle_name(EventTime clock) const;
  [[nodiscard]] bool under_watermark() const { return under_watermark_; }
  /// The limits that the epoch sets for the watermark, if there is one.
  [[nodiscard]] data::LimitReader limits_in(const data::Epoch& epoch) const {
    return under_watermark_ ? data::LimitReader(epoch.watermark_limits, stage_.raw_types) : data::LimitReader();
  }
  /// A row with this timestamp comes too late when the watermark stands at `watermark`.
  [[nodiscard]] bool is_late(EventTime row, EventTime watermark) const;
  [[nodiscard]] bool inferred() const { return under_watermark_ ? watermark_inferred_ : time_inferred_; }
  /// Under `.watermark`: the name whose rows are furthest behind; empty when none came yet.
  [[nodiscard]] std::string_view held_back_by() const;

  /// Whether the same epoch takes both to the same time.
  [[nodiscard]] bool is_like(const StageTime& other) const;
  /// Takes over the state of a time that was like this one.
  void follow(const StageTime& other);

  static constexpr std::uint32_t saved_version = 2;  // of what save() writes
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  /// A name that a stage under `.watermark` reads itself.
  struct Source {
    std::string name;
    std::int64_t out_of_order = 0;  // ns, the largest bound declared for the name, plus `per_key`
    EventTime largest = EventTime::min();
    EventTime last_clock;           // engine clock when a row last came
    bool seen = false;
    bool follows_rows = false;  // another stream produces it, and has no frontier

    friend bool operator==(const Source&, const Source&) = default;
  };
  /// What a raw type means for this stage.
  struct Meaning {
    bool moves_time = false;
    const std::vector<std::uint32_t>* sources = nullptr;  // in sources_; null: none
  };
  /// Under `.watermark`: the greatest timestamp that counted. Only outliers are later.
  [[nodiscard]] EventTime latest() const;
  [[nodiscard]] std::vector<Meaning> meanings_of(const data::Epoch& epoch) const;
  void arrive_at(const Arrivals& arrivals, std::span<const Meaning> meanings, std::uint32_t position);
  [[nodiscard]] Meaning meaning(std::string_view type) const;
  void arrive(const Meaning& meaning, EventTime time, EventTime clock);
  void observe_own(const data::Epoch& epoch, const RawRows::List& own, std::uint32_t begin, std::uint32_t end, std::vector<catalog::TimeStep>& steps);
  /// Rows of a whole epoch, in order.
  void observe_without_pause(const data::Epoch& epoch, const RawRows::List& own, std::span<const data::RowReference> order,
                             std::vector<catalog::TimeStep>& steps);
  /// The same for all rows of one batch.
  void observe_dense(const data::Epoch& epoch, const data::Keys& keys, std::size_t rows,
                     std::vector<catalog::TimeStep>& steps);
  [[nodiscard]] bool has_pause(const data::Epoch& epoch, const RawRows::List& own, const IdleGaps& pauses) const;
  void arrive_outlier(const Meaning& meaning, EventTime clock);
  void idle(EventTime clock);
  /// The part of a pause by which time advances.
  [[nodiscard]] std::int64_t idle_part(std::int64_t pause) const { return std::max<std::int64_t>(pause - delay_, 0); }
  void see(Source& source, EventTime time, EventTime clock);
  [[nodiscard]] EventTime watermark_max() const;
  void advance_watermark(EventTime clock, bool end_of_input);

  const plan::Stage& stage_;
  std::int64_t delay_;
  std::int64_t idle_timeout_;  // includes `delay_`
  bool under_watermark_;
  EventTime time_ = EventTime::min();
  bool time_inferred_ = false;
  bool seen_ = false;               // a row of the stage's types came
  EventTime idle_base_, last_clock_;
  std::vector<Source> sources_;
  /// By raw type, the sources that it advances. Shared by the copies of this.
  std::shared_ptr<const std::map<std::string_view, std::vector<std::uint32_t>>> sources_of_type_;
  EventTime watermark_ = EventTime::min();
  bool watermark_inferred_ = false;
  EventTime limit_ = EventTime::max();  // at the last position. It is not saved, because each epoch repeats it
};

}  // namespace varpulis::runtime
