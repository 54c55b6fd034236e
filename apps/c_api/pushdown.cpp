#include "apps/c_api/pushdown.h"

#include <numeric>

#include "apps/c_api/arrow_take.h"
#include "apps/c_api/entry_conditions.h"
#include "data/time_steps.h"
#include "expr/bits_where.h"
#include "formats/shared/table/arrow_values.h"
#include "formats/shared/table/table_envelope.h"
#include "input/record_source.h"

namespace varpulis::c_api {
namespace {

constexpr std::size_t pushdown_block_rows = 32'768;  // a column of a block stays in the L2 cache

std::size_t column_index(const codec::TableFile& table, std::string_view name) {
  return static_cast<std::size_t>(std::ranges::find(table.columns(), name, &codec::ArrowField::name) -
                                  table.columns().begin());
}

template <typename T>
const T* values_in(const codec::ArrowData& array) {
  return static_cast<const T*>(array.buffers[1]) + array.offset;
}

/// Whether the constant has an exact equivalent in the type of the column.
bool can_evaluate(const codec::FieldBound& bound, const codec::TableFile& table) {
  constexpr double exact_max = 0x1p53;
  const std::size_t index = column_index(table, bound.field);
  if (index == table.columns().size() || !table.columns()[index].dictionary.empty() || !bound.constant.is_number())
    return false;
  const std::string& format = table.columns()[index].format;
  if (format == "l" || format == "i") return bound.constant.kind() == data::Kind::integer;
  return (format == "g" || format == "f") && std::abs(bound.constant.as_double()) < exact_max;
}

/// NaN passes, so that the engine decides.
template <typename T, typename Wide>
data::Bitmap rows_within(const codec::ArrowData& array, const codec::FieldBound& bound, Wide limit) {
  const auto without = [&](auto fails) {
    return expr::bits_where(array.length, [=, values = array.buffers[1], offset = array.offset](std::size_t row) {
      return !fails(static_cast<Wide>(codec::load_element<T>(values, offset + row)), limit);
    });
  };
  if (bound.accepts_less) return bound.accepts_equal ? without(std::greater()) : without(std::greater_equal());
  if (bound.accepts_greater) return bound.accepts_equal ? without(std::less()) : without(std::less_equal());
  return without(std::less()) &= without(std::greater());
}

data::Bitmap rows_within(const codec::ArrowField& field, const codec::ArrowData& array,
                         const codec::FieldBound& bound) {
  switch (field.format[0]) {
    case 'l': return rows_within<std::int64_t>(array, bound, bound.constant.as_integer());
    case 'i': return rows_within<std::int32_t>(array, bound, bound.constant.as_integer());
    case 'g': return rows_within<double>(array, bound, bound.constant.as_double());
    default: break;
  }
  // The engine widens a float through its decimal, so it must decide for the float nearest to the constant.
  codec::FieldBound inclusive = bound;
  inclusive.accepts_equal = true;
  return rows_within<float>(array, inclusive, static_cast<float>(bound.constant.as_double()));
}

/// The set bits. Listing them needs no memory bandwidth, so it also prefetches the times, which are read next.
data::Buffer<std::uint32_t> list_candidates(const data::Bitmap& keep, const std::int64_t* times) {
  constexpr std::size_t step = 12;  // rows per branch; most words need one step
  data::Buffer<std::uint32_t> rows(keep.rows() + 1);
  std::uint32_t* to = rows.data();
  for (std::uint32_t first = 0; first < keep.rows(); first += 64) {
    for (std::size_t line = 0; line < 64; line += 8) __builtin_prefetch(times + first + line, 0, 2);
    std::uint64_t word = keep.words()[first / 64];
    while (word != 0) {
      for (std::size_t i = 0; i < step; ++i, word &= word - 1) {
        *to = first + static_cast<std::uint32_t>(std::countr_zero(word | std::uint64_t{1} << 63U));
        to += word != 0 ? 1 : 0;
      }
    }
  }
  rows.resize(static_cast<std::size_t>(to - rows.data()));
  return rows;
}

class FilteredTable final : public codec::TableFile {
 public:
  FilteredTable(std::shared_ptr<codec::TableFile> table, EntryConditions conditions, std::size_t time_column,
                SkippedRows& skipped)
      : table_(std::move(table)), conditions_(std::move(conditions)), time_column_(time_column), skipped_(skipped) {}

