#pragma once
// Where traces, metrics and logs go by OpenTelemetry, by the variables that all programs with it share.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/secret.h"
#include "net/http_client.h"
#include "telemetry/record.h"
#include "telemetry/sampler.h"

namespace varpulis::telemetry {

struct OtlpSettings {
  net::HttpUrl collector;           // its target ends with `/`
  Secret headers;                   // of requests, each with its line end
  std::vector<Attribute> resource;  // describes this process
  Sampler sampler;

  /// `lookup` gives the value of a variable. None: OTEL_EXPORTER_OTLP_ENDPOINT is not set, and nothing leaves. Errors name the variable that is
  /// wrong.
  [[nodiscard]] static Result<std::optional<OtlpSettings>> read(const std::function<std::optional<std::string>(std::string_view name)>& lookup);
};

}  // namespace varpulis::telemetry
