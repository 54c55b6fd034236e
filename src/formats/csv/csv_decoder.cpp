#include "formats/csv/csv_decoder.h"

#include <fmt/format.h>

#include "base/assert.h"
#include "codec/annotation.h"
#include "codec/splittable_decoder.h"
#include "data/amount.h"
#include "data/any_case.h"
#include "formats/csv/csv_number.h"
#include "formats/csv/csv_row_filter.h"
#include "formats/csv/csv_schema.h"
#include "formats/csv/sheet_cells.h"
#include "formats/shared/time/asked_time.h"
#include "formats/shared/time/minute_times.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/time/time_sample.h"
#include "formats/shared/types/durations.h"

namespace varpulis::codec {
namespace {

constexpr std::ptrdiff_t deferred_columns_min = 4;  // with fewer, testing a row costs more than converting it

class CsvDecoder final : public SplittableDecoder {
 public:
  CsvDecoder(const DecodeOptions& options, CsvOptions csv, Faults& faults, const RowFilters* filters)
      : options_(options),
        csv_(std::move(csv)),
        faults_(faults),
        filters_(csv_.is_sheet ? nullptr : filters),
        records_(options, faults),
        writer_(options.time_spelling(), faults.times),
        asked_times_(options, faults),
        time_keeper_(options, faults) {}

  std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override {
    std::size_t used = 0;
    if (!begin(chunk, used) || (faults_.is_halted() && !judge_times(chunk, used))) return used;
    bound_type_ = nullptr;
    // The first epoch is converted in full, because diagnostics quote its values.
    if (filters_ != nullptr && !schema_.type_column && !schema_.zeek_values &&
        builder.next_position() > builder.positions())
      filter_ = CsvRowFilter(*filters_, options_.event_type, schema_.columns);
    CsvSpan record;
    while (builder.positions() < positions_max && !builder.full() && next_event(chunk, used, record)) {
      const std::optional<EventTime> event_time = time(record);
      if (waits_for_sample()) [[unlikely]] {
        if (put_back_and_judge_times(chunk, used)) continue;
        break;
      }
      if (!faults_.stop() && event_time) write(*chunk.owner, builder, *event_time, place_.line);
    }
    return used;
  }

  std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                   bool /*times_only*/) override {
    std::size_t used = 0;
    if (!begin(chunk, used) || (faults_.is_halted() && !judge_times(chunk, used))) return used;
    CsvSpan record;
    while (records.size() < records_max && next_event(chunk, used, record)) {
      const std::optional<EventTime> event_time = time(record);
      if (waits_for_sample()) [[unlikely]] {
        if (put_back_and_judge_times(chunk, used)) continue;
        break;
      }
      if (faults_.stop()) break;
      if (!event_time) continue;
      records.push_back({.time = *event_time, .body = record.view(), .line = place_.line, .offset = place_.offset});
    }
    return used;
  }

  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override {
    std::string_view cause;
    VARPULIS_ASSERT(records_.split({record.body.data(), record.body.data() + record.body.size()}, record.line, cause) &&
                    fits_columns());
    bound_type_ = nullptr;
    write(owner, builder, record.time, record.line);
  }

  [[nodiscard]] bool holds_back() const override { return !has_types_ || waits_for_sample(); }
  [[nodiscard]] std::string verdict() const override {
    if (!has_types_) return {};
    std::vector<CsvColumnType> types;
    types.reserve(schema_.columns.size());
    for (const CsvColumn& column : schema_.columns) types.push_back(column.type);
    return to_text({.layout = schema_.layout, .knows_times = faults_.times.has_times, .types = std::move(types)});
  }
  void follow(std::string_view verdict) override {
    restored_ = csv_verdict(verdict);
    if (restored_ && has_types_) schema_.use_types_of(*restored_, faults_);
  }

  [[nodiscard]] std::optional<std::string> context() const override {
    if (!has_types_ || place_.discards || place_.is_new_table) return std::nullopt;
    std::string text = records_.context();
    for (const CsvColumn& column : schema_.columns) column.append_context(text);
    return text;
  }
  [[nodiscard]] std::unique_ptr<SplittableDecoder> fork(Faults& faults) const override {
    auto copy = std::make_unique<CsvDecoder>(options_, csv_, faults, filters_);
    copy->records_.copy_context(records_);
    copy->schema_ = schema_;
    copy->has_types_ = true;
    return copy;
  }
  [[nodiscard]] std::uint64_t lines() const override { return place_.next_line - 1; }
  void move_to(std::uint64_t lines, std::uint64_t bytes) override {
    place_ = {.next_line = lines + 1, .next_offset = bytes};
  }

