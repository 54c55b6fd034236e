#include "journal/journal.h"

#include <cstring>

#include "base/assert.h"
#include "journal/crc32c.h"

namespace varpulis::journal {
namespace {

/// Of the first segment; each is twice as large as the one before, up to Options::segment_bytes.
constexpr std::uint64_t first_segment_bytes = 1 << 20;
/// Instead of twice, where large entries come so fast that an append has to wait for the next segment.
constexpr std::uint64_t growth_in_a_rush = 8;
/// A segment takes at most one part in so many of the free room.
constexpr std::uint64_t parts_of_free = 16;
/// Of Options::left_free_bytes so much is left on the smallest disk.
constexpr std::uint64_t left_free_least = 8 << 20;
/// An append beyond that writes what is pending, without write() or sync(). It is more than a program appends ahead of
/// its syncs, so that the writing is left to the thread that syncs.
constexpr std::uint64_t pending_bytes_max = 32 << 20;
/// Such entries are copied before the lock is taken, and written by themselves.
constexpr std::uint64_t large_entry_bytes = 64 << 10;
/// Kept in each segment for the record that ends it.
constexpr std::uint64_t end_bytes = record_bytes(0);

void append_parts(std::string& bytes, std::span<const std::string_view> parts, std::uint64_t length) {
  for (const std::string_view part : parts) bytes.append(part);
  bytes.append((8 - length % 8) % 8, '\0');
}

std::uint64_t bytes_of(const std::vector<std::shared_ptr<Segment>>& segments) {
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) bytes += segment->header.bytes;
  return bytes;
}

}  // namespace

Journal::Journal(Disk& disk, std::string folder, Options options) : disk_(disk), folder_(std::move(folder)), options_(std::move(options)) {
  options_.segment_bytes = std::min(options_.segment_bytes, options_.room_bytes / 4) / 8 * 8;
}

Journal::~Journal() {
  if (!current_ || !sync().ok()) return;
  {
    const MutexLock lock(mutex_);
    if (is_closed_ || !fits(record_bytes(0))) return;
    put({.type = RecordType::closed}, {});
    is_closed_ = true;
  }
  const MutexLock files(files_);
  // It only makes the next opening surer of what it finds.
  [[maybe_unused]] const Result<void> ignored = flush();
}

Error Journal::fail(Error error) {
  const MutexLock lock(mutex_);
  if (!failure_) failure_ = std::move(error);
  return *failure_;
}

std::string Journal::unused_path() const { return fmt::format("{}/journal-unused", folder_); }

bool Journal::fits(std::uint64_t record) const {
  return !current_->is_full && current_->used + record + end_bytes <= current_->header.bytes;
}

std::uint64_t Journal::segment_for(std::uint64_t record) const {
  return segment_header_bytes + record_bytes(programs_.text_bytes()) + record + end_bytes;
}

std::uint64_t Journal::put(RecordHeader header, std::span<const std::string_view> parts, std::string record) {
  Segment& segment = *current_;
  const std::uint64_t place = segment.end();
  header.unsynced = unsynced_units(durable_, place);
  header.checksum = header_checksum(header, place);
  const bool is_made = !record.empty();
  if (is_made || pending_.empty() || pending_.back().segment != current_ || pending_.back().bytes.size() > large_entry_bytes) {
    pending_.push_back({.segment = current_, .offset = segment.used, .bytes = std::move(record)});
  }
  std::string& bytes = pending_.back().bytes;
  if (is_made) {
    std::memcpy(bytes.data(), &header, sizeof header);
  } else {
    bytes.append(reinterpret_cast<const char*>(&header), sizeof header);
    append_parts(bytes, parts, header.length);
  }
  segment.used += record_bytes(header.length);
  pending_bytes_ += record_bytes(header.length);
  is_closed_ = false;
  return place;
}

void Journal::put_programs(std::string_view text) {
  put({.bytes_checksum = crc32c(text), .length = static_cast<std::uint32_t>(text.size()), .type = RecordType::programs}, {&text, 1});
}

