#pragma once
// Which trace a piece of work belongs to, and how programs tell each other: the headers of the W3C recommendation "Trace Context".
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::telemetry {

using TraceId = std::array<std::uint8_t, 16>;
using SpanId = std::array<std::uint8_t, 8>;

struct TraceContext {
  TraceId trace_id{};
  SpanId span_id{};         // of the work in whose name others are asked
  bool is_sampled = false;  // the trace is recorded
  std::string state;        // `tracestate`, as it came

  /// As the header `traceparent` has it.
  [[nodiscard]] std::string trace_parent() const;
};

/// What the headers `traceparent` and `tracestate` say; several of the latter are one, with commas between them. None: the first does not follow the
/// rules, and the trace begins here. A `tracestate` that does not is left out.
[[nodiscard]] std::optional<TraceContext> read_trace_context(std::string_view trace_parent, std::string_view trace_state);

/// Hexadecimal digits, as logs and OpenTelemetry have them.
[[nodiscard]] std::string text(const TraceId& id);
[[nodiscard]] std::string text(const SpanId& id);

}  // namespace varpulis::telemetry
