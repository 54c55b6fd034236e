#include "input/shared_time.h"

#include "input/file_set.h"
#include "input/record_source.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

std::string event_type_of_part(const ReaderOptions& file) {
  const data::Value* const type = file.table.partitions ? file.table.partitions->find("event_type") : nullptr;
  if (type != nullptr && type->kind() == data::Kind::text) return std::string(type->as_text());
  return file.decode.event_type.empty() ? event_type_of_table(file) : file.decode.event_type;
}

std::string time_column_of_parts(std::span<ReaderOptions* const> parts) {
  std::multimap<std::uint64_t, const ReaderOptions*, std::greater<>> by_size;
  for (const ReaderOptions* const part : parts) by_size.emplace(os::status(part->path).value.size, part);
  for (const auto& [size, part] : by_size) {
    ReaderOptions silent = *part;
    silent.bad_records = nullptr;
    const auto source = RecordSource::open(silent);
    if (!source) break;  // the reader reports it
    if (std::optional<std::string> column = (*source)->detect_time_column()) return std::move(*column);
  }
  return {};
}

}  // namespace

void share_time_column(std::span<ReaderOptions* const> files) {
  std::map<std::string, std::vector<ReaderOptions*>> by_type;
  for (ReaderOptions* const file : files) by_type[event_type_of_part(*file)].push_back(file);
  for (const auto& [type, parts] : by_type) {
    if (parts.size() == 1) continue;
    const std::string column = time_column_of_parts(parts);
    for (ReaderOptions* const part : parts) part->table.time_column = column;
  }
}

}  // namespace varpulis::codec
