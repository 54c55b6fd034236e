#pragma once
// What a server says, one line each, for people or for machines.
#include <functional>
#include <initializer_list>
#include <mutex>
#include <string>
#include <string_view>
#include <variant>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/shared_mutex.h"
#include "telemetry/log_filter.h"
#include "telemetry/record.h"

namespace varpulis::telemetry {

/// A value beside the message. Lives as long as the call.
struct LogField {
  std::string_view name;  // not one of those that each line has: timestamp, level, target, message, trace_id, span_id
  std::variant<std::string_view, std::int64_t, double, bool> value;
};

enum class LogFormat : std::uint8_t {
  text,  // 2026-12-20T18:43:05.123Z INFO http: answered method=GET status=200
  json,  // {"timestamp":"2026-12-20T18:43:05.123Z","level":"info","target":"http","message":"answered","method":"GET","status":200}
};

/// Any thread.
class Log {
 public:
  using Fields = std::initializer_list<LogField>;
  struct Options {
    LogFilter filter{LogLevel::info};
    LogFormat format = LogFormat::text;
    std::function<void(std::string_view line)> write;  // with its line end; never by two threads at a time
    RecordSink* also = nullptr;                        // gets the same lines as records; null: none
  };
  /// `clock` is asked on all threads. It and Options::also outlive the log.
  Log(Clock& clock, Options options) : clock_(clock), options_(std::move(options)) {}
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  /// Whether the line would be written: where it costs something to find out what to say.
  [[nodiscard]] bool wants(LogLevel level, std::string_view target) const;
  /// Other lines are wanted from now on.
  void change(LogFilter filter);
  /// `target` names the part of the server that speaks: `http`, `tenancy`. Texts may come from anywhere: no terminal and no reader of JSON obeys
  /// anything in them. `trace`: to which it belongs; null: none.
  void write(LogLevel level, std::string_view target, std::string_view message, Fields fields = {}, const TraceContext* trace = nullptr);

 private:
  Clock& clock_;
  Options options_;
  mutable SharedMutex filtering_;        // of options_.filter
  Mutex writing_;                        // held while options_.write runs
};

}  // namespace varpulis::telemetry
