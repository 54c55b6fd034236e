#include "os/mapped_file.h"

#include "os/windows/native.h"

namespace varpulis::os {

// For pages that are not locked, this removes them from the working set.
void MappedFile::release_pages() const { ::VirtualUnlock(begin_.get(), size_); }

Result<MappedFile> MappedFile::of(File&& file, const std::string& path) {
  const Attempt<FileStatus> found = file.status();
  if (found.error) return failure(path, found.error);
  MappedFile mapped;
  mapped.size_ = found.value.size;
  if (mapped.size_ == 0) return mapped;
  const OwnedHandle mapping = own(::CreateFileMappingW(native(file).handle, nullptr, PAGE_READONLY, 0, 0, nullptr));
  void* const begin = mapping ? ::MapViewOfFile(mapping.get(), FILE_MAP_READ, 0, 0, mapped.size_) : nullptr;
  if (begin == nullptr) return failure(path, last_error());
  // The open handle keeps the contents when the file is removed.
  mapped.begin_.reset(begin,
                      [kept = std::make_shared<File>(std::move(file))](void* memory) { ::UnmapViewOfFile(memory); });
  return mapped;
}

}  // namespace varpulis::os
