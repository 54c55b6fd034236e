#include "os/mapped_file.h"

#include <future>

#include "base/out_of_memory.h"
#include "os/thread_pool.h"

namespace varpulis::os {

Error MappedFile::failure(const std::string& path, std::error_code cause) {
  if (cause == std::errc::not_enough_memory) allocation_failed();
  return {is_missing(cause) ? ErrorCode::not_found : ErrorCode::io, file_error("read", path, cause).message()};
}

Result<MappedFile> MappedFile::open(const std::string& path) {
  auto [file, error] = File::open(path);
  if (error) return failure(path, error);
  return of(std::move(file), path);
}

void MappedFile::scan(const std::function<void()>& read) const {
  constexpr std::chrono::milliseconds interval{5};
  ThreadPool pool(2);
  ThreadPool::Task releasing;
  std::promise<void> reading;  // its destructor ends the task
  releasing = pool.submit([this, interval, ended = reading.get_future().share()] {
    while (ended.wait_for(interval) == std::future_status::timeout) release_pages();
  });
  read();
  release_pages();
}

}  // namespace varpulis::os
