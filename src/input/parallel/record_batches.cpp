#include "input/parallel/record_batches.h"

#include <algorithm>
#include <cstring>

#include "input/parallel/decoder_fork.h"
#include "input/parallel_reading.h"

namespace varpulis::codec {

RecordBatch::RecordBatch(std::size_t capacity) : memory_(new char[capacity + Input::padding]), capacity_(capacity) {}

bool RecordBatch::has_room_for(const Record& record) const {
  return size_ + record.body.size() < capacity_ && records_.size() < PartRequest::epoch_events_max;
}

void RecordBatch::add(const Record& record) {
  char* const begin = memory_.get() + size_;
  char* const end = begin + record.body.copy(begin, record.body.size());
  *end = '\n';
  std::memset(end + 1, 0, Input::padding);
  size_ += record.body.size() + 1;
  records_.emplace_back(record).body = {begin, end};
}

void RecordBatch::decode(Decoder& decoder, const Faults& faults, data::EpochBuilder& builder,
                         const PartRequest& request, std::vector<data::Epoch>& epochs) const {
  const std::shared_ptr<const void> owner = memory_;
  builder.set_defaults(request.defaults);
  for (const Record& record : records_) {
    if (faults.stop()) break;
    decoder.decode_record(record, owner, builder);
    if (builder.full()) request.finish(builder, epochs);
  }
  request.finish(builder, epochs);
}

std::vector<data::Epoch> decode_batches(RecordSource& source, std::span<const RecordBatch> batches,
                                        const PartRequest& request) {
  std::vector<data::Epoch> all;
  Faults& faults = source.faults();
  SplittableDecoder* const original = source.splittable();
  if (original == nullptr) {
    for (const RecordBatch& batch : batches)
      batch.decode(source.decoder(), faults, source.part_builder(*request.projection), request, all);
    return all;
  }
  std::vector<std::vector<data::Epoch>> epochs(batches.size());
  const auto decode = [&](std::size_t i, SplittableDecoder& decoder, const Faults& own) {
    data::EpochBuilder builder(*request.projection);
    builder.resume(batches[i].first_offset(), EventTime::min());  // decoders tell epochs apart by their positions
    epochs[i].clear();
    decoder.begin_block();
    batches[i].decode(decoder, own, builder, request, epochs[i]);
  };
  std::vector<std::unique_ptr<DecoderFork>> forks(batches.size());
  os::ThreadPool& pool = *source.parallel()->pool;
  if (const auto context = context_of(*original, faults); context && std::min(pool.threads(), batches.size()) > 1) {
    pool.for_each(batches.size(), [&, text = *context](std::size_t i) {
      forks[i] = std::make_unique<DecoderFork>(*original, faults, text);
      forks[i]->decoder().move_to(original->lines(), 0);  // the records have their true line numbers
      if (!forks[i]->begin()) return;
      decode(i, forks[i]->decoder(), forks[i]->faults());
      forks[i]->end();
    });
  }
  for (std::size_t i = 0; i < batches.size(); ++i) {
    if (!forks[i] || !forks[i]->commit(*original, faults)) decode(i, *original, faults);
    std::ranges::move(epochs[i], std::back_inserter(all));
  }
  return all;
}

}  // namespace varpulis::codec
