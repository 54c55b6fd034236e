#pragma once
// The events of a live program: what its sources hand over, in one order, which the journal keeps.
#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include <fmt/format.h>

#include "base/clock.h"
#include "base/mutex.h"
#include "catalog/catalog.h"
#include "codec/dead_letter.h"
#include "codec/input_time_parser.h"
#include "formats/json/text_decoder.h"
#include "input/reader.h"
#include "journal/program_journal.h"
#include "live/answer_journal.h"
#include "live/arrival_clock.h"
#include "live/clock_guard.h"
#include "live/input_times.h"
#include "live/input_watch.h"
#include "live/message_batch.h"
#include "live/message_reading.h"
#include "live/open_records.h"
#include "live/receipts.h"
#include "live/route_spec.h"
#include "live/split_status.h"
#include "live/taken_keys.h"
#include "live/type_selection.h"
#include "plan/plan.h"

namespace varpulis::live {

class Backfill;
struct HistoryPart;
class SplitMerge;
struct WaitList;
struct SplitKey;
class SplitTracker;
class TimeScanner;

/// A record in the journal: of that entry so many are left, with it. 0: all of them, or what the entry is if it has none.
struct JournalRecord {
  std::uint64_t entry = 0, left = 0;
  friend bool operator==(const JournalRecord&, const JournalRecord&) = default;
};

/// What a program is taking in at the moment. A signal handler may look at it.
struct Taking {
  std::atomic<std::uint64_t> first = 0, last = 0;  // entries of the journal; 0: nothing
  std::atomic<std::uint64_t> left = 0;             // as in JournalRecord
  std::atomic<bool> is_alone = false;              // that record, and nothing else
};

/// What Intake::places() say, for people.
struct KnownPlaces {
  std::optional<JournalRecord> next;                                  // with which a run goes on; none: they do not say
  std::map<std::pair<std::string, std::string>, std::string> sources;  // how far each was read, by connector and part
  bool has_lines = false;                                              // they contain unprocessed events
};
[[nodiscard]] KnownPlaces known_places(const std::vector<codec::InputPlace>& places);
/// The entry of the journal with which a run from these places begins to read.
[[nodiscard]] std::uint64_t first_entry_of(const std::vector<codec::InputPlace>& places);

/// Reads what the sources of a program give. Messages are confirmed once the journal has them on disk, and only then they are events. After a
/// restart the journal comes first, with the same events in the same order; then the sources go on.
/// Journaled batches are merged by event time (split_merge.h) while any split is behind.
class Intake final : public codec::EventReader, journal::ProgramJournal::Waiter {
 public:
  struct Options {
    codec::ReaderOptions input;                    // how messages are read; about one input, without a path
    journal::ProgramJournal* journal =
        nullptr;  // null: what was taken since the last checkpoint is lost with the process
    catalog::SourceHost host = {};
    bool keeps = true;                             // new messages in the journal; false: only what an earlier run has put there is read
    std::vector<JournalRecord> left_out = {};      // become bad records: the program ended at them
    std::uint64_t alone_from = 0, alone_to = 0;    // entries whose records are taken one by one, to find out at which of them the program ends
    std::uint64_t repairs = 0;                     // of the journal: each may have lost entries, and what those set off stays where it was written
    journal::ProgramJournal* recording = nullptr;  // gets a copy of all that is read
    bool is_replay = false;                        // the journal is all there is, and it is only read
    bool takes_guests = false;                     // also events that come by take(), which never end
    std::optional<std::int64_t> until = {};        // of a replay: messages that came later are left out
    std::size_t waiting_bytes_max = 64U << 20U;    // of messages that wait for the journal; then the sources pause
    std::size_t kept_bytes_max = 16U << 20U;       // of messages that are on their way through it
    std::function<void()> wake =
        nullptr;  // any thread: there may be something to read, for drivers that do not wait in read()
    const Receipts* receipts = nullptr;            // read() pauses no longer than until their sinks are to be asked again
    codec::DeadLetters* dead_letters = nullptr;    // if set, the same object as `input.bad_records`
    AnswerJournal* answers = nullptr;              // places() say from which entry a later run needs them
    Taking* taking = nullptr;                      // is kept up to date
    std::function<bool()> holds_clock = nullptr;   // true: the driver knows that events may be waiting elsewhere
    RouteConnector* routes = nullptr;              // required if the plan has routes, except for a replay
    Backfill* backfill = nullptr;                  // holds the sources and the clock until the history is complete
    std::vector<std::string> protected_inputs = {};  // of a replay without its start: see protected_inputs()
    /// True: other tasks may still advance time. Suppresses ticks, but unlike `holds_clock` it is not an outage.
    std::function<bool()> awaits_peers = nullptr;
    /// Any thread. The sources also pause at this many waiting bytes, which may change at any time.
    std::function<std::size_t()> pause_bytes = nullptr;
    /// The memory for what the clients of all sources fetch in advance. Null: they use their defaults.
    std::function<std::uint64_t()> prefetch_bytes = nullptr;
  };

