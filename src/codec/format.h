#pragma once
// Describes a format of files and messages. Option choices, detection, help and the reference are derived from it.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::schema {
class RowSource;
struct Language;
}  // namespace varpulis::schema

namespace varpulis::codec {

class ByteSource;
class Decoder;
class Faults;
class LogFormat;
class MessageFormat;
class OutputWriter;
class RandomAccessFile;
class TableFile;
class TableWriter;
struct CsvOptions;
struct RowFilters;
struct DecodeOptions;
struct MessageOptions;

enum class FormatUse : std::uint8_t { file, source, sink };

/// The options that apply to some formats only.
enum class FormatOption : std::uint8_t { columns, decimal, records, multiline };

/// What a detector is given. Earlier stages take precedence.
enum class DetectionStage : std::uint8_t {
  bytes,       // the first bytes after decompression, for magic numbers
  text,        // up to 50 lines, without leading blanks; not of JSON. Overrides the extensions of CSV
  first_line,  // the first line, unless it is JSON or a comment
  plain_log,   // the first line of what would otherwise be read as `lines`
};

struct FormatDetection {
  DetectionStage stage = DetectionStage::text;
  int priority = 0;  // within the stage the highest match wins, then the first registered
  bool (*matches)(std::string_view front) = nullptr;
};

/// `options` and `faults` outlive the decoder.
struct DecoderContext {
  const DecodeOptions& options;
  const CsvOptions& csv;
  Faults& faults;
  std::string_view front;               // the bytes read so far
  const RowFilters* filters = nullptr;  // rows that fail them need not be converted
};

/// How a workbook is converted to text. A checkpoint identifies the file by that text and counts its
/// rows, so a file that release 0.3 or earlier began to read keeps the conversion of those releases.
enum class Conversion : std::uint8_t { typed, legacy };

struct FormatDescriptor {
  std::string_view name;
  std::vector<std::string_view> aliases = {};
  std::string_view summary;                       // Markdown
  std::vector<std::string_view> extensions = {};  // with the dot
  FormatDetection detection = {};
  std::vector<FormatOption> options = {};
  bool is_binary = false;      // characters and line ends are not converted
  bool is_plain_text = false;  // the event time is searched for in the text of a record, not in its fields
  /// A file is a self-contained table: its path names the event type, and connectors and lookups read it as a whole.
  bool is_table = false;

  /// Parses one record at a time, for files and messages alike. Most formats need no other reader.
  std::unique_ptr<LogFormat> (*make_parser)(const DecodeOptions& options) = nullptr;
  /// Replaces the parser for files.
  Result<std::unique_ptr<Decoder>> (*make_decoder)(const DecoderContext& context) = nullptr;
  /// Replaces the parser for files of typed columns (table/table_file.h).
  Result<std::shared_ptr<TableFile>> (*open_table)(std::shared_ptr<RandomAccessFile> file) = nullptr;
  /// Replaces the parser for workbooks, whose sheets follow the rules of CSV. `note` receives a message for the user.
  Result<std::unique_ptr<ByteSource>> (*sheet_as_csv)(const std::shared_ptr<RandomAccessFile>& file,
                                                      std::string_view sheet, Conversion conversion,
                                                      std::string& note) = nullptr;
  /// The visible sheets of a workbook.
  Result<std::vector<std::string>> (*sheet_names)(const std::shared_ptr<RandomAccessFile>& file) = nullptr;
  /// Replaces the parser for sequential files of rows.
  Result<std::unique_ptr<schema::RowSource>> (*open_rows)(std::unique_ptr<ByteSource> file) = nullptr;
  /// Replaces the parser for messages.
  std::unique_ptr<MessageFormat> (*make_message_reader)(const MessageOptions& options) = nullptr;
  /// Replaces the parser for messages that follow the rules of JSON. The result points into `payload` or `buffer`.
  Result<std::string_view> (*message_as_json)(std::string_view payload, std::string& buffer) = nullptr;
  /// Replaces the parser for messages that need a schema.
  const schema::Language* schemas = nullptr;

  std::unique_ptr<OutputWriter> (*make_writer)(std::span<const std::string> columns) = nullptr;
  bool writes_lines = false;  // each row is one terminated line; otherwise any bytes, without a terminator
  std::string_view media_type = {};
  /// Writes whole files that have a schema.
  std::unique_ptr<TableWriter> (*make_table_writer)() = nullptr;
  bool has_timestamp_units = false;  // that writer also accepts timestamps in ms and us

  [[nodiscard]] bool supports(FormatUse use) const;
  [[nodiscard]] bool supports(FormatOption option) const;
};

/// Formats in the order of registration. Lookups return null if nothing matches.
class FormatRegistry {
 public:
  FormatRegistry() = default;
  /// The descriptors outlive the registry and its copies.
  explicit FormatRegistry(std::vector<const FormatDescriptor*> formats) : all_(std::move(formats)) {}

  void add(FormatDescriptor descriptor);

  [[nodiscard]] const std::vector<const FormatDescriptor*>& all() const { return all_; }
  [[nodiscard]] const FormatDescriptor* find(std::string_view name, FormatUse use) const;
  [[nodiscard]] const FormatDescriptor* find_by_path(std::string_view path) const;
  [[nodiscard]] const FormatDescriptor* detect(DetectionStage stage, std::string_view front) const;
  /// The names and aliases that find() accepts.
  [[nodiscard]] std::vector<std::string_view> names(FormatUse use) const;

 private:
  std::vector<const FormatDescriptor*> all_;
  std::vector<std::shared_ptr<const FormatDescriptor>> added_;
};

[[nodiscard]] std::string_view without_compression_suffix(std::string_view path);

/// `a, b or c`. There is at least one name.
[[nodiscard]] std::string alternatives_text(std::span<const std::string_view> names);

}  // namespace varpulis::codec
