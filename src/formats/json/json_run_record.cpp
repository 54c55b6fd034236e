// The records of a run (json_run.h): the same events as read() makes of them, written column by column.
#include "formats/json/json_layouts.h"
#include "formats/json/json_record.h"

namespace varpulis::codec {
namespace {

/// Lines of a run, and the row that its first line has.
struct RunRows {
  std::size_t begin, end, first_row;
};

void write_run_decimals(data::ColumnBuilder& column, JsonRun::Values values, RunRows rows) {
  // In a loop of their own the divisions overlap.
  std::array<double, JsonRun::lines_max> reals;
  bool has_long_ones = false;
  for (std::size_t i = rows.begin; i < rows.end; ++i) {
    ValueSpan span = values.number(i);
    span.shape = ValueSpan::Shape::decimal;
    reals[i] = number_of(span).as_real();
    has_long_ones |= has_many_places(span);
  }
  if (!has_long_ones || !column.keeps_number_texts()) {
    return column.reals(rows.first_row + rows.begin, {reals.data() + rows.begin, rows.end - rows.begin});
  }
  for (std::size_t i = rows.begin; i < rows.end; ++i) {
    const ValueSpan span = values.number(i);
    column.real(rows.first_row + i, reals[i]);
    if (is_worth_keeping(span, reals[i])) column.written(span.begin, span.size);
  }
}

void write_run_numbers(data::ColumnBuilder& column, JsonRun::Values values, RunRows rows) {
  const std::span shapes(values.shapes + rows.begin, values.shapes + rows.end);
  if (std::ranges::find(shapes, ValueSpan::Shape::integer) == shapes.end())
    return write_run_decimals(column, values, rows);
  for (std::size_t i = rows.begin; i < rows.end; ++i) write_number_of(values.number(i), column, rows.first_row + i);
}

void write_run_words(data::ColumnBuilder& column, JsonRun::Values values, RunRows rows) {
  for (std::size_t i = rows.begin; i < rows.end; ++i) {
    const char first = values.view(i).front();
    if (first == 'n') column.null(rows.first_row + i);
    else column.boolean(rows.first_row + i, first == 't');
  }
}

/// `as_number(text)` tells the texts that become numbers. True: the column has views into the input.
template <class AsNumber>
bool write_run_texts(data::ColumnBuilder& column, JsonRun::Values values, RunRows rows, AsNumber as_number) {
  bool has_views = false;
  for (std::size_t i = rows.begin; i < rows.end; ++i) {
    const std::string_view text = values.view(i);
    if (const std::optional<Number> number = as_number(text)) {
      write_number(column, rows.first_row + i, *number);
      continue;
    }
    column.text_view(rows.first_row + i, text);
    has_views |= text.size() > data::TextView::inline_max;
  }
  return has_views;
}

/// Finds times by `read(line, time)` up to the first line of which there is something to say; returns their number.
template <class Read>
std::size_t keep_run_times(std::span<EventTime> times, EventTime not_after, TimeKeeper& keeper, Read read) {
  for (std::size_t i = 0; i < times.size(); ++i) {
    EventTime time;
    if (!read(i, time) || time > not_after) return i;
    times[i] = keeper.keep(time);
  }
  return times.size();
}

bool take_if_any(std::optional<EventTime> found, EventTime& time) {
  if (found) time = *found;
  return found.has_value();
}

}  // namespace

std::size_t JsonRecordDecoder::read_run(std::string_view text, std::size_t lines_max, TimeKeeper& keeper,
                                        ScannedRun scanned) {
  // For less a run costs more than it saves.
  static constexpr std::size_t text_bytes_min = 256;
  JsonRun& run = known_->run;
  if (text.size() < text_bytes_min || known_->times.size() > 1 || known_->objects || !run.is_due()) return 0;
  if (!run.expect(known_->layout, layouts_->values(), end_)) {
    run.note_end();
    return 0;
  }
  // Within so many bytes nothing is too long.
  const EventLimits& limits = options_.limits;
  const std::size_t bytes_max = std::min({limits.payload_bytes_max, limits.line_bytes_max, limits.text_bytes_max});
  std::array<EventTime, JsonRun::lines_max> times;
  const bool is_scanned = run.fits(scanned);
  std::size_t done = 0;
  while (done < lines_max && !builder_->full()) {
    const std::size_t found = is_scanned ? run.take_scanned(text.substr(0, bytes_max), lines_max - done, scanned)
                                         : run.take_apart(text.substr(0, bytes_max), lines_max - done);
    const std::size_t lines = find_run_times({times.data(), found}, keeper);
    if (lines > 0) write_run({times.data(), lines});
    done += lines;
    if (is_scanned) scanned.skip(lines);
    text.remove_prefix(run.bytes(lines));
    const bool has_ended = run.has_ended() || lines < found;
    if (has_ended) run.note_end();
    if (has_ended || lines == 0) break;
  }
  end_ = text.data();
  return done;
}

std::size_t JsonRecordDecoder::find_run_times(std::span<EventTime> times, TimeKeeper& keeper) {
  if (known_->times.empty()) {
    // The keeper has the time of arrival from the line before the run.
    std::ranges::fill(times, faults_.times.arrival.value_or(EventTime{0}));
    if (!faults_.times.arrival) faults_.untimed += times.size();
    return times.size();
  }
  const JsonRun::Values values = known_->run.values(known_->times.front());
  if (values.kind == JsonRun::Kind::number) {
    return keep_run_times(times, faults_.times.not_after, keeper, [this, values](std::size_t line, EventTime& time) {
      const ValueSpan span = values.number(line);
      if (span.shape == ValueSpan::Shape::decimal)
        return take_if_any(time_reader_.read(number_of(span), span.view()), time);
      if (!begins_with_digits(span, digit_times_.front, digit_times_.size))
        return take_if_any(time_of_digits(values.number(line)), time);
      time = {digit_times_.begin_ns + digits_behind_eight(span) * digit_times_.unit_ns};
      return true;
    });
  }
  MinuteTimes& minute = known_->minute;
  return keep_run_times(times, faults_.times.not_after, keeper,
                        [this, values, &minute](std::size_t line, EventTime& time) {
                          const std::string_view text = values.view(line);
                          if (minute.read(text, time)) [[likely]]
                            return true;
                          if (!take_if_any(time_reader_.read(text), time)) return false;
                          if (!options_.time_format) minute.note(text, time);
                          return true;
                        });
}

void JsonRecordDecoder::write_run(std::span<const EventTime> times) {
  data::TypeBuilder& type = *type_;
  data::EpochBuilder& builder = *builder_;
  const std::size_t first_row = type.row();
  // The first row names its fields, and the others have the order that the type has from it.
  std::array<data::ColumnBuilder*, LineValues::count_max> columns;
  const std::vector<JsonLayout::Member>& members = known_->layout.members;
  std::fill_n(columns.begin(), members.size(), nullptr);
  if (type.wanted()) {
    known_->fields.write_row(
        [&members](std::uint32_t i) { return members[i].use.is_field ? &members[i].name : nullptr; },
        [&](data::ColumnBuilder& column, std::uint32_t i) {
          write_run_values(column, i, first_row, {0, 1});
          columns[i] = &column;
        });
  }
  for (std::uint32_t i = 0; i < members.size(); ++i) {
    if (columns[i] != nullptr) write_run_values(*columns[i], i, first_row, {1, times.size()});
  }
  for (const EventTime time : times) builder.end_event(type, time);
}

void JsonRecordDecoder::write_run_values(data::ColumnBuilder& column, std::uint32_t member, std::size_t first_row,
                                         std::pair<std::size_t, std::size_t> lines) {
  const JsonRun::Values values = known_->run.values(member);
  const RunRows rows{.begin = lines.first, .end = lines.second, .first_row = first_row};
  if (values.kind == JsonRun::Kind::number) return write_run_numbers(column, values, rows);
  if (values.kind == JsonRun::Kind::word) return write_run_words(column, values, rows);
  const JsonLayout::Member& own = known_->layout.members[member];
  const auto as_number = [&](std::string_view text) {
    const bool may_be_one = !text.empty() && may_begin_number(text.front());
    return may_be_one ? number_of_text(own.name, text, own.use.converts_integers) : std::nullopt;
  };
  const auto as_text = [](std::string_view /*text*/) { return std::optional<Number>(); };
  const bool may_be_numbers = declared_ != nullptr || own.use.converts_integers;
  if (may_be_numbers ? write_run_texts(column, values, rows, as_number)
                     : write_run_texts(column, values, rows, as_text)) {
    column.keep(*owner_);
  }
}

}  // namespace varpulis::codec
