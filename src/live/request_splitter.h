#pragma once
// Divides the events of a request among independent tasks. It decodes only their types, times and keys; the tasks get
// the original text.
#include <deque>

#include "codec/bad_record.h"
#include "formats/json/text_decoder.h"
#include "live/clock_guard.h"
#include "live/peer_marks.h"
#include "live/request_keys.h"
#include "live/task_keys.h"

namespace varpulis::live {

/// Refers to the request.
struct SplitRequest {
  struct Part {
    std::vector<std::string_view> elements;  // events and marks
    RequestKeys keys;
    bool has_events = false;
  };
  std::vector<Part> parts;        // by task
  std::deque<std::string> marks;  // owns their text
  std::size_t broadcast = 0;      // events that are in every part
  bool has_outliers = false;
};

/// An event's task depends only on the event, so any node can repeat a request. Not thread-safe.
class RequestSplitter final : codec::BadRecords {
 public:
  static constexpr std::size_t marks_max = 1'000'000;  // of one request

  [[nodiscard]] static Result<std::unique_ptr<RequestSplitter>> open(const plan::Plan& plan, std::uint32_t tasks);

  /// Advances `marks`. `split` is empty.
  [[nodiscard]] Result<void> divide(std::span<const std::string_view> events, const RequestKeys& keys,
                                    EventTime arrival, PeerMarks& marks, SplitRequest& split);

 private:
  static constexpr std::uint32_t any_task = UINT32_MAX, every_task = UINT32_MAX - 1;
  struct Event {
    EventTime time = EventTime::max();  // max(): its task will reject it
    std::uint32_t type = 0;             // as PeerMarks::index_of()
    std::uint32_t task = any_task;
    bool follows_clock = false;  // it tells other tasks nothing about the time
  };

  RequestSplitter(const plan::Plan& plan, std::uint32_t tasks, codec::DecodeOptions options);
  void add(const codec::BadRecord& record) override;
  /// Fills `events_`, one for each line.
  void decode(const codec::Chunk& lines, const RequestKeys& keys, const PeerMarks& marks);
  /// True: the epoch has types whose keys were not decoded, and will be from now on.
  [[nodiscard]] bool learn_types(const data::Epoch& epoch);
  void restart_decoder();
  void preview_clocks(EventTime arrival);

  const std::uint32_t tasks_;
  const TaskKeys keys_;
  const sema::SqlInput sql_;
  const codec::DecodeOptions options_;
  codec::Faults faults_;
  ClockGuard guard_;
  data::Projection projection_;
  std::size_t type_count_ = 0;
  std::optional<data::EpochBuilder> builder_;
  std::optional<codec::TextDecoder> decoder_;
  std::vector<std::uint32_t> rejected_;  // for each bad record, the position of the next event
  std::vector<Event> events_;
};

}  // namespace varpulis::live
