// The records of any chunk yield valid UTF-8, and depend neither on cached templates nor on how they are read.
#include <zlib.h>

#include "base/assert.h"
#include "codec/utf8.h"
#include "formats/windows/evtx/evtx_checksum.h"
#include "formats/windows/evtx/evtx_chunk.h"
#include "formats/windows/evtx/evtx_parser.h"

namespace varpulis::formats::windows {
namespace {

void check_unpacked(EvtxParser& parser, std::string_view packed, const codec::LogRecord& record) {
  codec::LogRecord unpacked;
  parser.select_packed(false);
  VARPULIS_ASSERT(parser.read(packed, unpacked) && unpacked.fields().size() == record.fields().size());
  for (std::size_t i = 0; i < record.fields().size(); ++i) {
    const auto &field = record.fields()[i], &copy = unpacked.fields()[i];
    VARPULIS_ASSERT(codec::is_utf8(field.name) && codec::is_utf8(field.text));
    VARPULIS_ASSERT(copy.name == field.name && copy.kind == field.kind);
    VARPULIS_ASSERT(field.kind == data::Kind::integer ? copy.number.as_integer() == field.number.as_integer()
                                                      : copy.text == field.text);
  }
}

struct Outcome {
  std::optional<std::string> time;  // none: the record is bad
  std::string packed;
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

std::vector<Outcome> read_chunk(EvtxParser& parser, std::string_view chunk, bool needs_only_time) {
  std::vector<Outcome> outcomes;
  parser.reader().begin_chunk(chunk);
  for (const EvtxChunk::Record& found : read_evtx_chunk(chunk).records) {
    Outcome& outcome = outcomes.emplace_back();
    codec::LogRecord record;
    parser.select(found.binary_xml, needs_only_time);
    if (!parser.read({}, record)) continue;
    outcome.time = record.time;
    parser.pack(outcome.packed);
    check_unpacked(parser, outcome.packed, record);
    parser.reader().keep_text();
  }
  return outcomes;
}

void check_chunk(std::string chunk) {
  chunk.resize(evtx_chunk_bytes);
  std::ignore = has_valid_evtx_checksums(chunk);
  EvtxParser parser;
  const std::vector<Outcome> whole = read_chunk(parser, chunk, false), times = read_chunk(parser, chunk, true);
  for (std::size_t i = 0; i < whole.size(); ++i) VARPULIS_ASSERT(!whole[i].time || times[i].time == whole[i].time);
  VARPULIS_ASSERT(read_chunk(parser, chunk, false) == whole);
}

}  // namespace
}  // namespace varpulis::formats::windows

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  const std::string chunk(reinterpret_cast<const char*>(bytes), size);
  VARPULIS_ASSERT(varpulis::formats::windows::evtx_checksum(chunk) == crc32_z(0, bytes, size));
  varpulis::formats::windows::check_chunk(chunk);
  return 0;
}
