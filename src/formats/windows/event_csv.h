#pragma once
// The CSV of EvtxECmd and Splunk, whose columns are the members of their JSON.
#include <optional>

#include "formats/csv/csv_record.h"
#include "formats/windows/event.h"

namespace varpulis::formats::windows {

/// The header of such a table, which it stores in `state`, or a row after it. None: the input is not such a table.
[[nodiscard]] std::optional<codec::Frame> next_table_frame(std::string_view bytes, bool is_last, std::size_t bytes_max,
                                                           codec::ParserState& state);

/// `header` is that of the state. Returns why the row is invalid, or nothing. The event refers to `cells`.
[[nodiscard]] std::string_view read_event_row(std::string_view row, const void* header, codec::CsvSplitter& cells,
                                              FlatEvent& event);

}  // namespace varpulis::formats::windows
