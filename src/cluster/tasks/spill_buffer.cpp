#include "cluster/tasks/spill_buffer.h"

#include <algorithm>

namespace varpulis::cluster {

void SpillBuffer::append(std::string_view bytes) {
  if (can_spill_ && tail_.size() + bytes.size() > options_.memory_bytes_max) {
    const std::error_code error = spill(bytes);
    if (!error) return;
    can_spill_ = false;
    options_.on_failure(error);
  }
  tail_ += bytes;
}

std::error_code SpillBuffer::spill(std::string_view bytes) {
  if (!file_.is_open()) {
    auto [file, error] = os::File::temporary(options_.directory);
    if (error) return error;
    file_ = std::move(file);
  }
  if (const std::error_code error = file_.write_at(file_bytes_, tail_)) return error;
  if (const std::error_code error = file_.write_at(size(), bytes)) return error;
  file_bytes_ = size() + bytes.size();
  tail_.clear();
  return {};
}

Result<std::string> SpillBuffer::read(std::uint64_t offset, std::size_t size) const {
  if (offset >= file_bytes_) return tail_.substr(offset - file_bytes_, size);
  std::string bytes(size, '\0');
  const std::size_t in_file = std::min<std::uint64_t>(size, file_bytes_ - offset);
  if (const auto [count, error] = file_.read_at(offset, std::span(bytes).first(in_file)); count != in_file)
    return os::file_error("read a task log in", options_.directory,
                          error ? error : std::make_error_code(std::errc::io_error));
  tail_.copy(bytes.data() + in_file, size - in_file);
  return bytes;
}

}  // namespace varpulis::cluster
