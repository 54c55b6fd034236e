#include "os/mapped_file.h"

#include "base/out_of_memory.h"
#include "os/windows/native.h"

namespace varpulis::os {

Result<MappedFile> MappedFile::open(const std::string& path) {
  const auto failure = [&path](std::error_code cause) {
    if (cause == std::errc::not_enough_memory) allocation_failed();
    return Error(is_missing(cause) ? ErrorCode::not_found : ErrorCode::io, file_error("read", path, cause).message());
  };
  auto [opened, error] = open_existing(path, GENERIC_READ);
  if (error) return failure(error);
  const std::shared_ptr<void> file = std::move(opened);
  const Attempt<FileStatus> found = status_of_handle(file.get());
  if (found.error) return failure(found.error);
  MappedFile mapped;
  mapped.size_ = found.value.size;
  if (mapped.size_ == 0) return mapped;
  const OwnedHandle mapping = own(::CreateFileMappingW(file.get(), nullptr, PAGE_READONLY, 0, 0, nullptr));
  void* const begin = mapping ? ::MapViewOfFile(mapping.get(), FILE_MAP_READ, 0, 0, mapped.size_) : nullptr;
  if (begin == nullptr) return failure(last_error());
  // The open handle keeps the contents when the file is removed.
  mapped.begin_.reset(begin, [file](void* memory) { ::UnmapViewOfFile(memory); });
  return mapped;
}

}  // namespace varpulis::os
