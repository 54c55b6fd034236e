#pragma once
// Bulk conversions for the events of a request: a MessageBatch whose messages have only a payload.
#include <span>
#include <string>
#include <string_view>

#include "live/message_batch.h"

namespace varpulis::live {

/// The batch that MessageBatch::encode() makes of these payloads, without a connector or an arrival time.
[[nodiscard]] MessageBatch request_batch(const catalog::SourcePlace& place, std::span<const std::string_view> events);

/// Replaces the bytes of a batch, in place, by the lines that append_message() makes of its messages. Returns false and
/// changes nothing unless all messages are JSON objects without topic, time or members. Marks (peer_marks.h) may follow
/// them, and become route records.
[[nodiscard]] bool convert_to_lines(std::uint8_t kind, std::string& bytes);

}  // namespace varpulis::live
