#pragma once
// JSON documents whose events are the elements of a list in them: {"Records": [{...}, {...}]}.
#include "formats/json/json_record.h"
#include "formats/json/record_lists.h"
#include "formats/shared/text/character_set.h"
#include "formats/shared/text/record_copier.h"

namespace varpulis::codec {

/// Behind the bracket that closes a JSON value, looked for in pieces: what was passed over once is not looked at again.
class BracketSearch {
 public:
  /// `begin` is the open bracket; the text before `end` may have grown since the last call. Null: it is not closed yet.
  [[nodiscard]] const char* find(const char* begin, const char* end);

 private:
  std::size_t done_ = 0, depth_ = 0;
};

/// The name of the only list of objects in a JSON object (on one line) that otherwise holds plain values; empty: it is no such object.
[[nodiscard]] std::string only_list_of(std::string_view object, bool accepts_not_finite);

/// Decodes the records in the lists that DecodeOptions::records names. An event is a record, with the members around the lists in its field
/// `_parent` where that is read. Documents follow each other, on lines or not, or in an array. Memory: the largest document, up to
/// document_bytes_max.
class JsonListDecoder final : public Decoder, RecordLists::Receiver {
 public:
  static constexpr std::size_t document_bytes_max = 256u << 20;

  /// `options` and `faults` outlive the decoder.
  JsonListDecoder(const DecodeOptions& options, RecordPath path, Faults& faults)
      : options_(options),
        lists_(std::move(path),
               {.reads_parent = options.reads_parent, .accepts_not_finite = !options.has_legacy_rules}),
        faults_(faults),
        characters_(options, faults),
        json_(options, faults),
        time_keeper_(options, faults) {}

  [[nodiscard]] std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  [[nodiscard]] std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                 bool times_only) override;
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

 private:
  /// Makes `next_` a record, if need be of the next document. False: there is no whole one in the chunk.
  bool next_record(const Chunk& chunk, std::size_t& used);
  bool next_document(const Chunk& chunk, std::size_t& used);
  /// `text` is the document in UTF-8, on the same lines.
  void take_apart(std::string_view text);
  void take(const Chunk& chunk, std::size_t& used, std::size_t bytes);
  void add_record(std::string_view object, const std::string& around) override;
  bool add_bad(std::string_view part, std::string_view cause) override;
  /// The place in the input of a part of the document.
  [[nodiscard]] Record place_of(std::string_view part) const;
  void judge();

  const DecodeOptions& options_;
  RecordLists lists_;
  Faults& faults_;
  CharacterSet characters_;
  JsonRecordDecoder json_;
  TimeKeeper time_keeper_;
  RecordCopier copier_;
  BracketSearch brackets_;
  std::uint64_t line_ = 1, offset_ = 0;  // of what comes next
  std::string_view source_;    // the current document in UTF-8, while it is taken apart
  std::string_view document_;  // the same on one line, in memory of its own
  std::size_t document_bytes_ = 0;
  std::vector<Record> records_;
  std::string composed_;  // records with the members around them, a line each
  std::vector<std::shared_ptr<const void>> owners_;  // of the documents since the last call; the last one's records are at hand
  std::size_t next_ = 0;
};

}  // namespace varpulis::codec
