// Entries that are set aside. Segments go from the oldest on, so a program that is idle or stopped would keep all
// that others have written after its last entry. What it needs of the oldest segment is copied instead.
//
// The file `aside-<16 digits>` has the form of a segment (segment.h), with number and first place of the one that it
// replaces. It holds entries alone, and ends with the last one.
#include <algorithm>

#include "journal/journal.h"

namespace varpulis::journal {
namespace {

constexpr std::string_view aside_prefix = "aside-", unfinished_name = "aside-unfinished";
constexpr std::size_t written_bytes = 256 * 1024;  // at a time

/// What follows the prefix in the name of a segment.
std::string digits_of(std::uint64_t number) { return fmt::format("{:016}", number); }

std::optional<std::uint64_t> aside_number(std::string_view name) {
  if (!name.starts_with(aside_prefix)) return std::nullopt;
  return segment_number(fmt::format("journal-{}", name.substr(aside_prefix.size())));
}

/// Calls `see` with offset, header and bytes of each entry before `end`.
template <typename See>
Result<void> for_each_entry(const Segment& segment, std::uint64_t end, const See& see) {
  SegmentReader reader(segment);
  for (std::uint64_t offset = segment_header_bytes; offset < end;) {
    VARPULIS_TRY(const std::optional<RecordHeader> header, reader.header(offset));
    std::optional<std::string_view> bytes;
    if (header) { VARPULIS_TRY(bytes, reader.bytes(offset, *header)); }
    if (!bytes)
      return Error(ErrorCode::invalid_data,
                   fmt::format("journal segment {} is corrupt at byte {}. Hint: check the disk, then restore a "
                               "backup (on a server: `varpulis restore`); for the state directory of `varpulis run`, "
                               "use `varpulis state repair DIR`",
                               segment.path, offset));
    if (header->type == RecordType::entry) VARPULIS_CHECK(see(offset, *header, *bytes));
    offset += record_bytes(header->length);
  }
  return {};
}

void note_entry(Programs::Stretches& stretches, const std::shared_ptr<Segment>& segment, const RecordHeader& header,
                std::uint64_t offset) {
  const Stretch begun{.segment = segment, .first = header.number, .last = header.number, .blocks = {}};
  stretches.try_emplace(header.program, begun).first->second.add(header.number, offset);
}

/// Fills the file of `to` with the entries that are needed, and syncs it.
Result<Programs::Stretches> copy_needed(const Segment& from, const Programs::Needs& needs,
                                        const std::shared_ptr<Segment>& to) {
  Programs::Stretches stretches;
  std::string text;
  const auto write = [&]() -> Result<void> {
    VARPULIS_CHECK(write_all(*to->file, to->used - text.size(), text));
    text.clear();
    return {};
  };
  VARPULIS_CHECK(for_each_entry(
      from, from.used, [&](std::uint64_t /*offset*/, RecordHeader header, std::string_view bytes) -> Result<void> {
        const auto need = needs.find(header.program);
        if (need == needs.end() || header.number < need->second) return {};
        header.unsynced = UINT32_MAX;
        header.checksum = header_checksum(header, to->end());
        note_entry(stretches, to, header, to->used);
        text.append(reinterpret_cast<const char*>(&header), sizeof header)
            .append(bytes)
            .append((8 - bytes.size() % 8) % 8, '\0');
        to->used += record_bytes(header.length);
        return text.size() < written_bytes ? Result<void>() : write();
      }));
  VARPULIS_CHECK(write());
  to->header.bytes = to->used;
  VARPULIS_CHECK(write_all(*to->file, 0, header_text(to->header)));
  VARPULIS_CHECK(to->file->sync());
  return stretches;
}

}  // namespace

Result<bool> Journal::look_for_room() {
  if (!room_needed_) return true;
  VARPULIS_CHECK(sync_entries());
  VARPULIS_TRY(const bool has_next, make_segment(0));
  if (has_next) room_needed_ = false;
  return has_next;
}

Result<bool> Journal::set_oldest_aside() {
  VARPULIS_CHECK(sync_entries());
  const MutexLock names(names_);
  VARPULIS_CHECK(give_back());
  std::shared_ptr<Segment> oldest;
  Programs::Needs needs;
  {
    const MutexLock lock(mutex_);
    if (segments_.size() < 2 || durable_ < segments_[1]->known_from) return false;
    oldest = segments_.front();
    needs = programs_.needs(*oldest);
  }
  const auto aside = std::make_shared<Segment>();
  aside->header = oldest->header;
  aside->path = fmt::format("{}/{}{}", folder_, aside_prefix, digits_of(oldest->header.number));
  const std::string unfinished = fmt::format("{}/{}", folder_, unfinished_name);
  Result<Programs::Stretches> stretches = [&]() -> Result<Programs::Stretches> {
    VARPULIS_TRY(aside->file, disk_.create(unfinished));
    return copy_needed(*oldest, needs, aside);
  }();
  if (!stretches) {
    // Nothing has changed. The next opening removes the file if this does not.
    static_cast<void>(disk_.remove(unfinished));
    return stretches.error().code() == ErrorCode::limit_exceeded ? Result<bool>(false) : stretches.error();
  }
  Result<void> done = disk_.rename(unfinished, aside->path);
  if (done) done = disk_.sync_folder(folder_);
  if (!done) return fail(std::move(done).error());
  {
    const MutexLock lock(mutex_);
    programs_.move(*oldest, std::move(*stretches));
    segments_.erase(segments_.begin());
    aside_.push_back(aside);
  }
  // Not kept for use as a later segment: a Reader may still have it open.
  done = disk_.remove(oldest->path);
  if (done) done = disk_.sync_folder(folder_);
  if (!done) return fail(std::move(done).error());
  return true;
}

bool Journal::has_unneeded_aside() const {
  return std::ranges::any_of(aside_, [](const auto& each) { return each->needed_by == 0; });
}

Result<void> Journal::give_back_aside() {
  std::vector<std::string> paths;
  {
    const MutexLock lock(mutex_);
    if (failure_) return *failure_;
    std::erase_if(aside_, [&](const std::shared_ptr<Segment>& each) {
      if (each->needed_by == 0) paths.push_back(each->path);
      return each->needed_by == 0;
    });
  }
  for (const std::string& path : paths) {
    if (Result<void> removed = disk_.remove(path); !removed) return fail(std::move(removed).error());
  }
  return {};
}

Result<void> Journal::take_up_aside(std::uint64_t oldest_segment) {
  VARPULIS_TRY(std::vector<std::string> names, disk_.list(folder_));
  std::ranges::reverse(names);  // the newest first
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> number = aside_number(name);
    const auto aside = std::make_shared<Segment>();
    aside->path = fmt::format("{}/{}", folder_, name);
    // The process ended while it made the copy, or before it removed the segment.
    if (name == unfinished_name || (number && *number >= oldest_segment)) {
      VARPULIS_CHECK(disk_.remove(aside->path));
      continue;
    }
    if (!number) continue;
    VARPULIS_TRY(aside->file, disk_.open(aside->path));
    VARPULIS_TRY(aside->header, read_segment_header(*aside->file, aside->path, *number));
    aside->used = aside->header.bytes;
    Programs::Stretches stretches;
    VARPULIS_CHECK(for_each_entry(
        *aside, aside->used,
        [&](std::uint64_t offset, const RecordHeader& header, std::string_view /*bytes*/) -> Result<void> {
          note_entry(stretches, aside, header, offset);
          return {};
        }));
    programs_.add_older(std::move(stretches));
    aside_.push_back(aside);
  }
  return {};
}

}  // namespace varpulis::journal
