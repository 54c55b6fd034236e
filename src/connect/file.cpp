// file: a file of JSON lines, to which events are appended, or a table in which things are looked up.
#include "connect/file_sink.h"
#include "connect/file_source.h"
#include "connect/loaded_lookup.h"
#include "connect/parameters.h"
#include "connect/reach.h"
#include "connect/table_file.h"
#include "connect/table_lookup.h"

namespace varpulis::connect {
namespace {

constexpr catalog::LookupSupport lookups = {
    .check = [](const catalog::ConnectorSettings& settings) -> Result<void> {
      if (!text_of(settings, "path").empty() || !text_of(settings, "url").empty()) return {};
      return Error(ErrorCode::invalid_argument,
                   "missing parameter `path`. Hint: set it to the file that contains the lookup table");
    },
    .load = [] { return Result<void>(); },
    .open = &open_table_lookup,
    .package = {},
    .read_table = &read_table_file,
};

constexpr catalog::SourceSupport sources = {
    .open = &open_file_source,
    .matches = &is_file_of,
    .recurrence = [](const catalog::ConnectorSettings&) { return catalog::Recurrence::from_every_place; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_file,
    .open = &open_file_sink,
    .batch_bytes = 64U << 10U,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::can_go_back; },
    .check = &check_file_sink,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor file_connector() {
  return {
      .name = "file",
      .parameters =
          {names_file(
               anywhere("path", ParameterKind::text,
                        "File path, or a glob for `.from`. `.to` creates the file if necessary and never truncates it. "
                        "Default: `<name>.jsonl`.")),
           names_file(anywhere("url", ParameterKind::text, "Alias of `path`.")),
           sink_only("topic", ParameterKind::text, "Accepted but ignored."),
           sink_only("rotate", ParameterKind::text,
                     "When to rotate the file to a dated name: at a size, such as 100MB, or on each new "
                     "`day` of event time. Parquet, Arrow and Avro also accept `hour`, `minute` and both "
                     "kinds: `hour, 100MB`."),
           sink_only("keep", ParameterKind::integer, "Number of rotated files to retain. Default: all."),
           setting("format", ParameterKind::text,
                   "Data format. For `.to`: json, json-nested (fields in a `data` object), csv, parquet, "
                   "arrow or avro. For "
                   "`.from`: the message format of each line, or parquet, arrow, avro or xlsx, which are "
                   "also detected. Default: json."),
           sink_only("timestamp_unit", ParameterKind::text,
                     "Unit of Parquet and Arrow timestamps: ms, us or ns. Default: ns."),
           source_only("begin", ParameterKind::text,
                       "Initial position of `.from` in the file: start or end. Default: start."),
           setting("sheet", ParameterKind::text,
                   "Sheet of an Excel workbook, for `.from` and `.enrich`. Default: the first visible sheet."),
           setting("key", ParameterKind::text,
                   "Key column for `.enrich`. Default: the column with the same name as the key.")},
      .plain_texts = {"rotate", "begin", "sheet", "key", "timestamp_unit"},
      .summary =
          "Local files: appends events as JSON Lines or CSV, tails a growing file, or provides a lookup table (CSV, "
          "JSON Lines) for "
          "`.enrich`.",
      .example = "connector Archive = file(path: \"out.jsonl\")",
      .lookups = &lookups,
      .sources = &sources,
      .sinks = &sinks,
      .local = true,
      .test = &reach_file,
  };
}

}  // namespace varpulis::connect
