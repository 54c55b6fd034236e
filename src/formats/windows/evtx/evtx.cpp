// `evtx`: Windows event logs (docs/adr/0054-windows-event-logs.md).
#include <algorithm>
#include <charconv>

#include "formats/shared/log/log_decoder.h"
#include "formats/windows/evtx/evtx_chunk.h"
#include "formats/windows/evtx/evtx_parser.h"

namespace varpulis::formats {
namespace {

/// Finds the records and reports damage. A LogDecoder applies the options for time and the limits to each record.
class EvtxDecoder final : public codec::Decoder {
 public:
  EvtxDecoder(std::unique_ptr<windows::EvtxParser> parser, const codec::DecoderContext& context)
      : options_(context.options),
        faults_(context.faults),
        parser_(*parser),
        events_(std::move(parser), options_, faults_) {}

  std::size_t decode(const codec::Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override {
    std::size_t used = 0;
    needs_only_times_ = false;
    while (builder.positions() < positions_max && !builder.full() && find_record(chunk, used)) {
      std::ignore = events_.decode(select_record(), builder, builder.positions() + 1);
      parser_.reader().keep_text();
    }
    return used;
  }

  std::size_t scan(const codec::Chunk& chunk, std::vector<codec::Record>& records, std::size_t records_max,
                   bool times_only) override {
    static constexpr std::size_t packed_bytes_max = 256U << 10U;
    std::size_t used = 0;
    needs_only_times_ = times_only && options_.time_field.empty() && options_.declared_times.empty();
    packed_.clear();
    const std::size_t first = records.size();
    std::vector<std::size_t> bounds{0};
    while (records.size() < records_max && packed_.size() < packed_bytes_max && find_record(chunk, used)) {
      const std::size_t count = records.size();
      std::ignore = events_.scan(select_record(), records, count + 1, times_only);
      if (records.size() == count) continue;
      if (!times_only) parser_.pack(packed_);
      bounds.push_back(packed_.size());
    }
    for (std::size_t i = 0; i + 1 < bounds.size(); ++i)
      records[first + i].body = std::string_view(packed_).substr(bounds[i], bounds[i + 1] - bounds[i]);
    if (packed_.empty()) packed_.shrink_to_fit();  // the decoders of all files exist until the end of a run
    return used;
  }

  void decode_record(const codec::Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override {
    parser_.select_packed(!windows::begins_within(record.body, packed_));  // sorting copies bodies; merging does not
    events_.decode_record(record, owner, builder);
  }

 private:
  /// Reports the damage before the next record. False: that record needs more input.
  bool find_record(const codec::Chunk& chunk, std::size_t& used) {
    while (!faults_.stop()) {
      if (next_ < found_.records.size()) return true;
      if (found_.lost > 0) {
        --found_.lost;
        report(chunk_offset_, "a record is missing from a damaged chunk", place_of(chunk_offset_));
      } else if (!take_block(chunk, used)) {
        break;
      }
    }
    return false;
  }

  /// Returns the input for events_: the text that stands for the record if it is bad.
  codec::Chunk select_record() {
    const windows::EvtxChunk::Record& record = found_.records[next_++];
    parser_.select(record.binary_xml, needs_only_times_);
    events_.move_to(number_++, chunk_offset_ + record.offset);
    return {.bytes = place_of(chunk_offset_ + record.offset), .is_last = true, .owner = &parser_.reader().text_owner()};
  }

  /// The file header, a chunk, or the end of the file.
  bool take_block(const codec::Chunk& chunk, std::size_t& used) {
    const std::size_t size = offset_ == 0 ? windows::evtx_header_bytes : windows::evtx_chunk_bytes;
    const std::string_view block = chunk.bytes.substr(used, size);
    if (block.size() < size && !chunk.is_last) return false;
    if (block.empty() && offset_ > 0) {
      if (chunks_due_ > 0)
        report(offset_, "the event log is truncated",
               fmt::format("missing chunks of 64 KB: {}", std::exchange(chunks_due_, 0)));
      return false;
    }
    if (offset_ == 0) take_header(block);
    else take_chunk(block);
    used += block.size();
    offset_ += std::max<std::size_t>(block.size(), 1);  // also past the missing header of an empty file
    return true;
  }

  void take_header(std::string_view block) {
    const windows::EvtxHeader header = windows::read_evtx_header(block);
    chunks_due_ = header.chunks;
    if (!header.is_valid) report(0, "the file has no valid .evtx header", place_of(0));
    if (header.is_dirty)
      faults_.tell("evtx-dirty",
                   faults_.source() +
                       ": the log was not closed cleanly. All records in the file are read, but Windows "
                       "may not have written the latest events",
                   Severity::note);
  }

  void take_chunk(std::string_view block) {
    if (chunks_due_ > 0) --chunks_due_;
    else if (block[0] == '\0' && block.starts_with(block.substr(1))) return;  // all zeros: preallocated
    chunk_.assign(block).resize(windows::evtx_chunk_bytes);
    chunk_offset_ = offset_;
    found_ = windows::read_evtx_chunk(chunk_);
    next_ = 0;
    parser_.reader().begin_chunk(chunk_);
    if (!needs_only_times_ && !windows::has_valid_evtx_checksums(chunk_))
      faults_.misread(number_ + 1, "evtx-checksum " + faults_.source(),
                      fmt::format("the chunk at byte {} has an invalid checksum, so its events may be altered or "
                                  "incomplete. Hint: obtain an intact copy of the log",
                                  offset_));
  }

  std::string_view place_of(std::uint64_t offset) {
    char* const digits = std::ranges::copy(std::string_view("at byte "), place_.data()).out;
    return {place_.data(), std::to_chars(digits, place_.data() + place_.size(), offset).ptr};
  }

  void report(std::uint64_t offset, std::string_view fault, std::string_view place) {
    faults_.bad(++number_, offset, fmt::format("{}. Hint: obtain an intact copy of the log", fault), place);
  }

  const codec::DecodeOptions& options_;
  codec::Faults& faults_;
  windows::EvtxParser& parser_;
  codec::LogDecoder events_;
  std::string chunk_;  // a copy, because its records are read over several calls
  windows::EvtxChunk found_;
  std::size_t next_ = 0;  // in found_
  std::string packed_;    // the bodies of the last scan()
  std::array<char, 32> place_{};
  bool needs_only_times_ = false;
  std::uint64_t offset_ = 0, chunk_offset_ = 0, number_ = 0;
  std::size_t chunks_due_ = 0;  // according to the file header
};

Result<std::unique_ptr<codec::Decoder>> make_evtx_decoder(const codec::DecoderContext& context) {
  return std::unique_ptr<codec::Decoder>(
      std::make_unique<EvtxDecoder>(std::make_unique<windows::EvtxParser>(), context));
}

}  // namespace

codec::FormatDescriptor evtx_format() {
  return {.name = "evtx",
          .summary = "A Windows event log, with the same fields as `windows`.",
          .extensions = {".evtx"},
          .detection = {.stage = codec::DetectionStage::bytes,
                        .priority = 1,
                        .matches = [](std::string_view front) { return front.starts_with(windows::evtx_signature); }},
          .is_binary = true,
          .make_decoder = &make_evtx_decoder};
}

}  // namespace varpulis::formats
