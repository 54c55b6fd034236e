#include "input/record_source.h"

#include "base/display_width.h"
#include "formats/core_formats.h"
#include "formats/shared/log/log_decoder.h"
#include "formats/shared/schema/row_source.h"
#include "formats/shared/table/table_decoder.h"
#include "input/file_set.h"
#include "input/format_guess.h"
#include "input/logged_table.h"
#include "input/opened_input.h"
#include "input/parallel/block_decoder.h"
#include "input/partitions.h"
#include "input/sigma_input.h"
#include "input/sql_input.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

constexpr int record_silence_ms = 1000;  // after so long a multiline record is complete
constexpr std::uint64_t usual_compression = 8;

}  // namespace

std::string source_name(const ReaderOptions& options) {
  if (options.text) return options.path.empty() ? "<text>" : options.path;
  if (options.table.names_sheet) return one_line(fmt::format("{} (sheet {})", options.path, options.table.sheet));
  return options.path == "-" ? "<stdin>" : one_line(options.path);
}

bool can_be_read_twice(const ReaderOptions& options) {
  if (options.text || options.table.file) return true;
  return options.path != "-" && os::status(options.path).value.is_regular;
}

RecordSource::RecordSource(const ReaderOptions& options, std::unique_ptr<ByteSource> source)
    : options_(options),
      faults_({.source = source_name(options),
               .sink = options.bad_records,
               .strict = options.strict,
               .time_use = options.needs_time_order && !options.only_table.empty() ? "" : options.decode.time_use}),
      input_(std::move(source), options.chunk_bytes),
      names_type_by_path_(options.decode.event_type.empty() && options.only_table.empty()) {
  options_.text.reset();  // it is in the source, and may be large
}

Result<DecodeOptions> RecordSource::compiled(const ReaderOptions& options) {
  DecodeOptions result = options.decode;
  if (!options.records.empty()) { VARPULIS_TRY(result.records, RecordPath::parse(options.records)); }
  for (const TimeWords& words : options.times) {
    TimeSpelling spelling{
        .unit = result.time_unit, .format = nullptr, .zone = nullptr, .is_sql_column = words.is_sql_column};
    if (const std::optional<TimeUnit> unit = words.is_sql_column ? unit_of_format(words.format) : std::nullopt) {
      spelling.unit = *unit;
    } else if (!words.format.empty()) {
      VARPULIS_TRY(TimeFormat format, TimeFormat::compile(words.format));
      spelling.format = std::make_shared<const TimeFormat>(std::move(format));
    }
    if (!words.zone.empty()) { VARPULIS_TRY(spelling.zone, find_time_zone(words.zone)); }
    if (!words.event.empty()) {
      result.declared_times.push_back({.event = words.event,
                                       .field = words.field,
                                       .spelling = std::move(spelling),
                                       .any_case_event = words.any_case_event,
                                       .need = words.need});
      continue;
    }
    if (words.field == "none") result.finds_time = false;
    else if (!words.field.empty()) result.time_field = words.field;
    result.time_format = std::move(spelling.format);
    result.time_zone = spelling.zone;
  }
  VARPULIS_CHECK(use_time_columns(options, result));
  return result;
}

Result<std::unique_ptr<RecordSource>> RecordSource::open(const ReaderOptions& options,
                                                         std::unique_ptr<ByteSource> source,
                                                         std::shared_ptr<RandomAccessFile> file) {
  VARPULIS_TRY(DecodeOptions decode, compiled(options));
  if (!options.only_table.empty()) use_only_table(options.only_table, decode);
  const bool has_path = !options.text && options.path != "-" && !file;
  VARPULIS_TRY(OpenedInput input, open_input_bytes(options, std::move(source), std::move(file)));
  std::unique_ptr<RecordSource> result(new RecordSource(options, std::move(input.text.source)));
  result->format_by_name_ = input.format;
  result->options_.table.file = std::move(input.table);
  result->options_.decode = std::move(decode);
  result->options_.decode.is_utf8 = input.text.is_utf8;
  if (options.decode.reads_sigma_events) {
    use_sigma_type(result->options_.decode, result->faults_);
    result->names_type_by_path_ = false;
  }
  if (!input.note.empty())
    result->faults_.tell(input.note, fmt::format("{}: {}", result->name(), input.note), Severity::note);
  if (!options.sql.note.empty())
    result->faults_.tell("sql-table", fmt::format("{}: {}", result->name(), options.sql.note), Severity::note);
  if (const PathInTable* const listed = result->logged(); listed != nullptr && listed->live_file() == nullptr)
    result->faults_.tell("not-live", fmt::format("{} is not a current file of the {}, so its rows may be deleted or "
                                                 "duplicated. Hint: pass the folder, or a glob in quotes",
                                                 result->name(), listed->table->name));
  report_unparsed_partitions(result->options_, result->faults_);
  result->is_table_ = input.is_table;
  result->rows_ = input.rows;
  if (input.rows != nullptr) result->begin_rows();
  result->use_row_partitions();
  const os::FileStatus status = has_path ? os::status(options.path).value : os::FileStatus();
  if (status.is_regular) result->faults_.times.written_before = EventTime{status.modified / ns_per_s * ns_per_s};
  else result->faults_.times.written_before = options.now;
  if (status.is_regular) result->estimated_bytes_ = result->input_.size().value_or(usual_compression * status.size);
  else if (options.text && !options.table.file) result->estimated_bytes_ = options.text->size();
  if (status.is_regular) result->converted_from_ = input.converted_from;
  result->verdict_.is_typed = input.converted_from != nullptr;
  result->options_.csv.is_sheet = input.converted_from != nullptr && input.converted_from->sheet_as_csv != nullptr;
  result->options_.csv.elapsed_columns = std::move(input.elapsed_columns);
  result->faults_.times.reads_zone_names = result->options_.decode.finds_time;
  if (auto begun = input.is_table ? result->begin_table() : result->begin(); !begun.ok())
    return std::move(begun).error().during("reading " + source_name(options));
  return result;
}

