#include "formats/cri/partial_lines.h"

#include "codec/record_faults.h"

#include <utility>

namespace varpulis::codec {

std::optional<std::string_view> PartialLines::add(std::string_view line, std::uint64_t number, std::uint64_t offset) {
  if (completed_ != nullptr) *std::exchange(completed_, nullptr) = {};
  const std::optional<CriLine> part = cri_line(line);
  if (!part) return line;
  Parts& parts = streams_[part->stream];
  if (parts.first_prefix.empty()) {
    if (!part->is_partial) return line;
    parts = {.first_prefix = std::string(part->prefix), .text = {}, .number = number, .offset = offset};
  }
  if (!parts.is_too_long && parts.text.size() + line.size() > bytes_max_) {
    report(parts, record_fault::long_line);
    parts.is_too_long = true;
  }
  if (part->is_partial) {
    if (!parts.is_too_long) parts.text += part->text;
    return std::nullopt;
  }
  completed_ = &parts;
  if (parts.is_too_long) return std::nullopt;
  return joined_.assign(part->prefix).append(" ").append(parts.text).append(part->text);
}

void PartialLines::finish() {
  if (completed_ != nullptr) *std::exchange(completed_, nullptr) = {};
  for (Parts& parts : streams_) {
    if (!parts.first_prefix.empty() && !parts.is_too_long)
      report(parts, "the input ends before this partial line is completed");
    parts = {};
  }
}

void PartialLines::report(const Parts& parts, std::string_view cause) {
  faults_.bad(parts.number, parts.offset, cause, parts.first_prefix + ' ' + parts.text);
}

}  // namespace varpulis::codec
