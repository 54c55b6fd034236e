#include "input/merge.h"

#include <queue>

#include "formats/shared/table/table_decoder.h"
#include "formats/shared/table/table_memory.h"
#include "input/file_set.h"
#include "input/parallel/part_reader.h"
#include "input/record_source.h"
#include "input/rewrite_check.h"
#include "input/schema_check.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t merged_records_per_scan = 1024;

class MergingReader final : public EventReader {
 public:
  explicit MergingReader(TableBudget budget) : budget_(std::move(budget)) {}

  void add(std::unique_ptr<RecordSource> source) {
    source->add_to(time_parser_);
    inputs_.push_back({.source = std::move(source), .records = {}});
  }

  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    if (!std::exchange(has_heads_, true)) VARPULIS_CHECK(add_first_heads(builder.projection()));
    if (projection_ != builder.projection()) project(builder.projection());
    builder.set_time_parser(time_parser_.current());
    std::size_t table_bytes = 0;
    const std::size_t before = builder.positions();
    while (builder.positions() < positions_max && !builder.full() && table_bytes < table_batch_bytes) {
      if (heap_.empty()) return builder.positions() > before;
      const std::size_t index = heap_.top().second;
      heap_.pop();
      Input& input = inputs_[index];
      const std::size_t filled = builder.positions();
      if (input.table == nullptr) {
        input.source->decode_record(input.records[input.next++], input.source->owner(), builder);
      } else {
        input.table->decode_until(limit_of(index), builder, positions_max);
        table_bytes += (builder.positions() - filled) * input.table->row_bytes();
      }
      if (const auto& stop = input.source->faults().stop()) return *stop;
      VARPULIS_CHECK(add_head(index));
      if (builder.positions() >= filled + TableDecoder::shared_rows_min) break;
    }
    return true;
  }
  [[nodiscard]] ReadCounts counts() const override {
    ReadCounts total;
    for (const Input& input : inputs_) total += input.source->faults().counts;
    return total;
  }
  [[nodiscard]] std::vector<Finding> findings() const override {
    std::vector<Finding> all;
    for (const Input& input : inputs_) add_findings(all, input.source->faults().findings());
    return all;
  }
  [[nodiscard]] std::vector<InputPlace> places() const override {
    std::vector<InputPlace> places;
    for (const Input& input : inputs_) {
      InputPlace& place = places.emplace_back(input.source->place());
      // Multiline input resumes by its bytes, and scanning is ahead of the events.
      if (input.source->is_multiline() && input.next < input.records.size())
        place.bytes = input.records[input.next].offset;
    }
    return places;
  }
  Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    if (!unknown_) unknown_ = places;
    for (; resumed_ < inputs_.size(); ++resumed_) {
      VARPULIS_TRY(const bool is_done, inputs_[resumed_].source->resume(*unknown_, resumption));
      if (!is_done) return false;
    }
    RewriteCheck rewrites;
    for (const Input& input : inputs_) rewrites.add(*input.source);
    VARPULIS_CHECK(rewrites.verify(*unknown_));
    return true;
  }
  [[nodiscard]] std::optional<double> progress() const override {
    double sum = 0;
    for (const Input& input : inputs_) {
      const std::optional<double> share = input.source->progress();
      if (!share) return std::nullopt;
      sum += *share;
    }
    return inputs_.empty() ? 1 : sum / static_cast<double>(inputs_.size());
  }

 private:
  struct Input {
    std::unique_ptr<RecordSource> source;
    std::vector<Record> records;  // in its current chunk
    std::size_t next = 0;
    TableDecoder* table = nullptr;  // if set, it decodes runs of rows, and there are no records
  };
  using Head = std::pair<std::int64_t, std::size_t>;  // the time of the next record in ns, and its input

  Result<void> add_first_heads(const data::Projection& projection) {
    SchemaCheck schemas;
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
      Input& input = inputs_[i];
      VARPULIS_TRY(input.table, input.source->table_decoder());
      if (input.table != nullptr) input.table->share_budget(budget_);
      VARPULIS_CHECK(schemas.add(*input.source, projection));
      VARPULIS_CHECK(add_head(i));
    }
    return {};
  }
  void project(const data::Projection& projection) {
    projection_ = projection;
    for (const Input& input : inputs_) {
      if (input.table != nullptr) input.table->project(projection);
    }
  }
  static Result<std::optional<EventTime>> next_time(Input& input) {
    if (input.table != nullptr) return input.table->merge_time();
    if (input.next == input.records.size()) {
      input.records.clear();
      input.next = 0;
      VARPULIS_CHECK(input.source->scan(input.records, merged_records_per_scan));
    }
    return input.records.empty() ? std::nullopt : std::optional(input.records[input.next].time);
  }
  /// The latest time with which an input, just taken off the heap, stays first.
  [[nodiscard]] EventTime limit_of(std::size_t index) const {
    if (heap_.empty()) return EventTime::max();
    return {heap_.top().first - (heap_.top().second < index ? 1 : 0)};
  }
  /// Puts the input's next record on the heap, unless it has ended.
  Result<void> add_head(std::size_t index) {
    VARPULIS_TRY(const std::optional<EventTime> head, next_time(inputs_[index]));
    if (head) heap_.emplace(head->ns, index);
    return {};
  }

  TableBudget budget_;  // outlives the inputs
  std::vector<Input> inputs_;
  InputTimeParser time_parser_;
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heap_;
  bool has_heads_ = false;
  std::optional<data::Projection> projection_;      // that the tables have
  std::optional<std::vector<InputPlace>> unknown_;  // while resuming: places whose input was not found yet
  std::size_t resumed_ = 0;                         // inputs
};

}  // namespace

Result<std::unique_ptr<EventReader>> open_merged_reader(std::span<const ReaderOptions> inputs) {
  VARPULIS_TRY(const std::vector<ReaderOptions> files, expand_file_sets(inputs));
  if (files.size() == 1) return open_reader(files.front());
  VARPULIS_TRY(RecordSources sources, open_record_sources(files));
  if (enable_parallel_reading(sources)) {
    PartSources parts;
    for (auto& source : sources) parts.push_back(arrival_parts(std::move(source)));
    return make_part_reader(std::move(parts));
  }
  auto reader = std::make_unique<MergingReader>(TableBudget{
      .files = files.size(), .temporary_directory = files.empty() ? "" : files.front().table.temporary_directory});
  for (auto& source : sources) reader->add(std::move(source));
  return std::unique_ptr<EventReader>(std::move(reader));
}

}  // namespace varpulis::codec
