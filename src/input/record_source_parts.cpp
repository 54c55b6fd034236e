// How a RecordSource reads with a thread pool.
#include "formats/shared/table/table_decoder.h"
#include "input/parallel/block_decoder.h"
#include "input/parallel_reading.h"
#include "input/record_source.h"

namespace varpulis::codec {

void RecordSource::use_pool(std::size_t block_bytes) {
  block_bytes_ = block_bytes;
  if (table_decoder_ != nullptr) table_decoder_->use_pool(*options_.parallel->pool);
}

SplittableDecoder* RecordSource::splittable() const {
  auto* const found = dynamic_cast<SplittableDecoder*>(decoder_.get());
  return found != nullptr && found->is_splittable() && !is_table_ ? found : nullptr;
}

std::uint64_t RecordSource::consumed() const { return blocks_ ? blocks_->consumed() : input_.consumed(); }

bool RecordSource::begin_blocks() {
  // A later run recognizes the input by the front that input_ keeps.
  if (!blocks_ && block_bytes_ > 0 && input_.front().size() >= Input::front_bytes_max && splittable() != nullptr)
    blocks_ = std::make_unique<BlockDecoder>(input_, *splittable(), faults_, *options_.parallel->pool, block_bytes_);
  return blocks_ != nullptr;
}

data::EpochBuilder& RecordSource::part_builder(const data::Projection& projection) {
  if (!part_builder_) part_builder_ = std::make_unique<data::EpochBuilder>(projection);
  return *part_builder_;
}

Result<bool> RecordSource::decode_part(PartRequest request, std::vector<data::Epoch>& epochs) {
  VARPULIS_CHECK(look_for_times(-1));
  if (!begin_blocks()) {
    data::EpochBuilder& builder = part_builder(*request.projection);
    // A checkpoint can turn --multiline on. The offset must then be known for each event.
    Result<bool> has_more = decode(builder, is_multiline() ? 1 : PartRequest::epoch_events_max, block_bytes_ / 2 + 1);
    request.finish(builder, epochs);
    return has_more;
  }
  request.defaults = row_partitions_.entries();
  VARPULIS_TRY(const bool has_more, blocks_->decode(request, epochs));
  if (!has_more) tell_emptiness();
  return has_more;
}

Result<void> RecordSource::scan_blocks(std::vector<Record>& records, bool times_only) {
  for (bool has_more = true; has_more && records.empty();) {
    VARPULIS_TRY(has_more, blocks_->scan(times_only, records));
  }
  return {};
}

}  // namespace varpulis::codec
