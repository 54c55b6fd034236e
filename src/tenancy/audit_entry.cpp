#include "tenancy/audit_entry.h"

#include <nlohmann/json.hpp>

#include "base/code_point.h"
#include "base/json_text.h"
#include "base/time.h"
#include "data/json_tree.h"

namespace varpulis::tenancy {
namespace {

using Outcome = AuditEntry::Outcome;

constexpr std::array<std::string_view, 3> outcome_words{"success", "failure", "denied"};

/// Whether a character does something to the text around it: controls, ends of lines, marks of direction.
bool acts(char32_t c) {
  return (c >= 0x7f && c < 0xa0) || c == 0x61c || c == 0x200e || c == 0x200f || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

/// The beginning of a long text, up to a whole character.
std::string shortened(std::string_view text) {
  std::size_t size = 0;
  while (size + first_code_point(text.substr(size)).bytes <= audit_text_bytes_max) size += first_code_point(text.substr(size)).bytes;
  return fmt::format("{} ... ({} bytes more)", text.substr(0, size), text.size() - size);
}

/// What was read from a line is written the same again.
bool is_too_long(std::string_view text) {
  constexpr std::size_t note_bytes_max = 40;
  return text.size() > audit_text_bytes_max + (text.ends_with(" bytes more)") ? note_bytes_max : 0);
}

void append_text(std::string& out, std::string_view text) {
  // A byte that is no character would make the line unreadable as JSON.
  constexpr JsonEscapes escapes = {.is_escaped = [](char32_t c) { return c == 0xfffd || acts(c); }};
  append_json_text(out, is_too_long(text) ? shortened(text) : text, escapes);
}

void append_member(std::string& out, std::string_view name, std::string_view text) {
  out += ",\"";
  out += name;
  out += "\":";
  append_text(out, text);
}

/// Takes a member that is a text; false: it is there, and something else.
bool take(const nlohmann::json& from, const char* name, std::string& to) {
  const auto found = from.find(name);
  if (found == from.end()) return true;
  const auto* const text = found->get_ptr<const std::string*>();
  if (text != nullptr) to = *text;
  return text != nullptr;
}

}  // namespace

std::string to_json(const AuditEntry& entry) {
  std::string out = fmt::format("{{\"timestamp\":\"{}\"", format_time({entry.at}));
  append_member(out, "actor", entry.actor);
  append_member(out, "action", entry.action);
  append_member(out, "target", entry.target);
  append_member(out, "outcome", outcome_words[static_cast<std::size_t>(entry.outcome)]);
  const auto append_known = [&out](std::string_view name, std::string_view text) {
    if (!text.empty()) append_member(out, name, text);
  };
  append_known("tenant", entry.tenant);
  append_known("detail", entry.detail);
  append_known("ip", entry.ip);
  append_known("key_id", entry.key_id);
  append_known("request_id", entry.request_id);
  out += '}';
  return out;
}

std::optional<AuditEntry> audit_entry_of(std::string_view line) {
  const nlohmann::json json = data::json_tree(line);
  if (!json.is_object()) return std::nullopt;
  AuditEntry entry;
  std::string timestamp, outcome;
  if (!take(json, "timestamp", timestamp) || !take(json, "outcome", outcome) || !take(json, "actor", entry.actor) ||
      !take(json, "action", entry.action) || !take(json, "target", entry.target) || !take(json, "tenant", entry.tenant) ||
      !take(json, "detail", entry.detail) || !take(json, "ip", entry.ip) || !take(json, "key_id", entry.key_id) ||
      !take(json, "request_id", entry.request_id)) {
    return std::nullopt;
  }
  const std::optional<EventTime> at = parse_time(timestamp);
  const auto* const word = std::ranges::find(outcome_words, outcome);
  if (!at || word == outcome_words.end()) return std::nullopt;
  entry.at = at->ns;
  entry.outcome = static_cast<Outcome>(word - outcome_words.begin());
  return entry;
}

}  // namespace varpulis::tenancy
