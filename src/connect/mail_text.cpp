#include "connect/mail_text.h"

#include <algorithm>
#include <array>

#include "base/base64.h"
#include "codec/utf8.h"

namespace varpulis::connect {
namespace {

bool is_plain(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= 0x20 && c < 0x7f; });
}

/// On one line, without what could begin another header.
std::string in_one_line(std::string_view text) {
  std::string line(text);
  std::ranges::replace_if(line, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  return line;
}

/// The value of a header: words of letters beyond ASCII are encoded, at most 75 characters a piece.
std::string header_text(std::string_view text) {
  constexpr std::size_t plain_max = 60, piece_max = 42;
  const std::string line = in_one_line(text);
  if (is_plain(line) && line.size() <= plain_max && line.find("=?") == std::string::npos) return line;
  std::string encoded;
  for (std::string_view rest = line; !rest.empty();) {
    std::string_view piece = codec::utf8_prefix(rest, piece_max);
    if (piece.empty()) piece = rest.substr(0, piece_max);
    rest.remove_prefix(piece.size());
    encoded += fmt::format("{}=?UTF-8?B?{}?=", encoded.empty() ? "" : "\r\n ", to_base64(piece));
  }
  return encoded;
}

std::string header_text(const MailAddress& address) {
  if (address.name.empty()) return address.address;
  if (!is_plain(address.name)) return fmt::format("{} <{}>", header_text(address.name), address.address);
  std::string quoted;
  for (const char c : address.name) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return fmt::format("\"{}\" <{}>", quoted, address.address);
}

std::string date_text(EventTime time) {
  static constexpr std::array days{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
  static constexpr std::array months{"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const CivilTime at = civil_time(time);
  return fmt::format("{}, {} {} {} {:02}:{:02}:{:02} +0000", days[static_cast<std::size_t>(at.day_of_week - 1)], at.day, months[static_cast<std::size_t>(at.month - 1)], at.year,
                     at.hour, at.minute, at.second);
}

std::string subject_of(std::span<const Note> notes) {
  constexpr std::size_t text_max = 80;
  const Note& first = notes.front();
  const bool is_one_kind = std::ranges::all_of(notes, [&](const Note& note) { return note.subject == first.subject; });
  if (notes.size() > 1) return is_one_kind ? fmt::format("{}: {} alerts", first.subject, notes.size()) : fmt::format("{} alerts: {} and others", notes.size(), first.subject);
  const std::string_view line = std::string_view(first.text).substr(0, first.text.find('\n'));
  const std::string_view begin = codec::utf8_prefix(line, text_max);
  return fmt::format("{}: {}{}", first.subject, begin, begin.size() < line.size() ? "..." : "");
}

}  // namespace

std::optional<MailAddress> MailAddress::parse(std::string_view text) {
  const auto trimmed = [](std::string_view part) {
    const std::size_t begin = part.find_first_not_of(" \"");
    if (begin == std::string_view::npos) return std::string_view();
    return part.substr(begin, part.find_last_not_of(" \"") + 1 - begin);
  };
  MailAddress result;
  const std::size_t open = text.find('<');
  if (open != std::string_view::npos) {
    if (!text.ends_with('>')) return std::nullopt;
    result.name = in_one_line(trimmed(text.substr(0, open)));
    text = text.substr(open + 1, text.size() - open - 2);
  }
  result.address = trimmed(text);
  const std::size_t at = result.address.find('@');
  const bool is_clean = std::ranges::none_of(result.address, [](char c) { return static_cast<unsigned char>(c) <= 0x20 || c == '<' || c == '>' || c == ',' || c == 0x7f; });
  if (at == 0 || at == std::string::npos || at + 1 == result.address.size() || !is_clean) return std::nullopt;
  return result;
}

std::string mail_text(const MailHead& head, std::span<const Note> notes) {
  std::string to;
  for (const MailAddress& address : head.to) to += (to.empty() ? "" : ",\r\n ") + header_text(address);
  std::string mail = fmt::format(
      "From: {}\r\nTo: {}\r\nSubject: {}\r\nDate: {}\r\nMessage-ID: <{}@varpulis>\r\nAuto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
      "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n",
      header_text(head.from), to, header_text(head.subject.empty() ? subject_of(notes) : head.subject), date_text(head.date), head.id);
  std::string body;
  for (const Note& note : notes) body += fmt::format("{}{}\n{}, {}\n", body.empty() ? "" : "\n", note.text, note.subject, format_time(note.time));
  constexpr std::size_t line_bytes = 57;  // 76 characters
  for (std::string_view rest = body; !rest.empty(); rest.remove_prefix(std::min(rest.size(), line_bytes)))
    mail += to_base64(rest.substr(0, line_bytes)) + "\r\n";
  return mail;
}

}  // namespace varpulis::connect