 private:
  /// A column that the program reads.
  struct Output {
    std::size_t column;
    data::ColumnBuilder* values;
    bool is_deferred;  // converted only if the row may pass filter_
  };

  /// False: more input is needed.
  bool begin(const Chunk& chunk, std::size_t& used) {
    if (has_types_) return true;
    const CsvSchemaContext context{.options = options_,
                                   .csv = csv_,
                                   .restored = restored_,
                                   .faults = faults_,
                                   .records = records_,
                                   .writer = writer_,
                                   .place = place_};
    return has_types_ = read_csv_schema(context, chunk, used, schema_);
  }

  /// The next record that can be an event, and its cells. False: there is none in the chunk.
  bool next_event(const Chunk& chunk, std::size_t& used, CsvSpan& record) {
    while (!faults_.stop()) {
      std::string_view cause;
      bool is_split = records_.next_indexed(chunk, used, place_, schema_.columns.size(), record);
      if (!is_split) {
        if (!records_.next(chunk, used, place_, record)) return false;
        is_split = records_.split(record, place_.line, cause);
      }
      if (is_split && can_be_event(cause)) return true;
      records_.report(place_, cause, record);
    }
    return false;
  }

  /// Of cells().
  bool can_be_event(std::string_view& cause) {
    if (!records_.is_indexed() && !fits_columns()) {
      cause_ = fmt::format(
          "the record has {} cells, but the header has {}. Hint: write one cell for each column, and quote cells that "
          "contain the separator",
          cells().size(), schema_.columns.size());
      cause = cause_;
      return false;
    }
    if (event_type().empty()) return cause = "the event_type column is empty and --event-type is not set", false;
    return true;
  }

  bool fits_columns() { return schema_.fit(cells(), options_); }

  [[nodiscard]] std::vector<CsvCell>& cells() { return records_.cells(); }
  [[nodiscard]] const std::vector<CsvCell>& cells() const { return records_.cells(); }

  [[nodiscard]] bool waits_for_sample() const { return faults_.is_halted() && !faults_.stop(); }

  /// Puts the current record back and judges by it and what follows how times are written. False: that takes more input.
  bool put_back_and_judge_times(const Chunk& chunk, std::size_t& used) {
    used -= place_.next_offset - place_.offset;
    place_.put_back();
    return judge_times(chunk, used);
  }

  bool judge_times(const Chunk& chunk, std::size_t used) {
    TimeSample sample;
    CsvPlace place = place_;
    const std::size_t begin = used;
    std::size_t rows = 0;
    CsvSpan record;
    std::string_view cause;
    records_.set_sampling(true);
    while (rows < TimeSample::records_max && used - begin < TimeSample::bytes_max &&
           records_.next(chunk, used, place, record)) {
      if (!records_.split(record, place.line, cause) || !fits_columns()) continue;
      sample.add(own_time());
      ++rows;
    }
    records_.set_sampling(false);
    const bool is_enough =
        rows == TimeSample::records_max || used - begin >= TimeSample::bytes_max || chunk.is_last || chunk.has_paused;
    if (is_enough) sample.judge(faults_);
    return is_enough;
  }

  /// The time of cells(). A row with a word in place of its time, such as a line of totals, is reported and has none.
  [[nodiscard]] std::optional<EventTime> time(CsvSpan record) {
    const OwnTime own = own_time();
    if (options_.is_sql_time) check_time_unit(own, faults_);
    const bool may_lack_time = own.time || is_no_value(own.text) || options_.counts_like_0_1;
    if (!may_lack_time && time_keeper_.refuses(own)) [[unlikely]] {
      records_.report(
          place_, fmt::format("invalid timestamp `{}` in column `{}`", excerpt(own.text), data::unmarked(own.field)),
          record);
      return std::nullopt;
    }
    return time_keeper_.time_of(own, place_.line);
  }

  [[nodiscard, gnu::always_inline]] std::optional<EventTime> time_in(const CsvCell& cell) {
    if (EventTime known; cell.in_input && minute_times_.read(cell.text, known)) return known;
    const std::optional<EventTime> parsed = writer_.time(cell);
    if (parsed && cell.in_input && options_.fast_paths && !options_.time_format && options_.time_zone == nullptr)
      minute_times_.note(cell.text, *parsed);
    return parsed;
  }

