#include "input/parallel/block_decoder.h"

#include <algorithm>
#include <bit>

namespace varpulis::codec {
namespace {

/// After so many rejected forks in a row, only an occasional block gets one.
constexpr std::size_t fork_rejections_max = 4, fork_retry_interval = 16;

Chunk chunk_of_block(const InputBlock& block) {
  return {.bytes = block.bytes, .is_last = block.is_last, .owner = &block.owner};
}

/// Moves a fork to the first record that does not end in the overlap. It learns the preceding time on the way.
bool pass_overlap(SplittableDecoder& decoder, InputBlock& block) {
  const std::string_view overlap = block.bytes.substr(0, block.overlap);
  const std::size_t first = overlap.find('\n'), last = overlap.rfind('\n');
  if (first == std::string_view::npos) return false;
  block.consume(first + 1);
  decoder.move_to(1, block.offset);
  std::vector<Record> records;
  block.consume(
      decoder.scan({.bytes = block.bytes.substr(0, last - first), .owner = &block.owner}, records, SIZE_MAX, false));
  return true;
}

}  // namespace

BlockDecoder::BlockDecoder(Input& input, SplittableDecoder& decoder, Faults& faults, os::ThreadPool& pool,
                           std::size_t block_bytes)
    : decoder_(decoder),
      faults_(faults),
      pool_(pool),
      block_bytes_(block_bytes),
      rest_{.offset = input.consumed(), .bytes = input.bytes(), .owner = input.owner(), .is_last = input.at_end()},
      reader_(input.source(), rest_.offset + rest_.bytes.size(), block_bytes) {}

Result<bool> BlockDecoder::decode(const PartRequest& request, std::vector<data::Epoch>& epochs) {
  const auto work = [request](SplittableDecoder& decoder, InputBlock& block) {
    // A builder for each block, so that no epoch depends on which decoder took the earlier ones. Decoders tell
    // epochs apart by their positions.
    data::EpochBuilder builder(*request.projection);
    builder.resume(block.offset, EventTime::min());
    builder.set_defaults(request.defaults);
    decoder.begin_block();
    Output output;
    for (bool is_full = true; is_full;) {
      block.consume(decoder.decode(chunk_of_block(block), builder, PartRequest::epoch_events_max));
      is_full = builder.positions() == PartRequest::epoch_events_max || builder.full();
      request.finish(builder, output.epochs);
    }
    return output;
  };
  epochs = next(work, request.blocks_ahead).epochs;
  return has_more();
}

Result<bool> BlockDecoder::scan(bool times_only, std::vector<Record>& records) {
  const auto work = [times_only](Decoder& decoder, InputBlock& block) {
    Output output;
    block.consume(decoder.scan(chunk_of_block(block), output.records, SIZE_MAX, times_only));
    return output;
  };
  records = next(work, blocks_ahead_for(pool_.threads())).records;
  return has_more();
}

Result<bool> BlockDecoder::has_more() const {
  if (const std::optional<Error>& stop = faults_.stop()) return *stop;
  if (rest_.error) return *rest_.error;
  return !rest_.is_last;
}

BlockDecoder::Output BlockDecoder::next(const Work& work, std::size_t blocks_ahead) {
  const auto has_ended = [this] { return rest_.is_last || rest_.error || faults_.stop(); };
  if (blocks_ > 0 && has_ended()) {
    rest_.bytes = {};
    rest_.owner = nullptr;
    return {};
  }
  const std::uint64_t begin = rest_.offset;
  Output output = blocks_++ == 0 ? work(decoder_, rest_) : take_block(work);
  std::size_t records = output.records.size();
  for (const data::Epoch& epoch : output.epochs) records += epoch.positions;
  if (records > 0) record_bytes_ = static_cast<std::size_t>((rest_.offset - begin) / records);
  if (has_ended()) ahead_.clear();
  else if (blocks_ahead > 0) schedule(work, blocks_ahead);
  return output;
}

BlockDecoder::Output BlockDecoder::take_block(const Work& work) {
  if (ahead_.empty()) ahead_.push_back({.request = reader_.request(overlap())});
  Ahead& block = ahead_.front();
  block.task.wait();
  if (!commit(block)) {
    rest_ = rest_.continued_by(reader_.read(*block.request));
    block.output = work(decoder_, rest_);
  }
  Output output = std::move(block.output);
  ahead_.pop_front();
  return output;
}

bool BlockDecoder::commit(Ahead& block) {
  if (!block.fork) return false;
  if (block.first_offset != rest_.offset || !block.fork->commit(decoder_, faults_)) {
    ++rejections_;
    return false;
  }
  rest_ = std::move(block.rest);
  decoder_.move_to(decoder_.lines() + block.fork->lines(), rest_.offset);
  const std::uint64_t missing_lines = decoder_.lines() - block.fork->decoder().lines();
  for (Record& record : block.output.records) record.line += missing_lines;
  rejections_ = 0;
  ++forked_blocks_;
  return true;
}

void BlockDecoder::schedule(const Work& work, std::size_t blocks_ahead) {
  const bool is_promising = rejections_ < fork_rejections_max;
  const std::optional<std::string> context =
      is_promising || blocks_ % fork_retry_interval == 0 ? context_of(decoder_, faults_) : std::nullopt;
  if (context && is_promising) {
    for (Ahead& block : ahead_) {
      if (!block.fork || block.fork->context() != *context) start(block, work, context);
    }
  }
  while (ahead_.size() < blocks_ahead)
    start(ahead_.emplace_back(Ahead{.request = reader_.request(overlap())}), work, context);
}

void BlockDecoder::start(Ahead& block, const Work& work, const std::optional<std::string>& context) {
  block.task = {};
  block.fork = context ? std::make_unique<DecoderFork>(decoder_, faults_, *context) : nullptr;
  block.task = pool_.submit([this, &block, work] {
    block.rest = reader_.read(*block.request);
    block.run_fork(work);
  });
}

void BlockDecoder::Ahead::run_fork(const Work& work) {
  if (!fork || !pass_overlap(fork->decoder(), rest) || !fork->begin()) return;
  first_offset = rest.offset;
  output = work(fork->decoder(), rest);
  fork->end();
}

std::size_t BlockDecoder::overlap() const {
  constexpr std::size_t records = 6, granularity = 256;
  // Blocks of equal size can reuse each other's memory.
  const std::size_t wanted = std::bit_ceil(records * record_bytes_) << std::min(rejections_, fork_rejections_max);
  return std::clamp(wanted, block_bytes_ / granularity, block_bytes_);
}

}  // namespace varpulis::codec