void Journal::begin_segment() {
  if (current_) put({.type = RecordType::end}, {});
  current_ = std::move(ahead_);
  ahead_ = nullptr;
  segments_.push_back(current_);
  put_programs(programs_.text());
  current_->known_from = current_->end();
}

Result<std::optional<Journal::Appended>> Journal::append(std::uint32_t program, std::uint8_t kind, std::span<const std::string_view> parts) {
  VARPULIS_ASSERT(program > 0);
  std::uint64_t length = 0;
  std::uint32_t checksum = 0;
  for (const std::string_view part : parts) {
    length += part.size();
    checksum = crc32c(part, checksum);
  }
  const std::uint64_t record = record_bytes(length);
  if (length > UINT32_MAX || record > options_.room_bytes) {
    return Error(ErrorCode::limit_exceeded, fmt::format("an entry of {} bytes is too large for the journal in {}, "
                                                        "which is limited to {} bytes; raise the journal size limit",
                                                        length, folder_, options_.room_bytes));
  }
  std::string large;
  if (length > large_entry_bytes) {
    large.reserve(record);
    large.resize(sizeof(RecordHeader));
    append_parts(large, parts, length);
  }
  Appended appended;
  bool is_much = false;
  {
    MutexLock lock(mutex_);
    while (!failure_ && !fits(record)) {
      if (ahead_ && segment_for(record) <= ahead_->header.bytes) {
        begin_segment();
        continue;
      }
      lock.unlock();
      VARPULIS_TRY(const bool is_made, make_segment(record));
      if (!is_made) return std::optional<Appended>();
      lock.lock();
    }
    if (failure_) return *failure_;
    appended.number = programs_.next(program);
    const std::uint64_t offset = current_->used;
    appended.place = put({.bytes_checksum = checksum,
                          .length = static_cast<std::uint32_t>(length),
                          .program = program,
                          .number = appended.number,
                          .type = RecordType::entry,
                          .kind = kind},
                         parts, std::move(large));
    programs_.add(program, current_, offset);
    ++entries_;
    is_much = pending_bytes_ > pending_bytes_max;
  }
  if (is_much) VARPULIS_CHECK(write());
  return std::optional(appended);
}

Result<void> Journal::flush() {
  std::vector<Chunk> chunks;
  {
    const MutexLock lock(mutex_);
    if (failure_) return *failure_;
    chunks.swap(pending_);
    pending_bytes_ = 0;
  }
  for (const Chunk& chunk : chunks) {
    chunk.segment->is_dirty = true;
    Result<void> written = raise_version(*chunk.segment);
    if (written) written = write_all(*chunk.segment->file, chunk.offset, chunk.bytes);
    if (!written) return fail(std::move(written).error());
  }
  return {};
}

Result<void> Journal::write() {
  {
    const MutexLock files(files_);
    VARPULIS_CHECK(flush());
  }
  return make_ahead();
}

Result<std::uint64_t> Journal::flush_and_sync(std::uint64_t& entries) {
  std::vector<std::shared_ptr<Segment>> dirty;
  std::uint64_t end = 0;
  {
    const MutexLock files(files_);
    {
      // What is appended between here and flush() may be on the disk, too; no caller counts on it.
      const MutexLock lock(mutex_);
      end = current_->end();
      entries = entries_;
      dirty = segments_;
    }
    VARPULIS_CHECK(flush());
    std::erase_if(dirty, [](const auto& segment) { return !std::exchange(segment->is_dirty, false); });
  }
  for (const auto& segment : dirty) {
    if (Result<void> synced = segment->file->sync(); !synced) return fail(std::move(synced).error());
  }
  return end;
}

Result<void> Journal::sync() {
  VARPULIS_CHECK(sync_entries());
  return make_ahead();
}

