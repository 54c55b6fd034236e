#pragma once
// Processes history before the live input, and then removes the live events that the history covers (docs/adr/0042).
#include <atomic>
#include <functional>

#include "codec/forwarding_reader.h"
#include "live/history_end.h"
#include "live/history_part.h"

namespace varpulis::live {

/// Wraps the live input of every instance. The history is either read from files here, or uploaded into the journal
/// and decoded by the Intake. An epoch never mixes history with live events or ticks.
class Backfill final : public codec::ForwardingReader {
 public:
  /// InputPlace::front of its state in a checkpoint.
  static constexpr std::string_view place_name = "backfill";
  /// The type that filter() gives to the events that it removes.
  static constexpr std::string_view covered_type = "(backfilled)";

  struct Files {
    std::function<Result<std::unique_ptr<codec::EventReader>>(EventTime not_after)>
        open;  // not called once the history is complete
    bool sends_alerts = false;
    bool has_intake = false;                 // the live input; otherwise it is a pipe
    EventTime not_after = EventTime::max();  // as for live input; a resumed backfill keeps that of its first run
  };
  explicit Backfill(bool awaits_upload = false) : phase_(awaits_upload ? Phase::upload : Phase::none) {}
  explicit Backfill(Files files) : files_(std::move(files)), phase_(Phase::files), sends_alerts_(files_.sends_alerts) {}

  /// The history is incomplete. Any thread.
  [[nodiscard]] bool is_active() const { return phase_ == Phase::files || phase_ == Phase::upload; }
  /// Whether the state has or awaits a history. Its events are recognized by their whole objects.
  [[nodiscard]] bool has_history() const { return phase_ != Phase::none; }
  /// Whether the last read() returned history.
  [[nodiscard]] bool is_history() const { return is_history_; }
  [[nodiscard]] bool sends_alerts() const { return sends_alerts_; }
  /// Whether a source of this event type has to reach back to the end of the history.
  [[nodiscard]] bool continues(std::string_view type) const;
  [[nodiscard]] std::uint64_t events() const { return events_; }
  [[nodiscard]] std::uint64_t skipped() const { return skipped_; }
  [[nodiscard]] std::uint64_t bytes() const;
  [[nodiscard]] std::vector<std::string> take_notes();
  /// The latest end of the history among the types whose last live event was skipped. Any thread.
  [[nodiscard]] EventTime skips_until() const { return EventTime{skips_until_.load()}; }

  /// Stops waiting for an upload that has not begun.
  void cancel() {
    if (is_active()) phase_ = Phase::none;
  }

  /// Sees each epoch before the engine. A removed event keeps its position, as one of a type that no stream reads.
  void filter(data::Epoch& epoch);

  /// For the Intake, with the last `count` events of a part. Returns how many of them were processed before, or the
  /// answer to a query. None: the part belongs to another history, or would leave a gap.
  [[nodiscard]] std::optional<std::uint64_t> admit(const HistoryPart& part, std::uint64_t count);
  void note_decoded(std::uint64_t records, bool has_events);

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] codec::ReadCounts counts() const override;
  [[nodiscard]] std::vector<codec::Finding> findings() const override;
  [[nodiscard]] std::optional<double> progress() const override;
  [[nodiscard]] Result<bool> note_tick(EventTime clock) override;

  // backfill_state.cpp
  [[nodiscard]] std::vector<codec::InputPlace> places() const override;
  [[nodiscard]] std::vector<codec::InputPlace> described(std::vector<codec::InputPlace> begin) const override;
  [[nodiscard]] Result<bool> resume(const std::vector<codec::InputPlace>& places,
                                    codec::Resumption& resumption) override;
  /// Takes the state from the places of a handover.
  [[nodiscard]] Result<void> take_over(const std::vector<codec::InputPlace>& places);

 private:
  /// Stored by number.
  enum class Phase : std::uint8_t { none, files, upload, awaiting_live, live };
  struct Type {
    HistoryEnd end;
    bool has_live_events = false;
    bool is_skipping = false;  // not stored
  };

  void complete();
  [[nodiscard]] std::string ends_text() const;
  void remove_covered(data::Epoch& epoch, std::size_t index, Type& type);
  void note_first_live(const data::Rows& rows, const HistoryEnd& end);
  [[nodiscard]] std::string save() const;
  [[nodiscard]] Result<void> load(std::string_view bytes);
  [[nodiscard]] Result<void> open_files();

  Files files_;
  std::unique_ptr<codec::EventReader> history_;
  std::vector<codec::InputPlace> history_places_;  // of the checkpoint
  bool is_history_ = false;
  std::vector<std::string> notes_;
  std::uint64_t skipped_reported_ = 0;
  bool is_completion_unreported_ = false;
  std::atomic<std::int64_t> skips_until_ = EventTime::min().ns;

  // In checkpoints.
  std::atomic<Phase> phase_;
  bool sends_alerts_ = false;
  std::string upload_;
  std::uint64_t events_ = 0, skipped_ = 0;
  std::map<std::string, Type, std::less<>> types_;
};

}  // namespace varpulis::live
