// How a journal is taken up: what a crash may leave is mended, everything else is refused before anything is changed.
#include "journal/journal.h"

namespace varpulis::journal {
namespace {

constexpr std::uint64_t copied_bytes = 256 * 1024;

Error damaged(const Segment& segment, std::uint64_t offset, std::string_view how) {
  return Error(ErrorCode::invalid_data, fmt::format("{} is corrupt at byte {}: {}", segment.path, offset, how));
}

Result<void> write_zeros(File& file, std::uint64_t from, std::uint64_t to) {
  const std::string zeros(std::min(copied_bytes, to - from), '\0');
  for (; from < to; from += zeros.size()) {
    VARPULIS_CHECK(write_all(file, from, std::string_view(zeros).substr(0, to - from)));
  }
  return file.sync();
}

/// Writes once more what the file has there.
Result<void> write_again(Segment& segment, std::uint64_t from) {
  std::string bytes;
  for (; from < segment.used; from += bytes.size()) {
    bytes.resize(std::min(copied_bytes, segment.used - from));
    VARPULIS_TRY(const std::size_t size, segment.file->read(from, bytes));
    if (size < bytes.size()) return damaged(segment, from + size, "the file was truncated");
    VARPULIS_CHECK(write_all(*segment.file, from, bytes));
  }
  return segment.file->sync();
}

/// A copy of a folder may lack the room that the file had.
Result<void> reserve_again(Segment& segment) {
  VARPULIS_TRY(const std::uint64_t size, segment.file->size());
  if (size >= segment.header.bytes) return {};
  VARPULIS_CHECK(segment.file->reserve(segment.header.bytes));
  return segment.file->sync();
}

}  // namespace

Result<std::unique_ptr<Journal>> Journal::open(Disk& disk, std::string folder, Options options) {
  VARPULIS_CHECK(disk.make_folder(folder));
  VARPULIS_TRY(Disk::Locked locked, disk.lock(folder + "/journal-lock"));
  if (!locked.lock) {
    const std::string holder = locked.holder == 0 ? "another process" : fmt::format("process {}", locked.holder);
    return Error(
        ErrorCode::unavailable,
        fmt::format("{} is in use by {}. Hint: stop that process, or choose another directory", folder, holder));
  }
  std::unique_ptr<Journal> journal(new Journal(disk, std::move(folder), std::move(options)));
  journal->lock_ = std::move(locked.lock);
  VARPULIS_CHECK(journal->take_up());
  return journal;
}

Result<void> Journal::take_up() {
  VARPULIS_TRY(std::vector<std::shared_ptr<Segment>> found, find_segments());
  if (found.empty()) {
    VARPULIS_TRY(const bool is_made, make_segment(0));
    if (!is_made)
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("not enough disk space for a journal in {}. Hint: free some space, or "
                               "choose another directory",
                               folder_));
    const MutexLock lock(mutex_);
    begin_segment();
    return {};
  }
  const MutexLock lock(mutex_);
  std::uint64_t synced = 0;
  std::size_t last = 0;
  for (;; ++last) {
    VARPULIS_TRY(const bool goes_on, learn_records(found[last], synced));
    if (!goes_on) break;
    if (last + 1 == found.size()) {
      return Error(ErrorCode::invalid_data, fmt::format("{}/{} is missing", folder_, segment_name(found[last]->header.number + 1)));
    }
  }
  VARPULIS_CHECK(take_up_aside(found.front()->header.number));
  VARPULIS_CHECK(cut(found, last));
  for (const auto& segment : found) {
    VARPULIS_CHECK(reserve_again(*segment));
    // What a process left unsynced is with the system, and on the disk perhaps not, even if a sync now says so: where one has failed before, the
    // system takes the bytes for written.
    const std::uint64_t from = std::max(synced, segment->header.first + segment_header_bytes);
    if (segment->end() > synced) VARPULIS_CHECK(write_again(*segment, from - segment->header.first));
  }
  VARPULIS_CHECK(disk_.sync_folder(folder_));

