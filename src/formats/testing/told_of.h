#pragma once
// For tests and fuzzing: what is read quickly where lines are alike must be what the general way makes of it, to the last count.
#include "codec/testing/chance.h"
#include "formats/json/json_writer.h"
#include "formats/testing/read_all.h"
#include "input/record_source.h"

namespace varpulis::codec::testing {

/// The rows as JSON Lines. `is_quick`: numbers of which the text was kept are copied.
inline std::string written(data::Rows rows, bool is_quick) {
  auto batch = std::make_shared<data::Batch>(*rows.batch);
  for (data::ColumnPtr& column : batch->columns) {
    auto copy = std::make_shared<data::Column>(*column);
    if (!is_quick) copy->number_texts.clear();
    column = std::move(copy);
  }
  rows.batch = std::move(batch);
  std::string text;
  make_json_lines_writer()->write(rows, 0, rows.size(), text);
  return text;
}

/// All that a reader tells of an input, as lines.
inline std::vector<std::string> told_of(std::string text, ReaderOptions options, std::size_t positions_max, bool reads_all) {
  BadRecordLog log;
  options.text = std::move(text);
  options.path = "input.jsonl";
  if (options.format == nullptr) options.format = &json_lines_format();
  options.bad_records = &log;
  Result<std::unique_ptr<RecordSource>> source = RecordSource::open(options);
  if (!source.ok()) return {source.error().message()};
  data::Projection projection = data::Projection::all();
  if (!reads_all) {
    projection = {};
    for (const char* const field : {"price", "symbol", "timestamp", "a"}) projection.add_field("Tick", field);
    projection.add_type("Trade");
  }
  data::EpochBuilder builder(projection);
  std::vector<std::string> lines;
  for (bool more = true; more;) {
    const Result<bool> result = (*source)->decode(builder, positions_max);
    const data::Epoch epoch = builder.finish();
    lines.push_back(fmt::format("{} events, in order: {}", epoch.positions, epoch.in_order));
    if (reads_all) append_events(epoch, lines);
    for (const data::Rows& rows : epoch.types) {
      lines.push_back(written(rows, options.decode.fast_paths));
      for (std::size_t row = 0; row < rows.size() && !reads_all; ++row) {
        std::string line = fmt::format("{} @{} #{} ", *rows.type, rows.time(row).ns, rows.position(row));
        data::append_debug(line, data::Value::map(data::row_as_map(*rows.batch, row)));
        lines.push_back(std::move(line));
      }
    }
    if (!result.ok()) lines.push_back(result.error().message());
    more = result.ok() && *result;
  }
  const ReadCounts& counts = (*source)->faults().counts;
  lines.push_back(fmt::format("{} events, {} bad, cut: {} texts, {} arrays, {} fields, {} deep; times: {} unread, {} back", counts.events, counts.bad_records, counts.texts_cut,
                              counts.arrays_cut, counts.fields_dropped, counts.values_too_deep, counts.times_unread, counts.times_back));
  const InputPlace place = (*source)->place();
  lines.push_back(fmt::format("{} events, {} bytes, {}", place.events, place.bytes, place.verdict));
  for (const Finding& finding : (*source)->faults().findings()) lines.push_back(finding.text);
  lines.insert(lines.end(), log.lines.begin(), log.lines.end());
  return lines;
}

/// What told_of() tells differently when lines that are alike are read the general way too; empty: nothing.
inline std::string difference_of_ways(const std::string& text, ReaderOptions options, std::size_t positions_max, bool reads_all) {
  options.decode.fast_paths = true;
  const std::vector<std::string> quick = told_of(text, options, positions_max, reads_all);
  options.decode.fast_paths = false;
  const std::vector<std::string> general = told_of(text, options, positions_max, reads_all);
  for (std::size_t i = 0; i < std::max(quick.size(), general.size()); ++i) {
    const std::string first = i < quick.size() ? quick[i] : "nothing", second = i < general.size() ? general[i] : "nothing";
    if (first != second) return fmt::format("quick: {}\ngeneral: {}\ninput:\n{}", first, second, text);
  }
  return {};
}

/// The same with what chance says of limits, of how the input is cut, and of which reader reads it.
inline std::string difference_of_ways(const std::string& text, ReaderOptions options, Chance& chance, std::size_t fields_max) {
  if (chance.one_in(6)) {
    options.decode.limits = {
        .line_bytes_max = 90, .payload_bytes_max = 80, .fields_max = fields_max, .text_bytes_max = 5, .array_elements_max = 1, .depth_max = 1};
  }
  options.strict = chance.one_in(12);
  options.chunk_bytes = chance.one_in(3) ? 1 + chance.below(300) : Input::chunk_bytes_default;
  const std::size_t positions_max = 1 + chance.below(60);
  return difference_of_ways(text, options, positions_max, chance.one_in(2));
}

}  // namespace varpulis::codec::testing
