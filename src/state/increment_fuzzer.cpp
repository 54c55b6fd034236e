#include "base/assert.h"
#include "state/increment.h"
#include "state/increment_encoder.h"
#include "state/saved_state.h"

namespace varpulis::state {
namespace {

/// Adds valid checksums, so that the reader reaches the edits.
Result<std::string> merge_edits(std::string_view edits, const StoredBytes& base, std::uint64_t state_bytes) {
  std::string file = std::string(increment_magic).append(edits), merged;
  const IncrementTrailer trailer{.state_bytes = state_bytes, .base_checksum = verify_checksum(base).value()};
  file += increment_ending(StoredBytes::of(file), "", trailer).value();
  VARPULIS_TRY(const BlockSource source, merge_increment(StoredBytes::of(file), base));
  const auto take = [&merged](std::string_view block) {
    merged += block;
    return Result<void>();
  };
  VARPULIS_CHECK(for_each_block(source, take));
  VARPULIS_ASSERT(merged.size() == state_bytes);
  return merged;
}

void check_increment(std::string_view input) {
  std::string saved;
  SavedStateWriter to([&saved](std::string_view more) { saved += more; });
  to.add({}, input.substr(input.size() / 2));
  to.finish();
  const StoredBytes base = StoredBytes::of(saved);

  const std::string text = std::string(increment_magic).append(input);
  const StoredBytes file = StoredBytes::of(text);
  if (const auto trailer = read_increment_trailer(file)) VARPULIS_ASSERT(read_increment_note(file, **trailer).ok());
  static_cast<void>(merge_increment(file, base));
  static_cast<void>(merge_edits(input, base, input.size()));

  const std::string edits = IncrementEncoder::open(base).value().encode(input).value();
  VARPULIS_ASSERT(merge_edits(edits, base, input.size()).value() == input);
}

}  // namespace
}  // namespace varpulis::state

/// The input serves as an increment, as its edits, and as a state that must survive a round trip.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::state::check_increment({reinterpret_cast<const char*>(bytes), size});
  return 0;
}
