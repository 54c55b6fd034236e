#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::letters {

/// A line of a file that codec::DeadLetterFile has written.
struct Letter {
  std::string id;         // follows from all the rest
  std::string timestamp;  // when it was kept, RFC 3339; empty: unknown
  std::string connector;  // that refused the row; empty: the record was no event
  std::string target;     // live::target_mark() of where it was to go
  std::string source;     // where the record came from: a file, or a type of events
  std::uint64_t line = 0, offset = 0;  // in it
  std::string input;  // of a message: the connector that took it
  std::string from;   // and where: a JSON object with the connector, the topic and what else the other side has said; empty: it is not known
  std::string cause;
  std::string record;       // as it came, or was sent
  bool is_damaged = false;  // a process ended while it wrote this: `record` is what there is
  bool is_unique = false;   // it has a tag, so no other letter has its id

  [[nodiscard]] bool is_refused() const { return !connector.empty(); }
};

[[nodiscard]] Letter letter_of(std::string_view line);
/// Its id alone.
[[nodiscard]] std::string id_of(std::string_view line);
/// Appends the member that identifies a journaled letter (letter_journal.h). `tag` needs no JSON escapes.
void add_tag(std::string& line, std::string_view tag);
/// Empty if the line has none.
[[nodiscard]] std::string_view tag_of(std::string_view line);

/// For people: `to Desk`, `from events.jsonl:4`, `from In, topic orders, partition 3, offset 17`. Nothing is escaped.
[[nodiscard]] std::string way_of(const Letter& letter);

/// As interfaces write it: `{"id", "timestamp", "kind": "refused" | "unreadable", "connector", "from", "error", "event", "record"}`. `connector` is the source
/// where none refused it, and `event` the record where that is a JSON object, else null. Of records beyond `record_bytes_max` the beginning is shown, with
/// `truncated`; those that are not UTF-8 are `record_base64`.
[[nodiscard]] std::string to_json(const Letter& letter, std::size_t record_bytes_max);

}  // namespace varpulis::letters
