#pragma once
// Delivers the requests of clients to the independent tasks of a pipeline.
#include "base/mutex.h"
#include "hosting/worker_values.h"
#include "live/peer_marks.h"
#include "live/request_keys.h"

namespace varpulis::live {
class RequestSplitter;
struct SplitRequest;
}  // namespace varpulis::live

namespace varpulis::hosting {

/// For one version of a pipeline. Thread-safe; it starts no thread and reads no clock.
class TaskInput : public std::enable_shared_from_this<TaskInput> {
 public:
  using Done = std::function<void(Result<Taken>)>;
  /// As Gateway::take(), for one task. It preserves the order of its calls for each task.
  using Send = std::function<void(std::uint32_t task, const std::vector<std::string_view>& events,
                                  const live::RequestKeys& keys, Done done)>;

  [[nodiscard]] static Result<std::shared_ptr<TaskInput>> open(const plan::Plan& plan, std::uint32_t tasks, Send send);
  ~TaskInput();

  /// Calls `done` when all tasks that own some of the events have responded. `arrival` is the time of day.
  void take(const std::vector<std::string_view>& events, const live::RequestKeys& keys, EventTime arrival, Done done);
  /// Advances the tasks that had no part in the latest requests. Call it several times a second.
  void send_marks();

 private:
  struct Request;
  /// The calls to one task that carry only marks. No client waits for them.
  struct MarkCalls {
    std::uint32_t pending = 0;
    std::uint32_t open_requests = 0;  // with a part for the task
    std::uint64_t failures = 0;
    bool has_failed = false;  // since the marks were last repeated
  };

  TaskInput(const plan::Plan& plan, std::uint32_t tasks, std::unique_ptr<live::RequestSplitter> splitter, Send send);
  void send_marks(std::uint32_t task, const std::vector<std::string_view>& marks);
  void begin(Request& request, const live::SplitRequest& split);
  void finish(Request& request);

  const std::uint32_t tasks_;
  const Send send_;
  Mutex splitter_mutex_;
  const std::unique_ptr<live::RequestSplitter> splitter_;
  Mutex mutex_;
  /// Of acknowledged requests only: a client may send any other again, and its events must not be late then.
  live::PeerMarks marks_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<MarkCalls> mark_calls_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::hosting