  [[nodiscard]] OwnTime own_time() {
    if (schema_.sql_time_column) {
      const CsvCell cell = records_.cell(*schema_.sql_time_column);
      if (const std::optional<EventTime> known = time_in(cell))
        return {.time = known,
                .is_asked = true,
                .field = schema_.columns[*schema_.sql_time_column].name,
                .text = cell.text,
                .is_declared = true};
    }
    OwnTime own;
    for (const std::size_t column : schema_.time_columns) {
      const bool is_asked = column == schema_.asked_time_column;
      own.time = time_in(records_.cell(column));
      own.is_asked = is_asked && own.time;
      if (own.time) break;
      if (own.field.data() != nullptr || (!is_asked && !options_.time_field.empty())) continue;
      own.field = schema_.columns[column].name;
      own.text = records_.cell(column).text;
    }
    if (!asked_times_.empty() && !schema_.lacks_optional_time) {
      const auto append_text = [this](std::string_view name, std::string& text) {
        const auto column = data::find_name(schema_.columns, name, &CsvColumn::name);
        if (column != schema_.columns.end())
          text += records_.cell(static_cast<std::size_t>(column - schema_.columns.begin())).text;
        return column != schema_.columns.end();
      };
      asked_times_.find(event_type(), append_text, own);
    }
    return own;
  }

  /// Of cells(): the column event_type says it, as in JSON.
  [[nodiscard]] std::string_view event_type() {
    const std::string_view own = schema_.type_column ? records_.cell(*schema_.type_column).text : std::string_view();
    return own.empty() ? options_.event_type : own;
  }

  /// Makes an event of cells(), which are from line `line`.
  void write(const std::shared_ptr<const void>& owner, data::EpochBuilder& builder, EventTime time,
             std::uint64_t line) {
    data::TypeBuilder& type =
        bound_type_ != nullptr && !schema_.type_column ? *bound_type_ : builder.type(event_type());
    if (type.wanted()) {
      if (is_bound_to(type)) write_outputs(owner, type.row(), line);
      else bind_and_write(owner, type, line);
      if (zeek_paths_ != nullptr) zeek_paths_->text(type.row(), schema_.zeek_path);
      if (faults_.stop()) [[unlikely]] {
        type.abandon_row();
        return;
      }
    }
    if (schema_.type_column && options_.is_event_type_explicit)
      faults_.types.add(options_.event_type, type.name(), "event_type");
    faults_.counts.texts_cut += records_.texts_cut();
    builder.end_event(type, time);
    ++faults_.counts.events;
  }

  /// A column without name and values is not a field.
  [[nodiscard]] bool is_absent(std::size_t i) {
    return schema_.columns[i].is_watched && schema_.columns[i].is_spare && records_.cell(i).is_null();
  }

  [[nodiscard]] bool is_bound_to(const data::TypeBuilder& type) {
    return bound_type_ == &type && options_.fast_paths &&
           std::ranges::all_of(absent_columns_, [this](std::size_t i) { return is_absent(i); });
  }

  /// Looks up the fields of the current record. Later rows with the same or fewer fields need no lookups.
  void bind_and_write(const std::shared_ptr<const void>& owner, data::TypeBuilder& type, std::uint64_t line) {
    bound_type_ = &type;
    outputs_.clear();
    absent_columns_.clear();
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
      if (schema_.type_column == i) continue;
      if (is_absent(i)) {
        absent_columns_.push_back(i);
      } else if (data::ColumnBuilder* const values = type.field(schema_.columns[i].name)) {
        outputs_.push_back({i, values, filter_.is_active() && !filter_.reads(i)});
        write_cell(owner, type.row(), *values, i, line);
      }
    }
    zeek_paths_ = schema_.zeek_path.empty() ? nullptr : type.field(zeek_path_field);
    if (filter_.is_active() && std::ranges::count(outputs_, true, &Output::is_deferred) < deferred_columns_min)
      filter_ = {};
  }

  void write_outputs(const std::shared_ptr<const void>& owner, std::size_t row, std::uint64_t line) {
    const bool is_rejected = filter_.is_active() && records_.is_indexed() && filter_.rejects(records_);
    for (const auto& [i, values, is_deferred] : outputs_) {
      if (is_rejected && is_deferred && write_csv_placeholder(records_.raw_cell(i), schema_.columns[i], *values, row))
        continue;
      if (!is_absent(i)) write_cell(owner, row, *values, i, line);
    }
  }

