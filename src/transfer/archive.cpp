#include "transfer/archive.h"

#include <charconv>

namespace varpulis::transfer {
namespace {

constexpr std::string_view archive_words = "varpulis backup ";

Error unusable_archive(std::string_view why) {
  return {ErrorCode::invalid_data, fmt::format("invalid backup: {}. Hint: use another backup", why)};
}

}  // namespace

std::string archive_line() { return fmt::format("{}{}\n", archive_words, transfer_form); }

Result<void> read_archive(const ArchiveInput& input, const FrameSink& take) {
  ArchiveReader reader;
  VARPULIS_CHECK(input([&](std::string_view bytes) { return reader.read(bytes, take); }));
  return reader.check_end();
}

/// False: it is not whole yet.
Result<bool> ArchiveReader::read_line() {
  constexpr std::size_t line_bytes_max = 40;
  const Error none(
      ErrorCode::invalid_data,
      "the file is not a Varpulis backup, or its header is corrupt. Hint: use a file created by `varpulis backup`");
  const std::size_t end = line_.find('\n');
  if (end > line_bytes_max) return line_.size() > line_bytes_max ? Result<bool>(none) : false;
  std::uint64_t form = 0;
  const char* const last = line_.data() + end;
  if (!line_.starts_with(archive_words) ||
      std::from_chars(line_.data() + archive_words.size(), last, form).ptr != last || form == 0)
    return none;
  if (form > transfer_form) {
    return Error(ErrorCode::invalid_data, fmt::format("the backup has format version {} from a newer release, but this "
                                                      "release supports up to {}. Hint: upgrade Varpulis",
                                                      form, transfer_form));
  }
  frames_.add(std::string_view(std::exchange(line_, {})).substr(end + 1));
  return true;
}

Result<void> ArchiveReader::read(std::string_view bytes, const FrameSink& take) {
  if (has_line_) {
    frames_.add(bytes);
  } else {
    line_ += bytes;
    VARPULIS_TRY(has_line_, read_line());
  }
  while (!has_ended_) {
    const Result<std::optional<journal::Frame>> frame = frames_.next();
    if (!frame) return unusable_archive(frame.error().message());
    if (!*frame) return {};
    const auto kind = static_cast<ArchiveKind>((*frame)->kind);
    if (!std::exchange(has_head_, true) && kind != ArchiveKind::head)
      return unusable_archive("the header record is missing");
    has_ended_ = kind == ArchiveKind::end;
    VARPULIS_CHECK(take(**frame));
  }
  return frames_.is_at_end() ? Result<void>() : unusable_archive("unexpected data after the end marker");
}

Result<void> ArchiveReader::check_end() const {
  if (has_ended_) return {};
  return unusable_archive("the archive is truncated or corrupt");
}

}  // namespace varpulis::transfer
