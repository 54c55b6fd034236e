#include "input/opened_input.h"

#include "data/text.h"
#include "formats/core_formats.h"
#include "formats/csv/sheet_cells.h"
#include "formats/shared/schema/row_source.h"
#include "formats/shared/table/random_access_file.h"
#include "input/compression.h"
#include "input/partitions.h"
#include "input/record_source.h"

namespace varpulis::codec {
namespace {

Result<std::unique_ptr<ByteSource>> named_source(const ReaderOptions& options) {
  if (options.text) return memory_source(*options.text);
  if (options.path == "-") return standard_input();
  return options.keeps_file_open ? open_file(options.path) : open_file_for_each_read(options.path);
}

const FormatDescriptor* format_by_name_or_magic(const ReaderOptions& options, std::string_view head) {
  if (options.format != nullptr) return options.format;
  if (const FormatDescriptor* const table = detect_table(*options.formats, head)) return table;
  const FormatDescriptor* const named = options.formats->find_by_path(options.path);
  // Some programs export text under the extension of a workbook.
  if (named != nullptr && named->sheet_as_csv == nullptr) return named;
  return options.encoding.empty() ? options.formats->detect(DetectionStage::bytes, head) : nullptr;
}

/// `file` is null if the bytes can only be read in sequence.
Result<void> open_table_input(const ReaderOptions& options, RandomAccessPtr file, OpenedInput& input) {
  const FormatDescriptor& format = *input.format;
  input.is_table = input.text.is_utf8 = true;
  if (format.open_rows != nullptr) {
    VARPULIS_TRY(auto rows, format.open_rows(std::move(input.text.source)));
    input.rows = rows.get();
    input.text.source = std::move(rows);
    return {};
  }
  if (!file) { VARPULIS_TRY(file, random_access_to_copy(*input.text.source, options.table.temporary_directory)); }
  if (format.sheet_as_csv != nullptr) {
    input.converted_from = std::exchange(input.format, &csv_format());
    VARPULIS_TRY(input.text.source,
                 format.sheet_as_csv(file, options.table.sheet, options.table.conversion, input.note));
    if (const auto* const sheet = dynamic_cast<const SheetText*>(input.text.source.get()))
      input.elapsed_columns = sheet->elapsed_columns();
    return {};
  }
  VARPULIS_TRY(input.table, format.open_table(file));
  VARPULIS_TRY(std::string identity, file->identity());
  data::append_display(identity, data::Value::map(hive_partitions(options.path)));
  input.text.source = memory_source(std::move(identity));
  return {};
}

Result<void> check_encoding(const ReaderOptions& options, const FormatDescriptor* format) {
  if (format == nullptr || !format->is_binary || options.encoding.empty()) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("--encoding does not apply to the binary format {}. Hint: remove the option", format->name));
}

}  // namespace

const FormatDescriptor* detect_table(const FormatRegistry& formats, std::string_view front) {
  const FormatDescriptor* const format = formats.detect(DetectionStage::bytes, front);
  return format != nullptr && format->is_table ? format : nullptr;
}

Result<OpenedInput> open_input_bytes(const ReaderOptions& options, std::unique_ptr<ByteSource> source,
                                     RandomAccessPtr file) {
  if (options.table.file) {
    static const FormatDescriptor given{.name = "table", .summary = {}, .is_binary = true, .is_table = true};
    return OpenedInput{.text = {memory_source("")}, .format = &given, .is_table = true, .table = options.table.file};
  }
  if (file) source = sequential_source(file);
  if (!source) {
    VARPULIS_TRY(source, named_source(options));
    if (source->size() && options.path != "-") file = random_access_to_path(options.path);
  }
  VARPULIS_TRY(source, decompressed(std::move(source)));
  if (!source->size()) file = nullptr;  // it is compressed
  OpenedInput input;
  Result<PlainText> text = plain_text(std::move(source), options.encoding, [&](std::string_view head) {
    input.format = format_by_name_or_magic(options, head);
    if (head.empty() && input.format != nullptr && input.format->is_table) input.format = nullptr;  // reported as empty
    return input.format != nullptr && input.format->is_binary;
  });
  VARPULIS_CHECK(check_encoding(options, text ? input.format : format_by_name_or_magic(options, {})));
  if (!text) return std::move(text).error().during("reading " + source_name(options));
  input.text = std::move(*text);
  if (!options.table.sheet.empty() && (input.format == nullptr || input.format->sheet_as_csv == nullptr))
    input.note = "--sheet has no effect, because the input is not a workbook";
  if (input.format == nullptr || !input.format->is_table) return input;
  if (const Result<void> opened = open_table_input(options, std::move(file), input); !opened)
    return Error(opened.error().code(), fmt::format("{}: {}", source_name(options), opened.error().message()));
  return input;
}

}  // namespace varpulis::codec
