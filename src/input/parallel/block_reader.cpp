#include "input/parallel/block_reader.h"

#include <algorithm>
#include <cstring>

#include "codec/input.h"

namespace varpulis::codec {
namespace {

char* allocate_block(InputBlock& block, std::size_t size) {
  const std::shared_ptr<char[]> memory(new char[size + Input::padding]);
  block.owner = memory;
  return memory.get();
}

void terminate_block(InputBlock& block, char* memory, std::size_t size) {
  std::memset(memory + size, 0, Input::padding);
  memory[size] = '\n';
  block.bytes = {memory, size};
}

}  // namespace

InputBlock InputBlock::continued_by(InputBlock next) const {
  if (bytes.size() <= next.overlap) {
    next.consume(next.overlap - bytes.size());
    return next;
  }
  next.consume(next.overlap);
  InputBlock joined{.offset = offset, .is_last = next.is_last, .error = next.error};
  const std::size_t size = bytes.size() + next.bytes.size();
  char* const memory = allocate_block(joined, size);
  std::ranges::copy(next.bytes, std::ranges::copy(bytes, memory).out);
  terminate_block(joined, memory, size);
  return joined;
}

struct BlockReader::Request {
  std::uint64_t offset;  // behind the overlap
  std::size_t overlap;
  std::shared_ptr<Request> previous;  // of a sequential source, until this one is read
  InputBlock block = {};
};

std::shared_ptr<BlockReader::Request> BlockReader::request(std::size_t overlap) {
  auto next = std::make_shared<Request>(Request{.offset = next_offset_, .overlap = overlap, .previous = latest_});
  next_offset_ += block_bytes_;
  if (positioned_ == nullptr) latest_ = next;
  return next;
}

const InputBlock& BlockReader::read(Request& request) {
  if (positioned_ != nullptr) {
    fill(request);
  } else {
    const MutexLock lock(sequence_);
    fill(request);
  }
  return request.block;
}

void BlockReader::fill(Request& request) {
  if (request.block.owner) return;
  if (request.previous) fill(*request.previous);
  const InputBlock previous = request.previous ? request.previous->block : InputBlock();
  InputBlock block{.is_last = previous.is_last || previous.error.has_value()};
  const std::uint64_t available = positioned_ != nullptr ? request.offset : previous.bytes.size();
  block.overlap = static_cast<std::size_t>(std::min<std::uint64_t>(request.overlap, available));
  block.offset = request.offset - block.overlap;
  const std::size_t capacity = block.overlap + block_bytes_;
  char* const memory = allocate_block(block, capacity);
  std::size_t size = 0;
  if (request.previous) size = previous.bytes.copy(memory, block.overlap, previous.bytes.size() - block.overlap);
  while (size < capacity && !block.is_last && !block.error) {
    const Result<std::size_t> count = positioned_ != nullptr
                                          ? positioned_->read_at(block.offset + size, memory + size, capacity - size)
                                          : source_.read(memory + size, capacity - size);
    if (!count) block.error = count.error();
    else if (*count == 0) block.is_last = true;
    else size += *count;
  }
  if (size < block.overlap) {  // the file ends before this block, or was truncated
    block.offset = request.offset;
    size = block.overlap = 0;
  }
  terminate_block(block, memory, size);
  request.block = std::move(block);
  request.previous = nullptr;
}

}  // namespace varpulis::codec
