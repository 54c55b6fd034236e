#include "formats/csv/csv_schema.h"

#include <fmt/format.h>

#include "data/any_case.h"
#include "formats/csv/csv_column_names.h"
#include "formats/csv/csv_header.h"
#include "formats/csv/csv_number.h"
#include "formats/csv/csv_spellings.h"
#include "formats/csv/sheet_cells.h"
#include "formats/shared/time/time_column.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t rows_sampled = 1000;
constexpr std::size_t sample_bytes_max = 16U << 20U;  // the sample ends here even if it has fewer rows

class CsvSchemaReader {
 public:
  CsvSchemaReader(const CsvSchemaContext& context, CsvSchema& schema)
      : options_(context.options),
        csv_(context.csv),
        restored_(context.restored),
        faults_(context.faults),
        records_(context.records),
        writer_(context.writer),
        place_(context.place),
        schema_(schema) {}

  bool read(const Chunk& chunk, std::size_t& used) {
    const bool may_be_enough = chunk.is_last || chunk.has_paused || chunk.bytes.size() >= sample_bytes_max ||
                               static_cast<std::size_t>(std::ranges::count(chunk.bytes, '\n')) > rows_sampled;
    const bool may_know_types = !csv_.column_types.empty() || !csv_.declared.empty() || restored_;
    if (!may_be_enough && !may_know_types) return false;
    const std::size_t whole_lines = chunk.is_last ? chunk.bytes.size() : chunk.bytes.rfind('\n') + 1;
    if (chunk.bytes.size() > 2 * sample_bytes_max) {
      faults_.fail(Error(ErrorCode::invalid_data,
                         fmt::format("{}: no CSV header found in the first {} bytes. Hint: check the file for missing "
                                     "line breaks or an unclosed quote; if it is not CSV, set --format",
                                     faults_.source(), chunk.bytes.size())));
    }
    if (whole_lines == 0 || faults_.stop()) return false;
    schema_.layout = find_layout(chunk.bytes.substr(0, whole_lines));
    if (chunk.bytes.size() < schema_.layout.header_offset) return false;
    if (!detect_header(chunk.bytes.substr(0, whole_lines)) && !may_be_enough) return false;
    records_.set_layout(schema_.layout);
    records_.set_sampling(true);
    const bool has_columns = find_columns(chunk, may_be_enough);
    records_.set_sampling(false);
    const std::string header = records_.header();
    records_.set_header({});
    if (!has_columns) return false;
    if (options_.detects_layouts && std::ranges::count(schema_.columns, zeek_path_field, &CsvColumn::name) == 0)
      schema_.zeek_path = zeek_path(chunk.bytes, schema_.layout);
    if (schema_.layout.has_name_in_front)
      schema_.zeek_values.emplace(chunk.bytes, schema_.layout, options_.detects_layouts);
    place_.pass(chunk.bytes.substr(used, schema_.layout.header_offset - used));
    used = schema_.layout.header_offset;
    CsvSpan record;
    if (!schema_.layout.has_header || !csv_.column_names.empty())
      report_csv_column_names(csv_, options_.event_type, schema_.columns.size(), schema_.layout.has_header, faults_);
    if (!schema_.layout.has_header) return true;
    if (!records_.next(chunk, used, place_, record)) return false;
    report_skipped_lines();
    report_row_names();
    if (schema_.layout.has_units) {
      if (!records_.next(chunk, used, place_, record)) return false;
      report_units(record.view());
    }
    records_.set_header(header);
    report_odd_names();
    return true;
  }

 private:
  [[nodiscard]] CsvLayout find_layout(std::string_view sample) const {
    if (restored_) return restored_->layout;
    if (!options_.counts_like_0_1) return find_csv_layout(sample, csv_.delimiter, csv_.header_line);
    const std::size_t begin = std::min(sample.find_first_not_of(" \t\r\n"), sample.size());
    const std::string_view header = sample.substr(begin, sample.find('\n', begin) - begin);
    return {.delimiter = csv_.delimiter != '\0' ? csv_.delimiter : guess_csv_delimiter(header)};
  }

