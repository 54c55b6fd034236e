#include "formats/shared/table/table_decoder.h"

#include <algorithm>
#include <numeric>

#include "formats/shared/table/arrow_scalar.h"
#include "formats/shared/table/group_pruning.h"
#include "formats/shared/table/packed_row.h"
#include "formats/shared/types/durations.h"
#include "os/thread_pool.h"

namespace varpulis::codec {
namespace {

std::string_view duration_unit_name(const ArrowField& field) {
  if (field.unit_ns == ns_per_s) return "seconds";
  if (field.unit_ns == ns_per_ms) return "milliseconds";
  return field.unit_ns == ns_per_us ? "microseconds" : "nanoseconds";
}

}  // namespace

TableDecoder::TableDecoder(TableInput input, const DecodeOptions& options, Faults& faults, const RowFilters* filters)
    : input_(std::move(input)),
      options_(options),
      faults_(faults),
      envelope_(input_, options, faults),
      projected_(input_.schema.size()) {
  std::iota(projected_.begin(), projected_.end(), std::size_t{0});
  for (std::size_t group = 0; group < input_.file->group_count(); ++group)
    rows_ += input_.file->group_rows(group).value_or(0);
  for (std::size_t column = 0; column < input_.file->columns().size(); ++column) {
    const ArrowField& field = *input_.field(column);
    const bool may_be_duration = !field.as_duration.empty() || field.type == ArrowType::interval;
    if (may_be_duration && !std::ranges::binary_search(envelope_.columns(), column))
      duration_columns_.push_back(column);
  }
  if (filters != nullptr) prunable_ = prunable_groups(input_, envelope_, options, *filters);
}

TableDecoder::~TableDecoder() {
  if (waiting_) budget_->waiting.erase(*waiting_);
}

void TableDecoder::use_pool(os::ThreadPool& pool) {
  if (input_.file->is_concurrent()) prefetch_.pool = &pool;
}

void TableDecoder::prefetch_waiting() {
  budget_->waiting.erase(*waiting_);
  waiting_.reset();
  auto next = budget_->waiting.begin();
  for (std::size_t i = 0; i < prefetch_.pool->threads() && next != budget_->waiting.end(); ++i, ++next) {
    TableDecoder& table = *next->second;
    table.select(table.projected_);
    table.cursor_->prefetch();
  }
}

void TableDecoder::project(const data::Projection& projection) {
  std::vector<const data::Projection::Type*> types = {projection.find(options_.event_type)};
  if (envelope_.type_column()) {
    for (const std::string& name : projection.types()) types.push_back(projection.find(name));
  }
  projected_.clear();
  is_projected_ = false;
  for (std::size_t column = 0; column < input_.schema.size(); ++column) {
    const auto wants = [&](const data::Projection::Type* type) {
      return type != nullptr && type->wants(input_.schema.name(column));
    };
    if (std::ranges::any_of(types, wants) || std::ranges::binary_search(envelope_.columns(), column))
      projected_.push_back(column);
  }
  if (projected_.size() <= options_.limits.fields_max) return;
  fail(Error(
      ErrorCode::limit_exceeded,
      fmt::format("{} columns are read, which exceeds the limit of {}. Hint: name the fields that you need in .emit",
                  projected_.size(), options_.limits.fields_max)));
}

void TableDecoder::share_budget(TableBudget& budget) {
  budget_ = &budget;
  prefetch_.used_bytes = &budget.prefetched_bytes;
  if (cursor_) cursor_->set_budget(budget);
}

void TableDecoder::select(const std::vector<std::size_t>& columns) {
  is_projected_ = columns == projected_;
  if (cursor_ && cursor_->selected() == columns) return;
  if (!times_.empty()) faults_.times.last = last_time_;
  times_ = {};
  cursor_.emplace(input_, options_, columns, row_, budget_, prefetch_);
}

void TableDecoder::release_buffers() {
  select({});
  if (times_.empty()) block_ = {};
}

void TableDecoder::fail(const Error& error) {
  faults_.fail(Error(error.code(), fmt::format("{}: {}", faults_.source(), error.message())));
}

void TableDecoder::report_unfit(std::size_t column, std::uint64_t line) {
  faults_.misread(line, "out-of-range",
                  fmt::format("this or a later row has a time in column `{}` that is out of range (timestamps cover "
                              "the years 1678 to 2261) and is read as null. Hint: export the column as a string",
                              input_.schema.name(column)));
}

void TableDecoder::report_int_durations(const std::string& type, const data::Projection& projection) {
  const data::Projection::Type* const read = projection.find(type);
  // A projection without types is not that of a program.
  if (read == nullptr || !reported_types_.insert(type).second || projection.types().empty()) return;
  for (const std::size_t column : duration_columns_) {
    const std::string& name = input_.schema.name(column);
    if (!read->wants(name) || read->extras_of(name).durations || input_.field(column)->as_duration.empty()) continue;
    const std::string_view unit = duration_unit_name(input_.field(column)->as_duration.front());
    faults_.tell(fmt::format("int-duration {} {} {}", type, name, unit),
                 fmt::format("{0}: the duration column `{1}` is read as an int in {2}. Hint: to read it as a duration, "
                             "declare `{1}: duration` in `event {3}`",
                             faults_.source(), name, unit, type),
                 Severity::note);
  }
}

bool TableDecoder::gives_durations(std::size_t column, const data::ColumnBuilder& values) const {
  return values.wants_durations() && std::ranges::binary_search(duration_columns_, column);
}

data::Value TableDecoder::duration_of(std::size_t column, const data::Value& count, std::uint64_t line) {
  if (input_.field(column)->type == ArrowType::interval) return duration_of_interval(count);
  data::Value value = marked_duration(*input_.field(column), count);
  if (count.is_missing() || !value.is_missing()) return value;
  ++faults_.counts.cells_unfit;
  report_unfit(column, line);
  return data::Value::null();
}

bool TableDecoder::load(std::size_t rows_max) {
  if (!times_.empty()) return true;
  block_ = {};
  if (is_at_end_ || faults_.stop()) return false;
  Result<TableBlock> block =
      cursor_->next(rows_max, faults_.counts, [this](std::size_t column) { report_unfit(column, row_ + 1); });
  if (!block) fail(block.error());
  if (faults_.stop()) return false;
  block_ = std::move(*block);
  block_row_ = 0;
  cells_.clear();
  for (const data::ColumnPtr& column : block_.columns) cells_.push_back(column ? CellSource(*column) : CellSource());
  times_ = envelope_.times_of(block_, row_);
  is_at_end_ = times_.empty();
  return !is_at_end_;
}

void TableDecoder::prune() {
  static constexpr std::string_view topic = "pruned";
  for (; prunable_.contains(cursor_->group()); cursor_->skip_group())
    pruned_until_ = std::max(pruned_until_, prunable_[cursor_->group()]);
  if (cursor_->row() == row_) return;
  faults_.counts.events += cursor_->row() - row_;
  row_ = cursor_->row();
  if (faults_.wants(topic))
    faults_.tell(
        topic,
        fmt::format("{}: skipping row groups in which no row can satisfy the .where conditions", faults_.source()),
        Severity::note);
}

void TableDecoder::advance(std::size_t count) {
  last_time_ = {times_[count - 1]};
  times_ = times_.subspan(count);
  block_row_ += count;
  row_ += count;
}

data::TypeBuilder* TableDecoder::begin_type(std::string_view name, data::EpochBuilder& builder) {
  if (name.empty()) {
    fail(Error(ErrorCode::invalid_argument,
               "cannot infer the event type of a table without a file name. Hint: specify --event-type, or add an "
               "event_type column"));
    return nullptr;
  }
  if (envelope_.type_column() && options_.is_event_type_explicit)
    faults_.types.add(options_.event_type, name, "event_type");
  data::TypeBuilder& type = builder.type(name);
  if (!duration_columns_.empty()) report_int_durations(type.name(), builder.projection());
  return &type;
}

void TableDecoder::append_column(std::size_t column, std::size_t count, data::ColumnBuilder& values, std::size_t row) {
  constexpr std::size_t copied_rows_max = 8;
  if (gives_durations(column, values)) {
    for (std::size_t i = 0; i < count; ++i)
      values.value(row + i, duration_of(column, block_.columns[column]->value(block_row_ + i), row_ + i + 1));
  } else if (budget_ != nullptr && count <= copied_rows_max) {
    for (std::size_t i = 0; i < count; ++i) cells_[column].copy(block_row_ + i, values, row + i);
  } else {
    values.append(row, block_.columns[column], block_row_, count);
  }
}

void TableDecoder::append(std::size_t count, data::EpochBuilder& builder) {
  while (count > 0) {
    data::TypeBuilder* const type = begin_type(envelope_.type_of(block_, block_row_), builder);
    if (type == nullptr) return;
    std::size_t run = envelope_.type_column() ? 1 : count;
    while (run < count && envelope_.type_of(block_, block_row_ + run) == type->name()) ++run;
    for (std::size_t column = 0; column < block_.columns.size(); ++column) {
      // The names of unread columns serve the hints about misspelled fields.
      if (column == envelope_.type_column() || (column >= options_.limits.fields_max && !block_.columns[column]))
        continue;
      if (data::ColumnBuilder* const values = type->field(input_.schema.name(column)))
        append_column(column, run, *values, type->row());
    }
    builder.end_events(*type, times_.first(run));
    faults_.counts.events += run;
    advance(run);
    count -= run;
  }
}

void TableDecoder::decode_until(EventTime limit, data::EpochBuilder& builder, std::size_t positions_max) {
  // The pool imports whole batches.
  const std::size_t merged_block_rows = prefetch_.pool != nullptr ? 8192 : 1024;
  prefetch_.pruned = &prunable_;
  if (waiting_) prefetch_waiting();
  if (!is_projected_) select(projected_);
  // The first rows of a run are always read, so that diagnostics know their type and fields.
  if (times_.empty() && builder.next_position() > 0) prune();
  const std::size_t room = positions_max - builder.positions();
  const bool is_merged = limit != EventTime::max();
  if (pruned_until_ > limit || !load(is_merged ? std::max(room, merged_block_rows) : room)) return;
  const std::span<const std::int64_t> times = times_.first(std::min(room, times_.size()));
  const auto end =
      is_merged ? std::ranges::find_if(times, [limit](std::int64_t time) { return time > limit.ns; }) : times.end();
  append(static_cast<std::size_t>(end - times.begin()), builder);
}

std::size_t TableDecoder::decode(const Chunk& /*chunk*/, data::EpochBuilder& builder, std::size_t positions_max) {
  project(builder.projection());
  const std::size_t enough = std::min(positions_max, builder.positions() + shared_rows_min);
  while (builder.positions() < enough && !is_at_end_ && !faults_.stop())
    decode_until(EventTime::max(), builder, positions_max);
  return 0;
}

std::optional<EventTime> TableDecoder::merge_time() {
  if (is_at_end_) return std::nullopt;
  if (waiting_) return (*waiting_)->first;
  if (cursor_) return std::max(pruned_until_, times_.empty() ? last_time_ : EventTime{times_.front()});
  Faults scratch({});
  scratch.times = faults_.times;
  std::vector<Record> first;
  static_cast<void>(TableDecoder(input_, options_, scratch, nullptr).scan({}, first, 1, true));
  if (first.empty()) return EventTime::min();  // decode_until() finds the end or the error again
  if (budget_ != nullptr && prefetch_.pool != nullptr) waiting_ = budget_->waiting.emplace(first[0].time, this);
  return first[0].time;
}

std::size_t TableDecoder::scan(const Chunk& /*chunk*/, std::vector<Record>& records, std::size_t records_max,
                               bool times_only) {
  prefetch_.pruned = nullptr;
  select(times_only ? envelope_.columns() : projected_);
  if (records.size() >= records_max || !load(records_max - records.size())) {
    bodies_ = std::vector<std::string>();
    return 0;
  }
  const std::size_t count = std::min(times_.size(), records_max - records.size());
  bodies_.resize(times_only ? 0 : count);
  for (std::size_t i = 0; i < bodies_.size(); ++i) {
    bodies_[i].clear();
    pack_cell(bodies_[i],
              envelope_.type_column() ? data::Value::text(envelope_.type_of(block_, block_row_ + i)) : data::Value());
    for (const data::ColumnPtr& column : block_.columns)
      pack_cell(bodies_[i], column ? column->value(block_row_ + i) : data::Value());
  }
  for (std::size_t i = 0; i < count; ++i)
    records.push_back({.time = {times_[i]},
                       .body = times_only ? std::string_view() : bodies_[i],
                       .line = row_ + i + 1,
                       .offset = row_ + i});
  advance(count);
  return 0;
}

void TableDecoder::decode_record(const Record& record, const std::shared_ptr<const void>& /*owner*/,
                                 data::EpochBuilder& builder) {
  std::string_view cells = record.body;
  const data::Value name = unpack_cell(cells);
  data::TypeBuilder* const type = begin_type(name.is_missing() ? options_.event_type : name.as_text(), builder);
  if (type == nullptr) return;
  for (std::size_t column = 0; column < input_.schema.size(); ++column) {
    data::Value value = unpack_cell(cells);
    if (column == envelope_.type_column() || (value.is_missing() && column >= options_.limits.fields_max)) continue;
    data::ColumnBuilder* const values = type->field(input_.schema.name(column));
    if (values == nullptr) continue;
    if (gives_durations(column, *values)) value = duration_of(column, value, record.line);
    values->value(type->row(), value);
  }
  builder.end_event(*type, record.time);
  ++faults_.counts.events;
}

std::string_view TableDecoder::event_type() const {
  const std::optional<std::size_t> column = envelope_.type_column();
  if (!column) return options_.event_type;
  return input_.field(*column) == nullptr ? input_.constant(*column).as_text() : std::string_view();
}

std::optional<double> TableDecoder::progress() const {
  if (is_at_end_) return 1.0;
  if (rows_ == 0) return std::nullopt;
  return static_cast<double>(row_) / static_cast<double>(rows_);
}

}  // namespace varpulis::codec
