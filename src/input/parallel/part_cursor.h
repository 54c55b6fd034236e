#pragma once
#include "input/parallel/epoch_join.h"
#include "input/parallel/held_bad_records.h"
#include "input/parallel/part_source.h"
#include "os/thread_pool.h"

namespace varpulis::codec {

/// Walks through the events of one input while the pool decodes its next part. It describes the input as of the events
/// taken so far, and reports bad records on the caller's thread.
class PartCursor {
 public:
  explicit PartCursor(std::unique_ptr<PartSource> parts);
  PartCursor(const PartCursor&) = delete;
  PartCursor& operator=(const PartCursor&) = delete;

  /// Only before the first part is requested.
  [[nodiscard]] PartSource& parts() { return *parts_; }
  /// Starts to decode the next part, unless that has begun or there is none.
  void prefetch(const PartRequest& request);
  /// Makes tail() nonempty. False: the input has ended.
  [[nodiscard]] Result<bool> load(const PartRequest& request);
  /// The rest of the current epoch. After its last event, the caller may take over the epoch.
  [[nodiscard]] const EpochTail& tail() const { return tail_; }
  void advance(std::uint32_t events);

  [[nodiscard]] ReadCounts counts() const;
  [[nodiscard]] std::vector<Finding> findings() const;
  [[nodiscard]] InputPlace place() const;
  [[nodiscard]] std::optional<double> progress() const { return current_.progress; }
  /// After the first load().
  void add_to(InputTimeParser& parser) const { parser.add_input(source_.decode_options(), current_.times); }

 private:
  /// With the state of the input behind it.
  struct Part {
    std::vector<data::Epoch> epochs;
    std::vector<HeldBadRecords::Entry> bad_records;
    Result<bool> has_more = true;
    ReadCounts counts;
    std::vector<Finding> findings;
    InputTimes times;
    InputPlace place;
    std::optional<double> progress;
  };

  void start();
  void describe(Part& part);
  void decode_next(const PartRequest& request);
  void report_bad_records(std::uint64_t before_event);

  std::unique_ptr<PartSource> parts_;
  RecordSource& source_;
  BadRecords* sink_;
  HeldBadRecords held_;
  bool has_started_ = false;
  Part current_, next_;
  std::size_t next_epoch_ = 0, next_bad_record_ = 0;  // of current_
  struct {
    std::uint64_t events = 0, bytes = 0;
  } boundary_;  // before current_
  EpochTail tail_;
  std::uint64_t events_ = 0;   // taken
  os::ThreadPool::Task task_;  // owns parts_, held_ and next_ while it is pending
};

}  // namespace varpulis::codec
