#pragma once
// The Confluent wire format, and how a source passes schemas to the decoder through the journal.
//
// A source stores each schema as the offset of a part of its own, before the first message that needs it. Journals,
// checkpoints and recordings keep offsets, so replay needs neither the registry nor the schema file. The text of the
// offset is the name of the format, a line feed and Definition::text.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace varpulis::schema {

/// A zero byte and the big-endian schema ID.
inline constexpr std::size_t frame_bytes = 5;

[[nodiscard]] inline std::optional<std::uint32_t> framed_id(std::string_view payload) {
  if (payload.size() < frame_bytes || payload.front() != '\0') return std::nullopt;
  const auto byte = [payload](std::size_t i) { return std::uint32_t{static_cast<unsigned char>(payload[i])}; };
  return byte(1) << 24U | byte(2) << 16U | byte(3) << 8U | byte(4);
}

inline void append_frame(std::string& out, std::uint32_t id) {
  out += '\0';
  for (const unsigned shift : {24U, 16U, 8U, 0U}) out += static_cast<char>(id >> shift);
}

/// Requires a framed payload.
[[nodiscard]] inline std::string with_framed_id(std::string_view payload, std::uint32_t id) {
  std::string changed;
  append_frame(changed, id);
  changed += payload.substr(frame_bytes);
  return changed;
}

/// Registry contexts can give one ID to several schemas. A source stores the first under that ID, and the others under
/// IDs that no registry assigns, which it also writes into their messages. None: the numbers do not fit.
[[nodiscard]] inline std::optional<std::uint32_t> local_id(std::uint32_t id, std::uint32_t variant) {
  if (variant == 0) return id;
  if (id >= 1U << 24U || variant >= 0x80U) return std::nullopt;
  return (0x80U | variant) << 24U | id;
}
/// Reverses local_id().
[[nodiscard]] inline std::uint32_t registered_id(std::uint32_t id) { return id > INT32_MAX ? id & 0xff'ffffU : id; }

/// Begins all parts that are not offsets of the connector.
inline constexpr std::string_view part_prefix = "(schema 1) ";
[[nodiscard]] inline std::string registry_part(std::uint32_t id) { return fmt::format("{}id {}", part_prefix, id); }
/// Independent of the path, which changes when a pipeline is restored or replayed elsewhere.
[[nodiscard]] inline std::string file_part(std::string_view event_type, std::string_view topic) {
  return fmt::format("{}file {} {}", part_prefix, event_type, topic);
}

/// Followed by a cause, a line feed and the payload. The journal holds this for a message whose schema is unusable,
/// so that replay rejects it even if the schema is registered later.
inline constexpr std::string_view rejected_mark = "\xff(schema rejected) ";

}  // namespace varpulis::schema