Result<RecordSources> open_record_sources(std::span<const ReaderOptions> inputs) {
  RecordSources sources;
  for (const ReaderOptions& options : inputs) { VARPULIS_TRY(sources.emplace_back(), RecordSource::open(options)); }
  return sources;
}

RecordSource::~RecordSource() = default;

void RecordSource::use_row_partitions() {
  if (options_.table.file || (!is_table_ && !options_.table.partitions)) return;
  const data::Map fields = constant_fields(options_);
  for (const auto& [key, value] : fields.entries()) {
    if (key != "event_type") row_partitions_.set(key, value);
  }
  if (row_partitions_.size() == 0 || rows_ != nullptr) return;
  // These shortcuts assume that the record has all fields of its event.
  options_.decode.fast_paths = false;
  options_.table.filters = nullptr;
}

void RecordSource::decode_record(const Record& record, const std::shared_ptr<const void>& keeper,
                                 data::EpochBuilder& builder) {
  builder.set_defaults(row_partitions_.entries());
  decoder_->decode_record(record, keeper, builder);
  builder.set_defaults({});
}

Result<TableDecoder*> RecordSource::table_decoder() {
  if (table_decoder_ != nullptr) VARPULIS_CHECK(look_for_times(-1));
  return table_decoder_;
}

Result<void> RecordSource::project(const data::Projection& projection) {
  VARPULIS_TRY(TableDecoder* const table, table_decoder());
  if (table != nullptr && !options_.table.may_change_projection) table->project(projection);
  return {};
}

std::optional<double> RecordSource::progress() const {
  if (table_decoder_ != nullptr) return table_decoder_->progress();
  const std::uint64_t size = input_.size().value_or(0);
  if (size == 0) return std::nullopt;
  return std::min(1.0, static_cast<double>(consumed()) / static_cast<double>(size));
}

Result<std::unique_ptr<Decoder>> RecordSource::make_decoder(const DecodeOptions& options, Faults& faults) const {
  const FormatDescriptor& format = *options_.format;
  const RowFilters* const filters = options_.strict ? nullptr : options_.table.filters.get();
  if (options_.table.file) {
    // A sample must not take a partition such as date=2026-03-02 for the time of its rows.
    const bool is_searching = &faults != &faults_ && options.time_field.empty();
    VARPULIS_TRY(TableInput table,
                 TableInput::of(options_.table.file, is_searching ? data::Map() : constant_fields(options_)));
    return std::unique_ptr<Decoder>(std::make_unique<TableDecoder>(std::move(table), options, faults, filters));
  }
  if (rows_ != nullptr) return schema::make_row_decoder(rows_->row_schema(), options, faults);
  if (format.make_decoder != nullptr)
    return format.make_decoder({.options = options,
                                .csv = options_.csv,
                                .faults = faults,
                                .front = input_.bytes(),
                                .filters = &faults == &faults_ ? filters : nullptr});
  return std::unique_ptr<Decoder>(std::make_unique<LogDecoder>(format, options, faults));
}

Result<void> RecordSource::renew_decoder() {
  if (names_type_by_path_ && options_.format == &csv_format() && !options_.table.folder.empty())
    options_.decode.event_type = event_type_of_table(options_);
  else if (names_type_by_path_)
    options_.decode.event_type = options_.format == &csv_format() ? event_type_of_path(options_.path) : std::string();
  VARPULIS_TRY(decoder_, make_decoder(options_.decode, faults_));
  table_decoder_ = options_.table.file ? static_cast<TableDecoder*>(decoder_.get()) : nullptr;
  if (block_bytes_ > 0) use_pool(block_bytes_);
  if (!verdict_.of_decoder.empty()) decoder_->follow(verdict_.of_decoder);
  return {};
}

