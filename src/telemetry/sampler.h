#pragma once
// Which traces are recorded.
#include <string_view>

#include "base/result.h"
#include "telemetry/trace_context.h"

namespace varpulis::telemetry {

class Sampler {
 public:
  /// All of them, but those that another program has left out.
  Sampler() = default;
  /// What OTEL_TRACES_SAMPLER and OTEL_TRACES_SAMPLER_ARG say; empty texts are not set. Errors: the sampler is unknown,
  /// or the share is none.
  [[nodiscard]] static Result<Sampler> parse(std::string_view name, std::string_view argument);

  /// `parent`: null where the trace begins.
  [[nodiscard]] bool wants(const TraceId& trace, const TraceContext* parent) const;

 private:
  bool asks_parent_ = true;
  double share_ = 1;  // of the traces
};

}  // namespace varpulis::telemetry
