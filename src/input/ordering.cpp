#include "input/ordering.h"

#include <queue>

#include "formats/shared/text/record_copier.h"
#include "input/file_set.h"
#include "input/merge.h"
#include "input/parallel/part_reader.h"
#include "input/parallel_reading.h"
#include "input/record_source.h"
#include "input/rewrite_check.h"
#include "input/schema_check.h"
#include "input/sorted_input.h"
#include "input/table_files.h"

namespace varpulis::codec {
namespace {

/// Keeps a copy of what is read.
class SpoolingSource final : public ByteSource {
 public:
  SpoolingSource(ByteSource& source, TemporaryFile& spool) : source_(source), spool_(spool) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    VARPULIS_TRY(const std::size_t count, source_.read(to, size));
    VARPULIS_CHECK(spool_.append({to, count}));
    return count;
  }
  bool ready(int wait_ms) override { return source_.ready(wait_ms); }

 private:
  ByteSource& source_;
  TemporaryFile& spool_;
};

/// The copy, then what had not been read.
class SpooledSource final : public ByteSource {
 public:
  SpooledSource(std::unique_ptr<ByteSource> rest, std::unique_ptr<TemporaryFile> spool)
      : rest_(std::move(rest)), spool_(std::move(spool)) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    VARPULIS_TRY(const std::size_t count, spool_->read(done_, to, size));
    done_ += count;
    if (count > 0) return count;
    return rest_->read(to, size);
  }
  bool ready(int wait_ms) override { return done_ < spool_->size() || rest_->ready(wait_ms); }

 private:
  std::unique_ptr<ByteSource> rest_;
  std::unique_ptr<TemporaryFile> spool_;
  std::uint64_t done_ = 0;
};

enum class Order : std::uint8_t { sorted, unsorted, unknown };

/// Decodes no field, which is faster than scanning because decoders keep their fast paths. It ignores events without a
/// time, so every type that is read must have one.
Order order_by_decoding(std::unique_ptr<RecordSource> source) {
  const std::unique_ptr<EventReader> reader = make_arrival_reader(std::move(source));
  const data::Projection nothing;
  data::EpochBuilder builder(nothing);
  for (data::Epoch epoch;; builder.finish(epoch)) {
    const Result<bool> has_more = reader->read(builder, sorted_records_per_scan);
    if (reader->counts().times_back > 0) return Order::unsorted;
    if (!has_more.ok() || !*has_more) return Order::sorted;  // the second pass reports an error
  }
}

/// Whether the times never go back. Reads to the end, or to where they do, or to the record where strict reading ends.
Result<Order> order_of(const ReaderOptions& options, std::unique_ptr<ByteSource> source,
                       const OrderingOptions& ordering) {
  ReaderOptions silent = options;
  silent.bad_records = nullptr;
  silent.table.filters = nullptr;
  const bool needs_records = ordering.span != nullptr || ordering.not_after != EventTime::max();
  if (options.sql.keeps_order && !needs_records) return Order::sorted;
  VARPULIS_TRY(auto records_source, RecordSource::open(silent, std::move(source)));
  if (!needs_records && options.needs_time_order && !options.only_table.empty())
    return order_by_decoding(std::move(records_source));
  static_cast<void>(enable_parallel_reading({&records_source, 1}));
  std::vector<Record> records;
  EventTime last = EventTime::min();
  for (;;) {
    records.clear();
    const auto scanned = records_source->scan(records, sorted_records_per_scan, true);
    // Only sorting can reject a record by its time, in any format.
    if (std::ranges::any_of(records, [&](const Record& each) { return each.time > ordering.not_after; }))
      return Order::unsorted;
    widen(ordering.span, records);
    for (const Record& record : records) {
      if (record.time < last && !options.sql.keeps_order) return Order::unsorted;
      last = record.time;
    }
    if (records_source->faults().stop()) return Order::sorted;
    VARPULIS_CHECK(scanned);
    if (records.empty()) return Order::sorted;
  }
}

