#pragma once
// How `.alert` passes its lifecycle arguments to the engine and to sinks.
#include <string>
#include <string_view>

#include "catalog/alert_lifecycle.h"

namespace varpulis::catalog {

/// The last argument of Effects::alert(), which is opaque to the runtime and to the messages between tasks.
struct AlertEnvelope {
  std::string receiver = {};  // a webhook URL or a connector name
  AlertLifecycle lifecycle = {};

  /// With the default lifecycle, this is the receiver itself.
  [[nodiscard]] std::string encoded() const;
  [[nodiscard]] static AlertEnvelope decode(std::string_view bytes);
};

inline constexpr std::string_view alertmanager_type = "alertmanager";

/// Like sent_alert_schema(), with `name`, `key` and `resolves` before `severity`.
[[nodiscard]] const data::SchemaPtr& grouped_alert_schema();
/// Like grouped_alert_schema(), with `resolve_after`, `labels` and `annotations` before `severity`.
[[nodiscard]] const data::SchemaPtr& alertmanager_alert_schema();
/// Whether `.alert` made rows of this schema, with the severity in the last column.
[[nodiscard]] bool is_rated_alert_schema(const data::SchemaPtr& schema);

}  // namespace varpulis::catalog
