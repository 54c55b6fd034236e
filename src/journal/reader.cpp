#include "journal/journal.h"

namespace varpulis::journal {

Result<Journal::Reader> Journal::read(std::uint32_t program, std::uint64_t number) {
  MutexLock lock(mutex_);
  const std::uint64_t next = programs_.next(program);
  if (number > next) {
    return Error(ErrorCode::not_found,
                 fmt::format("the journal in {} has entries of pipeline {} only up to {}, but entry {} was requested",
                             folder_, program, next - 1, number));
  }
  std::vector<Stretch> stretches = programs_.stretches(program, number);
  if (number < next && stretches.empty()) {
    return Error(ErrorCode::not_found,
                 fmt::format("the journal in {} no longer contains entry {} of pipeline {}", folder_, number, program));
  }
  Reader reader(program, number, next, std::move(stretches));
  lock.unlock();
  // After the entries were counted: another thread may append at any moment, and the reader looks in the files alone.
  VARPULIS_CHECK(write());
  VARPULIS_CHECK(reader.find_first());
  return reader;
}

Journal::Reader::Reader(std::uint32_t program, std::uint64_t number, std::uint64_t end, std::vector<Stretch> stretches)
    : program_(program), number_(number), end_(end), stretches_(std::move(stretches)) {}

Error Journal::Reader::missing() const {
  const std::string& path = stretches_[std::min(stretch_, stretches_.size() - 1)].segment->path;
  return Error(ErrorCode::invalid_data,
               fmt::format("{}: cannot read entry {} of pipeline {} (near byte {}); the journal is corrupt", path,
                           number_, program_, offset_));
}

/// The last block that does not begin behind the wanted entry.
Result<void> Journal::Reader::find_first() {
  if (stretches_.empty()) return {};
  const Stretch& stretch = stretches_.front();
  segment_.emplace(*stretch.segment);
  std::size_t end = stretch.blocks.size();
  while (end - block_ > 1) {
    const std::size_t middle = block_ + (end - block_) / 2;
    offset_ = std::uint64_t{stretch.blocks[middle]} * 8;
    VARPULIS_TRY(const std::optional<RecordHeader> header, segment_->header(offset_));
    if (!header) return missing();
    (header->number <= number_ ? block_ : end) = middle;
  }
  offset_ = block_end_ = 0;
  return {};
}

Result<std::optional<Entry>> Journal::Reader::next() {
  while (number_ < end_) {
    if (offset_ >= block_end_) {
      if (block_ == stretches_[stretch_].blocks.size()) {
        if (++stretch_ == stretches_.size()) return missing();
        block_ = 0;
        segment_.emplace(*stretches_[stretch_].segment);
      }
      offset_ = std::uint64_t{stretches_[stretch_].blocks[block_++]} * 8;
      block_end_ = (offset_ / Stretch::block_bytes + 1) * Stretch::block_bytes;
    }
    VARPULIS_TRY(const std::optional<RecordHeader> header, segment_->header(offset_));
    if (!header || header->type == RecordType::end) {
      block_end_ = offset_;
      continue;
    }
    const std::uint64_t offset = std::exchange(offset_, offset_ + record_bytes(header->length));
    if (header->type != RecordType::entry || header->program != program_ || header->number < number_) continue;
    if (header->number > number_) return missing();
    VARPULIS_TRY(const std::optional<std::string_view> bytes, segment_->bytes(offset, *header));
    if (!bytes) return missing();
    return std::optional(Entry{.program = program_, .number = number_++, .kind = header->kind, .bytes = *bytes});
  }
  return std::optional<Entry>();
}

}  // namespace varpulis::journal
