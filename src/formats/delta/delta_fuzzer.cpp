// The input is a checkpoint, a commit, a batch of Spark, or the file names of a log, one on each line.
#include <algorithm>

#include "base/split.h"
#include "formats/delta/lineage.h"
#include "formats/delta/log_files.h"
#include "formats/delta/snapshot.h"
#include "formats/delta/spark_log.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace delta = varpulis::formats::delta;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  delta::LogReplay replay;
  const std::vector<std::string_view> lines = varpulis::split_at(text, '\n');
  const auto add_line = [&](std::string_view line) { return replay.add_commit_line(line).ok(); };
  const bool is_added = text.starts_with("PAR1")
                            ? replay.add_checkpoint(varpulis::codec::random_access_to_memory(text)).ok()
                            : std::ranges::all_of(lines, add_line);
  replay.end_log_file();
  if (is_added) static_cast<void>(replay.snapshot());
  std::set<std::string> uris;
  delta::Lineage lineage({"a"}, {"b"});
  for (const std::string_view line : lines) {
    static_cast<void>(lineage.add_commit_line(line));
    static_cast<void>(delta::check_spark_version(line));
    static_cast<void>(delta::apply_spark_entry(line, uris));
  }
  lineage.end_commit();
  const std::vector<std::string> names(lines.begin(), lines.end());
  static_cast<void>(delta::delta_log_files(names));
  static_cast<void>(delta::spark_log_files(names));
  return 0;
}