/// Checking a table costs only its time column, and merging tables builds no rows.
Result<bool> are_sorted_tables(std::span<const ReaderOptions> inputs, const OrderingOptions& ordering) {
  for (const ReaderOptions& options : inputs) {
    if (!can_be_read_twice(options) || options.equal_times == EqualTimes::reverse) return false;
    VARPULIS_TRY(const auto source, RecordSource::open(options));
    VARPULIS_TRY(const TableDecoder* const table, source->table_decoder());
    if (table == nullptr) return false;
    VARPULIS_TRY(const Order order, order_of(options, nullptr, ordering));
    if (order == Order::unsorted) return false;
  }
  return true;
}

/// For each file, whether it can be streamed. Errors are left to sorting, which meets them again.
std::vector<Order> orders_of(std::span<const ReaderOptions> files, const OrderingOptions& ordering) {
  os::ThreadPool& pool = *files.front().parallel->pool;
  const bool is_by_file = files.size() >= pool.threads();
  std::vector<Order> orders(files.size(), Order::unknown);
  std::vector<TimeSpan> spans(files.size());
  const auto check = [&](std::size_t i) {
    ReaderOptions file = files[i];
    if (file.strict || file.equal_times == EqualTimes::reverse) return;
    if (is_by_file) file.parallel = nullptr;
    const Result<Order> order = order_of(file, nullptr, {.span = &spans[i], .not_after = ordering.not_after});
    if (order) orders[i] = *order;
  };
  if (is_by_file) pool.for_each(files.size(), check);
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (!is_by_file) check(i);
    if (TimeSpan* const all = ordering.span; all != nullptr && orders[i] == Order::sorted)
      *all = {.first = std::min(all->first, spans[i].first), .last = std::max(all->last, spans[i].last)};
  }
  return orders;
}

/// The events of all inputs in (time, input, arrival) order.
class SortingReader final : public EventReader {
 public:
  void add(std::unique_ptr<SortedInput> input) {
    input->source().add_to(time_parser_);
    if (!inputs_.empty()) input->share_file_of(*inputs_.front());
    inputs_.push_back(std::move(input));
  }

  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    for (; started_ < inputs_.size(); ++started_) {
      RecordSource& source = inputs_[started_]->source();
      VARPULIS_CHECK(schemas_.add(source, builder.projection()));
      VARPULIS_CHECK(source.project(builder.projection()));
      VARPULIS_CHECK(inputs_[started_]->prepare());
      VARPULIS_CHECK(add_head(started_));
    }
    builder.set_time_parser(time_parser_.current());
    const std::size_t before = builder.positions();
    while (builder.positions() < positions_max && !builder.full()) {
      if (heads_.empty()) return builder.positions() > before;
      const std::size_t first = heads_.top().second;
      heads_.pop();
      VARPULIS_CHECK(inputs_[first]->decode(copier_, builder));
      VARPULIS_CHECK(add_head(first));
    }
    return true;
  }
  [[nodiscard]] ReadCounts counts() const override {
    ReadCounts total;
    for (const auto& input : inputs_) total += input->source().faults().counts;
    return total;
  }
  [[nodiscard]] std::vector<Finding> findings() const override {
    std::vector<Finding> all;
    for (const auto& input : inputs_) add_findings(all, input->source().faults().findings());
    return all;
  }
  [[nodiscard]] std::vector<InputPlace> places() const override {
    std::vector<InputPlace> places;
    for (const auto& input : inputs_) places.push_back(input->place());
    return places;
  }
  Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    std::vector<InputPlace> unknown = places;
    for (const auto& input : inputs_) VARPULIS_CHECK(input->resume(unknown, resumption));
    RewriteCheck rewrites;
    for (const auto& input : inputs_) rewrites.add(input->source());
    VARPULIS_CHECK(rewrites.verify(unknown));
    return true;
  }

 private:
  using Head = std::pair<EventTime, std::size_t>;  // with its input
  Result<void> add_head(std::size_t input) {
    VARPULIS_TRY(const Record* const record, inputs_[input]->head());
    if (record != nullptr) heads_.emplace(record->time, input);
    return {};
  }

  std::vector<std::unique_ptr<SortedInput>> inputs_;
  RecordCopier copier_;
  SchemaCheck schemas_;
  std::size_t started_ = 0;
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heads_;
  InputTimeParser time_parser_;
};