  /// Opens the sources of the plan; they start with the first read(). All arguments outlive the reader.
  [[nodiscard]] static Result<std::unique_ptr<Intake>> open(const plan::Plan& plan, const catalog::Catalog& catalog, Clock& clock, Options options);
  ~Intake() override;

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] codec::ReadCounts counts() const override;
  [[nodiscard]] std::vector<codec::Finding> findings() const override;
  [[nodiscard]] std::vector<codec::InputPlace> places() const override;
  [[nodiscard]] std::vector<codec::InputPlace> described(std::vector<codec::InputPlace> begin) const override;
  [[nodiscard]] Result<bool> resume(const std::vector<codec::InputPlace>& places, codec::Resumption& resumption) override;
  [[nodiscard]] Result<bool> note_tick(EventTime clock) override;
  [[nodiscard]] Result<void> forget_before(const std::vector<codec::InputPlace>& places) override;
  [[nodiscard]] bool needs_checkpoint() const override {
    return options_.journal != nullptr && options_.journal->needs_room();
  }

  /// Events that the driver hands over itself, with Options::takes_guests: JSON objects that name their type. Any
  /// thread. Options::wake is not called: the driver knows. Gives the number of the last one.
  [[nodiscard]] std::uint64_t take(std::span<const std::string_view> events, const RequestKeys& keys = {});
  /// False: so many wait already that no more should come. Any thread.
  [[nodiscard]] bool has_room();
  /// Of messages that wait for the journal. Any thread.
  [[nodiscard]] std::size_t waiting_bytes() const;
  /// Whether that has paused a source. Any thread.
  [[nodiscard]] bool has_paused_source() const;
  /// Those of them that do not count, by their keys.
  struct Repeats {
    std::uint64_t events = 0;
    bool is_conflict = false;  // as in TakenKeys::Verdict
  };
  /// What became of them.
  struct Guests {
    /// What the last read() has read of one call of take().
    struct Part {
      std::uint64_t call = 0;          // the number that it gave
      std::size_t begin = 0, end = 0;  // positions in the epoch
      std::uint64_t bad_records = 0;
      Repeats repeats = {};
    };
    std::uint64_t read = 0;   // up to this number
    std::vector<Part> parts;  // in their order
  };
  [[nodiscard]] const Guests& guests() const { return guests_; }
  /// For a driver that has dealt with them, and whose next step may do without read().
  void forget_guest_parts() { guests_.parts.clear(); }

  /// When read() must be called although nothing has arrived, as Clock::now() has it; none: not needed.
  [[nodiscard]] std::optional<std::int64_t> looks_at() const;

  /// Whether an outage or its grace period suppresses ticks: see InputWatch.
  [[nodiscard]] bool holds_clock();
  void hold_clock_until(std::int64_t moment) { outages_.hold_until(moment); }
  /// The name of a connector that has been unreachable for at least that many ns, or empty. Any thread.
  [[nodiscard]] std::string unreachable_source(std::int64_t duration_min);

