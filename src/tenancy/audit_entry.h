#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::tenancy {

/// An action of a caller, done or attempted. Texts may be anything, also what an unknown caller sent.
struct AuditEntry {
  enum class Outcome : std::uint8_t { success, failure, denied };

  std::int64_t at = 0;  // ns since 1970, UTC
  std::string actor;    // a user, or the name of a key
  std::string action;   // what: `pipeline_deploy`
  std::string target;   // to what
  Outcome outcome = Outcome::success;
  // Empty: unknown, or of no concern.
  std::string tenant;
  std::string detail;
  std::string ip;
  std::string key_id;
  std::string request_id;

  bool operator==(const AuditEntry&) const = default;
};

/// Of one text. Of longer ones the beginning is kept, with the number of bytes that it lacks.
inline constexpr std::size_t audit_text_bytes_max = 4096;

/// One line of JSON, without the end of the line: {"timestamp":"2026-03-02T09:00:00Z","actor":...,"action":...,"target":...,"outcome":"success"}, then
/// those of tenant, detail, ip, key_id and request_id that are not empty. No character in it moves a terminal's cursor or turns the direction of text.
[[nodiscard]] std::string to_json(const AuditEntry& entry);
/// The reverse; no result: the line is none.
[[nodiscard]] std::optional<AuditEntry> audit_entry_of(std::string_view line);

}  // namespace varpulis::tenancy