  if (last + 1 < found.size()) {
    ahead_ = std::move(found.back());
    found.pop_back();
  }
  segments_ = std::move(found);
  current_ = segments_.back();
  durable_ = current_->end();
  if (current_->used == segment_header_bytes) {
    put_programs(programs_.text());
    current_->known_from = current_->end();
  }
  return {};
}

Result<std::vector<std::shared_ptr<Segment>>> Journal::find_segments() {
  std::vector<std::shared_ptr<Segment>> found;
  VARPULIS_TRY(const std::vector<std::string> names, disk_.list(folder_));
  for (const std::string& name : names) {
    const std::string path = fmt::format("{}/{}", folder_, name);
    if (path == unused_path()) VARPULIS_CHECK(disk_.remove(path));
    const std::optional<std::uint64_t> number = segment_number(name);
    if (!number) continue;
    auto segment = std::make_shared<Segment>();
    segment->path = path;
    VARPULIS_TRY(segment->file, disk_.open(path));
    VARPULIS_TRY(segment->header, read_segment_header(*segment->file, path, *number));
    if (!found.empty()) {
      const SegmentHeader& before = found.back()->header;
      const std::string next = segment_name(before.number + 1);
      if (name != next) return Error(ErrorCode::invalid_data, fmt::format("{}/{} is missing", folder_, next));
      if (before.first + before.bytes != segment->header.first)
        return damaged(*segment, 0, "the segment is not contiguous with the previous one");
    }
    found.push_back(std::move(segment));
  }
  return found;
}

/// False: the journal ends here, at Segment::used.
Result<bool> Journal::learn_records(const std::shared_ptr<Segment>& segment, std::uint64_t& synced) {
  SegmentReader reader(*segment);
  for (;;) {
    const std::uint64_t offset = segment->used;
    VARPULIS_TRY(const std::optional<RecordHeader> header, reader.header(offset));
    if (!header) return false;
    VARPULIS_TRY(const std::optional<std::string_view> bytes, reader.bytes(offset, *header));
    if (!bytes) return false;
    synced = std::max(synced, synced_before(*header, segment->end()));
    segment->used += record_bytes(header->length);
    is_closed_ = header->type == RecordType::closed;
    switch (header->type) {
      case RecordType::entry:
        if (header->number != programs_.next(header->program)) {
          return damaged(*segment, offset,
                         fmt::format("entry {} of pipeline {} follows entry {}", header->number, header->program,
                                     programs_.next(header->program) - 1));
        }
        programs_.add(header->program, segment, offset);
        ++opened_.entries;
        break;
      case RecordType::programs:
        if (!programs_.learn(*bytes)) return damaged(*segment, offset, "cannot read the pipelines' sequence numbers");
        if (offset == segment_header_bytes) segment->known_from = segment->end();
        break;
      case RecordType::end: return true;
      case RecordType::closed: break;
    }
  }
}

/// Removes what lies behind the end, so that nothing of it is ever taken for a record again.
Result<void> Journal::cut(std::vector<std::shared_ptr<Segment>>& segments, std::size_t last) {
  const Segment& torn = *segments[last];
  std::vector<std::uint64_t> ends;
  for (std::size_t i = last; i < segments.size(); ++i) {
    VARPULIS_TRY(const SegmentReader::Remains remains, SegmentReader(*segments[i]).look_behind(segments[i]->used));
    // A crash tears only what was not synced.
    if (remains.synced > torn.end())
      return damaged(torn, torn.used, "an invalid record precedes entries that were already synced");
    ends.push_back(remains.end);
  }
  for (std::size_t i = last; i < segments.size(); ++i) {
    const std::uint64_t from = segments[i]->used, end = ends[i - last];
    if (end == from) continue;
    VARPULIS_CHECK(write_zeros(*segments[i]->file, from, end));
    opened_.cut_bytes += end - from;
  }
  for (; segments.size() > last + 2; segments.pop_back()) VARPULIS_CHECK(disk_.remove(segments.back()->path));
  return {};
}

}  // namespace varpulis::journal
