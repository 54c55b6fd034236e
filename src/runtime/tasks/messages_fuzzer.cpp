// A message that is accepted has readable rows and survives a round trip.
#include "base/assert.h"
#include "runtime/tasks/messages.h"

namespace {

namespace runtime = varpulis::runtime;

template <typename Decode>
void check_round_trip(std::string_view bytes, Decode decode) {
  runtime::WireNames known;
  auto message = decode(bytes, known);
  if (!message) return;
  const std::string encoded = runtime::encode(std::move(message).value());
  auto again = decode(encoded, known);
  VARPULIS_ASSERT(again.ok());
  VARPULIS_ASSERT(runtime::encode(std::move(again).value()) == encoded);
}

void read_rows(std::string_view bytes) {
  runtime::WireNames known;
  runtime::WireReader wire(bytes, known);
  std::uint64_t first_position = 0;
  std::uint32_t positions = 0;
  varpulis::data::Rows rows;
  wire.epoch(first_position, positions);
  wire.item(rows);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    VARPULIS_ASSERT(varpulis::data::row_as_map(*rows.batch, i).size() <= rows.batch->columns.size());
    VARPULIS_ASSERT(rows.type_of(i).size() <= bytes.size());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_round_trip(bytes, runtime::decode_request);
  check_round_trip(bytes, runtime::decode_reply);
  read_rows(bytes);
  return 0;
}
