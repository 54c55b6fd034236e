#pragma once
// The text of a row, as the parameter `format` of a sink says.
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/connector.h"
#include "codec/writer.h"

namespace varpulis::connect {

/// The value of a parameter that is a list, or names with commas between them.
[[nodiscard]] std::vector<std::string> listed_names(const catalog::ConnectorSettings& settings,
                                                    std::string_view parameter);
/// JSON by default. Null: no format of that name can be written.
[[nodiscard]] const codec::FormatDescriptor* row_format(const catalog::ConnectorSettings& settings);
/// For connectors that send a message for each row. A row is a
/// line, of which payload_of() gives what is sent. Errors: another word, no columns.
[[nodiscard]] Result<std::unique_ptr<codec::OutputWriter>> row_writer(const catalog::ConnectorSettings& settings);
/// The bytes that stand for a row. `unescaped` keeps what cannot be a view into the line.
[[nodiscard]] std::string_view payload_of(std::string_view line, std::deque<std::string>& unescaped);
/// The reverse: appends the line of a payload.
void append_payload(std::string& lines, std::string_view payload);
/// What web servers call it.
[[nodiscard]] std::string_view media_type(const catalog::ConnectorSettings& settings);
/// For files: `json`, `json-nested` or `csv`, of which the file makes a table (csv_table.h) out of JSON lines.
[[nodiscard]] Result<std::unique_ptr<codec::OutputWriter>> line_writer(const catalog::ConnectorSettings& settings);
[[nodiscard]] bool is_csv(const catalog::ConnectorSettings& settings);
/// What it adds to the name of a sink: rows of two formats do not go the same way.
[[nodiscard]] std::string format_mark(const catalog::ConnectorSettings& settings);

inline constexpr std::string_view format_summary = "Output format: {sink formats}. Default: json.";

}  // namespace varpulis::connect
