#include "journal/frames.h"

#include <cstring>

#include <fmt/format.h>

#include "journal/crc32c.h"

namespace varpulis::journal {
namespace {

constexpr std::size_t frame_size_at = 1, frame_checksum_at = 5, frame_head_bytes = 9;

std::uint32_t frame_number(std::string_view head, std::size_t at) {
  std::uint32_t number = 0;
  std::memcpy(&number, head.data() + at, sizeof number);
  return number;
}

}  // namespace

Result<void> FrameWriter::append(std::string& to, const Frame& frame) {
  if (frame.bytes.size() > Frame::bytes_max) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("a state frame of {} bytes exceeds the limit of {} bytes. Hint: reduce the pipeline's "
                             "state, for example with shorter windows or fewer keys",
                             frame.bytes.size(), Frame::bytes_max));
  }
  std::string head(frame_head_bytes, static_cast<char>(frame.kind));
  const auto size = static_cast<std::uint32_t>(frame.bytes.size());
  std::memcpy(head.data() + frame_size_at, &size, sizeof size);
  checksum_ = crc32c(frame.bytes, crc32c(std::string_view(head).substr(0, frame_checksum_at), checksum_));
  std::memcpy(head.data() + frame_checksum_at, &checksum_, sizeof checksum_);
  to.append(head).append(frame.bytes);
  return {};
}

void FrameReader::add(std::string_view bytes) {
  bytes_.erase(0, at_);
  before_ += std::exchange(at_, 0);
  bytes_.append(bytes);
}

Result<std::optional<Frame>> FrameReader::next() {
  const std::string_view rest = std::string_view(bytes_).substr(at_);
  if (rest.size() < frame_head_bytes) return std::optional<Frame>();
  const auto damaged = [this] {
    return Error(ErrorCode::invalid_data, fmt::format("the data is corrupt after byte {}", before_ + at_));
  };
  const std::size_t size = frame_number(rest, frame_size_at);
  if (size > Frame::bytes_max) return damaged();
  if (rest.size() < frame_head_bytes + size) return std::optional<Frame>();
  const Frame frame{.kind = static_cast<std::uint8_t>(rest.front()), .bytes = rest.substr(frame_head_bytes, size)};
  const std::uint32_t checksum = crc32c(frame.bytes, crc32c(rest.substr(0, frame_checksum_at), checksum_));
  if (checksum != frame_number(rest, frame_checksum_at)) return damaged();
  checksum_ = checksum;
  at_ += frame_head_bytes + size;
  return std::optional(frame);
}

}  // namespace varpulis::journal
