#include "formats/shared/table/table_file.h"

#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

template <typename T>
std::vector<T> selected_elements(const std::vector<T>& all, std::span<const std::size_t> selected) {
  std::vector<T> result;
  result.reserve(selected.size());
  for (const std::size_t index : selected) result.push_back(all[index]);
  return result;
}

class StreamedTable final : public TableFile {
 public:
  StreamedTable(ArrowArrayStream stream, bool keeps_all) : stream_(stream), keeps_all_(keeps_all) {}

  Result<void> open() {
    VARPULIS_TRY(columns_, stream_.columns());
    return {};
  }
  [[nodiscard]] const std::vector<ArrowField>& columns() const override { return columns_; }
  Result<ArrowArrayStream> read(std::size_t /*group*/, std::span<const std::size_t> selected) override {
    auto next = [this, kept = std::vector(selected.begin(), selected.end()),
                 index = std::size_t{0}]() mutable -> Result<std::optional<ArrowData>> {
      VARPULIS_TRY(const ArrowBatchPtr batch, batch_at(index++));
      if (!batch) return std::optional<ArrowData>();
      std::optional<ArrowData> shared = shared_array(*batch, batch);
      shared->children = selected_elements(shared->children, kept);
      return shared;
    };
    return export_arrow_stream(selected_elements(columns_, selected), std::move(next));
  }

 private:
  Result<ArrowBatchPtr> batch_at(std::size_t index) {
    if (index < first_batches_.size()) return first_batches_[index];
    if (index != batches_)
      return Error(ErrorCode::unsupported, "an Arrow stream cannot be read twice. Hint: write it to a file");
    if (failure_) return *failure_;
    Result<ArrowBatchPtr> next = stream_.next();
    if (!next) return failure_.emplace(next.error());
    ArrowBatchPtr batch = std::move(*next);
    ++batches_;
    if (keeps_all_ || rows_ < TimeSample::records_max) first_batches_.push_back(batch);
    if (batch) rows_ += static_cast<std::size_t>(batch->length);
    return batch;
  }

  ArrowStream stream_;
  bool keeps_all_;
  std::optional<Error> failure_;  // a sample ignores it, and the stream may report its end next
  std::vector<ArrowField> columns_;
  std::vector<ArrowBatchPtr> first_batches_;  // which the search for the time field reads, too
  std::size_t batches_ = 0, rows_ = 0;
};

}  // namespace

Result<std::shared_ptr<TableFile>> table_of_stream(ArrowArrayStream stream, bool keeps_all) {
  const auto table = std::make_shared<StreamedTable>(stream, keeps_all);
  VARPULIS_CHECK(table->open());
  return std::shared_ptr<TableFile>(table);
}

}  // namespace varpulis::codec
