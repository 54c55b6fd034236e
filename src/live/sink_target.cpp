#include "live/sink_target.h"

#include "catalog/secret.h"
#include "data/duration_text.h"
#include "data/fingerprint.h"
#include "data/text.h"

namespace varpulis::live {

bool is_awaited(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type) { return !type.sinks->tells_people && (!sink.for_alerts || type.local); }

std::string target_of(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type) {
  const std::string target = type.sinks->target({.connector = sink.connector, .type = sink.type, .parameters = sink.parameters});
  return target.empty() ? target : fmt::format("{}{} {}", is_awaited(sink, type) ? "" : "alerts by ", type.name, target);
}

std::string stored_target(std::string_view target) { return catalog::without_secrets(nullptr, {}, target); }

std::string settings_of(const sema::BoundSink& sink) {
  std::string text = fmt::format("{} {}", sink.type, sink.connector);
  for (const auto& [name, value] : sink.parameters) text += fmt::format("\n{}: {}", name, data::stored_setting(value));
  return text;
}

std::string target_mark(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type) {
  constexpr std::size_t digits = 16;
  const std::string target = target_of(sink, type);
  return data::fingerprint(target.empty() ? settings_of(sink) : target).substr(0, digits);
}

}  // namespace varpulis::live
