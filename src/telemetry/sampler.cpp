#include "telemetry/sampler.h"

#include <charconv>

namespace varpulis::telemetry {

Result<Sampler> Sampler::parse(std::string_view name, std::string_view argument) {
  static constexpr std::string_view by_parent = "parentbased_";
  Sampler sampler;
  if (name.empty()) return sampler;
  sampler.asks_parent_ = name.starts_with(by_parent);
  const std::string_view own = sampler.asks_parent_ ? name.substr(by_parent.size()) : name;
  if (own == "always_on") return sampler;
  if (own == "always_off") {
    sampler.share_ = 0;
    return sampler;
  }
  if (own != "traceidratio") {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("OTEL_TRACES_SAMPLER must be always_on, always_off or traceidratio, optionally prefixed "
                             "with `parentbased_`, got `{}`",
                             name));
  }
  if (argument.empty()) return sampler;
  const auto [end, error] = std::from_chars(argument.data(), argument.data() + argument.size(), sampler.share_);
  if (error != std::errc() || end != argument.data() + argument.size() || !(sampler.share_ >= 0 && sampler.share_ <= 1))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("OTEL_TRACES_SAMPLER_ARG must be a number between 0 and 1, got `{}`", argument));
  return sampler;
}

bool Sampler::wants(const TraceId& trace, const TraceContext* parent) const {
  if (asks_parent_ && parent != nullptr) return parent->is_sampled;
  if (share_ >= 1) return true;
  // The last seven bytes are random in every trace, and programs that look at them come to the same answer.
  std::uint64_t random = 0;
  for (std::size_t i = trace.size() - 7; i < trace.size(); ++i) random = (random << 8U) | trace[i];
  return static_cast<double>(random) < share_ * static_cast<double>(std::uint64_t{1} << 56U);
}

}  // namespace varpulis::telemetry
