// A record is decoded completely or not at all.
#include "live/route_records.h"

#include "base/assert.h"
#include "base/base64.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace data = varpulis::data;
  namespace live = varpulis::live;
  using varpulis::to_base64;
  const std::string input(bytes, bytes + size);
  const data::Projection all = data::Projection::all();
  data::EpochBuilder builder(all);
  std::uint32_t rows = 0;
  for (const std::string& record : {input, "R" + to_base64(input), "T" + to_base64(input)}) {
    if (live::decode_route_record(record, builder) && live::is_route_row(record)) ++rows;
  }
  const data::Epoch epoch = builder.finish();
  VARPULIS_ASSERT(epoch.positions - epoch.ticks == rows);
  return 0;
}