  void write_cell(const std::shared_ptr<const void>& owner, std::size_t row, data::ColumnBuilder& values, std::size_t i,
                  std::uint64_t line) {
    CsvColumn& column = schema_.columns[i];
    const CsvCell cell = records_.cell(i);
    if (csv_.on_bad_cell && is_formula_error(cell.text) && (column.type.type != CsvType::text || column.type.amounts))
        [[unlikely]] {
      values.null(row);
      return csv_.on_bad_cell(line, column.name, cell.text);
    }
    if (csv_.is_sheet && write_time_span(cell, i, values, row)) [[unlikely]]
      return;
    if (column.is_watched) [[unlikely]]
      column.look_at(cell, faults_);
    if (csv_.is_sheet && write_sheet_cell(cell, column, values, row, line)) [[unlikely]]
      return;
    if (schema_.zeek_values && write_zeek_cell(*schema_.zeek_values, cell, i, values, row)) return;
    if (!writer_.write(cell, column.type, values, row, owner)) [[unlikely]] {
      if (csv_.on_bad_cell) return report_bad_cell(cell, column, line);
      if (!column.is_given || !takes_amounts(column.type) || !begin_amounts(cell.text, column.type))
        return column.report_unfit(cell, line, faults_);
      values.drop_last();
      column.tell_amounts(cell, faults_);
      write_cell(owner, row, values, i, line);
    }
  }

  /// False: the rules of CSV apply.
  bool write_zeek_cell(const ZeekValues& zeek, const CsvCell& cell, std::size_t i, data::ColumnBuilder& values,
                       std::size_t row) const {
    if (!schema_.layout.no_value.empty() && cell.text == schema_.layout.no_value) {
      values.null(row);
      return true;
    }
    const CsvColumnType& type = schema_.columns[i].type;
    return (type.type == CsvType::text || type.type == CsvType::open) && !type.amounts &&
           zeek.write(cell.text, i, values, row);
  }

  void report_bad_cell(const CsvCell& cell, const CsvColumn& column, std::uint64_t line) const {
    // A fraction in a column of integers keeps its value.
    if (column.type.type != CsvType::integer || !cell_number(cell.text, column.type.mark))
      csv_.on_bad_cell(line, column.name, cell.text);
  }

  /// False: the rules of CSV apply.
  [[gnu::noinline]] bool write_sheet_cell(const CsvCell& cell, const CsvColumn& column, data::ColumnBuilder& values,
                                          std::size_t row, std::uint64_t line) {
    const data::Value value = sheet_cell_value(cell, column, options_.time_zone);
    if (value.is_missing()) return false;
    if (column.is_given && column.type.type == CsvType::integer && value.kind() == data::Kind::real)
      column.report_unfit(cell, line, faults_);
    values.value(row, value);
    return true;
  }

  /// False: the cell of a sheet is not read as a duration.
  [[gnu::noinline]] bool write_time_span(const CsvCell& cell, std::size_t i, data::ColumnBuilder& values,
                                         std::size_t row) {
    const bool is_elapsed = csv_.elapsed_columns.contains(i);
    if (!values.wants_durations() && !csv_.annotates_elapsed) {
      if (is_elapsed && !csv_.on_bad_cell) report_elapsed_days(schema_.columns[i], event_type(), faults_);
      return false;
    }
    if (is_elapsed && cell.is_null()) {
      values.null(row);  // without the warning about a column of both numbers and text
      return true;
    }
    const data::Value span = sheet_time_span(cell, schema_.columns[i], is_elapsed);
    if (span.is_missing()) return false;
    if (values.wants_durations()) values.value(row, duration_of_cell(span));
    else values.value(row, Annotation{data::Value::text(Annotation::elapsed), data::without_number(span)}.as_map());
    return true;
  }

  static bool takes_amounts(const CsvColumnType& type) {
    return type.type == CsvType::integer || type.type == CsvType::real;
  }

  const DecodeOptions& options_;
  CsvOptions csv_;
  Faults& faults_;
  const RowFilters* filters_;
  CsvRecords records_;
  CsvCellWriter writer_;
  MinuteTimes minute_times_;
  AskedTimes asked_times_;
  TimeKeeper time_keeper_;
  CsvPlace place_;
  CsvSchema schema_;
  data::TypeBuilder* bound_type_ = nullptr;  // which the next three refer to
  std::vector<Output> outputs_;
  std::vector<std::size_t> absent_columns_;
  data::ColumnBuilder* zeek_paths_ = nullptr;
  CsvRowFilter filter_;
  std::optional<CsvVerdict> restored_;
  bool has_types_ = false;
  std::string cause_;
};

}  // namespace

Result<std::unique_ptr<Decoder>> make_csv_decoder(const DecodeOptions& options, CsvOptions csv, Faults& faults,
                                                  const RowFilters* filters) {
  for (const auto& [column, type] : csv.column_types) {
    if (!csv_type(type)) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the type of CSV column `{}` must be int, float, str, bool or timestamp, got `{}`",
                               column, type));
    }
  }
  return std::unique_ptr<Decoder>(std::make_unique<CsvDecoder>(options, std::move(csv), faults, filters));
}

}  // namespace varpulis::codec
