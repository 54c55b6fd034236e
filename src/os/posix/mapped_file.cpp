#include "os/mapped_file.h"

#include <sys/mman.h>

#include "os/posix/native.h"

namespace varpulis::os {

void MappedFile::release_pages() const { ::madvise(begin_.get(), size_, MADV_DONTNEED); }

Result<MappedFile> MappedFile::of(File&& file, const std::string& path) {
  const Attempt<FileStatus> found = file.status();
  if (found.error) return failure(path, found.error);
  MappedFile mapped;
  mapped.size_ = found.value.size;
  if (mapped.size_ == 0) return mapped;
  void* const begin = ::mmap(nullptr, mapped.size_, PROT_READ, MAP_SHARED, descriptor(file), 0);
  if (begin == MAP_FAILED) return failure(path, last_error());
  mapped.begin_.reset(begin, [size = mapped.size_](void* memory) { ::munmap(memory, size); });
  return mapped;
}

}  // namespace varpulis::os