/// `files`: the options of the sources, if some of them may be in order.
std::unique_ptr<EventReader> make_sorting_reader(RecordSources sources, std::span<const ReaderOptions> files,
                                                 const OrderingOptions& ordering) {
  const auto sorted = [&](std::size_t i) {
    return std::make_unique<SortedInput>(std::move(sources[i]), sources.size(), ordering);
  };
  if (!enable_parallel_reading(sources)) {
    auto reader = std::make_unique<SortingReader>();
    for (std::size_t i = 0; i < sources.size(); ++i) reader->add(sorted(i));
    return reader;
  }
  const std::vector<Order> orders =
      files.empty() ? std::vector(sources.size(), Order::unknown) : orders_of(files, ordering);
  PartSources parts;
  const SortedInput* previous = nullptr;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (orders[i] == Order::sorted || sources[i]->keeps_order()) {
      parts.push_back(arrival_parts(std::move(sources[i])));
      continue;
    }
    std::unique_ptr<SortedInput> input = sorted(i);
    if (previous != nullptr) input->share_file_of(*previous);
    previous = input.get();
    parts.push_back(std::move(input));
  }
  return make_part_reader(std::move(parts));
}

/// `bytes` replaces the path, unless it is null.
Result<std::unique_ptr<EventReader>> open_in_order(const ReaderOptions& options, std::unique_ptr<ByteSource> bytes,
                                                   Order order, const OrderingOptions& ordering) {
  VARPULIS_TRY(auto source, RecordSource::open(options, std::move(bytes)));
  if (order == Order::sorted && options.equal_times != EqualTimes::reverse)
    return make_arrival_reader(std::move(source));
  if (ordering.note && order == Order::unsorted)
    ordering.note(source_name(options) + ": events are not in timestamp order; sorting them");
  RecordSources sources;
  sources.push_back(std::move(source));
  return make_sorting_reader(std::move(sources), {}, ordering);
}

/// What is read ahead is kept in temporary files.
Result<std::unique_ptr<EventReader>> open_ordered_pipe(ReaderOptions options, const OrderingOptions& ordering) {
  std::unique_ptr<ByteSource> live;
  if (options.path == "-") {
    live = standard_input();
  } else {
    VARPULIS_TRY(live, open_file(options.path));
  }
  for (std::size_t i = 0; i < options.times.size(); ++i) {
    if (options.times[i].need != TimeNeed::optional) continue;
    VARPULIS_TRY(auto front, TemporaryFile::create(ordering.temporary_directory));
    settle_optional_time(options, i, std::make_unique<SpoolingSource>(*live, *front));
    live = std::make_unique<SpooledSource>(std::move(live), std::move(front));
  }
  VARPULIS_TRY(auto spool, TemporaryFile::create(ordering.temporary_directory));
  VARPULIS_TRY(const Order order, order_of(options, std::make_unique<SpoolingSource>(*live, *spool), ordering));
  return open_in_order(options, std::make_unique<SpooledSource>(std::move(live), std::move(spool)), order, ordering);
}

}  // namespace

Result<std::unique_ptr<EventReader>> open_ordered_reader(const ReaderOptions& options,
                                                         const OrderingOptions& ordering) {
  if (is_file_set(options) || !options.sql.tables.empty()) return open_ordered_reader(std::span(&options, 1), ordering);
  if (!can_be_read_twice(options)) return open_ordered_pipe(options, ordering);
  VARPULIS_TRY(const Order order, order_of(options, nullptr, ordering));
  return open_in_order(options, nullptr, order, ordering);
}

Result<std::unique_ptr<EventReader>> open_ordered_reader(std::span<const ReaderOptions> inputs,
                                                         const OrderingOptions& ordering) {
  VARPULIS_TRY(const std::vector<ReaderOptions> files, expand_file_sets(inputs));
  inputs = files;
  if (inputs.size() == 1) return open_ordered_reader(inputs[0], ordering);
  VARPULIS_TRY(const bool needs_no_sorting, are_sorted_tables(inputs, ordering));
  if (needs_no_sorting) return open_merged_reader(inputs);
  VARPULIS_TRY(RecordSources sources, open_record_sources(inputs));
  return make_sorting_reader(std::move(sources), inputs, ordering);
}

}  // namespace varpulis::codec
