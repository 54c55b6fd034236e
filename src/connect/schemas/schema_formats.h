#pragma once
// Adds Avro, Protobuf, Sparkplug B and the schema registry to a connector type that carries binary messages.
#include "catalog/connector.h"

namespace varpulis::connect {

void add_schema_parameters(catalog::ConnectorDescriptor& descriptor);
/// The settings for the connector itself.
[[nodiscard]] catalog::ConnectorSettings without_schema_parameters(catalog::ConnectorSettings settings);
/// The same for a sink, whose rows in a format with schemas are tagged JSON (tagged_rows.h). Errors: it has no schema.
[[nodiscard]] Result<catalog::ConnectorSettings> inner_sink_settings(const catalog::ConnectorSettings& settings);
/// What the schema parameters add to the target of a sink; empty for other formats.
[[nodiscard]] std::string schema_mark(const catalog::ConnectorSettings& settings);

[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_schema_source(
    const catalog::SourceSupport& inner, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host);
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_schema_sink(const catalog::SinkSupport& inner,
                                                                      const catalog::ConnectorSettings& settings,
                                                                      const catalog::SinkHost& host);

/// Sets `sources` and `sinks`. The sink must encode its records with AddressedRows and row_writer().
/// Static, because GCC 14 otherwise lets the linker merge instances whose file-local arguments have the same names.
template <const catalog::SourceSupport& Sources, const catalog::SinkSupport& Sinks>
[[nodiscard]] static catalog::ConnectorDescriptor with_schema_formats(catalog::ConnectorDescriptor descriptor) {
  using Settings = catalog::ConnectorSettings;
  static const catalog::SourceSupport wrapped_sources = [] {
    catalog::SourceSupport support = Sources;
    support.open = [](const std::vector<Settings>& subscriptions, const catalog::SourceHost& host) {
      return open_schema_source(Sources, subscriptions, host);
    };
    return support;
  }();
  static const catalog::SinkSupport wrapped_sinks = [] {
    catalog::SinkSupport support = Sinks;
    support.target = [](const Settings& settings) {
      return Sinks.target(without_schema_parameters(settings)) + schema_mark(settings);
    };
    support.open = [](const Settings& settings, const catalog::SinkHost& host) {
      return open_schema_sink(Sinks, settings, host);
    };
    support.check = [](const Settings& settings) -> Result<void> {
      VARPULIS_TRY(const Settings inner, inner_sink_settings(settings));
      return Sinks.check(inner);
    };
    return support;
  }();
  descriptor.sources = &wrapped_sources;
  descriptor.sinks = &wrapped_sinks;
  add_schema_parameters(descriptor);
  return descriptor;
}

}  // namespace varpulis::connect
