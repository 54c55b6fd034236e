#pragma once
#include <vector>

#include "base/mutex.h"
#include "telemetry/record.h"

namespace varpulis::telemetry::testing {

/// Keeps what it is told.
class KeptRecords final : public RecordSink {
 public:
  void add(SpanRecord&& span) override {
    const MutexLock lock(mutex_);
    spans.push_back(std::move(span));
  }
  void add(LogRecord&& line) override {
    const MutexLock lock(mutex_);
    lines.push_back(std::move(line));
  }
  std::vector<SpanRecord> spans;  // to be read when all threads are done
  std::vector<LogRecord> lines;

 private:
  Mutex mutex_;
};

}  // namespace varpulis::telemetry::testing
