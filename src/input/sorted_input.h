#pragma once
#include "formats/shared/text/record_copier.h"
#include "input/ordering.h"
#include "input/parallel/part_source.h"
#include "input/sorted_records.h"

namespace varpulis::codec {

inline constexpr std::size_t sorted_records_per_scan = 8192;

/// `span` may be null.
void widen(TimeSpan* span, std::span<const Record> records);

/// One input with its records sorted, unless it RecordSource::keeps_order(). It is decoded either by record or in parts.
class SortedInput final : public PartSource {
 public:
  /// It is one of so many `inputs`, which share the memory.
  SortedInput(std::unique_ptr<RecordSource> source, std::size_t inputs, const OrderingOptions& ordering);
  void share_file_of(const SortedInput& other) { records_.share_file_of(other.records_); }

  [[nodiscard]] RecordSource& source() override { return *source_; }
  [[nodiscard]] Result<void> resume(std::vector<InputPlace>& places, Resumption& resumption) override;
  /// Reads and sorts the input when it is first needed: by then it is clear what an earlier run has judged of it.
  [[nodiscard]] Result<void> prepare() override;
  [[nodiscard]] Result<bool> decode_part(const PartRequest& request, std::vector<data::Epoch>& epochs) override;
  [[nodiscard]] InputPlace place() const override;
  [[nodiscard]] bool is_in_arrival_order() const override { return false; }

  /// The next record, or null at the end; the same until decode().
  [[nodiscard]] Result<const Record*> head();
  [[nodiscard]] Result<void> decode(RecordCopier& copier, data::EpochBuilder& builder);

 private:
  Result<const Record*> next_unsorted();
  Result<void> reject_future(std::vector<Record>& records);

  std::unique_ptr<RecordSource> source_;
  SortedRecords records_;
  std::vector<Record> unsorted_;  // of the last scan, in place of records_
  std::size_t next_unsorted_ = 0;
  std::size_t inputs_;
  TimeSpan* span_;
  EventTime not_after_;
  const Record* head_ = nullptr;
  bool is_sorted_ = false, is_at_head_ = false;
  std::uint64_t events_ = 0;
  // Of what lies in the bytes that an earlier run has seen, it took the first events in the order of times. Others may have come since.
  InputPlace seen_;
  std::uint64_t seen_records_ = 0;  // that begin in those bytes
  std::uint64_t to_pass_over_ = 0;
};

}  // namespace varpulis::codec
