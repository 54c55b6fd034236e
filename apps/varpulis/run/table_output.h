#pragma once
// `--output hits.parquet`: the outputs of a run as one table file.
#include "apps/varpulis/cli/command_line.h"
#include "formats/shared/table/staged_rows.h"

namespace varpulis::app {

/// The format that the extension selects. Null: `output` does not name a table file.
[[nodiscard]] const codec::FormatDescriptor* table_output_format(std::string_view output);
[[nodiscard]] Option timestamp_unit_option();

class TableOutput {
 public:
  /// Null: --output names a style.
  [[nodiscard]] static Result<std::shared_ptr<TableOutput>> open(const Invocation& invocation);
  TableOutput(std::string path, codec::TableFileFormat format, os::File staging)
      : path_(std::move(path)), format_(format), staging_(std::move(staging)) {}

  /// check() reports a failure.
  void add(const data::Rows& rows, std::size_t begin, std::size_t count);
  [[nodiscard]] Result<void> check() const;
  /// Replaces the file atomically, and adds what it could not represent to `losses`.
  [[nodiscard]] Result<void> finish(std::vector<std::string>& losses);

 private:
  void flush();

  std::string path_;
  codec::TableFileFormat format_;
  os::File staging_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_staging_writer();
  std::string buffer_;
  std::error_code error_;
};

}  // namespace varpulis::app
