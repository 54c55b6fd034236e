#pragma once
// Measures pieces of work, and tells which belong together.
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "telemetry/record.h"
#include "telemetry/sampler.h"

namespace varpulis::telemetry {

class Tracer;

/// A piece of work, from Tracer::begin() to end() or its destruction. For one thread at a time. The Tracer outlives it.
class Span {
 public:
  static constexpr std::size_t attributes_max = 64;

  /// Is not recorded.
  Span() = default;
  Span(Span&& other) noexcept = default;
  Span& operator=(Span&& other) noexcept;
  ~Span() { end(); }

  /// For what is done or asked for in its name, and for logs. Null: it belongs to no trace.
  [[nodiscard]] const TraceContext* context() const { return context_ ? &*context_ : nullptr; }
  /// Whether it is recorded: else there is no need to find out what set() is to say.
  [[nodiscard]] bool is_recorded() const { return record_ != nullptr; }
  void set_name(std::string_view name);
  void set(std::string_view name, std::string_view value);
  void set(std::string_view name, const char* value) { set(name, std::string_view(value)); }
  void set(std::string_view name, std::int64_t value);
  void set(std::string_view name, double value);
  void set(std::string_view name, bool value);
  void fail(std::string_view cause);
  void end();

 private:
  friend class Tracer;
  void add(Attribute attribute);

  std::optional<TraceContext> context_;
  std::unique_ptr<SpanRecord> record_;  // null: not recorded
  Tracer* tracer_ = nullptr;
  std::int64_t begun_ = 0;  // by Clock::now()
};

/// Any thread.
class Tracer {
 public:
  /// Records nothing: spans have the context of their parent.
  Tracer() = default;
  /// `seed` is random. `clock` is asked on all threads. Both it and `sink` outlive the Tracer.
  Tracer(RecordSink& sink, Clock& clock, Sampler sampler, std::array<std::uint64_t, 2> seed)
      : sink_(&sink), clock_(&clock), sampler_(sampler), seed_(seed) {}
  Tracer(const Tracer&) = delete;
  Tracer& operator=(const Tracer&) = delete;

  /// `parent`: null where the trace begins. `is_remote`: it came from another process.
  [[nodiscard]] Span begin(std::string_view name, SpanKind kind, const TraceContext* parent, bool is_remote = false);

 private:
  friend class Span;
  template <std::size_t Size>
  std::array<std::uint8_t, Size> next_id();

  RecordSink* sink_ = nullptr;
  Clock* clock_ = nullptr;
  Sampler sampler_;
  std::array<std::uint64_t, 2> seed_{};
  std::atomic<std::uint64_t> numbers_ = 0;
};

}  // namespace varpulis::telemetry