  /// Completes the layout. False: further records may change the result.
  bool detect_header(std::string_view sample) {
    if (restored_ || options_.has_legacy_rules) return true;
    return judge_csv_header(sample,
                            {.given_names = csv_.column_names,
                             .names_read = options_.names_read,
                             .is_delimiter_given = csv_.delimiter != '\0',
                             .is_header_given = csv_.header_line > 0 || csv_.always_has_header},
                            schema_.layout);
  }

  /// Finds the names and types of the columns without consuming input. False: more input is needed.
  bool find_columns(const Chunk& chunk, bool may_be_enough) {
    schema_.columns.clear();
    schema_.time_columns.clear();
    schema_.type_column.reset();
    CsvPlace place;
    place.pass(chunk.bytes.substr(0, schema_.layout.header_offset));
    std::size_t at = schema_.layout.header_offset;
    CsvSpan record;
    if (!records_.next(chunk, at, place, record)) return false;
    if (std::optional<Error> error = read_header(record, place.line)) {
      if (may_be_enough) faults_.fail(std::move(*error));
      return false;
    }
    if (schema_.layout.has_header) {
      records_.set_header(std::string(record.view()));
    } else {
      at -= place.next_offset - place.offset;
      place.put_back();
    }
    if (schema_.layout.has_units && !records_.next(chunk, at, place, record)) return false;
    if (restored_) {
      schema_.use_types_of(*restored_, faults_);
      return true;
    }
    const bool may_have_commas = schema_.layout.delimiter == ',' && csv_.decimal == DecimalMark::open &&
                                 chunk.bytes.find('"', at) != std::string_view::npos;
    if (may_have_commas || !std::ranges::all_of(schema_.columns, &CsvColumn::is_given))
      return may_be_enough && infer_types(chunk, at, place);
    for (CsvColumn& column : schema_.columns) {
      column.type.mark =
          schema_.layout.delimiter == ',' && csv_.decimal == DecimalMark::open ? DecimalMark::point : csv_.decimal;
      column.watch();
    }
    return true;
  }

  void report_skipped_lines() {
    static constexpr std::string_view topic = "header";
    if (schema_.layout.lines_passed == 0 || !faults_.wants(topic)) return;
    faults_.tell(
        topic,
        fmt::format(
            "{}: using line {} as the header and skipping earlier lines. Use --header-line N to select another line",
            faults_.source(), place_.line),
        Severity::note);
  }

  void report_row_names() {
    static constexpr std::string_view topic = "row-names";
    if (!schema_.layout.has_row_names || !faults_.wants(topic)) return;
    faults_.tell(
        topic,
        fmt::format("{}: every row has one cell more than the header, so the first cell is read as a row "
                    "name, in the field `{}`. Hint: if a number has a decimal comma, quote it (\"95,5\"); if a "
                    "column name is missing, add it to the header or pass all names with --column-names",
                    faults_.source(), schema_.columns.front().name),
        Severity::note);
  }

  void report_units(std::string_view record) {
    static constexpr std::string_view topic = "units";
    if (!faults_.wants(topic)) return;
    faults_.tell(topic,
                 fmt::format("{}: skipping line {}, which contains column units: {}", faults_.source(), place_.line,
                             excerpt(record)),
                 Severity::note);
  }

  /// Names that look like values suggest a missing header; a single name with delimiters suggests quoted lines.
  void report_odd_names() {
    static constexpr std::string_view topic = "names";
    if (schema_.columns.size() == 1 && schema_.columns[0].name.find_first_of(",;|\t") != std::string::npos) {
      faults_.misread(
          place_.line, topic,
          fmt::format(
              "the CSV has only one column, `{}`. Hint: if you expect several, remove the quotes around whole lines",
              excerpt(schema_.columns[0].name)));
      return;
    }
    for (const CsvColumn& column : schema_.columns) {
      const auto number = plain_cell_number(column.name);
      const bool is_time = column.name.find(':') != std::string::npos && writer_.time({.text = column.name});
      const bool is_fraction = number && !number->is_integer && !is_bare_exponent(column.name);
      if (!is_time && !is_fraction) continue;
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
      // With a type column, a row can be of any declared type.
      if (event.name != options_.event_type && !schema_.type_column) continue;
      for (const auto& [name, type] : event.fields) {
        const auto column = std::ranges::find(schema_.columns, name, &CsvColumn::name);
        const std::optional<CsvType> known = csv_type(type);
        if (column == schema_.columns.end() || column->is_given || !known) continue;
        column->type.type = *known;
        column->is_given = true;
      }
    }
  }

