#include "apps/c_api/inputs.h"

#include "apps/c_api/option_list.h"
#include "apps/c_api/typed_json.h"
#include "apps/options/input_options.h"
#include "base/split.h"
#include "base/time_zone.h"
#include "data/any_case.h"
#include "formats/shared/table/table_file.h"
#include "input/merge.h"
#include "input/ordering.h"

namespace varpulis::c_api {
namespace {

/// A stream declares its columns, so these mistakes need not wait for the first row.
Result<void> check_stream_columns(const codec::ReaderOptions& options) {
  std::vector<std::string_view> names;
  for (const codec::ArrowField& column : options.table.file->columns()) names.push_back(column.name);
  const auto has = [&names](std::string_view path) {
    return std::ranges::any_of(names, [path](std::string_view name) {
      return path == name || (path.starts_with(name) && path[name.size()] == '.');
    });
  };
  if (options.decode.event_type.empty() && options.only_table.empty() && !has("event_type"))
    return Error(ErrorCode::invalid_data,
                 fmt::format("{} has no event_type column. Hint: specify --event-type", options.path));
  const std::string& time = options.times.front().field;
  if (time.empty() || time == "none" || has(time) || std::ranges::all_of(split_at(time, ','), has)) return {};
  return Error(ErrorCode::invalid_data, fmt::format("{} has no time column `{}`. Hint: its columns are {}",
                                                    options.path, time, fmt::join(names, ", ")));
}

void add_input_types(const codec::ReaderOptions& options, InputTypes& types) {
  const codec::TimeWords& time = options.times.front();
  const auto of_query = std::ranges::find_if(options.times, &codec::TimeWords::is_sql_column);
  const std::string_view field = of_query == options.times.end() ? time.field : of_query->field;
  const bool is_settled = types.event_time.has_value();
  for (codec::ArrowField column : options.table.file->columns()) {
    if (column.is_local_timestamp()) column.format += time.zone;
    const bool is_named = data::name_matches(field.empty() ? "timestamp" : field, column.name);
    if (column.type == codec::ArrowType::timestamp && !is_settled && (is_named || !types.event_time))
      types.event_time = column;
    types.by_name.try_emplace(column.name, column);
  }
}

Result<codec::ReaderOptions> reader_options_of(const varpulis_input& input, bool sorts, bool keeps_batches) {
  VARPULIS_TRY(const app::Invocation invocation, parse_options(OptionScope::input, input.options));
  if (invocation.has("tie-order") && !sorts)
    return Error(ErrorCode::invalid_argument, "--tie-order has no effect without sorting. Hint: add --order time");
  if (invocation.has("time-zone")) {
    if (const auto zone = find_time_zone(invocation.text("time-zone")); !zone)
      return Error(ErrorCode::invalid_argument, zone.error().message());
  }
  codec::ReaderOptions options = app::reader_options(invocation, input.path == nullptr ? "" : input.path);
  if (invocation.text("format") == typed_json_format().name) options.format = &typed_json_format();
  if (input.stream != nullptr) {
    if (input.stream->release == nullptr)
      return Error(ErrorCode::invalid_argument, "the Arrow stream was already consumed. Hint: create a new one");
    VARPULIS_TRY(options.table.file, codec::table_of_stream(std::exchange(*input.stream, {}), keeps_batches));
    if (options.path.empty()) options.path = "<table>";
    options.text = "";  // the path is only a name
  } else if (input.data != nullptr) {
    options.text.emplace(input.data, input.size);
  } else if (options.path.empty()) {
    return Error(ErrorCode::invalid_argument, "an input is unspecified. Hint: pass a stream, data or a path");
  }
  constexpr std::size_t chunk_bytes_min = 4096;
  if (options.text) options.chunk_bytes = std::min(options.chunk_bytes, options.text->size() + chunk_bytes_min);
  return options;
}

}  // namespace

Result<std::unique_ptr<codec::EventReader>> open_inputs(std::span<const varpulis_input> inputs, const plan::Plan& plan,
                                                        InputUse use, InputTypes& types, SkippedRows* skipped,
                                                        const std::shared_ptr<const codec::ParallelReading>& parallel) {
  const bool pushes_down = skipped != nullptr && !use.sorts && inputs.size() == 1 && inputs[0].stream != nullptr;
  // The reader of a SQL program looks ahead for its tables and optional time columns.
  const bool rereads = use.sorts || pushes_down || (use.is_whole && !plan.sql.tables.empty()) ||
                       std::ranges::any_of(plan.sql.tables, &sema::SqlTable::is_time_optional);
  std::vector<codec::ReaderOptions> all;
  for (const varpulis_input& input : inputs) {
    VARPULIS_TRY(all.emplace_back(), reader_options_of(input, use.sorts, rereads));
    all.back().parallel = parallel;
    live::use_declarations(all.back(), plan);
    all.back().sql.is_partial = !use.is_whole;
    if (input.stream != nullptr) VARPULIS_CHECK(check_stream_columns(all.back()));
    if (all.back().table.file) add_input_types(all.back(), types);
  }
  if (pushes_down) return open_with_pushdown(std::move(all.front()), plan, *skipped);
  if (use.sorts) return codec::open_ordered_reader(all, {.temporary_directory = all.front().table.temporary_directory});
  return all.size() == 1 ? codec::open_reader(all.front()) : codec::open_merged_reader(all);
}

}  // namespace varpulis::c_api