  /// False: the times are unaligned or have nulls, whose warning would name a row number.
  Result<bool> load() {
    std::vector<std::size_t> all(columns().size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    VARPULIS_TRY(const ArrowArrayStream exported, table_->read(0, all));
    for (codec::ArrowStream stream(exported);;) {
      VARPULIS_TRY(const codec::ArrowBatchPtr batch, stream.next());
      if (!batch) return true;
      const ArrowArray& times = *batch->children[time_column_];
      if (codec::may_have_nulls(times) ||
          reinterpret_cast<std::uintptr_t>(times.buffers[1]) % alignof(std::int64_t) != 0)
        return false;
      for (std::size_t begin = 0; std::cmp_less(begin, batch->length); begin += pushdown_block_rows)
        add_block({batch, begin, std::min(pushdown_block_rows, static_cast<std::size_t>(batch->length) - begin)});
    }
  }
  /// The reader's hints about the order of the input depend on these counts.
  void count_in(codec::ReadCounts& counts) { counts_ = &counts; }

  [[nodiscard]] const std::vector<codec::ArrowField>& columns() const override { return table_->columns(); }
  Result<ArrowArrayStream> read(std::size_t /*group*/, std::span<const std::size_t> selected) override {
    std::vector<codec::ArrowField> fields;
    fields.reserve(selected.size());
    for (const std::size_t column : selected) fields.push_back(columns()[column]);
    auto next = [this, kept = std::vector(selected.begin(), selected.end()), index = std::size_t{0}]() mutable {
      return Result(index == blocks_.size() ? std::nullopt : std::optional(filter(blocks_[index++], kept)));
    };
    return codec::export_arrow_stream(std::move(fields), std::move(next));
  }

 private:
  struct Block {
    codec::ArrowBatchPtr batch;
    std::size_t begin = 0, rows = 0;
    bool is_counted = false;
    bool keeps_first = true, keeps_last = true;  // the ends of the table are never skipped
    std::uint64_t steps = 0;                     // of time, forward

    [[nodiscard]] codec::ArrowData column(std::size_t index) const {
      codec::ArrowData array = codec::shared_array(*batch->children[index], batch);
      array.offset += static_cast<std::size_t>(batch->offset) + begin;
      array.length = rows;
      array.null_count = array.null_count == 0 ? 0 : -1;
      return array;
    }
    [[nodiscard]] codec::ArrowData whole(std::span<const std::size_t> selected) const {
      codec::ArrowData all{.length = rows, .buffers = {nullptr}};
      for (const std::size_t index : selected) all.children.push_back(column(index));
      return all;
    }
  };

  [[nodiscard]] bool are_ordered_and_in_range(std::int64_t first, std::int64_t last) const {
    const std::int64_t limit = INT64_MAX / columns()[time_column_].unit_ns;
    return -limit < first && first <= last && last < limit;
  }

  void add_block(Block block) {
    const auto times = [this](const Block& of) {
      return std::span(values_in<std::int64_t>(of.column(time_column_)), of.rows);
    };
    const std::optional<std::uint64_t> steps = is_ordered_ ? ordered_steps(block.column(time_column_)) : std::nullopt;
    is_ordered_ = steps && (blocks_.empty() || times(blocks_.back()).back() <= times(block).front());
    block.steps = steps.value_or(0);
    if (!blocks_.empty()) blocks_.back().keeps_last = block.keeps_first = false;
    blocks_.push_back(std::move(block));
  }

  /// At least one row. Includes nulls, which the engine counts.
  [[nodiscard]] data::Selection candidates(const Block& block) const {
    data::Bitmap keep(block.rows, false);
    for (const std::vector<codec::FieldBound>& bounds : conditions_.alternatives) {
      data::Bitmap passing(block.rows, true);
      for (const codec::FieldBound& bound : bounds) {
        const std::size_t index = column_index(*this, bound.field);
        const codec::ArrowData array = block.column(index);
        passing &= rows_within(columns()[index], array, bound);
        if (codec::may_have_nulls(*block.batch->children[index]))
          keep |= expr::bits_where(block.rows, [&array](std::size_t row) {
            return !codec::arrow_bit(array.buffers[0], array.offset + row);
          });
      }
      keep |= passing;
    }
    if (block.keeps_first) keep.set(0);
    if (block.keeps_last || !keep.any()) keep.set(block.rows - 1);
    return data::Selection::of(list_candidates(keep, values_in<std::int64_t>(block.column(time_column_))));
  }

  /// The number of steps forward. None: the times are unordered or out of range.
  [[nodiscard]] std::optional<std::uint64_t> ordered_steps(const codec::ArrowData& array) const {
    const std::span times(values_in<std::int64_t>(array), array.length);
    const data::TimeSteps steps = data::count_time_steps(times.front(), times);
    return steps.back == 0 && are_ordered_and_in_range(times.front(), times.back()) ? std::optional(steps.forward)
                                                                                    : std::nullopt;
  }

  codec::ArrowData filter(Block& block, std::span<const std::size_t> selected) {
    // The engine needs every row to diagnose disorder, such as a jump in time.
    if (!is_ordered_) return block.whole(selected);
    const data::Selection rows = candidates(block);
    if (rows.size() > block.rows / 2) return block.whole(selected);
    const auto take = [&](std::size_t column) {
      return take_rows(columns()[column], block.column(column), {rows.rows(), rows.size()});
    };
    const codec::ArrowData times = take(time_column_);
    codec::ArrowData taken{.length = rows.size(), .buffers = {nullptr}};
    for (const std::size_t column : selected) taken.children.push_back(column == time_column_ ? times : take(column));
    if (!std::exchange(block.is_counted, true)) {
      skipped_.count += block.rows - rows.size();
      counts_->events += block.rows - rows.size();
      counts_->times_forward += block.steps - *ordered_steps(times);
    }
    return taken;
  }

  std::shared_ptr<codec::TableFile> table_;
  EntryConditions conditions_;
  std::size_t time_column_;
  SkippedRows& skipped_;
  codec::ReadCounts* counts_ = nullptr;
  std::vector<Block> blocks_;
  bool is_ordered_ = true;  // all blocks, and each after the one before
};

/// The timestamp column that the reader uses as it is, without sampling the rows.
std::optional<std::size_t> plain_time_column(const codec::ReaderOptions& options) {
  const codec::TableFile& table = *options.table.file;
  if (options.times.size() > 1 || !options.times[0].zone.empty() || options.times[0].field == "none")
    return std::nullopt;
  std::string name = options.times[0].field;
  for (const std::string_view own : codec::own_time_fields) {
    if (name.empty() && column_index(table, own) < table.columns().size()) name = own;
  }
  if (name.empty()) name = codec::obvious_time_column(table);
  const std::size_t index = column_index(table, name);
  if (name.empty() || index == table.columns().size() || table.columns()[index].type != codec::ArrowType::timestamp)
    return std::nullopt;
  return index;
}

bool suits_table(const EntryConditions& conditions, const codec::TableFile& table, const data::Projection::Type& read) {
  for (const std::vector<codec::FieldBound>& bounds : conditions.alternatives) {
    if (!std::ranges::all_of(bounds, [&table](const codec::FieldBound& bound) { return can_evaluate(bound, table); }))
      return false;
  }
  return std::ranges::all_of(table.columns(), [&read](const codec::ArrowField& column) {
    const bool is_read =
        read.wants(column.name) || column.name.empty() || std::ranges::count(codec::own_time_fields, column.name) > 0;
    return column.name != "event_type" && (!is_read || can_take(column));
  });
}

}  // namespace

void SkippedRows::add_to(engine::Statistics& statistics) const {
  statistics.events += count;
  for (engine::StreamStatistics& stream : statistics.streams) {
    if (std::ranges::count(streams, stream.name) == 0) continue;
    stream.rows_in += count;
    stream.operators.at(0).rows_in += count;
  }
}

Result<std::unique_ptr<codec::EventReader>> open_with_pushdown(codec::ReaderOptions options, const plan::Plan& plan,
                                                               SkippedRows& skipped) {
  const data::Projection::Type* const read = plan.projection.find(options.decode.event_type);
  const std::optional<EntryConditions> conditions = entry_conditions(plan, options.decode.event_type);
  const std::optional<std::size_t> time_column = plain_time_column(options);
  if (options.strict || read == nullptr || !conditions || !time_column ||
      !suits_table(*conditions, *options.table.file, *read))
    return codec::open_reader(options);
  const auto table = std::make_shared<FilteredTable>(options.table.file, *conditions, *time_column, skipped);
  VARPULIS_TRY(const bool has_plain_times, table->load());
  if (!has_plain_times) return codec::open_reader(options);
  options.table.file = table;
  skipped.streams = conditions->streams;
  VARPULIS_TRY(auto source, codec::RecordSource::open(options));
  table->count_in(source->faults().counts);
  return codec::make_arrival_reader(std::move(source));
}

}  // namespace varpulis::c_api
