// Journal entries and dead-letter files also arrive in backups and moves, so any bytes must be safe to parse.
#include "base/assert.h"
#include "letters/change.h"
#include "letters/letters.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using varpulis::letters::Change, varpulis::letters::lines_of, varpulis::letters::tag_of;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const std::optional<Change> change = Change::of(bytes))
    VARPULIS_ASSERT(Change::of(change->bytes())->lines == change->lines);
  for (const std::string_view line : lines_of(bytes)) VARPULIS_ASSERT(tag_of(line).find('"') == std::string_view::npos);
  return 0;
}