Result<bool> RecordSource::look_for_times(int wait_ms) {
  if (knows_times_) [[likely]]
    return true;
  const DecodeOptions& decode = options_.decode;
  const bool may_find = decode.finds_time && decode.time_field.empty();
  const bool is_settled = decode.is_sql_time || (verdict_.found && !verdict_.found->empty());
  if (!decode.finds_time || is_settled || (!may_find && decode.time_use.empty())) return knows_times_ = true;
  if (table_decoder_ != nullptr && table_decoder_->has_timestamp_column()) return knows_times_ = true;
  if (const std::string column = table_decoder_ != nullptr && may_find && decode.declared_times.empty()
                                     ? obvious_time_column(*options_.table.file)
                                     : "";
      !column.empty() && (column == options_.table.time_column || !has_shared_time_column(nullptr)))
    return use_time_column(column);
  // A sample stays in memory until its rows are merged, which is too much for thousands of files.
  if (rows_ != nullptr && may_find && !verdict_.found && decode.declared_times.empty() &&
      has_shared_time_column(nullptr))
    return use_time_column(options_.table.time_column);
  if (!sample_) {
    const auto make = [this](const DecodeOptions& options, Faults& faults) { return make_decoder(options, faults); };
    VARPULIS_TRY(sample_, EventSample::open(decode, faults_, options_.format->is_plain_text, make));
  }
  VARPULIS_TRY(const bool is_complete, take_sample(wait_ms));
  if (!is_complete) return false;
  const std::unique_ptr<EventSample> sample = std::move(sample_);
  knows_times_ = true;
  lacks_times_ = may_find && !sample->has_times();
  if (lacks_times_ && !verdict_.found && has_shared_time_column(sample.get()))
    return use_time_column(options_.table.time_column);
  if (!verdict_.found && sample->has_begun())
    verdict_.found = may_find ? find_times(*sample, decode, faults_) : FoundTimes();
  if (!verdict_.found || verdict_.found->empty()) {
    // A strict run ends at the first time that cannot be read.
    if (!options_.strict || !sample->has_unread_times()) tell_lack_of_times(*sample, decode, faults_);
    return true;
  }
  verdict_.found->tell_decoders(options_.decode);
  VARPULIS_CHECK(renew_decoder());
  return true;
}

Result<bool> RecordSource::use_time_column(const std::string& column) {
  faults_.tell("time-field " + column,
               fmt::format("{}: reading event time from `{}`. Use --time-field to select another field, or none",
                           name(), column),
               Severity::note);
  verdict_.found.emplace(FoundTimes{.field = column}).tell_decoders(options_.decode);
  VARPULIS_CHECK(renew_decoder());
  return knows_times_ = true;
}

bool RecordSource::has_shared_time_column(const EventSample* sample) const {
  const std::string_view whole = options_.table.time_column;
  if (whole.empty() || !has_columns()) return false;
  const auto is_its_column = [whole](std::string_view column) {
    return column == whole || column == whole.substr(0, whole.find_first_of(".,"));
  };
  if (options_.table.file) return std::ranges::any_of(options_.table.file->columns(), is_its_column, &ArrowField::name);
  if (rows_ != nullptr && sample == nullptr) {
    bool has_it = false;
    for (const auto& [column, kind] : rows_->columns()) {
      if (std::ranges::count(own_time_fields, column) > 0) return false;
      has_it = has_it || is_its_column(column);
    }
    return has_it;
  }
  return sample != nullptr && std::ranges::any_of(sample->events(), [&](const SampledEvent& event) {
           return std::ranges::any_of(event.fields.entries(), is_its_column, &data::Map::Entry::first);
         });
}

std::optional<std::string> RecordSource::detect_time_column() {
  if (!has_columns() || !look_for_times(-1).ok()) return std::string();
  if (verdict_.found && !verdict_.found->empty()) return verdict_.found->by_type.empty() ? verdict_.found->field : "";
  if (lacks_times_) return std::nullopt;
  return std::string();
}

