// Arbitrary bytes after a commit never change the committed entries.
#include "live/recording_file.h"

#include "base/assert.h"
#include "live/message_batch.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace live = varpulis::live;
  const std::string input(bytes, bytes + size);
  std::string file(live::recording_header);
  live::append_recording_entry(file, {.number = 1, .kind = live::lost_entry, .bytes = input});
  live::append_recording_commit(file, 2);
  file += input;
  const live::CommittedRecording found = live::parse_recording(file);
  VARPULIS_ASSERT(!found.entries.empty() && found.entries.front().bytes == input && found.size <= file.size());
  return 0;
}
