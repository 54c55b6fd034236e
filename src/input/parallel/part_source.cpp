#include "input/parallel/part_source.h"

#include <algorithm>

#include "input/parallel_reading.h"

namespace varpulis::codec {
namespace {

class ArrivalParts final : public PartSource {
 public:
  explicit ArrivalParts(std::unique_ptr<RecordSource> source) : source_(std::move(source)) {}

  RecordSource& source() override { return *source_; }
  Result<void> resume(std::vector<InputPlace>& places, Resumption& resumption) override {
    VARPULIS_TRY(const bool is_done, source_->resume(places, resumption));
    VARPULIS_ASSERT(is_done);
    return {};
  }
  Result<bool> decode_part(const PartRequest& request, std::vector<data::Epoch>& epochs) override {
    return source_->decode_part(request, epochs);
  }
  [[nodiscard]] InputPlace place() const override { return source_->place(); }
  [[nodiscard]] bool is_in_arrival_order() const override { return true; }

 private:
  std::unique_ptr<RecordSource> source_;
};

}  // namespace

std::unique_ptr<PartSource> arrival_parts(std::unique_ptr<RecordSource> source) {
  return std::make_unique<ArrivalParts>(std::move(source));
}

bool enable_parallel_reading(std::span<const std::unique_ptr<RecordSource>> sources) {
  // Each file holds a block or two, so many files get smaller ones.
  constexpr std::size_t whole_blocks_max = 32, divisor_max = 64;
  std::uint64_t bytes = 0;
  for (const auto& source : sources) {
    const std::optional<std::uint64_t> own = source->estimated_bytes();
    if (!source->parallel() || !own) return false;
    bytes += *own;
  }
  if (sources.empty() || bytes < sources.front()->parallel()->input_bytes_min) return false;
  // Parts of tiny files take more time and memory than merging their records.
  const bool are_tiny = bytes / sources.size() < sources.front()->parallel()->input_bytes_min / whole_blocks_max;
  // A table decodes ahead by itself, and multiline input resumes by bytes, which a part does not know for each event.
  const bool has_parts = !are_tiny && std::ranges::none_of(sources, [](const auto& source) {
    return source->has_table() || source->is_multiline();
  });
  const std::size_t divisor = std::min((sources.size() - 1) / whole_blocks_max + 1, divisor_max);
  for (const auto& source : sources) {
    if (has_parts || source->has_table()) source->use_pool((source->parallel()->block_bytes - 1) / divisor + 1);
  }
  return has_parts;
}

}  // namespace varpulis::codec
