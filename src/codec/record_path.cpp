#include "codec/record_path.h"

#include <fmt/format.h>

namespace varpulis::codec {

Result<RecordPath> RecordPath::parse(std::string_view text) {
  static constexpr std::string_view mark = "[]";
  RecordPath path;
  path.text_ = text;
  std::string_view rest = text;
  if (rest.starts_with("[].")) rest.remove_prefix(mark.size() + 1);  // documents in an array are taken one by one
  if (rest.ends_with(mark)) rest.remove_suffix(mark.size());
  while (true) {
    const std::size_t end = std::min(rest.find(mark), rest.size());
    if (end == 0) {
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("invalid record path `{}`: an array has no field name. Hint: write the path inside one record, "
                      "without a leading `[]`, such as Records[], or resourceLogs[].scopeLogs[].logRecords[] for "
                      "nested arrays",
                      text));
    }
    path.lists_.emplace_back(rest.substr(0, end));
    if (end == rest.size()) return path;
    rest.remove_prefix(end + mark.size());
    if (rest.starts_with('.')) rest.remove_prefix(1);
  }
}

}  // namespace varpulis::codec
