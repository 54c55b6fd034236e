#pragma once
#include <deque>

#include "codec/input.h"
#include "input/parallel/block_reader.h"
#include "input/parallel/decoder_fork.h"
#include "input/parallel/part_request.h"
#include "os/thread_pool.h"

namespace varpulis::codec {

/// Decodes the rest of a text input in blocks. A block holds the records that end in it. A fork of the decoder finds
/// the first of them by reading the overlap, which may begin inside a quoted field; the result is used only if the
/// previous block turns out to end there. Otherwise the decoder itself takes the block, with the same result.
class BlockDecoder {
 public:
  /// All outlive it. Takes over from `input`. Call either decode() or scan(), with one projection or `times_only`.
  BlockDecoder(Input& input, SplittableDecoder& decoder, Faults& faults, os::ThreadPool& pool, std::size_t block_bytes);

  /// Takes the next block. False: it was the last. What precedes an error counts.
  [[nodiscard]] Result<bool> decode(const PartRequest& request, std::vector<data::Epoch>& epochs);
  /// Likewise. The records are valid until the next call.
  [[nodiscard]] Result<bool> scan(bool times_only, std::vector<Record>& records);

  [[nodiscard]] std::uint64_t consumed() const { return rest_.offset; }
  /// The blocks for which the result of a fork was used.
  [[nodiscard]] std::uint64_t forked_blocks() const { return forked_blocks_; }

 private:
  struct Output {
    std::vector<data::Epoch> epochs;
    std::vector<Record> records;
  };
  /// Consumes the whole records of a block.
  using Work = std::function<Output(SplittableDecoder&, InputBlock&)>;
  struct Ahead {
    std::shared_ptr<BlockReader::Request> request;
    std::unique_ptr<DecoderFork> fork = nullptr;
    std::uint64_t first_offset = 0;  // of the records of the fork
    InputBlock rest = {};            // behind them
    Output output = {};
    os::ThreadPool::Task task = {};  // last, because it uses the others

    void run_fork(const Work& work);
  };

  [[nodiscard]] Output next(const Work& work, std::size_t blocks_ahead);
  [[nodiscard]] Output take_block(const Work& work);
  [[nodiscard]] bool commit(Ahead& block);
  void schedule(const Work& work, std::size_t blocks_ahead);
  void start(Ahead& block, const Work& work, const std::optional<std::string>& context);
  [[nodiscard]] std::size_t overlap() const;
  [[nodiscard]] Result<bool> has_more() const;

  SplittableDecoder& decoder_;
  Faults& faults_;
  os::ThreadPool& pool_;
  std::size_t block_bytes_;
  InputBlock rest_;  // of the latest block: an incomplete record, or a sample that awaits more
  BlockReader reader_;
  std::uint64_t blocks_ = 0, forked_blocks_ = 0;
  std::size_t record_bytes_ = 0;  // the average of the latest block
  std::size_t rejections_ = 0;    // of forks, in a row
  std::deque<Ahead> ahead_;
};

}  // namespace varpulis::codec
