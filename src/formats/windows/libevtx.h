#pragma once
// libevtx, which is loaded on first use (docs/adr/0054-windows-event-logs.md).
#include "base/result.h"
#include "formats/windows/evtx_chunk.h"

namespace varpulis::formats::windows {

/// Fails if the library is not installed.
[[nodiscard]] Result<void> check_libevtx();

/// The XML of each span of the chunk; empty for those that the library cannot decode. Requires check_libevtx().
[[nodiscard]] Result<std::vector<std::string>> render_evtx_chunk(const EvtxChunk& chunk);

}  // namespace varpulis::formats::windows
