#include "input/ordering.h"

#include <queue>

#include "formats/shared/text/record_copier.h"
#include "input/file_set.h"
#include "input/merge.h"
#include "input/record_source.h"
#include "input/rewrite_check.h"
#include "input/schema_check.h"
#include "input/sorted_records.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t sorted_records_per_scan = 8192;

bool can_be_read_twice(const ReaderOptions& options) {
  if (options.text || options.table.file) return true;
  return options.path != "-" && os::status(options.path).value.is_regular;
}

/// Sorting an event log costs less than decoding it a second time.
bool is_costly_to_scan(const ReaderOptions& options) {
  const FormatDescriptor* const format = options.format ? options.format : options.formats->find_by_path(options.path);
  return format != nullptr && format->name == "evtx";
}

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

void widen(TimeSpan* span, std::span<const Record> records) {
  if (span == nullptr) return;
  for (const Record& record : records) {
    *span = {.first = std::min(span->first, record.time), .last = std::max(span->last, record.time)};
  }
}

enum class Order : std::uint8_t { sorted, unsorted, unknown };

/// Whether the times never go back. Reads to the end, or to where they do, or to the record where strict reading ends.
Result<Order> order_of(const ReaderOptions& options, std::unique_ptr<ByteSource> source,
                       const OrderingOptions& ordering) {
  ReaderOptions silent = options;
  silent.bad_records = nullptr;
  VARPULIS_TRY(auto records_source, RecordSource::open(silent, std::move(source)));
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
      if (record.time < last) return Order::unsorted;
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

/// One input with its records sorted.
class SortedInput {
 public:
  SortedInput(std::unique_ptr<RecordSource> source, std::size_t memory_bytes_max, const OrderingOptions& ordering)
      : source_(std::move(source)),
        records_(memory_bytes_max, ordering.temporary_directory),
        span_(ordering.span),
        not_after_(ordering.not_after) {}

  /// Reads and sorts the input when it is first needed: by then it is clear what an earlier run has judged of it.
  [[nodiscard]] Result<void> sort() {
    if (std::exchange(is_sorted_, true)) return {};
    std::vector<Record> scanned;
    StepCounts steps;
    std::optional<EventTime> last;
    for (;;) {
      scanned.clear();
      VARPULIS_CHECK(source_->scan(scanned, sorted_records_per_scan));
      if (scanned.empty()) break;
      VARPULIS_CHECK(reject_future(scanned));
      for (const Record& record : scanned) {
        steps.add(last.value_or(record.time), record.time);
        last = record.time;
        seen_records_ += record.offset < seen_.bytes ? 1U : 0U;
        VARPULIS_CHECK(records_.add(record));
      }
      widen(span_, scanned);
      events_ += scanned.size();
    }
    source_->faults().counts.times_back = 0;  // no longer
    const bool is_turned = source_->turns_round(steps);
    source_->set_turned(is_turned);
    if (is_turned && steps.runs_backwards() && steps.forward + steps.back + 1 < events_) {
      source_->faults().tell(
          "backwards",
          fmt::format(
              "{}: the input is ordered newest first and is read in reverse, including events with equal timestamps. "
              "Use --tie-order keep to preserve their input order",
              source_->name()),
          Severity::note);
    }
    return records_.finish(is_turned);
  }
  /// The next record, or null at the end; the same until decode().
  [[nodiscard]] Result<const Record*> head() {
    while (!is_at_head_) {
      VARPULIS_TRY(head_, records_.next());
      is_at_head_ = true;
      if (head_ == nullptr || to_pass_over_ == 0 || head_->offset >= seen_.bytes) break;
      --to_pass_over_;
      is_at_head_ = false;
    }
    return head_;
  }
  [[nodiscard]] Result<void> decode(RecordCopier& copier, data::EpochBuilder& builder) {
    const Record copy = copier.copy(*head_);
    source_->decode_record(copy, copier.owner(), builder);
    is_at_head_ = false;
    if (const auto& stop = source_->faults().stop()) return *stop;
    return {};
  }
  [[nodiscard]] Result<void> project(const data::Projection& projection, SchemaCheck& schemas) {
    VARPULIS_CHECK(schemas.add(*source_, projection));
    return source_->project(projection);
  }
  void add_to(InputTimeParser& parser) const { source_->add_to(parser); }
  void share_file_of(const SortedInput& other) { records_.share_file_of(other.records_); }
  void add_to(RewriteCheck& rewrites) const { rewrites.add(*source_); }
  [[nodiscard]] const Faults& faults() const { return source_->faults(); }
  [[nodiscard]] InputPlace place() const {
    InputPlace place = source_->place();
    place.events += seen_.events;
    return place;
  }
  Result<void> resume(std::vector<InputPlace>& places, Resumption& resumption) {
    VARPULIS_TRY(const std::optional<std::size_t> found, source_->recognise(places));
    if (*found == places.size()) {
      resumption.other_inputs.push_back(source_->name());
      return {};
    }
    seen_ = places[*found];
    places.erase(places.begin() + static_cast<std::ptrdiff_t>(*found));
    if (seen_.events > 0) VARPULIS_CHECK(source_->follow(seen_.verdict));
    if (seen_.events > 0 && source_->is_multiline()) source_->end_record_at(seen_.bytes);
    VARPULIS_CHECK(sort());
    // Lines that arrived late were events of their own in a run that did not sort.
    if (source_->is_multiline() && source_->place().bytes >= seen_.bytes)
      seen_.events = std::min(seen_.events, seen_records_);
    if (seen_.events > events_ && events_ > 0) return input_is_shorter(source_->name(), seen_.events, events_);
    to_pass_over_ = seen_.events;
    resumption.passed_over += seen_.events;
    return {};
  }

 private:
  Result<void> reject_future(std::vector<Record>& records) {
    VARPULIS_TRY(const TableDecoder* const table, source_->table_decoder());
    std::erase_if(records, [&](const Record& record) {
      if (record.time <= not_after_) return false;
      source_->faults().bad(
          record.line, record.offset,
          fmt::format("timestamp {} is more than a day ahead; check the sender's clock", format_time(record.time)),
          table == nullptr ? record.body : "");  // a table's row has no text
      return true;
    });
    if (const auto& stop = source_->faults().stop()) return *stop;
    return {};
  }

  std::unique_ptr<RecordSource> source_;
  SortedRecords records_;
  TimeSpan* span_;
  EventTime not_after_;
  const Record* head_ = nullptr;
  bool is_sorted_ = false, is_at_head_ = false;
  std::uint64_t events_ = 0;
  // Of what lies in the bytes that an earlier run has seen, it took the first events in the order of times. Others may have come since.
  InputPlace seen_;
  std::uint64_t seen_records_ = 0;  // that begin in those bytes
  std::uint64_t to_pass_over_ = 0;
};

/// The events of all inputs in (time, input, arrival) order.
class SortingReader final : public EventReader {
 public:
  void add(std::unique_ptr<SortedInput> input) {
    input->add_to(time_parser_);
    if (!inputs_.empty()) input->share_file_of(*inputs_.front());
    inputs_.push_back(std::move(input));
  }

  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    for (; started_ < inputs_.size(); ++started_) {
      VARPULIS_CHECK(inputs_[started_]->project(builder.projection(), schemas_));
      VARPULIS_CHECK(inputs_[started_]->sort());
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
    for (const auto& input : inputs_) total += input->faults().counts;
    return total;
  }
  [[nodiscard]] std::vector<Finding> findings() const override {
    std::vector<Finding> all;
    for (const auto& input : inputs_) add_findings(all, input->faults().findings());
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
    for (const auto& input : inputs_) input->add_to(rewrites);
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

}  // namespace

Result<std::unique_ptr<EventReader>> open_ordered_reader(const ReaderOptions& options,
                                                         const OrderingOptions& ordering) {
  if (is_file_set(options)) return open_ordered_reader(std::span(&options, 1), ordering);
  std::unique_ptr<ByteSource> again;
  Order order = Order::unsorted;
  if (is_costly_to_scan(options)) {
    order = Order::unknown;
  } else if (can_be_read_twice(options)) {
    VARPULIS_TRY(order, order_of(options, nullptr, ordering));
  } else {
    std::unique_ptr<ByteSource> live;
    if (options.path == "-") {
      live = standard_input();
    } else {
      VARPULIS_TRY(live, open_file(options.path));
    }
    VARPULIS_TRY(auto spool, TemporaryFile::create(ordering.temporary_directory));
    VARPULIS_TRY(order, order_of(options, std::make_unique<SpoolingSource>(*live, *spool), ordering));
    again = std::make_unique<SpooledSource>(std::move(live), std::move(spool));
  }
  VARPULIS_TRY(auto source, RecordSource::open(options, std::move(again)));
  if (order == Order::sorted && options.equal_times != EqualTimes::reverse)
    return make_arrival_reader(std::move(source));
  if (ordering.note && order == Order::unsorted)
    ordering.note(source_name(options) + ": events are not in timestamp order; sorting them");
  auto input = std::make_unique<SortedInput>(std::move(source), ordering.memory_bytes_max, ordering);
  auto reader = std::make_unique<SortingReader>();
  reader->add(std::move(input));
  return std::unique_ptr<EventReader>(std::move(reader));
}

Result<std::unique_ptr<EventReader>> open_ordered_reader(std::span<const ReaderOptions> inputs,
                                                         const OrderingOptions& ordering) {
  VARPULIS_TRY(const std::vector<ReaderOptions> files, expand_file_sets(inputs));
  inputs = files;
  if (inputs.size() == 1) return open_ordered_reader(inputs[0], ordering);
  VARPULIS_TRY(const bool needs_no_sorting, are_sorted_tables(inputs, ordering));
  if (needs_no_sorting) return open_merged_reader(inputs);
  auto reader = std::make_unique<SortingReader>();
  for (const ReaderOptions& options : inputs) {
    VARPULIS_TRY(auto source, RecordSource::open(options));
    auto input = std::make_unique<SortedInput>(std::move(source), ordering.memory_bytes_max / inputs.size(), ordering);
    reader->add(std::move(input));
  }
  return std::unique_ptr<EventReader>(std::move(reader));
}

}  // namespace varpulis::codec
