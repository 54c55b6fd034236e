#pragma once
#include <functional>

#include "catalog/source.h"
#include "client/connector_abi.h"

namespace varpulis::connect {

class TokenRefresher;

/// Events by a loadable part, which a thread of its own asks for them.
[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_loaded_source(
    std::string_view part, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host, std::shared_ptr<TokenRefresher> tokens = nullptr);
/// The same for a part that is there already. `client` outlives the source. `on_open` receives what its open() returns, and can
/// give a built-in client what the C interface cannot carry.
[[nodiscard]] std::unique_ptr<catalog::Source> make_loaded_source(
    const varpulis_source_client& client, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host, std::function<void(void*)> on_open = {},
    std::shared_ptr<TokenRefresher> tokens = nullptr);

}  // namespace varpulis::connect
