#pragma once
#include "codec/input_time_parser.h"
#include "codec/time_order.h"
#include "input/input_verdict.h"
#include "input/reader.h"

namespace varpulis::codec {

class BlockDecoder;
class SplittableDecoder;
class TableDecoder;
struct PartRequest;

/// One input with its decoder: the part that all readers share.
class RecordSource {
 public:
  /// Of `options` only what concerns one input is used. Opens the input unless `source` or `file` is given.
  [[nodiscard]] static Result<std::unique_ptr<RecordSource>> open(const ReaderOptions& options,
                                                                  std::unique_ptr<ByteSource> source = nullptr,
                                                                  std::shared_ptr<RandomAccessFile> file = nullptr);

  /// What the options say to decoders.
  [[nodiscard]] static Result<DecodeOptions> compiled(const ReaderOptions& options);

  RecordSource(const RecordSource&) = delete;
  RecordSource& operator=(const RecordSource&) = delete;
  ~RecordSource();

  /// As EventReader::read(). Reads no further chunk once it has consumed `bytes_max`.
  [[nodiscard]] Result<bool> decode(data::EpochBuilder& builder, std::size_t positions_max,
                                    std::uint64_t bytes_max = UINT64_MAX);
  /// Appends up to `records_max` records that lie in one chunk; valid until the next call, or as long as `owner` is kept. None: the end.
  [[nodiscard]] Result<void> scan(std::vector<Record>& records, std::size_t records_max, bool times_only = false);
  /// Decodes a record of scan(), with the fields of the partitions.
  void decode_record(const Record& record, const std::shared_ptr<const void>& keeper, data::EpochBuilder& builder);
  /// For other files of the same table. Empty: they need none. No result: this file shows no time.
  [[nodiscard]] std::optional<std::string> detect_time_column();
  /// False: no record names its type. It may consume the input.
  [[nodiscard]] Result<bool> may_name_types();
  [[nodiscard]] const FormatDescriptor& format() const { return *options_.format; }
  [[nodiscard]] bool keeps_order() const { return options_.sql.keeps_order; }
  /// Whether recognise() has found no place.
  [[nodiscard]] bool is_new() const { return is_new_; }
  [[nodiscard]] const PathInTable* logged() const { return options_.table.logged.get(); }
  /// As EventReader::resume() for this input. A place that is found is taken out of `places`.
  [[nodiscard]] Result<bool> resume(std::vector<InputPlace>& places, Resumption& resumption);
  /// The place among `places` of an input that begins like this one; no result while a live input pauses before that is clear. The place
  /// beyond the last one: there is none.
  [[nodiscard]] Result<std::optional<std::size_t>> recognise(const std::vector<InputPlace>& places);
  /// Goes on by what an earlier run judged; to be called before any record is taken.
  [[nodiscard]] Result<void> follow(std::string_view verdict);
  /// Whether lines are joined into records that may have ended early in an earlier run.
  [[nodiscard]] bool is_multiline() const { return options_.decode.is_multiline; }
  /// Makes a multiline record end at this offset, as it did in an earlier run, and stores that in the verdict.
  void end_record_at(std::uint64_t offset);
  /// Whether sorting reverses the events of equal times, where the times of the input take these steps.
  [[nodiscard]] bool turns_round(StepCounts steps) const;
  void set_turned(bool is_turned) { verdict_.is_turned = is_turned; }
  /// Behind the events that were decoded.
  [[nodiscard]] InputPlace place() const;
  [[nodiscard]] std::string name() const { return faults_.source(); }
  void add_to(InputTimeParser& parser) const { parser.add_input(options_.decode, faults_.times); }
  [[nodiscard]] Decoder& decoder() { return *decoder_; }
  /// Null unless the input has binary rows, all of the type event_type().
  [[nodiscard]] const schema::RowSource* uniform_rows() const {
    return options_.decode.ignores_type_members ? rows_ : nullptr;
  }
  [[nodiscard]] const std::string& event_type() const { return options_.decode.event_type; }
  [[nodiscard]] const data::Map& row_partitions() const { return row_partitions_; }
  /// Null unless the input has typed columns. Settles where the times are.
  [[nodiscard]] Result<TableDecoder*> table_decoder();
  /// Lets scan() of a table leave out the columns that are not read.
  [[nodiscard]] Result<void> project(const data::Projection& projection);
  [[nodiscard]] Faults& faults() { return faults_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  [[nodiscard]] const std::shared_ptr<const void>& owner() const { return input_.owner(); }
  /// The share of the input that was read, where its size is known.
  [[nodiscard]] std::optional<double> progress() const;

  // For parallel/.
  [[nodiscard]] const std::shared_ptr<const ParallelReading>& parallel() const { return options_.parallel; }
  [[nodiscard]] const DecodeOptions& decode_options() const { return options_.decode; }
  /// Roughly how much there is to decode. None: the input may pause.
  [[nodiscard]] std::optional<std::uint64_t> estimated_bytes() const { return estimated_bytes_; }
  [[nodiscard]] bool has_table() const { return table_decoder_ != nullptr; }
  /// From now on scan() takes an empty vector and may exceed its limit, and decode_part() replaces decode() of text.
  void use_pool(std::size_t block_bytes);
  [[nodiscard]] std::size_t block_bytes() const { return block_bytes_; }
  /// The decoder, or null.
  [[nodiscard]] SplittableDecoder* splittable() const;
  /// As PartSource::decode_part().
  [[nodiscard]] Result<bool> decode_part(PartRequest request, std::vector<data::Epoch>& epochs);
  /// The one builder of a decoder that is not splittable.
  [[nodiscard]] data::EpochBuilder& part_builder(const data::Projection& projection);
  /// Null until the input is read in blocks.
  [[nodiscard]] const BlockDecoder* blocks() const { return blocks_.get(); }

 private:
  static constexpr int pause_ms = 100;  // a live input that is silent for so long is judged by what is there

  RecordSource(const ReaderOptions& options, std::unique_ptr<ByteSource> source);
  void use_row_partitions();
  [[nodiscard]] Result<void> begin();
  [[nodiscard]] Result<void> begin_table();
  void begin_rows();
  [[nodiscard]] Result<void> guess_format();
  /// Reads what is available of the first lines, waiting up to `wait_ms` for each part.
  [[nodiscard]] Result<std::string_view> read_front(std::size_t lines, int wait_ms);
  /// Sets the format by the verdict. Has no effect where the format was not guessed from the content.
  void use_guess();
  void report_unused_options();
  [[nodiscard]] Result<std::unique_ptr<Decoder>> make_decoder(const DecodeOptions& options, Faults& faults) const;
  /// By the options and the verdict as they are now; before any record is taken.
  [[nodiscard]] Result<void> renew_decoder();
  /// Settles where the times are, before any record is taken. False: a live input was silent for `wait_ms` before its first record.
  [[nodiscard]] Result<bool> look_for_times(int wait_ms);
  [[nodiscard]] Result<bool> use_time_column(const std::string& column);
  /// Whether the file has TableOptions::time_column. Without typed columns, only a sample can show that.
  [[nodiscard]] bool has_shared_time_column(const EventSample* sample) const;
  [[nodiscard]] bool has_columns() const { return is_table_ || options_.format == &csv_format(); }
  [[nodiscard]] Result<bool> take_sample(int wait_ms);
  /// Whether the input is one JSON object with a list of events in it, and the program does not read that as it is.
  [[nodiscard]] Result<void> look_for_list();
  /// Decides that for the document at the front, by the current options.
  [[nodiscard]] Result<void> choose_list();
  /// Applies log_layout.h.
  void look_for_log_layout();
  /// Selects the format `windows` if the input is an export of Windows events.
  [[nodiscard]] Result<void> look_for_windows_export();
  /// All bytes at hand.
  [[nodiscard]] Chunk whole_chunk() const;
  /// The same up to the next end of a record that an earlier run has set.
  [[nodiscard]] Chunk chunk() const;
  /// Whether the decoder holds a record that a second of silence would end.
  [[nodiscard]] bool awaits_lines() const;
  /// As recognise(), by the beginning of one conversion of the input.
  [[nodiscard]] Result<std::optional<std::size_t>> find_place(Input& text, const std::vector<InputPlace>& places) const;
  /// Switches to Conversion::legacy if one of the places was stored with it, and returns that place.
  [[nodiscard]] Result<std::optional<std::size_t>> find_legacy_place(const std::vector<InputPlace>& places);
  /// Skips the events or bytes that an earlier run has read. False: a live input pauses before that is done.
  [[nodiscard]] Result<bool> skip_known();
  /// Whether the decoder waits for more to judge by, and nothing comes for a while: then it is to go by what there is.
  [[nodiscard]] bool pauses();
  /// A file in which nothing was, as a failed export leaves it.
  void tell_emptiness();
  [[nodiscard]] Result<void> fill();
  /// Hands the input over to blocks_ as soon as that is possible. False: not yet, or never.
  [[nodiscard]] bool begin_blocks();
  [[nodiscard]] Result<void> scan_blocks(std::vector<Record>& records, bool times_only);
  [[nodiscard]] std::uint64_t consumed() const;

  ReaderOptions options_;
  Faults faults_;
  Input input_;
  bool names_type_by_path_;
  // What the stages of detection have found; null: nothing, or they were not needed.
  const FormatDescriptor* format_by_name_ = nullptr;  // or by magic bytes
  const FormatDescriptor* format_by_text_ = nullptr;
  const FormatDescriptor* format_by_layout_ = nullptr;
  std::optional<RecordPath> records_by_layout_;
  const FormatDescriptor* format_by_first_line_ = nullptr;
  const FormatDescriptor* format_of_plain_log_ = nullptr;
  const FormatDescriptor* converted_from_ = nullptr;  // of a regular file that is converted to text
  schema::RowSource* rows_ = nullptr;                 // the source of input_, if its rows are binary
  bool is_table_ = false, is_new_ = false;
  bool lacks_times_ = false;  // the sample has none where the options or the format's own rule say
  data::Map row_partitions_;  // empty with a TableDecoder, which adds them itself
  InputVerdict verdict_;
  std::unique_ptr<EventSample> sample_;  // while it is taken
  std::unique_ptr<Decoder> decoder_;
  TableDecoder* table_decoder_ = nullptr;      // the same, if it is one
  std::optional<std::uint64_t> to_pass_over_;  // known once the input is recognised
  std::uint64_t passed_over_ = 0;
  bool has_paused_ = false;         // since the last fill()
  int silent_ms_ = 0;               // likewise, while the decoder awaits lines
  std::size_t document_bytes_ = 0;  // of the only JSON object of the input, if it may hold a list of events
  bool is_unstructured_ = false;    // a log because it is nothing else
  std::uint64_t known_bytes_ = 0;   // that an earlier run has consumed
  bool knows_times_ = false;        // look_for_times() is done
  bool has_followed_ = false;
  std::optional<std::uint64_t> estimated_bytes_;
  std::size_t block_bytes_ = 0;  // 0: the pool is not used
  std::unique_ptr<data::EpochBuilder> part_builder_;
  std::unique_ptr<BlockDecoder> blocks_;  // last, because its tasks use the input and the options
};

using RecordSources = std::vector<std::unique_ptr<RecordSource>>;
[[nodiscard]] Result<RecordSources> open_record_sources(std::span<const ReaderOptions> inputs);

/// The error of an input that lacks events which an earlier run has taken from it.
[[nodiscard]] Error input_is_shorter(const std::string& name, std::uint64_t taken, std::uint64_t events);

/// Reads the source in arrival order.
[[nodiscard]] std::unique_ptr<EventReader> make_arrival_reader(std::unique_ptr<RecordSource> source);

[[nodiscard]] bool can_be_read_twice(const ReaderOptions& options);

/// The name of an input in messages: its path, or "<stdin>".
[[nodiscard]] std::string source_name(const ReaderOptions& options);

}  // namespace varpulis::codec
