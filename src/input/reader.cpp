#include "input/reader.h"

#include "input/file_set.h"
#include "input/merge.h"
#include "input/parallel/part_reader.h"
#include "input/record_source.h"
#include "input/rewrite_check.h"

namespace varpulis::codec {
namespace {

class ArrivalReader final : public EventReader {
 public:
  explicit ArrivalReader(std::unique_ptr<RecordSource> source) : source_(std::move(source)) {
    source_->add_to(time_parser_);
  }
  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    Result<bool> has_more = source_->decode(builder, positions_max);
    builder.set_time_parser(time_parser_.current());
    return has_more;
  }
  [[nodiscard]] ReadCounts counts() const override { return source_->faults().counts; }
  [[nodiscard]] std::vector<Finding> findings() const override { return source_->faults().findings(); }
  [[nodiscard]] std::vector<InputPlace> places() const override { return {source_->place()}; }
  Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    std::vector<InputPlace> unknown = places;
    VARPULIS_TRY(const bool is_done, source_->resume(unknown, resumption));
    RewriteCheck rewrites;
    rewrites.add(*source_);
    VARPULIS_CHECK(rewrites.verify(unknown));
    return is_done;
  }
  [[nodiscard]] std::optional<double> progress() const override { return source_->progress(); }

 private:
  std::unique_ptr<RecordSource> source_;
  InputTimeParser time_parser_;
};

}  // namespace

std::unique_ptr<EventReader> make_arrival_reader(std::unique_ptr<RecordSource> source) {
  if (!enable_parallel_reading({&source, 1})) return std::make_unique<ArrivalReader>(std::move(source));
  PartSources parts;
  parts.push_back(arrival_parts(std::move(source)));
  return make_part_reader(std::move(parts));
}

Result<std::unique_ptr<EventReader>> open_reader(const ReaderOptions& options) {
  if (is_file_set(options) || !options.sql.tables.empty()) return open_merged_reader({&options, 1});
  VARPULIS_TRY(auto source, RecordSource::open(options));
  return make_arrival_reader(std::move(source));
}

}  // namespace varpulis::codec
