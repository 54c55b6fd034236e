#include "formats/csv/csv_decoder.h"

#include "base/assert.h"
#include "codec/annotation.h"
#include "codec/splittable_decoder.h"
#include "data/amount.h"
#include "data/any_case.h"
#include "formats/csv/csv_column.h"
#include "formats/csv/csv_column_names.h"
#include "formats/csv/csv_header.h"
#include "formats/csv/csv_number.h"
#include "formats/csv/csv_records.h"
#include "formats/csv/csv_row_filter.h"
#include "formats/csv/csv_spellings.h"
#include "formats/csv/csv_types.h"
#include "formats/csv/csv_verdict.h"
#include "formats/csv/sheet_cells.h"
#include "formats/csv/zeek_values.h"
#include "formats/shared/time/asked_time.h"
#include "formats/shared/time/minute_times.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/time/time_sample.h"
#include "formats/shared/types/durations.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t rows_sampled = 1000;
constexpr std::size_t sample_bytes_max = 16u << 20;  // the sample ends here even if it has fewer rows
constexpr std::ptrdiff_t deferred_columns_min = 4;   // with fewer, testing a row costs more than converting it
constexpr std::string_view zeek_path_field = "_path";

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
    if (filters_ != nullptr && !type_column_ && !zeek_values_ && builder.next_position() > builder.positions())
      filter_ = CsvRowFilter(*filters_, options_.event_type, columns_);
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
    types.reserve(columns_.size());
    for (const CsvColumn& column : columns_) types.push_back(column.type);
    return to_text({.layout = layout_, .knows_times = faults_.times.has_times, .types = std::move(types)});
  }
  void follow(std::string_view verdict) override {
    restored_ = csv_verdict(verdict);
    if (restored_ && has_types_) use_types_of(*restored_);
  }

  [[nodiscard]] std::optional<std::string> context() const override {
    if (!has_types_ || place_.discards || place_.is_new_table) return std::nullopt;
    std::string text = records_.context();
    for (const CsvColumn& column : columns_) column.append_context(text);
    return text;
  }
  [[nodiscard]] std::unique_ptr<SplittableDecoder> fork(Faults& faults) const override {
    auto copy = std::make_unique<CsvDecoder>(options_, csv_, faults, filters_);
    copy->records_.copy_context(records_);
    copy->layout_ = layout_;
    copy->zeek_path_ = zeek_path_;
    copy->zeek_values_ = zeek_values_;
    copy->columns_ = columns_;
    copy->time_columns_ = time_columns_;
    copy->type_column_ = type_column_;
    copy->asked_time_column_ = asked_time_column_;
    copy->sql_time_column_ = sql_time_column_;
    copy->lacks_optional_time_ = lacks_optional_time_;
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

  /// Finds the header and judges the columns by the first records. False: more input is needed.
  bool begin(const Chunk& chunk, std::size_t& used) {
    if (has_types_) return true;
    const bool may_be_enough = chunk.is_last || chunk.has_paused || chunk.bytes.size() >= sample_bytes_max ||
                               static_cast<std::size_t>(std::ranges::count(chunk.bytes, '\n')) > rows_sampled;
    const bool may_be_told = !csv_.column_types.empty() || !csv_.declared.empty() || restored_;
    if (!may_be_enough && !may_be_told) return false;
    const std::size_t whole_lines = chunk.is_last ? chunk.bytes.size() : chunk.bytes.rfind('\n') + 1;
    if (chunk.bytes.size() > 2 * sample_bytes_max) {
      faults_.fail(Error(ErrorCode::invalid_data,
                         fmt::format("{}: no CSV header found in the first {} bytes. Hint: check the file for missing "
                                     "line breaks or an unclosed quote; if it is not CSV, set --format",
                                     faults_.source(), chunk.bytes.size())));
    }
    if (whole_lines == 0 || faults_.stop()) return false;
    layout_ = find_layout(chunk.bytes.substr(0, whole_lines));
    if (chunk.bytes.size() < layout_.header_offset) return false;
    if (!judge_header(chunk.bytes.substr(0, whole_lines)) && !may_be_enough) return false;
    records_.set_layout(layout_);
    records_.set_sampling(true);
    const bool is_judged = judge(chunk, may_be_enough);
    records_.set_sampling(false);
    const std::string header = records_.header();
    records_.set_header({});
    if (!is_judged) return false;
    if (options_.detects_layouts && std::ranges::count(columns_, zeek_path_field, &CsvColumn::name) == 0)
      zeek_path_ = zeek_path(chunk.bytes, layout_);
    if (layout_.has_name_in_front) zeek_values_.emplace(chunk.bytes, layout_, options_.detects_layouts);
    place_.pass(chunk.bytes.substr(used, layout_.header_offset - used));
    used = layout_.header_offset;
    CsvSpan record;
    if (!layout_.has_header || !csv_.column_names.empty())
      report_csv_column_names(csv_, options_.event_type, columns_.size(), layout_.has_header, faults_);
    if (!layout_.has_header) return has_types_ = true;
    if (!records_.next(chunk, used, place_, record)) return false;
    tell_lines_passed();
    tell_row_names();
    if (layout_.has_units) {
      if (!records_.next(chunk, used, place_, record)) return false;
      tell_units(record.view());
    }
    records_.set_header(header);
    has_types_ = true;
    tell_odd_names();
    return true;
  }

  [[nodiscard]] CsvLayout find_layout(std::string_view sample) const {
    if (restored_) return restored_->layout;
    if (!options_.counts_like_0_1) return find_csv_layout(sample, csv_.delimiter, csv_.header_line);
    const std::size_t begin = std::min(sample.find_first_not_of(" \t\r\n"), sample.size());
    const std::string_view header = sample.substr(begin, sample.find('\n', begin) - begin);
    return {.delimiter = csv_.delimiter != '\0' ? csv_.delimiter : guess_csv_delimiter(header)};
  }

  /// Completes layout_. False: further records may change the result.
  bool judge_header(std::string_view sample) {
    if (restored_ || options_.has_legacy_rules) return true;
    return judge_csv_header(sample,
                            {.given_names = csv_.column_names,
                             .names_read = options_.names_read,
                             .is_delimiter_given = csv_.delimiter != '\0',
                             .is_header_given = csv_.header_line > 0 || csv_.always_has_header},
                            layout_);
  }

  /// Names and types of the columns, without consuming anything. False: more input is needed.
  bool judge(const Chunk& chunk, bool may_be_enough) {
    columns_.clear();
    time_columns_.clear();
    type_column_.reset();
    CsvPlace place;
    place.pass(chunk.bytes.substr(0, layout_.header_offset));
    std::size_t at = layout_.header_offset;
    CsvSpan record;
    if (!records_.next(chunk, at, place, record)) return false;
    if (std::optional<Error> error = read_header(record, place.line)) {
      if (may_be_enough) faults_.fail(std::move(*error));
      return false;
    }
    if (layout_.has_header) {
      records_.set_header(std::string(record.view()));
    } else {
      at -= place.next_offset - place.offset;
      place.put_back();
    }
    if (layout_.has_units && !records_.next(chunk, at, place, record)) return false;
    if (restored_) {
      use_types_of(*restored_);
      return true;
    }
    const bool may_have_commas = layout_.delimiter == ',' && csv_.decimal == DecimalMark::open && chunk.bytes.find('"', at) != std::string_view::npos;
    if (may_have_commas || !std::ranges::all_of(columns_, &CsvColumn::is_given)) return may_be_enough && judge_columns(chunk, at, place);
    for (CsvColumn& column : columns_) {
      column.type.mark = layout_.delimiter == ',' && csv_.decimal == DecimalMark::open ? DecimalMark::point : csv_.decimal;
      column.watch();
    }
    return true;
  }

  void tell_lines_passed() {
    static constexpr std::string_view topic = "header";
    if (layout_.lines_passed == 0 || !faults_.wants(topic)) return;
    faults_.tell(
        topic,
        fmt::format(
            "{}: using line {} as the header and skipping earlier lines. Use --header-line N to select another line",
            faults_.source(), place_.line),
        Severity::note);
  }

  void tell_row_names() {
    static constexpr std::string_view topic = "row-names";
    if (!layout_.has_row_names || !faults_.wants(topic)) return;
    faults_.tell(
        topic,
        fmt::format("{}: every row has one cell more than the header, so the first cell is read as a row "
                    "name, in the field `{}`. Hint: if a number has a decimal comma, quote it (\"95,5\"); if a "
                    "column name is missing, add it to the header or pass all names with --column-names",
                    faults_.source(), columns_.front().name),
        Severity::note);
  }

  void tell_units(std::string_view record) {
    static constexpr std::string_view topic = "units";
    if (!faults_.wants(topic)) return;
    faults_.tell(topic,
                 fmt::format("{}: skipping line {}, which contains column units: {}", faults_.source(), place_.line,
                             excerpt(record)),
                 Severity::note);
  }

  /// Names that are values: there is no header. One name that holds several: lines stand in quotes as a whole.
  void tell_odd_names() {
    static constexpr std::string_view topic = "names";
    if (columns_.size() == 1 && columns_[0].name.find_first_of(",;|\t") != std::string::npos) {
      faults_.misread(
          place_.line, topic,
          fmt::format(
              "the CSV has only one column, `{}`. Hint: if you expect several, remove the quotes around whole lines",
              excerpt(columns_[0].name)));
      return;
    }
    for (const CsvColumn& column : columns_) {
      const auto number = plain_cell_number(column.name);
      const bool is_time = column.name.find(':') != std::string::npos && writer_.time({.text = column.name});
      if (!is_time && !(number && !number->is_integer && !is_bare_exponent(column.name))) continue;
      faults_.misread(
          place_.line, topic,
          fmt::format(
              "`{}` looks like data but is used as a column name. Hint: add a header line, or use --column-names a,b,c",
              excerpt(column.name)));
      return;
    }
  }

  void take_declared_types() {
    for (const CsvOptions::DeclaredEvent& event : csv_.declared) {
      // Rows that name their types may be of any of them.
      if (event.name != options_.event_type && !type_column_) continue;
      for (const auto& [name, type] : event.fields) {
        const auto column = std::ranges::find(columns_, name, &CsvColumn::name);
        const std::optional<CsvType> known = csv_type(type);
        if (column == columns_.end() || column->is_given || !known) continue;
        column->type.type = *known;
        column->is_given = true;
      }
    }
  }

  /// By cells(), the first record of the table. A column without a name has an empty one.
  [[nodiscard]] std::vector<std::string> column_names() const {
    std::vector<std::string> names(layout_.has_row_names ? 1 : 0);
    for (std::size_t i = layout_.has_name_in_front ? 1 : 0; i < cells().size(); ++i)
      names.emplace_back(cells()[i].text);
    return layout_.has_header && csv_.column_names.empty() ? names
                                                           : csv_column_names(csv_, options_.event_type, names.size());
  }

  /// The columns by the record with their names, or why there are none.
  std::optional<Error> read_header(CsvSpan record, std::uint64_t line) {
    std::string_view cause;
    if (!records_.split(record, line, cause)) {
      return Error(ErrorCode::invalid_data,
                   fmt::format("{}, line {}: invalid CSV header: {}. Hint: if the input is not CSV, specify --format",
                               faults_.source(), line, cause));
    }
    for (std::string& name : column_names()) {
      const bool is_nameless = name.empty();
      if (is_nameless) name = fmt::format("column_{}", columns_.size() + 1);
      if (std::ranges::find(columns_, name, &CsvColumn::name) != columns_.end()) {
        return Error(ErrorCode::invalid_data,
                     fmt::format("{}: duplicate CSV column `{}`. Hint: rename one column, select the header with "
                                 "--header-line N, or use --column-names "
                                 "a,b,c if there is no header",
                                 faults_.source(), name));
      }
      columns_.push_back({.name = std::move(name), .is_nameless = is_nameless, .is_spare = is_nameless});
    }
    if (columns_.size() > options_.limits.fields_max) {
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("{}: the CSV has {} columns, which exceeds the limit of {}. Hint: remove unused columns",
                               faults_.source(), columns_.size(), options_.limits.fields_max));
    }
    const auto type_column =
        options_.ignores_type_members ? columns_.end() : std::ranges::find(columns_, "event_type", &CsvColumn::name);
    if (type_column != columns_.end()) {
      type_column_ = static_cast<std::size_t>(type_column - columns_.begin());
      type_column->is_given = true;
    } else if (options_.event_type.empty()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("{}: cannot infer the event type of CSV input without a file name. Hint: specify "
                               "--event-type, or add an event_type column",
                               faults_.source()));
    }
    for (const auto& [name, type] : csv_.column_types) {
      const auto column = std::ranges::find(columns_, name, &CsvColumn::name);
      if (column == columns_.end()) {
        return Error(ErrorCode::invalid_argument,
                     fmt::format("{}: the CSV has no column `{}`. Hint: check the name against the header line",
                                 faults_.source(), name));
      }
      column->type.type = *csv_type(type);
      column->is_given = true;
    }
    take_declared_types();
    for (std::size_t i = 0; i < std::min(columns_.size(), layout_.types.size()); ++i) {
      if (columns_[i].is_given || layout_.types[i] == CsvType::open) continue;
      columns_[i].type.type = layout_.types[i];
      columns_[i].is_given = true;
    }
    const auto add_time_column = [this](std::string_view name) {
      const auto column = std::ranges::find(columns_, name, &CsvColumn::name);
      if (column != columns_.end()) time_columns_.push_back(static_cast<std::size_t>(column - columns_.begin()));
    };
    if (!options_.time_field.empty()) add_time_column(options_.time_field);
    asked_time_column_ = time_columns_.empty() ? std::nullopt : std::optional(time_columns_.front());
    if (csv_.on_bad_cell) return std::nullopt;
    for (const std::string_view name : own_time_fields) add_time_column(name);
    find_sql_time_column();
    return std::nullopt;
  }

  void find_sql_time_column() {
    sql_time_column_.reset();
    lacks_optional_time_ = false;
    const std::optional<std::string_view> name = plain_time_column(options_, options_.event_type);
    if (!name || type_column_) return;
    const auto column = data::find_name(columns_, *name, &CsvColumn::name);
    if (column != columns_.end()) sql_time_column_ = static_cast<std::size_t>(column - columns_.begin());
    else lacks_optional_time_ = has_optional_time(options_, options_.event_type);
  }

  /// Looks at the first records without consuming them. False: there are too few.
  bool judge_columns(const Chunk& chunk, std::size_t at, CsvPlace place) {
    const bool allows_comma = layout_.delimiter != ',' || csv_.decimal == DecimalMark::comma;
    std::vector<CsvTypeGuess> guesses(columns_.size(), CsvTypeGuess(allows_comma));
    CsvSpellings spellings(columns_.size(), layout_.delimiter, csv_.decimal);
    SheetSample sheet(csv_.is_sheet ? columns_.size() : 0);
    const std::size_t begin = at;
    std::size_t rows = 0;
    for (; rows < rows_sampled && at - begin < sample_bytes_max; ++rows) {
      CsvSpan record;
      std::string_view cause;
      if (!records_.next(chunk, at, place, record)) break;
      if (!records_.split(record, place.line, cause) || !fits_columns()) continue;
      sheet.hide_numbers(cells());
      if (csv_.on_bad_cell) hide_formula_errors();
      for (std::size_t i = 0; i < columns_.size(); ++i) guesses[i].add(cells()[i], place.line);
      spellings.add(cells(), place.line);
    }
    const bool is_enough = rows == rows_sampled || at - begin >= sample_bytes_max || (chunk.has_paused && rows > 0);
    if (!is_enough && !chunk.is_last) return false;
    DecimalMark shown = DecimalMark::open;  // by the columns that leave no choice, if they agree
    bool is_divided = false;
    for (const CsvTypeGuess& guess : guesses) {
      if (guess.mark() == DecimalMark::open || !guess.has_fractions()) continue;
      is_divided = is_divided || (shown != DecimalMark::open && shown != guess.mark());
      shown = guess.mark();
    }
    const CsvColumn::Table table{
        .delimiter = layout_.delimiter, .told = csv_.decimal, .shown = is_divided ? DecimalMark::open : shown, .event_type = options_.event_type};
    for (std::size_t i = 0; i < columns_.size(); ++i) columns_[i].judge(guesses[i], table);
    spellings.finish(table.shown);
    for (std::size_t i = 0; i < columns_.size(); ++i) columns_[i].follow(spellings.settle(i, columns_[i].is_given, columns_[i].type));
    sheet.settle(columns_);
    for (std::size_t i = 0; csv_.on_bad_cell && i < columns_.size(); ++i) {
      // Such cells may also be codes, so they remain strings that calculate as numbers.
      CsvColumnType& type = columns_[i].type;
      if (type.type == CsvType::text && !type.amounts && guesses[i].is_mostly_numbers())
        type.amounts = CsvColumnType::Amounts{};
    }
    return true;
  }

  void hide_formula_errors() {
    for (CsvCell& cell : cells()) {
      if (is_formula_error(cell.text)) cell.text = {};
    }
  }

  /// The next record that can be an event, and its cells. False: there is none in the chunk.
  bool next_event(const Chunk& chunk, std::size_t& used, CsvSpan& record) {
    while (!faults_.stop()) {
      std::string_view cause;
      bool is_split = records_.next_indexed(chunk, used, place_, columns_.size(), record);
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
          cells().size(), columns_.size());
      cause = cause_;
      return false;
    }
    if (event_type().empty()) return cause = "the event_type column is empty and --event-type is not set", false;
    return true;
  }

  /// Whether there is a cell for each column. Columns without name may lack theirs, and empty ones may follow.
  bool fits_columns() {
    if (cells().size() == columns_.size()) [[likely]]
      return true;
    if (options_.counts_like_0_1) return false;
    const auto is_null = [](const CsvCell& cell) { return cell.is_null(); };
    const std::size_t common = std::min(cells().size(), columns_.size());
    if (!std::all_of(columns_.begin() + static_cast<std::ptrdiff_t>(common), columns_.end(), std::mem_fn(&CsvColumn::is_nameless)) ||
        !std::all_of(cells().begin() + static_cast<std::ptrdiff_t>(common), cells().end(), is_null))
      return false;
    cells().resize(columns_.size());
    return true;
  }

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
    while (rows < TimeSample::records_max && used - begin < TimeSample::bytes_max && records_.next(chunk, used, place, record)) {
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
    if (sql_time_column_) {
      const CsvCell cell = records_.cell(*sql_time_column_);
      if (const std::optional<EventTime> known = time_in(cell))
        return {.time = known,
                .is_asked = true,
                .field = columns_[*sql_time_column_].name,
                .text = cell.text,
                .is_declared = true};
    }
    OwnTime own;
    for (const std::size_t column : time_columns_) {
      const bool is_asked = column == asked_time_column_;
      own.time = time_in(records_.cell(column));
      own.is_asked = is_asked && own.time;
      if (own.time) break;
      if (own.field.data() != nullptr || (!is_asked && !options_.time_field.empty())) continue;
      own.field = columns_[column].name;
      own.text = records_.cell(column).text;
    }
    if (!asked_times_.empty() && !lacks_optional_time_) {
      const auto append_text = [this](std::string_view name, std::string& text) {
        const auto column = data::find_name(columns_, name, &CsvColumn::name);
        if (column != columns_.end()) text += records_.cell(static_cast<std::size_t>(column - columns_.begin())).text;
        return column != columns_.end();
      };
      asked_times_.find(event_type(), append_text, own);
    }
    return own;
  }

  /// Of cells(): the column event_type says it, as in JSON.
  [[nodiscard]] std::string_view event_type() {
    const std::string_view own = type_column_ ? records_.cell(*type_column_).text : std::string_view();
    return own.empty() ? options_.event_type : own;
  }

  /// Makes an event of cells(), which are from line `line`.
  void write(const std::shared_ptr<const void>& owner, data::EpochBuilder& builder, EventTime time,
             std::uint64_t line) {
    data::TypeBuilder& type = bound_type_ != nullptr && !type_column_ ? *bound_type_ : builder.type(event_type());
    if (type.wanted()) {
      if (is_bound_to(type)) write_outputs(owner, type.row(), line);
      else bind_and_write(owner, type, line);
      if (zeek_paths_ != nullptr) zeek_paths_->text(type.row(), zeek_path_);
      if (faults_.stop()) [[unlikely]] {
        type.abandon_row();
        return;
      }
    }
    if (type_column_ && options_.is_event_type_explicit)
      faults_.types.add(options_.event_type, type.name(), "event_type");
    faults_.counts.texts_cut += records_.texts_cut();
    builder.end_event(type, time);
    ++faults_.counts.events;
  }

  /// A column without name and values is not a field.
  [[nodiscard]] bool is_absent(std::size_t i) {
    return columns_[i].is_watched && columns_[i].is_spare && records_.cell(i).is_null();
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
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (type_column_ == i) continue;
      if (is_absent(i)) {
        absent_columns_.push_back(i);
      } else if (data::ColumnBuilder* const values = type.field(columns_[i].name)) {
        outputs_.push_back({i, values, filter_.is_active() && !filter_.reads(i)});
        write_cell(owner, type.row(), *values, i, line);
      }
    }
    zeek_paths_ = zeek_path_.empty() ? nullptr : type.field(zeek_path_field);
    if (filter_.is_active() && std::ranges::count(outputs_, true, &Output::is_deferred) < deferred_columns_min)
      filter_ = {};
  }

  void write_outputs(const std::shared_ptr<const void>& owner, std::size_t row, std::uint64_t line) {
    const bool is_rejected = filter_.is_active() && records_.is_indexed() && filter_.rejects(records_);
    for (const auto& [i, values, is_deferred] : outputs_) {
      if (is_rejected && is_deferred && write_csv_placeholder(records_.raw_cell(i), columns_[i], *values, row))
        continue;
      if (!is_absent(i)) write_cell(owner, row, *values, i, line);
    }
  }

  void write_cell(const std::shared_ptr<const void>& owner, std::size_t row, data::ColumnBuilder& values, std::size_t i, std::uint64_t line) {
    CsvColumn& column = columns_[i];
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
    if (zeek_values_ && write_zeek_cell(*zeek_values_, cell, i, values, row)) return;
    if (!writer_.write(cell, column.type, values, row, owner)) [[unlikely]] {
      if (csv_.on_bad_cell) return report_bad_cell(cell, column, line);
      if (!column.is_given || !takes_amounts(column.type) || !begin_amounts(cell.text, column.type)) return column.report_unfit(cell, line, faults_);
      values.drop_last();
      column.tell_amounts(cell, faults_);
      write_cell(owner, row, values, i, line);
    }
  }

  /// False: the rules of CSV apply.
  bool write_zeek_cell(const ZeekValues& zeek, const CsvCell& cell, std::size_t i, data::ColumnBuilder& values,
                       std::size_t row) const {
    if (!layout_.no_value.empty() && cell.text == layout_.no_value) {
      values.null(row);
      return true;
    }
    const CsvColumnType& type = columns_[i].type;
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
      if (is_elapsed && !csv_.on_bad_cell) report_elapsed_days(columns_[i], event_type(), faults_);
      return false;
    }
    if (is_elapsed && cell.is_null()) {
      values.null(row);  // without the warning about a column of both numbers and text
      return true;
    }
    const data::Value span = sheet_time_span(cell, columns_[i], is_elapsed);
    if (span.is_missing()) return false;
    if (values.wants_durations()) values.value(row, duration_of_cell(span));
    else values.value(row, Annotation{data::Value::text(Annotation::elapsed), data::without_number(span)}.as_map());
    return true;
  }

  static bool takes_amounts(const CsvColumnType& type) { return type.type == CsvType::integer || type.type == CsvType::real; }

  void use_types_of(const CsvVerdict& verdict) {
    faults_.times.has_times |= verdict.knows_times;
    for (std::size_t i = 0; i < std::min(columns_.size(), verdict.types.size()); ++i) {
      columns_[i].type = verdict.types[i];
      columns_[i].watch();
    }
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
  CsvLayout layout_;
  std::vector<CsvColumn> columns_;
  data::TypeBuilder* bound_type_ = nullptr;  // which the next three refer to
  std::vector<Output> outputs_;
  std::vector<std::size_t> absent_columns_;
  data::ColumnBuilder* zeek_paths_ = nullptr;
  std::string zeek_path_;
  std::optional<ZeekValues> zeek_values_;
  CsvRowFilter filter_;
  std::vector<std::size_t> time_columns_;
  std::optional<std::size_t> type_column_, asked_time_column_;
  std::optional<std::size_t> sql_time_column_;  // a shortcut for asked_times_
  bool lacks_optional_time_ = false;            // another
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