Result<bool> RecordSource::take_sample(int wait_ms) {
  // Events that trickle in without such a pause would be held back for minutes: half a second of waiting is enough, too.
  static constexpr int step_ms = 2, waited_ms_max = 500;
  int waited_ms = 0;
  while (!sample_->take(whole_chunk())) {
    if (has_paused_ && sample_->has_begun()) break;
    int silent_ms = 0;
    for (; !has_paused_ && silent_ms < pause_ms && !input_.ready(step_ms); silent_ms += step_ms) {}
    if (silent_ms >= pause_ms) {
      has_paused_ = true;
      continue;
    }
    if (sample_->has_begun()) {
      waited_ms += silent_ms;
      if (waited_ms >= waited_ms_max) break;
    }
    if (!input_.ready(wait_ms)) return false;
    VARPULIS_CHECK(fill());
  }
  return true;
}

Result<bool> RecordSource::decode(data::EpochBuilder& builder, std::size_t positions_max, std::uint64_t bytes_max) {
  const std::uint64_t bytes_before = input_.consumed();
  const std::size_t before = builder.positions();
  VARPULIS_TRY(const bool knows_times, look_for_times(before > 0 ? 0 : options_.idle_wait_ms));
  if (!knows_times) return true;
  for (;;) {
    builder.set_defaults(row_partitions_.entries());
    const Chunk front = chunk();
    const std::size_t used = decoder_->decode(front, builder, positions_max);
    input_.consume(used);
    builder.set_defaults({});
    if (faults_.stop()) return *faults_.stop();
    if (builder.positions() >= positions_max || builder.full()) return true;
    if (front.ends_record && used > 0) continue;
    if (input_.at_end()) {
      if (builder.positions() == before) tell_emptiness();
      return builder.positions() > before;
    }
    if (input_.consumed() - bytes_before >= bytes_max) return true;
    if (pauses()) continue;
    if (builder.positions() == 0 && awaits_lines() && !input_.ready(pause_ms)) {
      silent_ms_ += pause_ms;
      if (awaits_lines() && options_.idle_wait_ms >= 0) return true;
      continue;
    }
    // Do not hold back what is there while a live input pauses.
    const int wait_ms = builder.positions() > 0 ? 0 : options_.idle_wait_ms;
    if (!input_.ready(wait_ms)) return true;
    VARPULIS_CHECK(fill());
  }
}

void RecordSource::tell_emptiness() {
  static constexpr std::string_view topic = "empty";
  const bool has_given = passed_over_ + faults_.counts.events + faults_.counts.bad_records > 0;
  if (has_given || options_.path.empty() || options_.path == "-" || !faults_.wants(topic)) return;
  faults_.tell(
      topic,
      fmt::format("{}: {}", faults_.source(),
                  consumed() == 0 && table_decoder_ == nullptr ? "the file is empty" : "the file contains no events"),
      Severity::note);
}

Chunk RecordSource::whole_chunk() const {
  return {.bytes = input_.bytes(),
          .is_last = input_.at_end(),
          .has_paused = has_paused_,
          .ends_record = silent_ms_ >= record_silence_ms,
          .owner = &input_.owner()};
}

Chunk RecordSource::chunk() const {
  Chunk front = whole_chunk();
  if (!is_multiline()) return front;
  const auto next = std::ranges::upper_bound(verdict_.record_ends, input_.consumed());
  const std::uint64_t end = next != verdict_.record_ends.end() ? *next : known_bytes_;
  if (end <= input_.consumed()) return front;
  // The earlier run may have seen a last line without its line end.
  const std::size_t line_end = front.bytes.find('\n', static_cast<std::size_t>(end - input_.consumed() - 1));
  if (line_end == std::string_view::npos) return front;
  return {.bytes = front.bytes.substr(0, line_end + 1),
          .is_last = false,
          .has_paused = true,
          .ends_record = true,
          .owner = front.owner};
}

void RecordSource::end_record_at(std::uint64_t offset) {
  if (verdict_.record_ends.empty() || verdict_.record_ends.back() < offset) verdict_.record_ends.push_back(offset);
}

bool RecordSource::awaits_lines() const { return decoder_->awaits_lines() && silent_ms_ < record_silence_ms; }

bool RecordSource::pauses() {
  if (has_paused_ || !decoder_->holds_back() || input_.ready(pause_ms)) return false;
  return has_paused_ = true;
}

Result<void> RecordSource::fill() {
  has_paused_ = false;
  silent_ms_ = 0;
  return input_.fill();
}

Result<void> RecordSource::scan(std::vector<Record>& records, std::size_t records_max, bool times_only) {
  VARPULIS_CHECK(look_for_times(-1));
  if (begin_blocks()) return scan_blocks(records, times_only);
  for (;;) {
    const Chunk front = chunk();
    const std::size_t used = decoder_->scan(front, records, records_max, times_only);
    input_.consume(used);
    if (faults_.stop()) return *faults_.stop();
    if (!records.empty() || front.is_last) return {};
    if (front.ends_record && used > 0) continue;
    if (!pauses()) VARPULIS_CHECK(fill());
  }
}

}  // namespace varpulis::codec
