#pragma once
// The input of a live pipeline. It passes four stages: fetch/, journaling/, decode/ and merge/.
#include <memory>

#include "base/clock.h"
#include "catalog/catalog.h"
#include "live/input_spec.h"
#include "live/input_times.h"
#include "live/intake_options.h"
#include "live/intake_statistics.h"
#include "live/read_report.h"
#include "live/request_keys.h"
#include "plan/plan.h"

namespace varpulis::live {

struct MessageBatch;

/// What Intake::places() contain, for reports.
struct KnownPlaces {
  std::optional<JournalRecord> next;  // where recovery begins; none: they do not say
  SourceOffsets sources;
  bool has_lines = false;  // they contain unprocessed events
};
[[nodiscard]] KnownPlaces known_places(const std::vector<codec::InputPlace>& places);
/// The journal entry at which recovery from these places begins.
[[nodiscard]] std::uint64_t first_entry_of(const std::vector<codec::InputPlace>& places);

/// Moves batches from stage to stage. A message is acknowledged, and becomes an event, only when the journal has it on
/// disk. After a restart the journal comes first and repeats its order; then the sources continue.
/// Functions belong to the reading thread unless they say otherwise.
class Intake final : public codec::EventReader {
 public:
  using Options = IntakeOptions;

  /// Opens the sources of the plan; they start with the first read(). All arguments outlive the reader.
  [[nodiscard]] static Result<std::unique_ptr<Intake>> open(const plan::Plan& plan, const catalog::Catalog& catalog,
                                                            Clock& clock, Options options);
  ~Intake() override;

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] Result<bool> note_tick(EventTime clock) override;
  /// When read() must be called although nothing has arrived, as Clock::now(); none: never.
  [[nodiscard]] std::optional<std::int64_t> looks_at() const;
  /// Whether the merge holds events that only places() can preserve.
  [[nodiscard]] bool holds_unjournaled_events() const;
  /// For a run that ends without a checkpoint: stops waiting, and adds some of those events to the empty builder.
  [[nodiscard]] Result<void> release_held(data::EpochBuilder& builder, std::size_t positions_max);
  /// The run ends its input here: for the recording.
  [[nodiscard]] Result<void> note_end();
  /// Whether the run that is replayed did so.
  [[nodiscard]] bool has_seen_end() const { return has_seen_end_; }

  // intake_lifecycle.cpp
  /// Starts the sources now, unless they run. On error none of them runs.
  [[nodiscard]] Result<void> start();
  /// Whether recovery is complete, so that the input is new.
  [[nodiscard]] bool has_started() const { return has_started_; }
  [[nodiscard]] bool is_recovering() const;
  /// Whether two programs ask their sources for the same. If not, another Intake takes over.
  [[nodiscard]] static bool asks_the_same(const plan::Plan& one, const plan::Plan& other);
  /// Another version of the program, which asks the same, reads from now on.
  void use(const plan::Plan& plan);
  /// Closes the sources, so that their addresses are free, and keeps all input in the journal or in places().
  /// False: the disk is full. This intake can continue after start().
  [[nodiscard]] Result<bool> hand_over();
  /// Continues at these places, with the counts of `before`.
  [[nodiscard]] Result<void> take_over_from(const Intake& before, const std::vector<codec::InputPlace>& places);
  /// Splits without an offset start at these.
  void add_offsets(const SourceOffsets& offsets);

  // intake_places.cpp
  [[nodiscard]] std::vector<codec::InputPlace> places() const override;
  [[nodiscard]] std::vector<codec::InputPlace> described(std::vector<codec::InputPlace> begin) const override;
  [[nodiscard]] Result<bool> resume(const std::vector<codec::InputPlace>& places,
                                    codec::Resumption& resumption) override;
  [[nodiscard]] Result<void> forget_before(const std::vector<codec::InputPlace>& places) override;
  [[nodiscard]] bool needs_checkpoint() const override;
  /// The driver of an independent task updates them, and places() preserves them.
  [[nodiscard]] InputTimes& input_times() { return input_times_; }

