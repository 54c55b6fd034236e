#pragma once
// What the sinks of a program write to, as SinkPorts tells them apart.
#include <string>

#include "catalog/connector.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether a program waits for what it sends there.
[[nodiscard]] bool is_awaited(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type);
/// Sinks with one target share a port. Empty: it shares none.
[[nodiscard]] std::string target_of(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type);
/// A target as checkpoints have it: without the password of an address. Earlier releases stored all of it.
[[nodiscard]] std::string stored_target(std::string_view target);
/// All that the connector is opened with.
[[nodiscard]] std::string settings_of(const sema::BoundSink& sink);
/// 16 digits in place of the target, which can hold secrets.
[[nodiscard]] std::string target_mark(const sema::BoundSink& sink, const catalog::ConnectorDescriptor& type);

}  // namespace varpulis::live
