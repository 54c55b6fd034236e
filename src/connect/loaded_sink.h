#pragma once
#include "catalog/sink.h"
#include "client/connector_abi.h"
#include "codec/writer.h"

namespace varpulis::connect {

class TokenRefresher;

/// Rows by a loadable part, to which a thread of its own hands them over. Where the part keeps numbers beside the data, none comes twice. `writer`
/// makes their texts, a line each; null: as the parameter `format` says.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_loaded_sink(
    std::string_view part, const catalog::ConnectorSettings& settings, const catalog::SinkHost& host,
    std::unique_ptr<codec::OutputWriter> writer = nullptr, std::shared_ptr<TokenRefresher> tokens = nullptr);
/// Gets the handle of a built-in client, to pass it what settings cannot carry, and a SinkHost::tell for the sink's thread.
using ConfigureSink = std::function<void(void* handle, std::function<void(std::string_view)> tell)>;
/// As open_loaded_sink(), for a part that is there already. `client` outlives the sink.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> make_loaded_sink(
    const varpulis_sink_client& client, const catalog::ConnectorSettings& settings, const catalog::SinkHost& host,
    std::unique_ptr<codec::OutputWriter> writer = nullptr, const ConfigureSink& configure = nullptr,
    std::shared_ptr<TokenRefresher> tokens = nullptr);

/// As in catalog::SinkSupport. Sinks with the same settings are one.
[[nodiscard]] std::string target_of_loaded(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
