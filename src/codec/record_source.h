#pragma once
#include "codec/input_verdict.h"
#include "codec/reader.h"
#include "codec/time_order.h"

namespace varpulis::codec {

class SecondDecoder;
class TextDecoder;
class WorkOffer;

/// One input with its decoder: the part that all readers share.
class RecordSource {
 public:
  /// Of `options` only what concerns one input is used. Opens the input unless `source` is given.
  [[nodiscard]] static Result<std::unique_ptr<RecordSource>> open(const ReaderOptions& options,
                                                                  std::unique_ptr<ByteSource> source = nullptr);

  /// What the options say to decoders.
  [[nodiscard]] static Result<DecodeOptions> compiled(const ReaderOptions& options);

  RecordSource(const RecordSource&) = delete;
  RecordSource& operator=(const RecordSource&) = delete;
  ~RecordSource();

  [[nodiscard]] Result<bool> decode(data::EpochBuilder& builder, std::size_t positions_max);
  /// As SharingReader::share_decoding(), where the options allow it.
  void share_decoding(WorkOffer& offers) { offers_ = options_.decodes_in_two ? &offers : nullptr; }
  /// Appends up to `records_max` records that lie in one chunk; valid until the next call, or as long as `owner` is kept. None: the end.
  [[nodiscard]] Result<void> scan(std::vector<Record>& records, std::size_t records_max, bool times_only = false);
  /// As EventReader::resume() for this input. A place that is found is taken out of `places`.
  [[nodiscard]] Result<bool> resume(std::vector<InputPlace>& places, Resumption& resumption);
  /// The place among `places` of an input that begins like this one; no result while a live input pauses before that is clear. The place
  /// beyond the last one: there is none.
  [[nodiscard]] Result<std::optional<std::size_t>> recognise(const std::vector<InputPlace>& places);
  /// Goes on by what an earlier run judged; to be called before any record is taken.
  [[nodiscard]] Result<void> follow(std::string_view verdict);
  /// Whether sorting reverses the events of equal times, where the times of the input take these steps.
  [[nodiscard]] bool turns_round(StepCounts steps) const;
  void set_turned(bool is_turned) { verdict_.is_turned = is_turned; }
  /// Behind the events that were decoded.
  [[nodiscard]] InputPlace place() const;
  [[nodiscard]] std::string name() const { return faults_.source(); }
  [[nodiscard]] Decoder& decoder() { return *decoder_; }
  [[nodiscard]] Faults& faults() { return faults_; }
  [[nodiscard]] const Faults& faults() const { return faults_; }
  [[nodiscard]] const std::shared_ptr<const void>& owner() const { return input_.owner(); }
  /// The share of the input that was read, where its size is known.
  [[nodiscard]] std::optional<double> progress() const { return input_.progress(); }

 private:
  RecordSource(const ReaderOptions& options, std::unique_ptr<ByteSource> source);
  [[nodiscard]] Result<void> begin();
  [[nodiscard]] Result<void> guess_format();
  /// Has no effect where the format was not guessed from the content.
  void set_is_log(bool is_log);
  [[nodiscard]] Result<std::unique_ptr<Decoder>> make_decoder(const DecodeOptions& options, Faults& faults) const;
  /// By the options and the verdict as they are now; before any record is taken.
  [[nodiscard]] Result<void> renew_decoder();
  /// Settles where the times are, before any record is taken. False: a live input was silent for `wait_ms` before its first record.
  [[nodiscard]] Result<bool> look_for_times(int wait_ms);
  [[nodiscard]] Result<bool> take_sample(int wait_ms);
  /// Whether the input is one JSON object with a list of events in it, and the program does not read that as it is.
  [[nodiscard]] Result<void> look_for_list();
  [[nodiscard]] Chunk chunk() const {
    return {.bytes = input_.bytes(), .is_last = input_.at_end(), .has_paused = has_paused_, .owner = &input_.owner()};
  }
  /// Whether the decoder waits for more to judge by, and nothing comes for a while: then it is to go by what there is.
  [[nodiscard]] bool pauses();
  /// A file in which nothing was, as a failed export leaves it.
  void tell_emptiness();
  [[nodiscard]] Result<void> fill();
  /// Before an epoch begins with so little that it cannot be shared.
  void fill_early();
  /// Decodes what is at hand, or the first half of it. True: it was a half.
  [[nodiscard]] bool decode_chunk(data::EpochBuilder& builder, std::size_t positions_max);

  ReaderOptions options_;
  Faults faults_;
  Input input_;
  bool names_type_by_path_;
  Format format_by_first_line_ = Format::guess;  // `guess`: the name or an option has told the format
  InputVerdict verdict_;
  std::unique_ptr<EventSample> sample_;  // while it is taken
  std::unique_ptr<Decoder> decoder_;
  TextDecoder* text_decoder_ = nullptr;             // the same, if it is one
  std::unique_ptr<SecondDecoder> second_;           // null: one thread decodes
  const data::EpochBuilder* builder_ = nullptr;     // for which that works
  std::optional<std::uint64_t> to_pass_over_;  // known once the input is recognised
  std::uint64_t passed_over_ = 0;
  bool has_paused_ = false;   // since the last fill()
  bool found_list_ = false;   // by look_for_list()
  bool knows_times_ = false;  // look_for_times() is done
  bool has_followed_ = false;
  std::optional<Error> early_error_;  // of fill_early(): the records before it come first
  WorkOffer* offers_ = nullptr;       // null: no other thread decodes
};

/// The error of an input that lacks events which an earlier run has taken from it.
[[nodiscard]] Error input_is_shorter(const std::string& name, std::uint64_t taken, std::uint64_t events);

/// Reads the source in arrival order.
[[nodiscard]] std::unique_ptr<EventReader> make_arrival_reader(std::unique_ptr<RecordSource> source);

/// The name of an input in messages: its path, or "<stdin>".
[[nodiscard]] std::string source_name(const ReaderOptions& options);

}  // namespace varpulis::codec
