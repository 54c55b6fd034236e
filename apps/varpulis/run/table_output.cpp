#include "apps/varpulis/run/table_output.h"

#include <filesystem>

#include <fmt/format.h>

#include "apps/varpulis/input/written_files.h"
#include "library/builtin_catalog.h"
#include "os/file_system.h"

namespace varpulis::app {
namespace {

Result<void> check_table_output(const Invocation& invocation, const std::string& path) {
  for (const std::string_view other : {"json", "quiet", "times"}) {
    if (!invocation.gave(other)) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--{0} cannot be used with --output {1}. Hint: remove --{0}", other, path));
  }
  for (const std::string_view state : {"checkpoint-dir", "state-dir"}) {
    if (!invocation.has(state)) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--{0} cannot be used with --output {1}, because a resumed run would replace the earlier "
                             "results. Hint: write with `.to` to a connector `file(path: \"{1}\")`",
                             state, path));
  }
  if (const auto status = os::status(path); !status.error && !status.value.is_regular)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--output {} is not a regular file. Hint: choose a different path", path));
  return check_not_read(invocation, "output", path);
}

}  // namespace

const codec::FormatDescriptor* table_output_format(std::string_view output) {
  for (const codec::FormatDescriptor* const format : builtin_formats().all()) {
    if (format->make_table_writer != nullptr && output.ends_with(format->extensions.front())) return format;
  }
  return nullptr;
}

Option timestamp_unit_option() {
  return choice_option("timestamp-unit", "UNIT", {"ms", "us", "ns"},
                       "Unit of the timestamps in a Parquet or Arrow output; Spark needs ms or us")
      .or_default("ns");
}

Result<std::shared_ptr<TableOutput>> TableOutput::open(const Invocation& invocation) {
  const std::string path = invocation.text("output");
  const std::string unit = invocation.has("timestamp-unit") ? invocation.text("timestamp-unit") : "";
  VARPULIS_TRY(const auto format, codec::TableFileFormat::of(table_output_format(path), unit, "--timestamp-unit"));
  if (format.descriptor == nullptr) return std::shared_ptr<TableOutput>();
  VARPULIS_CHECK(check_table_output(invocation, path));
  // Beside the output, because the temporary directory may be in memory.
  const std::string directory = std::filesystem::path(path).parent_path().string();
  os::Attempt<os::File> staging = os::File::temporary(directory.empty() ? "." : directory);
  if (staging.error) return os::file_error("write", path, staging.error);
  return std::make_shared<TableOutput>(path, format, std::move(staging.value));
}

void TableOutput::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  constexpr std::size_t buffer_bytes = std::size_t{256} << 10U;
  writer_->write(rows, begin, count, buffer_);
  if (buffer_.size() >= buffer_bytes) flush();
}

void TableOutput::flush() {
  if (!error_) error_ = staging_.write(buffer_);
  buffer_.clear();
}

Result<void> TableOutput::check() const {
  if (error_) return os::file_error("stage the rows of", path_, error_);
  return {};
}

Result<void> TableOutput::finish(std::vector<std::string>& losses) {
  flush();
  VARPULIS_CHECK(check());
  // The id of the staging file distinguishes concurrent runs.
  const std::string temporary = fmt::format("{}.{}.tmp", path_, staging_.status().value.id.number);
  VARPULIS_TRY(const codec::TableLosses lost,
               codec::write_table_file(codec::staged_lines(staging_, path_), format_, temporary, path_));
  for (std::string& note : lost.notes(path_)) losses.push_back(std::move(note));
  return {};
}

}  // namespace varpulis::app
