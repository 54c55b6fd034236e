#include "formats/windows/evtx/evtx_parser.h"

namespace varpulis::formats::windows {

bool EvtxParser::read(std::string_view text, codec::LogRecord& record) {
  if (!selected_) return packer_.unpack(text, has_owner_, record);
  last_ = &record;
  event_.begin(record, needs_only_time_);
  const std::string_view error = reader_.read(*selected_);
  if (error.empty()) event_.finish(reader_.text());
  else record.error = record.keep(std::string(error) + ". Hint: obtain an intact copy of the log");
  return error.empty();
}

}  // namespace varpulis::formats::windows