Result<void> Journal::sync_entries() {
  {
    MutexLock lock(mutex_);
    const std::uint64_t wanted = current_->end();
    // A sync on its way may have begun before our entries were appended. The next one serves all that wait here.
    synced_.wait(lock, [&]() VARPULIS_REQUIRES(mutex_) { return failure_ || durable_ >= wanted || !is_syncing_; });
    if (failure_) return *failure_;
    if (durable_ >= wanted) return {};
    is_syncing_ = true;
  }
  const std::int64_t begun = options_.now ? options_.now() : 0;
  std::uint64_t entries = 0;
  const Result<std::uint64_t> reached = flush_and_sync(entries);
  {
    const MutexLock lock(mutex_);
    is_syncing_ = false;
    if (reached) {
      durable_ = *reached;
      statistics_.entries_synced = entries;
      ++statistics_.syncs;
      if (options_.now) statistics_.last_sync_at = options_.now();
      statistics_.last_sync_ns = statistics_.last_sync_at - begun;
      statistics_.longest_sync_ns = std::max(statistics_.longest_sync_ns, statistics_.last_sync_ns);
      statistics_.all_syncs_ns += statistics_.last_sync_ns;
    }
  }
  synced_.notify_all();
  return reached ? Result<void>() : reached.error();
}

Result<void> Journal::check() const {
  const MutexLock lock(mutex_);
  if (failure_) return *failure_;
  return {};
}

bool Journal::lacks_ahead() const {
  const MutexLock lock(mutex_);
  return !ahead_ && current_->used >= current_->header.bytes / 2;
}

Result<void> Journal::make_ahead() {
  if (!lacks_ahead()) return {};
  VARPULIS_TRY([[maybe_unused]] const bool is_made, make_segment(0));
  return {};
}

/// False: there is no room for a next segment that can take this record.
Result<bool> Journal::make_segment(std::uint64_t record) {
  const MutexLock names(names_);
  VARPULIS_CHECK(give_back());
  auto segment = std::make_shared<Segment>();
  SegmentHeader& header = segment->header;
  std::shared_ptr<Segment> too_small;
  const Result<std::uint64_t> free_bytes = disk_.free_bytes(folder_);
  if (!free_bytes) return fail(free_bytes.error());
  const std::uint64_t fitting = std::max(first_segment_bytes, (*free_bytes + unused_bytes_) / parts_of_free / 8 * 8);
  std::uint64_t taken = 0, held = 0;  // held: what checkpoints could give back
  bool is_needed = false;
  {
    const MutexLock lock(mutex_);
    if (failure_) return *failure_;
    const std::uint64_t least = segment_for(record);
    if (ahead_ && ahead_->header.bytes >= least) return true;
    too_small = std::move(ahead_);
    ahead_ = nullptr;
    header.number = current_ ? current_->header.number + 1 : 1;
    header.first = current_ ? current_->header.first + current_->header.bytes : 0;
    const std::uint64_t growth =
        record > large_entry_bytes && pending_bytes_ > large_entry_bytes ? growth_in_a_rush : 2;
    const std::uint64_t usual =
        std::min(options_.segment_bytes, current_ ? current_->header.bytes * growth : first_segment_bytes);
    header.bytes = std::max(std::min(usual, fitting), (least + 7) / 8 * 8);
    taken = bytes_of(segments_);
    held = segments_.size() < 2 ? 0 : taken + bytes_of(aside_);
    is_needed = std::ranges::any_of(segments_, [](const auto& each) { return each->needed_by > 0; });
  }
  const std::string unused = unused_path();
  if (too_small) {
    Result<void> renamed = disk_.rename(too_small->path, unused);
    // No name of a segment may come back to a file whose header is being written.
    if (renamed) renamed = disk_.sync_folder(folder_);
    if (!renamed) return fail(std::move(renamed).error());
    unused_bytes_ = too_small->header.bytes;
  }
  const std::uint64_t free = *free_bytes + unused_bytes_;
  // The disk has less room than when that file was made.
  if (unused_bytes_ > 2 * fitting) {
    if (Result<void> removed = disk_.remove(unused); !removed) return fail(std::move(removed).error());
    unused_bytes_ = 0;
  }
  header.bytes = std::max(header.bytes, unused_bytes_);

  // Where no program needs anything, no checkpoint would make room: then the journal goes on beyond its limits, by one
  // segment.
  if (is_needed) {
    const std::uint64_t left_free = std::min(options_.left_free_bytes, std::max((free + held) / 2, left_free_least));
    if (taken + header.bytes > options_.room_bytes || free < header.bytes + left_free) {
      room_needed_ = true;
      return false;
    }
  }
  const auto make = [&]() VARPULIS_REQUIRES(names_) -> Result<void> {
    VARPULIS_TRY(segment->file, unused_bytes_ > 0 ? disk_.open(unused) : disk_.create(unused));
    VARPULIS_CHECK(segment->file->reserve(header.bytes));
    VARPULIS_CHECK(write_all(*segment->file, 0, header_text(header)));
    VARPULIS_CHECK(segment->file->sync());
    // Whatever has the name of a segment has its header on the disk: one that can't be read is damage, and never the trace of a crash.
    segment->path = fmt::format("{}/{}", folder_, segment_name(header.number));
    VARPULIS_CHECK(disk_.rename(unused, segment->path));
    return disk_.sync_folder(folder_);
  };
  if (Result<void> made = make(); !made) {
    if (made.error().code() != ErrorCode::limit_exceeded) return fail(std::move(made).error());
    unused_bytes_ = 0;
    Result<void> removed = disk_.remove(unused);
    if (!removed && removed.error().code() != ErrorCode::not_found) return fail(std::move(removed).error());
    room_needed_ = true;
    return false;
  }
  unused_bytes_ = 0;
  room_needed_ = false;
  const MutexLock lock(mutex_);
  ahead_ = std::move(segment);
  return true;
}

