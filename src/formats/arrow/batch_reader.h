#pragma once
#include <map>

#include "formats/arrow/flat_table.h"
#include "formats/shared/table/arrow_stream.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::arrow {

/// By the field that holds the indexes: fields that share an id may still declare different types.
using Dictionaries = std::map<const codec::ArrowField*, codec::ArrowData>;

/// Reads the arrays of one `RecordBatch` of Message.fbs in their order, and validates their sizes and offsets.
class BatchReader {
 public:
  /// `file` and `dictionaries` outlive it. `body` is the offset of the buffers.
  BatchReader(const codec::RandomAccessFile& file, FlatTable batch, std::uint64_t body,
              const Dictionaries& dictionaries, std::uint64_t dictionary_bytes);

  /// The uncompressed size of the buffers read so far.
  [[nodiscard]] std::uint64_t held_bytes() const { return held_bytes_; }
  [[nodiscard]] Result<std::size_t> rows() const;
  [[nodiscard]] Result<codec::ArrowData> read(const codec::ArrowField& field);
  [[nodiscard]] Result<void> skip(const codec::ArrowField& field);

 private:
  [[nodiscard]] Result<std::size_t> buffer_count(const codec::ArrowField& field);
  [[nodiscard]] Result<std::string> read_buffer();
  [[nodiscard]] Result<void> charge(std::uint64_t bytes);

  const codec::RandomAccessFile& file_;
  FlatTable batch_, compression_;
  std::uint64_t body_, dictionary_bytes_, stored_bytes_ = 0, held_bytes_ = 0;
  const Dictionaries& dictionaries_;
  std::string_view nodes_, buffers_, variadic_counts_;  // what is left of these vectors of batch_
};

/// Appends a delta to a dictionary of strings. Errors: it has another type or nulls, or becomes too large.
[[nodiscard]] Result<codec::ArrowData> extended_dictionary(const codec::ArrowField& field,
                                                           const codec::ArrowData& first,
                                                           const codec::ArrowData& delta);

}  // namespace varpulis::formats::arrow
