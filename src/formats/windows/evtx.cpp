// `evtx`: Windows event logs. libevtx renders each record as XML, which is then decoded like an export.
#include <algorithm>
#include <deque>

#include "codec/decoder.h"
#include "formats/windows/export_decoder.h"
#include "formats/windows/libevtx.h"

namespace varpulis::formats {
namespace {

class EvtxDecoder final : public codec::Decoder {
 public:
  EvtxDecoder(std::unique_ptr<codec::Decoder> xml, codec::Faults& faults) : xml_(std::move(xml)), faults_(faults) {}

  std::size_t decode(const codec::Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override {
    std::size_t used = 0;
    std::vector<codec::Record> records;
    while (builder.positions() < positions_max && !builder.full() && scan_next(chunk, used, records)) {
      for (const codec::Record& record : records) decode_record(record, *chunk.owner, builder);
      records.clear();
      scanned_.clear();
    }
    return used;
  }

  std::size_t scan(const codec::Chunk& chunk, std::vector<codec::Record>& records, std::size_t records_max,
                   bool /*times_only*/) override {
    std::size_t used = 0;
    scanned_.clear();
    while (records.size() < records_max && scan_next(chunk, used, records)) {}
    return used;
  }

  /// The XML decoder copies all text, so nothing needs to keep the body.
  void decode_record(const codec::Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override {
    xml_->decode_record(record, owner, builder);
  }

 private:
  struct Pending {
    std::uint64_t offset = 0;
    std::string text;  // XML; with a fault, where it is
    std::string_view fault = {};
  };

  /// Appends or reports the next record. False: that needs more input.
  bool scan_next(const codec::Chunk& chunk, std::size_t& used, std::vector<codec::Record>& records) {
    while (pending_.empty() && !faults_.stop() && take_block(chunk, used)) {}
    if (pending_.empty() || faults_.stop()) return false;
    const Pending& next = scanned_.emplace_back(std::move(pending_.front()));
    pending_.pop_front();
    ++number_;
    if (!next.fault.empty()) {
      faults_.bad(number_, next.offset, fmt::format("{}. Hint: obtain an intact copy of the log", next.fault),
                  next.text);
      return true;
    }
    const std::size_t count = records.size();
    std::ignore = xml_->scan({.bytes = next.text, .is_last = true, .owner = chunk.owner}, records, count + 1, false);
    if (records.size() > count) records.back().offset = next.offset;
    return true;
  }

  /// The file header, a chunk, or the end of the file.
  bool take_block(const codec::Chunk& chunk, std::size_t& used) {
    const std::size_t size = offset_ == 0 ? windows::evtx_header_bytes : windows::evtx_chunk_bytes;
    const std::string_view block = chunk.bytes.substr(used, size);
    if (block.size() < size && !chunk.is_last) return false;
    if (block.empty() && offset_ > 0) {
      if (chunks_due_ > 0)
        pending_.push_back({offset_, fmt::format("missing chunks of 64 KB: {}", std::exchange(chunks_due_, 0)),
                            "the event log is truncated"});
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
    if (!header.is_valid) add_fault(0, "the file has no valid .evtx header");
    if (header.is_dirty)
      faults_.tell("evtx-dirty",
                   faults_.source() +
                       ": the log was not closed cleanly. All records in the file are read, but Windows "
                       "may not have written the latest events",
                   Severity::note);
  }

  void take_chunk(std::string_view block) {
    if (chunks_due_ > 0) --chunks_due_;
    else if (block.find_first_not_of('\0') == std::string_view::npos) return;  // preallocated
    const windows::EvtxChunk chunk = windows::read_evtx_chunk(block);
    if (!chunk.has_valid_checksums)
      faults_.misread(number_ + 1, "evtx-checksum " + faults_.source(),
                      fmt::format("the chunk at byte {} has an invalid checksum, so its events may be altered or "
                                  "incomplete. Hint: obtain an intact copy of the log",
                                  offset_));
    Result<std::vector<std::string>> rendered = windows::render_evtx_chunk(chunk);
    if (!rendered) return faults_.fail(std::move(rendered).error().during("reading " + faults_.source()));
    for (std::size_t i = 0; i < chunk.spans.size(); ++i) {
      const std::uint64_t offset = offset_ + chunk.spans[i].offset;
      std::string& xml = (*rendered)[i];
      if (xml.find("</Event>") != std::string::npos) pending_.push_back({offset, std::move(xml)});
      else if (chunk.spans[i].is_record) add_fault(offset, "libevtx cannot decode the record");
    }
    for (std::size_t i = 0; i < chunk.lost; ++i) add_fault(offset_, "a record is missing from a damaged chunk");
  }

  void add_fault(std::uint64_t offset, std::string_view fault) {
    pending_.push_back({offset, fmt::format("at byte {}", offset), fault});
  }

  std::unique_ptr<codec::Decoder> xml_;
  codec::Faults& faults_;
  std::deque<Pending> pending_;  // the rest of the current chunk
  std::deque<Pending> scanned_;  // holds the bodies of the last scan()
  std::uint64_t offset_ = 0, number_ = 0;
  std::size_t chunks_due_ = 0;  // according to the file header
};

Result<std::unique_ptr<codec::Decoder>> make_evtx_decoder(const codec::DecoderContext& context) {
  VARPULIS_CHECK(windows::check_libevtx());
  VARPULIS_TRY(auto xml, windows::make_export_decoder(context));
  return std::unique_ptr<codec::Decoder>(std::make_unique<EvtxDecoder>(std::move(xml), context.faults));
}

}  // namespace

codec::FormatDescriptor evtx_format() {
  return {.name = "evtx",
          .summary = "A Windows event log, with the same fields as `windows`. Requires libevtx.",
          .extensions = {".evtx"},
          .detection = {.stage = codec::DetectionStage::bytes,
                        .priority = 1,
                        .matches = [](std::string_view front) { return front.starts_with(windows::evtx_signature); }},
          .is_binary = true,
          .make_decoder = &make_evtx_decoder};
}

}  // namespace varpulis::formats
