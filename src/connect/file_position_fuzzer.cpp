// The input is parsed as the stored position of a file sink.
#include "base/assert.h"
#include "connect/file_position.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using varpulis::connect::FilePosition;
  const std::optional<FilePosition> position = FilePosition::read(std::string(bytes, bytes + size));
  if (!position) return 0;
  const std::optional<FilePosition> again = FilePosition::read(position->text());
  VARPULIS_ASSERT(again.has_value());
  VARPULIS_ASSERT(again->length == position->length && again->hash == position->hash);
  VARPULIS_ASSERT(again->is_shared == position->is_shared && again->is_rotated == position->is_rotated);
  VARPULIS_ASSERT(again->day == position->day && again->newest == position->newest);
  return 0;
}
