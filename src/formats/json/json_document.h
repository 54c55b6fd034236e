#pragma once
#include "formats/json/json_record.h"
#include "formats/shared/text/character_set.h"
#include "formats/shared/text/record_copier.h"

namespace varpulis::codec {

/// Decodes JSON whose events are not lines: an array of objects, or objects that follow each other, each over as many lines as it likes.
/// What is true of a line of JSON Lines is true of such an object. An element that is no object is a bad record.
class JsonDocumentDecoder final : public Decoder {
 public:
  /// Whether a text that begins like this is such a document: with a bracket, or with a brace that is alone on its line.
  [[nodiscard]] static bool is_document(std::string_view beginning);

  /// `options` and `faults` outlive the decoder.
  JsonDocumentDecoder(const DecodeOptions& options, Faults& faults)
      : options_(options), faults_(faults), characters_(options, faults), json_(options, faults), time_keeper_(options, faults) {}

  [[nodiscard]] std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                 bool times_only) override;
  [[nodiscard]] bool holds_back() const override { return faults_.is_halted() && !faults_.stop(); }
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

 private:
  /// The next object, but for its time. False: no whole one is left in the chunk.
  bool next_object(const Chunk& chunk, std::size_t& used, Record& object);
  /// Moves on to `to`, counting lines.
  void take(const Chunk& chunk, std::size_t& used, const char* to);
  /// Reads the object into a row, or only checks it. False: it is bad, and reported.
  bool read(const Record& object, data::EpochBuilder* builder);
  void report(const Record& record, std::string_view cause);
  bool put_back_and_judge(const Chunk& chunk, std::size_t& used, const Record& object);
  bool judge(const Chunk& chunk, std::size_t used);

  const DecodeOptions& options_;
  Faults& faults_;
  CharacterSet characters_;
  JsonRecordDecoder json_;
  TimeKeeper time_keeper_;
  RecordCopier copier_;                  // makes a line of an object
  std::uint64_t line_ = 1, offset_ = 0;  // of what comes next
  bool is_in_array_ = false;
  bool is_sampling_ = false;
};

}  // namespace varpulis::codec
