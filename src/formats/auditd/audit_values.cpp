#include "formats/auditd/audit_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "codec/number.h"
#include "codec/utf8.h"

namespace varpulis::formats {

bool is_audit_number(std::string_view name) {
  static constexpr std::string_view names[] = {"argc",  "exit",  "ino",     "inode", "item", "items",
                                               "major", "minor", "old-ses", "ses",   "sig",  "syscall"};
  return name.ends_with("id") || name.ends_with("port") || name.ends_with("_len") ||
         std::ranges::find(names, name) != std::end(names);
}

bool is_audit_string(std::string_view record_type, std::string_view name) {
  static constexpr std::string_view names[] = {
      "acct", "cgroup",    "cmd",   "comm", "cwd",       "device",  "dir",      "exe", "file", "grp",  "key",
      "name", "new_group", "ocomm", "path", "proctitle", "profile", "root_dir", "sw",  "vm",   "watch"};
  static constexpr std::string_view guest_resources[] = {"chardev", "disk", "fs", "net", "rng"};
  // In other records, a0 to a3 are the registers of a system call.
  if (record_type == "EXECVE") return name.size() > 1 && name[0] == 'a' && codec::is_digit(name[1]);
  if (name == "data") return record_type.ends_with("TTY");
  if (name.starts_with("old-") || name.starts_with("new-"))
    return std::ranges::count(guest_resources, name.substr(4)) > 0;
  return name == "invalid_context" || std::ranges::find(names, name) != std::end(names);
}

std::string audit_bytes(std::string_view value) {
  const auto is_hex = [](char c) { return codec::is_digit(c) || (c >= 'A' && c <= 'F'); };
  if (value.size() % 2 != 0 || !std::ranges::all_of(value, is_hex)) return std::string(value);
  const auto digit = [value](std::size_t i) { return value[i] < 'A' ? value[i] - '0' : value[i] - 'A' + 10; };
  std::string bytes;
  for (std::size_t i = 0; i < value.size(); i += 2) bytes += static_cast<char>(digit(i) * 16 + digit(i + 1));
  return bytes;
}

std::string audit_text(std::string_view bytes) {
  std::string text;
  for (bytes = bytes.substr(0, bytes.find_last_not_of('\0') + 1); !bytes.empty();) {
    const auto first = static_cast<unsigned char>(bytes[0]);
    const std::string_view character = bytes.substr(0, static_cast<std::size_t>(std::max(1, std::countl_one(first))));
    const bool is_valid = first < 0x80 || codec::is_utf8(character);
    if (!is_valid) text += fmt::format("\\x{:02X}", first);
    else if (first == 0) text += ' ';
    else text += character;
    bytes.remove_prefix(is_valid ? character.size() : 1);
  }
  return text;
}

}  // namespace varpulis::formats