  /// Whether a merged split is behind or unreachable, or the events of such a period are not all processed. Any thread.
  [[nodiscard]] bool has_backlog();
  /// Whether every split was read to its end, all input is processed, and no outage holds the clock.
  [[nodiscard]] bool is_caught_up();
  /// The driver of an independent task updates them, and places() preserves them.
  [[nodiscard]] InputTimes& input_times() { return input_times_; }
  /// Whether the merge holds events that only places() can preserve.
  [[nodiscard]] bool holds_unjournaled_events() const;
  /// For a run that ends without a checkpoint: stops waiting, and adds some of those events to the empty builder.
  [[nodiscard]] Result<void> release_held(data::EpochBuilder& builder, std::size_t positions_max);

  /// Consecutive events of one connector.
  struct SourceRun {
    std::string_view connector;          // empty: the API
    std::uint64_t first = 0, count = 0;  // positions
  };
  /// The events of the last read(), in ascending order. Those of unknown origin are omitted.
  [[nodiscard]] std::span<const SourceRun> source_runs() const { return source_runs_; }

  /// An event of the last read() that did not advance time.
  struct Outlier {
    std::string_view connector;  // empty: the API
    ClockGuard::Outlier event;
  };
  [[nodiscard]] std::span<const Outlier> outliers() const { return outliers_; }
  /// The connectors whose outliers do not advance time at present. An empty name stands for the API.
  [[nodiscard]] std::vector<std::string> protected_inputs() const;

  /// The run ends its input here: for the recording.
  [[nodiscard]] Result<void> note_end();
  /// Whether the run that is replayed did so.
  [[nodiscard]] bool has_seen_end() const { return has_seen_end_; }
  /// Another version of the program reads from now on. Its `.from` are the same.
  void use(const plan::Plan& plan);
  /// Whether what an earlier run had taken was read, and the sources give what is new.
  [[nodiscard]] bool has_started() const { return has_started_; }
  /// Whether some of that may be left.
  [[nodiscard]] bool is_taking_up() const { return journalled_ != nullptr; }
  /// Whether two programs ask their sources for the same. If not, another Intake takes over.
  [[nodiscard]] static bool asks_the_same(const plan::Plan& one, const plan::Plan& other);
  /// Closes the sources, so that their addresses are free, and keeps all that came in the journal or in places(), for the Intake that takes over.
  /// False: the journal has no room. This one can go on after start().
  [[nodiscard]] Result<bool> hand_over();
  /// Goes on at these places, with the counts of `before`.
  [[nodiscard]] Result<void> take_over_from(const Intake& before, const std::vector<codec::InputPlace>& places);
  /// Starts the sources now, unless they run, behind all that was taken; what they give is read after that. On error none of them runs.
  [[nodiscard]] Result<void> start();
  /// Of all messages that were read, or are being.
  [[nodiscard]] std::uint64_t bytes_read() const { return bytes_read_; }
  /// Of the memory for the keys of guests.
  [[nodiscard]] std::uint64_t key_bytes() const { return keys_.bytes(); }
  /// What the sources have told since the last call.
  [[nodiscard]] std::vector<std::string> news();
  /// Likewise, the occasions on which the merge stopped waiting.
  [[nodiscard]] std::vector<std::string> warnings();

  /// Where an event of the last read() came from, as members of a JSON object, in a program that has `.watermark` or for an outlier. Empty:
  /// it was handed over, or that is not known.
  [[nodiscard]] std::string origin_at(std::uint64_t position);

  /// Where an error of read() comes from: the journal lacks what the checkpoint goes on with, or has it damaged.
  [[nodiscard]] bool lacks_entries() const { return lacks_entries_; }
  /// Or a record in the journal, which comes again whenever the program starts.
  [[nodiscard]] const std::optional<JournalRecord>& refused() const { return refused_; }

  struct Statistics {
    struct Connector {
      std::string name;
      std::uint64_t messages = 0;
      std::int64_t last_message = 0;     // when it came, ns since 1970; 0: none did
      std::optional<bool> is_connected;  // none: it has no other side
      std::int64_t since = 0;            // ns since 1970
      std::uint64_t bad_records = 0;
      std::uint64_t waiting = 0;         // messages that were taken and not yet read
      std::map<std::string, std::uint64_t, std::less<>> lags = {};  // by part: messages that the other side has beyond those that were taken
      std::vector<SplitStatus> splits = {};
      std::uint64_t waits_expired = 0;  // times that the merge stopped waiting for it after `max_wait`
      std::uint64_t overflows = 0;      // times that its events left the merge early, because it cannot be paused
    };
    std::vector<Connector> connectors;
    std::uint64_t waiting_bytes = 0;  // of messages that were taken and not yet read
    std::int64_t behind_ns = 0;       // how long ago came what is read next
  };
  /// On the thread that reads.
  [[nodiscard]] Statistics statistics();

