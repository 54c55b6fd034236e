#pragma once
#include <functional>

#include "catalog/sink.h"

namespace varpulis::connect {

/// Appends rows [begin, begin + count) to `lines`, a line each.
using RowText = std::function<void(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines)>;

/// Sends rows to a web server, each as the body of a request.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_http_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host, RowText text);
/// Each as a JSON object, or several as JSON Lines.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_http_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host);
/// Sends up to `rows_max` records per request, as a JSON array.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_http_array_sink(const catalog::ConnectorSettings& settings,
                                                                          const catalog::SinkHost& host, RowText text,
                                                                          std::size_t rows_max);
/// What is wrong with the settings that all sinks that send text have.
[[nodiscard]] Result<void> check_http_sink(const catalog::ConnectorSettings& settings);
/// Tells sinks apart. Addresses may hold secrets, so it is a hash.
[[nodiscard]] std::string target_of_http(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
