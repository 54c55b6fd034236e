#include "formats/shared/text/record_copier.h"

#include <algorithm>

#include "codec/input.h"

namespace varpulis::codec {

Record RecordCopier::copy(const Record& record) {
  const std::size_t size = record.body.size();
  if (size + 1 + Input::padding > left_) {
    left_ = std::max(Input::chunk_bytes_default, size + 1 + Input::padding);
    std::shared_ptr<char[]> chunk(new char[left_]);  // not zeroed: that would touch all its pages for one record
    next_ = chunk.get();
    owner_ = std::move(chunk);
  }
  std::memcpy(next_, record.body.data(), size);
  next_[size] = '\n';
  std::memset(next_ + size + 1, 0, Input::padding);
  Record result = record;
  result.body = {next_, size};
  next_ += size + 1;
  left_ -= size + 1;
  return result;
}

Record RecordCopier::copy_as_line(const Record& record) {
  const Record result = copy(record);
  char* const end = next_ - 1;
  std::replace(end - result.body.size(), end, '\n', ' ');
  return result;
}

}  // namespace varpulis::codec