 private:
  class Port;
  struct QueuedBatch;
  struct Search;
  /// A batch or a tick on its way through the journal: it counts once it is on the disk.
  struct Kept {
    MessageBatch batch;
    std::optional<EventTime> tick;  // in place of the batch
    std::uint64_t number = 0;       // of the entry; 0: there is no journal for it
  };
  /// The last message and the last batch of an origin that are on the disk.
  struct Safe {
    std::uint64_t message = 0, call = 0;
  };
  /// All `.from` of one connector.
  struct Origin {
    std::uint64_t opened = 0;  // messages
    std::uint64_t before = 0;  // of them, those of sources that were closed: each source counts from 1
    std::uint64_t calls = 0, calls_before = 0;  // batches, likewise
    std::string connector;
    const catalog::ConnectorDescriptor* type = nullptr;  // null: guests
    std::vector<catalog::ConnectorSettings> subscriptions;
    std::vector<MessageReadingPtr> readings;  // of each
    std::vector<std::size_t> types;  // of each subscription, in types_
    std::unique_ptr<Port> port;
    std::unique_ptr<catalog::Source> source;
    bool has_paused = false;  // its last messages left no room
    Statistics::Connector statistics;
    std::optional<std::int64_t> unreachable_since;  // as Clock::now()
    ClockGuard guard;
    bool is_merged = false;  // as in MergePolicy

    void confirm(const Safe& safe) const;
  };
  /// Reads the messages that stand for one type of events where they name none, as far as they are written alike.
  struct Type {
    Type(std::string name, MessageReadingPtr reading, const Options& options, codec::DecodeOptions decoding);
    std::string name;
    MessageReadingPtr reading;  // null: JSON
    codec::DecodeOptions decoding;
    codec::Faults faults;
    codec::TextDecoder decoder;
    codec::ParsedDecoder parsed_decoder{decoding, faults};
    MessageReader reader;
    std::shared_ptr<SchemaMessages> schema_messages;  // set if MessageReading::schemas is
    std::shared_ptr<TimeScanner> scanner;             // created for the first merged batch

    [[nodiscard]] bool is_fixed() const { return reading && reading->type_field == MessageReading::TypeField::none; }
    /// In checkpoints.
    [[nodiscard]] std::string key() const { return reading ? fmt::format("{}\t{}", name, reading->mark) : name; }
  };
  /// Messages as lines for the decoder of one type.
  struct Lines {
    Origin* origin = nullptr;  // null: unknown
    Type* type = nullptr;
    std::shared_ptr<const void> owner;
    std::shared_ptr<const MessageBatch> batch = nullptr;  // where all text of the owner came from
    std::string_view text;  // without what was read
    EventTime time;      // of events that have none of their own
    EventTime arrival;
    std::uint64_t number = 0;  // in the journal; 0: it is not there
    std::uint64_t guest = 0;   // the last number of their take(); 0: they came another way, or in an earlier run
    std::uint64_t following = 0;  // guests of that take() that are not in here
    Repeats repeats = {};         // of their batch; where all are, there is no text
    bool has_legacy_rules = false;                             // of their batch
    bool is_guarded = true;                                    // likewise
    bool holds_clock = false;                                  // they pass a merge that is waiting
    std::shared_ptr<const OpenRecords> open_before = nullptr;  // when their batch was opened; null: none
    std::shared_ptr<const std::string> parsed = nullptr;   // records that the text of the batch refers to; null: none
    std::shared_ptr<const HistoryPart> history = nullptr;  // null: live events
    std::shared_ptr<SplitMeter> meter = nullptr;           // set on the last lines of a batch that is not queued
    std::shared_ptr<codec::ScanCursor> scanned = nullptr;
  };
  /// The lines of one batch, in one text. Neighbours of one origin, type and time are read together.
  struct BatchLines {
    struct Piece {
      Origin* origin;
      Type* type;
      std::int64_t time;
      std::size_t begin;
    };
    std::vector<Piece> pieces;
    std::string text, parsed;

