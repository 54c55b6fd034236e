#include "os/mapped_file.h"

#include <sys/mman.h>

#include "base/out_of_memory.h"
#include "os/posix/native.h"

namespace varpulis::os {

Result<MappedFile> MappedFile::open(const std::string& path) {
  const auto failure = [&path](std::error_code cause) {
    if (cause == std::errc::not_enough_memory) allocation_failed();
    return Error(is_missing(cause) ? ErrorCode::not_found : ErrorCode::io, file_error("read", path, cause).message());
  };
  const auto [file, error] = File::open(path);
  const Attempt<FileStatus> found = file.status();
  if (found.error) return failure(error ? error : found.error);
  MappedFile mapped;
  mapped.size_ = found.value.size;
  if (mapped.size_ == 0) return mapped;
  void* const begin = ::mmap(nullptr, mapped.size_, PROT_READ, MAP_SHARED, descriptor(file), 0);
  if (begin == MAP_FAILED) return failure(last_error());
  mapped.begin_.reset(begin, [size = mapped.size_](void* memory) { ::munmap(memory, size); });
  return mapped;
}

}  // namespace varpulis::os