  /// From cells(), the first record of the table. A nameless column has an empty name.
  [[nodiscard]] std::vector<std::string> column_names() const {
    std::vector<std::string> names(schema_.layout.has_row_names ? 1 : 0);
    for (std::size_t i = schema_.layout.has_name_in_front ? 1 : 0; i < cells().size(); ++i)
      names.emplace_back(cells()[i].text);
    return schema_.layout.has_header && csv_.column_names.empty()
               ? names
               : csv_column_names(csv_, options_.event_type, names.size());
  }

  /// Creates the columns from the record that has their names.
  std::optional<Error> read_header(CsvSpan record, std::uint64_t line) {
    std::string_view cause;
    if (!records_.split(record, line, cause)) {
      return Error(ErrorCode::invalid_data,
                   fmt::format("{}, line {}: invalid CSV header: {}. Hint: if the input is not CSV, specify --format",
                               faults_.source(), line, cause));
    }
    for (std::string& name : column_names()) {
      const bool is_nameless = name.empty();
      if (is_nameless) name = fmt::format("column_{}", schema_.columns.size() + 1);
      if (std::ranges::find(schema_.columns, name, &CsvColumn::name) != schema_.columns.end()) {
        return Error(ErrorCode::invalid_data,
                     fmt::format("{}: duplicate CSV column `{}`. Hint: rename one column, select the header with "
                                 "--header-line N, or use --column-names "
                                 "a,b,c if there is no header",
                                 faults_.source(), name));
      }
      schema_.columns.push_back({.name = std::move(name), .is_nameless = is_nameless, .is_spare = is_nameless});
    }
    if (schema_.columns.size() > options_.limits.fields_max) {
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("{}: the CSV has {} columns, which exceeds the limit of {}. Hint: remove unused columns",
                               faults_.source(), schema_.columns.size(), options_.limits.fields_max));
    }
    const auto type_column = options_.ignores_type_members
                                 ? schema_.columns.end()
                                 : std::ranges::find(schema_.columns, "event_type", &CsvColumn::name);
    if (type_column != schema_.columns.end()) {
      schema_.type_column = static_cast<std::size_t>(type_column - schema_.columns.begin());
      type_column->is_given = true;
    } else if (options_.event_type.empty()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("{}: cannot infer the event type of CSV input without a file name. Hint: specify "
                               "--event-type, or add an event_type column",
                               faults_.source()));
    }
    for (const auto& [name, type] : csv_.column_types) {
      const auto column = std::ranges::find(schema_.columns, name, &CsvColumn::name);
      if (column == schema_.columns.end()) {
        return Error(ErrorCode::invalid_argument,
                     fmt::format("{}: the CSV has no column `{}`. Hint: check the name against the header line",
                                 faults_.source(), name));
      }
      column->type.type = *csv_type(type);
      column->is_given = true;
    }
    take_declared_types();
    for (std::size_t i = 0; i < std::min(schema_.columns.size(), schema_.layout.types.size()); ++i) {
      if (schema_.columns[i].is_given || schema_.layout.types[i] == CsvType::open) continue;
      schema_.columns[i].type.type = schema_.layout.types[i];
      schema_.columns[i].is_given = true;
    }
    const auto add_time_column = [this](std::string_view name) {
      const auto column = std::ranges::find(schema_.columns, name, &CsvColumn::name);
      if (column != schema_.columns.end())
        schema_.time_columns.push_back(static_cast<std::size_t>(column - schema_.columns.begin()));
    };
    if (!options_.time_field.empty()) add_time_column(options_.time_field);
    schema_.asked_time_column =
        schema_.time_columns.empty() ? std::nullopt : std::optional(schema_.time_columns.front());
    if (csv_.on_bad_cell) return std::nullopt;
    for (const std::string_view name : own_time_fields) add_time_column(name);
    find_sql_time_column();
    return std::nullopt;
  }

  void find_sql_time_column() {
    schema_.sql_time_column.reset();
    schema_.lacks_optional_time = false;
    const std::optional<std::string_view> name = plain_time_column(options_, options_.event_type);
    if (!name || schema_.type_column) return;
    const auto column = data::find_name(schema_.columns, *name, &CsvColumn::name);
    if (column != schema_.columns.end())
      schema_.sql_time_column = static_cast<std::size_t>(column - schema_.columns.begin());
    else schema_.lacks_optional_time = has_optional_time(options_, options_.event_type);
  }

  /// Samples the first records without consuming them. False: there are too few.
  bool infer_types(const Chunk& chunk, std::size_t at, CsvPlace place) {
    const bool allows_comma = schema_.layout.delimiter != ',' || csv_.decimal == DecimalMark::comma;
    std::vector<CsvTypeGuess> guesses(schema_.columns.size(), CsvTypeGuess(allows_comma));
    CsvSpellings spellings(schema_.columns.size(), schema_.layout.delimiter, csv_.decimal);
    SheetSample sheet(csv_.is_sheet ? schema_.columns.size() : 0);
    const std::size_t begin = at;
    std::size_t rows = 0;
    for (; rows < rows_sampled && at - begin < sample_bytes_max; ++rows) {
      CsvSpan record;
      std::string_view cause;
      if (!records_.next(chunk, at, place, record)) break;
      if (!records_.split(record, place.line, cause) || !schema_.fit(cells(), options_)) continue;
      sheet.hide_numbers(cells());
      if (csv_.on_bad_cell) hide_formula_errors();
      for (std::size_t i = 0; i < schema_.columns.size(); ++i) guesses[i].add(cells()[i], place.line);
      spellings.add(cells(), place.line);
    }
    const bool is_enough = rows == rows_sampled || at - begin >= sample_bytes_max || (chunk.has_paused && rows > 0);
    if (!is_enough && !chunk.is_last) return false;
    DecimalMark shown = DecimalMark::open;  // by the unambiguous columns, if they agree
    bool is_divided = false;
    for (const CsvTypeGuess& guess : guesses) {
      if (guess.mark() == DecimalMark::open || !guess.has_fractions()) continue;
      is_divided = is_divided || (shown != DecimalMark::open && shown != guess.mark());
      shown = guess.mark();
    }
    const CsvColumn::Table table{.delimiter = schema_.layout.delimiter,
                                 .told = csv_.decimal,
                                 .shown = is_divided ? DecimalMark::open : shown,
                                 .event_type = options_.event_type};
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) schema_.columns[i].judge(guesses[i], table);
    spellings.finish(table.shown);
    for (std::size_t i = 0; i < schema_.columns.size(); ++i)
      schema_.columns[i].follow(spellings.settle(i, schema_.columns[i].is_given, schema_.columns[i].type));
    sheet.settle(schema_.columns);
    for (std::size_t i = 0; csv_.on_bad_cell && i < schema_.columns.size(); ++i) {
      // Such cells may also be codes, so they remain strings that calculate as numbers.
      CsvColumnType& type = schema_.columns[i].type;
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

  [[nodiscard]] std::vector<CsvCell>& cells() const { return records_.cells(); }

  const DecodeOptions& options_;
  const CsvOptions& csv_;
  const std::optional<CsvVerdict>& restored_;
  Faults& faults_;
  CsvRecords& records_;
  CsvCellWriter& writer_;
  CsvPlace& place_;
  CsvSchema& schema_;
};

}  // namespace

bool CsvSchema::pad_or_trim(std::vector<CsvCell>& cells) const {
  const auto common = static_cast<std::ptrdiff_t>(std::min(cells.size(), columns.size()));
  if (!std::ranges::all_of(columns.begin() + common, columns.end(), &CsvColumn::is_nameless) ||
      !std::ranges::all_of(cells.begin() + common, cells.end(), &CsvCell::is_null))
    return false;
  cells.resize(columns.size());
  return true;
}

void CsvSchema::use_types_of(const CsvVerdict& verdict, Faults& faults) {
  faults.times.has_times |= verdict.knows_times;
  for (std::size_t i = 0; i < std::min(columns.size(), verdict.types.size()); ++i) {
    columns[i].type = verdict.types[i];
    columns[i].watch();
  }
}

bool read_csv_schema(const CsvSchemaContext& context, const Chunk& chunk, std::size_t& used, CsvSchema& schema) {
  return CsvSchemaReader(context, schema).read(chunk, used);
}

}  // namespace varpulis::codec