    /// The text, for lines with these properties to be appended.
    [[nodiscard]] std::string& of(Origin* origin, Type* type, std::int64_t time) {
      if (pieces.empty() || pieces.back().type != type || pieces.back().time != time || pieces.back().origin != origin)
        pieces.push_back({.origin = origin, .type = type, .time = time, .begin = text.size()});
      return text;
    }
  };

  Intake(Clock& clock, Options options);
  [[nodiscard]] Result<void> add_origins(const plan::Plan& plan, const catalog::Catalog& catalog);
  [[nodiscard]] std::size_t type_named(const std::string& name, const MessageReadingPtr& reading = nullptr);
  [[nodiscard]] std::size_t type_of_key(const std::string& key);
  [[nodiscard]] bool keeps() const { return options_.journal != nullptr && options_.keeps; }
  [[nodiscard]] std::size_t pause_bytes() const {
    return std::min(options_.waiting_bytes_max, options_.pause_bytes ? options_.pause_bytes() : SIZE_MAX);
  }
  void limit_prefetch();
  [[nodiscard]] bool all_can_be_read_again() const;
  [[nodiscard]] Error lacking(std::string what);
  [[nodiscard]] Result<void> begin();
  using SourcePlaces = std::map<std::pair<std::string, std::string>, std::string>;  // by connector and part
  [[nodiscard]] Result<SourcePlaces> places_behind_journal();
  [[nodiscard]] Result<void> start_source(Origin& origin, const SourcePlaces& all);
  [[nodiscard]] Result<void> begin_new_messages();
  void close_sources();
  void end_outage(Origin& origin) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<bool> keep_all();
  void confirm_kept();
  [[nodiscard]] Result<bool> replay(data::EpochBuilder& builder);
  enum class Waiting : std::uint8_t { something, nothing, has_ended };
  [[nodiscard]] Result<Waiting> wait();
  [[nodiscard]] Result<void> take_waiting();
  [[nodiscard]] Result<void> keep();
  [[nodiscard]] Result<bool> enter(Kept& kept, std::uint8_t kind, std::string_view bytes);
  [[nodiscard]] Result<void> sync();
  [[nodiscard]] bool is_safe(const Kept& kept) const {
    return kept.number == 0 || kept.number <= options_.journal->durable_up_to();
  }
  [[nodiscard]] Result<bool> open_kept(data::EpochBuilder* builder);
  void synced() override;
  /// Something may be there to be read.
  void came() {
    came_.notify_one();
    if (options_.wake) options_.wake();
  }
  [[nodiscard]] Result<void> record(std::uint8_t kind, std::string_view bytes);
  [[nodiscard]] Result<void> record_left_out(std::uint64_t entry);
  [[nodiscard]] Result<bool> enter_tick(EventTime clock);
  [[nodiscard]] Result<void> record_tick(EventTime clock);
  void add_lines(Type& type, std::string lines, EventTime time, EventTime arrival);
  static void render_first_batch(std::deque<Lines>& lines);
  Repeats open_batch(std::uint8_t kind, std::string bytes, std::uint64_t number, bool is_reopened = false,
                     const std::shared_ptr<codec::ScanCursor>& scanned = nullptr);
  [[nodiscard]] Origin* origin_named(std::string_view connector) const;
  [[nodiscard]] std::shared_ptr<const OpenRecords> copy_of_open_records() const;
  [[nodiscard]] OpenRecords::Close closing_into(BatchLines& lines);
  void join_lines(Type& type, const OpenRecords::Key& key, std::string_view payload,
                  const OpenRecords::Record& of_message, BatchLines& lines);
  void note_silence(bool has_ended);
  [[nodiscard]] std::unique_ptr<codec::BadRecords> with_origins(codec::BadRecords& to);
  [[nodiscard]] std::string origin_of(const Lines& lines, std::string_view record, Search& search);
  [[nodiscard]] std::string members_of(const catalog::SourceMessage& message) const;
  [[nodiscard]] std::span<const std::size_t> types_of_topic(const Origin& origin, std::string_view topic);
  [[nodiscard]] std::span<const std::size_t> types_among(std::span<const std::size_t> of_topic,
                                                         std::string_view payload);
  [[nodiscard]] bool names_type(Type& type, std::string_view payload);
  [[nodiscard]] std::size_t type_of_source(const std::string& name, const MessageReadingPtr& reading);
  [[nodiscard]] Result<bool> read_events(data::EpochBuilder& builder, std::size_t positions_max);
  [[nodiscard]] Result<void> decode(data::EpochBuilder& builder, std::size_t positions_max);
  [[nodiscard]] bool is_read_by_line(const Lines& lines) const;
  [[nodiscard]] Result<std::size_t> decode_text(Lines& lines, std::string_view text, data::EpochBuilder& builder,
                                                std::size_t positions_max);
  void note_source_run(const Origin* origin, std::uint64_t first, std::uint64_t count);
  // intake_splits.cpp
  bool queue_wait_list() VARPULIS_REQUIRES(mutex_);
  void review_splits();
  void add_split_statistics(Statistics& statistics) VARPULIS_REQUIRES(mutex_);
  // intake_merge.cpp, intake_merge_state.cpp
  [[nodiscard]] bool is_merging() const;
  [[nodiscard]] std::vector<std::int64_t> scan_times(const std::deque<Lines>& batch, const SplitKey& split);
  void admit(Origin& origin, std::string_view part, bool breaks_ties, std::deque<Lines> lines);
  void enqueue(std::unique_ptr<QueuedBatch> batch);
  void open_wait_list(WaitList list, std::uint64_t entry, EventTime arrival);
  void expect_tasks(const plan::Plan& plan) VARPULIS_REQUIRES(mutex_);
  void limit_task_rows() VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] std::optional<std::uint64_t> next_entry() const;
  [[nodiscard]] Result<void> decode_merged(data::EpochBuilder& builder, std::size_t positions_max);
  [[nodiscard]] Result<std::size_t> decode_queued(QueuedBatch& batch, std::size_t count_max,
                                                  data::EpochBuilder& builder, std::size_t positions_max);
  void limit_clock(data::EpochBuilder& builder, std::uint32_t first, EventTime before, bool holds_clock);
  [[nodiscard]] bool release_clock(data::EpochBuilder& builder);
  [[nodiscard]] std::string save_merge_index() const;
  [[nodiscard]] Result<void> load_merge_index(std::string_view index, std::string_view ties);
  // intake_clocks.cpp
  [[nodiscard]] ClockGuard& guard_of(const Lines& lines);
  void preview_clocks(Origin& origin, const std::deque<Lines>& lines, std::span<const std::int64_t> times);
  void set_merge_times(QueuedBatch& batch, std::int64_t previous);
  [[nodiscard]] bool has_probation() const;
  void follow_probations();
  void end_probations();
  [[nodiscard]] Result<void> expire_probations(bool has_ended);
  [[nodiscard]] std::string save_guards() const;
  [[nodiscard]] Result<void> load_guard(std::string_view line);
  // intake_history.cpp
  [[nodiscard]] bool is_backfilling() const;
  void open_history(MessageBatchView batch, HistoryPart part, std::uint64_t number);
  [[nodiscard]] Result<void> decode_history(data::EpochBuilder& builder, std::size_t positions_max);

  [[nodiscard]] bool is_taken_alone(std::uint64_t entry) const;
  [[nodiscard]] bool is_left_out(const JournalRecord& record) const;
  void leave_out(Type& type, std::string_view line) const;
  [[nodiscard]] std::size_t read_lines(Type& type, const Lines& lines, std::string_view text, data::EpochBuilder& builder, std::size_t positions_max) const;
  [[nodiscard]] std::uint64_t records_left(std::uint64_t entry) const;
  void mark_guests(const MessageBatch& batch, std::uint64_t number, std::size_t lines_before, const Repeats& repeats);
  void note_guests(const Guests::Part& part);
  void note_taking(const JournalRecord& record, bool is_alone);

  Clock& clock_;
  Options options_;
  std::unique_ptr<codec::BadRecords> bad_records_;  // adds to each where it came from; null: they are only counted
  codec::DecodeOptions decoding_;
  bool reads_topics_ = false, reads_members_ = false;  // of messages
  bool notes_origins_ = false;                         // of events, for origin_at()
  std::vector<std::unique_ptr<Type>> types_;
  codec::InputTimeParser time_parser_;
  std::vector<std::unique_ptr<Origin>> origins_;  // the last one is that of guests, if there are any; it has no source
  std::unordered_map<std::string, std::vector<std::size_t>> types_of_topic_;
  std::vector<std::size_t> types_of_message_;  // the last result of types_among()
  TypeSelection type_selection_;
  std::string topic_key_;  // the last one that was looked for there

  // Of the thread that reads.
  bool has_begun_ = false, has_started_ = false, sources_run_ = false;
  std::unique_ptr<journal::ProgramJournal::Reader>
      journalled_;                                      // what an earlier run has taken and not counted in a checkpoint
  std::uint64_t number_ = 0;                            // in the journal, of the last entry that was opened
  std::optional<std::uint64_t> lines_left_;             // of that entry, where an earlier run ended
  std::uint64_t first_answers_ = 0;                     // the entry from which that run needed them
  bool is_first_recorded_ = false;                      // that entry, by the intake before
  std::deque<Lines> lines_;                             // to be read
  std::deque<MessageBatch> batches_;                    // for which the journal has no room yet
  std::deque<Kept> kept_;
  std::size_t kept_bytes_ = 0;
  std::int64_t last_arrival_ = INT64_MIN;
  SourcePlaces source_places_;
  std::optional<std::vector<codec::InputPlace>> before_first_;  // message that the journal does not have
  bool has_seen_end_ = false;
  OpenRecords open_records_;                  // after all batches that were opened
  std::optional<std::int64_t> silent_since_;  // as arrivals: the sources have been able to deliver since then
  bool is_silence_queued_ = false;            // its batch was not opened yet
  /// How far origin_of() has looked through a batch.
  struct Search {
    std::shared_ptr<const MessageBatch> batch;
    MessageBatchView rest;
    catalog::SourceMessage message;
    std::string lines;      // of the message
    std::size_t begin = 0;  // of them, in the text of the batch
  };
  Search search_;
  /// Lines that the last read() has made events of.
  struct Decoded {
    Lines lines;
    std::uint64_t first = 0, count = 0;  // positions
  };
  std::vector<Decoded> decoded_;
  Guests guests_;
  TakenKeys keys_;
  std::uint64_t bytes_read_ = 0;
  codec::ReadCounts counts_before_;  // of the intake whose place this one has taken
  Taking own_taking_;
  Taking& taking_ = options_.taking == nullptr ? own_taking_ : *options_.taking;
  JournalRecord next_record_;  // where records are taken one by one
  bool lacks_entries_ = false;
  bool lacks_room_ = false;
  std::optional<JournalRecord> refused_;
  std::uint64_t strangers_ = 0;                         // messages in the journal of connectors that the program does not have any more

  std::vector<SourceRun> source_runs_;
  std::vector<Outlier> outliers_;
  InputTimes input_times_;
  ClockGuard stray_guard_;  // only its limit is used, for lines of unknown origin
  std::optional<std::int64_t>
      probation_ends_at_;                  // as Clock::now(); INT64_MAX: the end is on its way through the journal
  std::vector<std::string> task_types_;    // that awaited routes deliver
  std::unique_ptr<SplitMerge> merge_;      // its events follow lines_
  QueuedBatch* decoding_batch_ = nullptr;  // null: the first of lines_ is being decoded
  std::optional<EventTime> passed_time_;   // the latest event that was kept from advancing the engine clock

  InputWatch outages_;
  mutable Mutex mutex_;  // also guards the statistics, `calls`, `unreachable_since` and `has_paused` of origins
  std::condition_variable came_;
  std::unique_ptr<SplitTracker> splits_ VARPULIS_GUARDED_BY(mutex_);
  ArrivalClock arrivals_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<MessageBatch> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t waiting_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::size_t open_sources_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> news_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> warnings_;  // of the thread that reads
};

}  // namespace varpulis::live
