#include "formats/shared/table/staged_rows.h"

#include <fmt/format.h>

#include "data/one_line.h"
#include "formats/shared/table/arrow_export.h"
#include "os/file_system.h"
#include "state/snapshot.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t exported_rows_max = std::size_t{128} << 10U, exported_bytes_max = std::size_t{16} << 20U;

class StagingWriter final : public OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      state::SnapshotWriter row;
      row.put(rows.time(i));
      row.put(data::Value::map(result_record(rows, i)));
      data::append_on_one_line(out, row.bytes());
      out += '\n';
    }
  }
};

Result<void> for_each_staged(const StagedLines& lines, const std::function<Result<void>(const data::Map&)>& take) {
  std::uint64_t number = 0;
  return lines([&](std::string_view line) -> Result<void> {
    const std::string bytes = data::from_one_line(line);
    state::SnapshotReader row(bytes);
    EventTime time;
    data::Value record;
    ++number;
    if (row.get(time) && row.get(record) && record.kind() == data::Kind::map) return take(record.as_map());
    return Error(
        ErrorCode::invalid_data,
        fmt::format(
            "cannot read output row {} back from its temporary file. Hint: run the program again; if the same row "
            "fails, its values are nested too deeply and must be flattened, otherwise check the disk for errors",
            number));
  });
}

template <typename Struct>
auto released_at_exit(Struct& exported) {
  return std::unique_ptr<Struct, void (*)(Struct*)>(&exported, exported.release);
}

}  // namespace

std::unique_ptr<OutputWriter> make_staging_writer() { return std::make_unique<StagingWriter>(); }

Result<EventTime> staged_time(std::string_view line) {
  constexpr std::size_t escaped_bytes_max = 18;
  const std::string bytes = data::from_one_line(line.substr(0, escaped_bytes_max));
  EventTime time;
  VARPULIS_CHECK(state::SnapshotReader(bytes).get(time));
  return time;
}

StagedLines staged_lines(const os::File& file, std::string name) {
  return [&file, name = std::move(name)](const TakeBytes& take) -> Result<void> {
    std::string piece(std::size_t{256} << 10U, '\0'), text;
    for (std::uint64_t offset = 0;;) {
      const auto [size, error] = file.read_at(offset, piece);
      if (error) return os::file_error("read", name, error);
      if (size == 0) return {};
      offset += size;
      text.append(piece, 0, size);
      std::size_t begin = 0;
      for (std::size_t end = text.find('\n'); end != std::string::npos; end = text.find('\n', begin)) {
        VARPULIS_CHECK(take(std::string_view(text).substr(begin, end - begin)));
        begin = end + 1;
      }
      text.erase(0, begin);
    }
  };
}

Result<TableLosses> write_table(const StagedLines& lines, TableFileFormat format, const TakeBytes& out) {
  TableSchema inferred;
  VARPULIS_CHECK(for_each_staged(lines, [&](const data::Map& record) {
    inferred.add(record);
    return Result<void>();
  }));
  ArrowExport batch(std::move(inferred).finish(), format.unit);
  ArrowSchema schema{};
  batch.export_schema(schema);
  const auto schema_owner = released_at_exit(schema);
  const std::unique_ptr<TableWriter> writer = format.descriptor->make_table_writer();
  std::string bytes;
  const auto write_batch = [&]() -> Result<void> {
    ArrowArray rows{};
    batch.export_batch(rows);
    const auto rows_owner = released_at_exit(rows);
    VARPULIS_CHECK(writer->write(rows, bytes));
    return out(std::exchange(bytes, {}));
  };
  const auto add = [&](const data::Map& record) -> Result<void> {
    VARPULIS_CHECK(batch.add(record));
    return batch.rows() < exported_rows_max && batch.bytes() < exported_bytes_max ? Result<void>() : write_batch();
  };
  VARPULIS_CHECK(writer->begin(schema, bytes));
  VARPULIS_CHECK(for_each_staged(lines, add));
  if (batch.rows() > 0) VARPULIS_CHECK(write_batch());
  VARPULIS_CHECK(writer->finish(bytes));
  VARPULIS_CHECK(out(bytes));
  return TableLosses{.non_finite = batch.non_finite(), .truncated_times = batch.truncated_times()};
}

Result<TableLosses> write_table_file(const StagedLines& lines, TableFileFormat format, const std::string& temporary,
                                     const std::string& path) {
  const auto write_result = [&](std::error_code error) -> Result<void> {
    if (error) return os::file_error("write", path, error);
    return {};
  };
  const auto write = [&]() -> Result<TableLosses> {
    auto file = os::File::open(temporary, {.access = os::Access::write, .create = os::Create::exclusive});
    VARPULIS_CHECK(write_result(file.error));
    if (const auto replaced = os::status(path); !replaced.error)
      VARPULIS_CHECK(write_result(file.value.copy_permissions(replaced.value)));
    const auto append = [&](std::string_view bytes) { return write_result(file.value.write(bytes)); };
    VARPULIS_TRY(const TableLosses losses, write_table(lines, format, append));
    VARPULIS_CHECK(write_result(file.value.sync()));
    VARPULIS_CHECK(write_result(file.value.close()));
    VARPULIS_CHECK(write_result(os::rename_file(temporary, path)));
    VARPULIS_CHECK(write_result(os::sync_parent_directory(path)));
    return losses;
  };
  const auto remove_temporary = [&]() -> Result<void> {
    const std::error_code error = os::remove_file(temporary);
    if (error && error != std::errc::no_such_file_or_directory) return os::file_error("remove", temporary, error);
    return {};
  };
  VARPULIS_CHECK(remove_temporary());  // left by a crash
  Result<TableLosses> written = write();
  if (!written) VARPULIS_CHECK(remove_temporary());
  return written;
}

Result<TableFileFormat> TableFileFormat::of(const FormatDescriptor* descriptor, std::string_view unit,
                                            std::string_view option) {
  if (unit.empty()) return TableFileFormat{descriptor};
  if (descriptor == nullptr || !descriptor->has_timestamp_units)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("{} applies only to Parquet and Arrow output. Hint: remove it, or write one of these formats",
                    option));
  if (unit == "ms") return TableFileFormat{descriptor, TimestampUnit::ms};
  if (unit == "us") return TableFileFormat{descriptor, TimestampUnit::us};
  if (unit == "ns") return TableFileFormat{descriptor, TimestampUnit::ns};
  return Error(ErrorCode::invalid_argument, fmt::format("invalid {} \"{}\". Hint: use ms, us or ns", option, unit));
}

std::vector<std::string> TableLosses::notes(std::string_view file) const {
  std::vector<std::string> all;
  if (non_finite > 0)
    all.push_back(
        fmt::format("{} NaN or infinite values in the JSON columns of {} were written as null", non_finite, file));
  if (truncated_times > 0)
    all.push_back(fmt::format("{} timestamps in {} were rounded down to the timestamp unit", truncated_times, file));
  return all;
}

}  // namespace varpulis::codec