Result<void> Journal::give_back() {
  VARPULIS_CHECK(give_back_aside());
  const std::string unused = unused_path();
  for (;;) {
    std::shared_ptr<Segment> oldest;
    {
      const MutexLock lock(mutex_);
      if (failure_) return *failure_;
      // The next one has to be able to stand alone.
      if (segments_.size() < 2 || segments_[0]->needed_by > 0 || durable_ < segments_[1]->known_from) return {};
      oldest = segments_.front();
      segments_.erase(segments_.begin());
    }
    const bool is_kept = unused_bytes_ == 0 && oldest->header.bytes <= options_.segment_bytes;
    Result<void> done = is_kept ? disk_.rename(oldest->path, unused) : disk_.remove(oldest->path);
    if (is_kept) unused_bytes_ = oldest->header.bytes;
    // One at a time: whatever a crash leaves, there is never a gap between the segments.
    if (done) done = disk_.sync_folder(folder_);
    if (!done) return fail(std::move(done).error());
    room_needed_ = false;
  }
}

std::uint64_t Journal::next_number(std::uint32_t program) const {
  const MutexLock lock(mutex_);
  return programs_.next(program);
}

Result<void> Journal::release(std::uint32_t program, std::uint64_t number) {
  {
    const MutexLock lock(mutex_);
    if (failure_) return *failure_;
    if (held_.contains(program) && number < programs_.next(program)) return {};
    if (!programs_.release(program, number)) return {};
    const std::string text = programs_.text(program);
    // Without room for it, the next segment says it where it begins.
    if (fits(record_bytes(text.size()))) put_programs(text);
    else current_->is_full = true;
    if ((segments_.size() < 2 || segments_[0]->needed_by > 0) && !has_unneeded_aside()) return {};
  }
  VARPULIS_CHECK(sync());
  const MutexLock names(names_);
  return give_back();
}

std::shared_ptr<const void> Journal::hold(std::uint32_t program) {
  {
    const MutexLock lock(mutex_);
    held_.insert(program);
  }
  return {this, [this, program](const void* /*journal*/) {
            const MutexLock lock(mutex_);
            held_.erase(held_.find(program));
          }};
}

Journal::Statistics Journal::statistics() const {
  const MutexLock lock(mutex_);
  Statistics statistics = statistics_;
  statistics.bytes = bytes_of(segments_) + bytes_of(aside_) + (ahead_ ? ahead_->header.bytes : 0);
  statistics.segments = segments_.size() + (ahead_ ? 1 : 0);
  statistics.holds_back = programs_.who_needs(*segments_.front());
  return statistics;
}

}  // namespace varpulis::journal