  // intake_status.cpp. Any thread:
  /// Accepts JSON objects that name their type. It does not call Options::wake. Returns the number of the last event.
  [[nodiscard]] std::uint64_t take(std::span<const std::string_view> events, const RequestKeys& keys = {});
  /// False: further requests should be rejected.
  [[nodiscard]] bool has_room() const;
  /// Of the messages that wait for the journal.
  [[nodiscard]] std::size_t waiting_bytes() const;
  [[nodiscard]] bool has_paused_source() const;
  /// Whether a merged split is behind or unreachable, or old input is not all processed.
  [[nodiscard]] bool has_backlog() const;
  /// Whether input has been stuck for a second, for example behind a journal that does not respond.
  [[nodiscard]] bool is_stalled() const;
  /// Whether an outage or its grace period suppresses ticks: see InputWatch.
  [[nodiscard]] bool holds_clock() const;
  void hold_clock_until(std::int64_t moment);
  /// The name of a connector that has been unreachable for at least that many ns, or empty.
  [[nodiscard]] std::string unreachable_source(std::int64_t duration_min) const;

  // About the last read():
  [[nodiscard]] const RequestProgress& requests() const;
  /// For a driver whose next step may not call read().
  void clear_request_parts();
  /// In ascending order. Events of unknown origin are omitted.
  [[nodiscard]] std::span<const SourceRun> source_runs() const;
  [[nodiscard]] std::span<const SourceOutlier> outliers() const;
  /// The message of an outlier, or of any event under `.watermark`, as members of a JSON object. Empty: unknown.
  [[nodiscard]] std::string origin_at(std::uint64_t position);
  /// The cause of an error: the journal lacks entries that the checkpoint needs, or they are corrupt.
  [[nodiscard]] bool lacks_entries() const;
  /// Or a journaled record, which every start meets again.
  [[nodiscard]] const std::optional<JournalRecord>& refused() const;

  // About all input:
  [[nodiscard]] codec::ReadCounts counts() const override;
  [[nodiscard]] std::vector<codec::Finding> findings() const override;
  [[nodiscard]] IntakeStatistics statistics() const;
  /// Whether every split was read to its end, all input is processed, and no outage holds the clock.
  [[nodiscard]] bool is_caught_up();
  /// The offsets before which all messages are processed, and no later ones. None: the merge holds events, or the
  /// sources have a backlog, in which the splits have reached different times.
  [[nodiscard]] std::optional<SourceOffsets> settled_offsets() const;
  [[nodiscard]] const data::WatermarkLimits& watermark_limits() const;
  /// The connectors whose outliers do not advance time at present. An empty name stands for the API.
  [[nodiscard]] std::vector<std::string> protected_inputs() const;
  [[nodiscard]] std::uint64_t bytes_read() const { return bytes_read_; }
  /// The memory for the keys of requests.
  [[nodiscard]] std::uint64_t key_bytes() const;
  /// Messages for the operator since the last call.
  [[nodiscard]] std::vector<std::string> news();
  [[nodiscard]] std::vector<std::string> warnings();

 private:
  struct Stages;

  explicit Intake(std::unique_ptr<Stages> stages);
  [[nodiscard]] Result<bool> read_events(data::EpochBuilder& builder, std::size_t positions_max);
  [[nodiscard]] Result<void> review();
  void request_checks();
  [[nodiscard]] Result<void> fetch(std::size_t bytes_max);
  enum class Progress : std::uint8_t { made, none, ended };
  [[nodiscard]] Result<Progress> wait();
  [[nodiscard]] Result<bool> open_entries(data::EpochBuilder* builder);
  [[nodiscard]] Result<bool> recover_entry(data::EpochBuilder& builder);
  void open_batch(MessageBatch batch, std::uint64_t number, std::optional<std::uint64_t> left = std::nullopt);
  void queue_silence(bool has_ended);
  [[nodiscard]] Result<void> expire_probation(bool has_ended);
  [[nodiscard]] Result<void> end_recovery();
  [[nodiscard]] Result<bool> secure_input();
  [[nodiscard]] Result<void> acknowledge_written();
  [[nodiscard]] Result<void> load_journal_place(const codec::InputPlace& place, std::vector<std::string_view>& lines);
  [[nodiscard]] std::string journal_place_text() const;

  std::unique_ptr<Stages> stages_;
  bool has_started_ = false, has_seen_end_ = false;
  std::int64_t last_arrival_ = INT64_MIN;
  std::uint64_t bytes_read_ = 0;
  codec::ReadCounts counts_before_;                             // of the intake that this one has replaced
  std::optional<std::vector<codec::InputPlace>> before_first_;  // the places before the first unjournaled message
  InputTimes input_times_;
  std::vector<std::string> warnings_;
};

}  // namespace varpulis::live
