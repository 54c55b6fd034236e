#include "journal/survey.h"

namespace varpulis::journal {
namespace {

/// The segments that are there, the oldest first.
Result<std::vector<Segment>> segments_of(Disk& disk, const std::string& folder, Survey& survey) {
  std::vector<Segment> segments;
  std::vector<std::size_t> nameless;  // whose place only their neighbours tell
  VARPULIS_TRY(const std::vector<std::string> names, disk.list(folder));
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> number = segment_number(name);
    if (!number) continue;
    Segment segment;
    segment.path = fmt::format("{}/{}", folder, name);
    Result<std::unique_ptr<File>> file = disk.open(segment.path);
    if (!file && file.error().code() == ErrorCode::not_found) continue;  // the program has just given it back
    if (!file) return file.error();
    segment.file = std::move(*file);
    VARPULIS_TRY(const std::uint64_t size, segment.file->size());
    survey.bytes += size;
    if (const Result<SegmentHeader> header = read_segment_header(*segment.file, segment.path, *number); header) {
      segment.header = *header;
    } else if (header.error().code() == ErrorCode::version_mismatch) {
      return header.error();
    } else {
      survey.damage.push_back(header.error().message());
      segment.header = {.number = *number, .first = 0, .bytes = size / 8 * 8};
      nameless.push_back(segments.size());
    }
    segments.push_back(std::move(segment));
  }
  for (const std::size_t i : nameless) {
    SegmentHeader& header = segments[i].header;
    if (i > 0 && segments[i - 1].header.number + 1 == header.number) header.first = segments[i - 1].header.first + segments[i - 1].header.bytes;
    else if (i + 1 < segments.size() && segments[i + 1].header.first >= header.bytes) header.first = segments[i + 1].header.first - header.bytes;
  }
  return segments;
}

/// Up to where everything was on the disk, by what is written behind this place.
Result<std::uint64_t> synced_by_later(const std::vector<Segment>& segments, std::size_t segment, std::uint64_t offset) {
  std::uint64_t synced = 0;
  for (; segment < segments.size(); ++segment, offset = segment_header_bytes) {
    VARPULIS_TRY(const SegmentReader::Remains remains, SegmentReader(segments[segment]).look_behind(offset));
    synced = std::max(synced, remains.synced);
  }
  return synced;
}

/// Where the next record begins; the size of the segment: there is none.
Result<std::uint64_t> next_record(const Segment& segment, std::uint64_t offset) {
  SegmentReader reader(segment);
  for (; offset + sizeof(RecordHeader) <= segment.header.bytes; offset += 8) {
    VARPULIS_TRY(const std::optional<RecordHeader> header, reader.header(offset));
    if (header) return offset;
  }
  return segment.header.bytes;
}

}  // namespace

Result<Survey> survey(Disk& disk, const std::string& folder, std::uint32_t program, const std::function<void(const Entry& entry)>& see) {
  Survey survey;
  VARPULIS_TRY(const std::vector<Segment> segments, segments_of(disk, folder, survey));
  Programs programs;
  const auto missing = [&](std::uint64_t number) { survey.damage.push_back(fmt::format("{}/{} is missing", folder, segment_name(number))); };
  for (std::size_t i = 0; i < segments.size(); ++i) {
    const Segment& segment = segments[i];
    if (i > 0 && segments[i - 1].header.number + 1 < segment.header.number) missing(segments[i - 1].header.number + 1);
    std::optional<SegmentReader> reader(segment);
    bool has_ended = false, has_looked_again = false;
    for (std::uint64_t offset = segment_header_bytes; !has_ended && offset < segment.header.bytes;) {
      VARPULIS_TRY(const std::optional<RecordHeader> header, reader->header(offset));
      std::optional<std::string_view> bytes;
      if (header) { VARPULIS_TRY(bytes, reader->bytes(offset, *header)); }
      if (!bytes) {
        VARPULIS_TRY(const std::uint64_t synced, synced_by_later(segments, i, offset));
        if (synced <= segment.header.first + offset) return survey;  // the end, or what a crash has torn
        // A program that writes may have come on since.
        if (!std::exchange(has_looked_again, true)) {
          reader.emplace(segment);
          continue;
        }
        VARPULIS_TRY(const std::uint64_t next, next_record(segment, offset + (header ? record_bytes(header->length) : 8)));
        if (header && header->type == RecordType::entry && header->program == program) survey.next = std::max(survey.next, header->number + 1);
        survey.damage.push_back(fmt::format("{} is corrupt from byte {} to {}", segment.path, offset, next));
        offset = next;
        has_looked_again = false;
        continue;
      }
      has_looked_again = false;
      offset += record_bytes(header->length);
      has_ended = header->type == RecordType::end;
      if (header->type == RecordType::programs && programs.learn(*bytes)) survey.next = std::max(survey.next, programs.next(program));
      if (header->type != RecordType::entry || header->program != program) continue;
      survey.next = std::max(survey.next, header->number + 1);
      see({.program = program, .number = header->number, .kind = header->kind, .bytes = *bytes});
    }
    const std::uint64_t next = segment.header.number + 1;
    if (i + 1 == segments.size() && !disk.open(fmt::format("{}/{}", folder, segment_name(next)))) missing(next);
  }
  return survey;
}

}  // namespace varpulis::journal
