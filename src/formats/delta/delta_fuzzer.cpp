// The input is a checkpoint, a commit, a batch of Spark, or the file names of a log, one on each line.
#include "base/split.h"
#include "formats/delta/log_files.h"
#include "formats/delta/snapshot.h"
#include "formats/delta/spark_log.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace delta = varpulis::formats::delta;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  delta::LogReplay replay;
  const auto added = text.starts_with("PAR1") ? replay.add_checkpoint(varpulis::codec::random_access_to_memory(text))
                                              : replay.add_commit(text);
  if (added.ok()) static_cast<void>(replay.snapshot());
  std::set<std::string> uris;
  static_cast<void>(delta::apply_spark_batch(text, uris));
  const std::vector<std::string_view> lines = varpulis::split_at(text, '\n');
  const std::vector<std::string> names(lines.begin(), lines.end());
  static_cast<void>(delta::delta_log_files(names));
  static_cast<void>(delta::spark_log_files(names));
  return 0;
}
