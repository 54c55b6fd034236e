#pragma once
#include "input/parallel/part_request.h"
#include "input/record_source.h"

namespace varpulis::codec {

/// Copies of scanned records in any order, which one thread decodes together.
class RecordBatch {
 public:
  explicit RecordBatch(std::size_t capacity);
  void add(const Record& record);
  [[nodiscard]] bool has_room_for(const Record& record) const;
  /// Appends the events to `epochs`, until `faults` has an error.
  void decode(Decoder& decoder, const Faults& faults, data::EpochBuilder& builder, const PartRequest& request,
              std::vector<data::Epoch>& epochs) const;
  [[nodiscard]] std::uint64_t first_offset() const { return records_.front().offset; }

 private:
  std::shared_ptr<char[]> memory_;
  std::size_t capacity_, size_ = 0;
  std::vector<Record> records_;
};

/// Decodes the batches, none of which is empty, on the pool of `source`. Errors go to its Faults.
[[nodiscard]] std::vector<data::Epoch> decode_batches(RecordSource& source, std::span<const RecordBatch> batches,
                                                      const PartRequest& request);

}  // namespace varpulis::codec
