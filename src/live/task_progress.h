#pragma once
// What an independent task tells the receiver of its route about the rows that are still to come.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::live {

struct TaskProgress {
  std::int64_t time = INT64_MIN;     // no further row is earlier, unless input is late
  std::int64_t pending = INT64_MAX;  // the same if no more input arrives
  std::int64_t idle_timeout = 0;
  bool is_idle = false;  // it has had no input for that long

  /// A route record, so that it cannot overtake rows. It counts as a time mark, and has no line feed.
  [[nodiscard]] std::string encode() const;
  [[nodiscard]] static std::optional<TaskProgress> decode(std::string_view record);
  [[nodiscard]] static bool is_record(std::string_view record) { return record.starts_with("T!"); }
};

/// Implemented by the catalog::SourcePort of a route.
class TaskProgressPort {
 public:
  struct Report {
    TaskProgress progress;
    bool is_repeated = false;  // by a heartbeat
    bool is_blocked = false;   // its input comes from a pipeline that waits for a full route
  };

  virtual ~TaskProgressPort() = default;
  /// All rows that precede the report were taken.
  virtual void set_progress(const Report& report) = 0;
};

}  // namespace varpulis::live
