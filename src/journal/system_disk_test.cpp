#include <algorithm>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include "journal/disk.h"
#include "os/page_cache.h"
#include "os/temporary_folder.h"

namespace varpulis::journal {
namespace {

#ifdef __linux__
constexpr std::size_t bulk_bytes = 4 << 20;

std::ptrdiff_t cached_pages(const std::string& path, std::size_t bytes) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  void* const mapped = ::mmap(nullptr, bytes, PROT_READ, MAP_SHARED, descriptor, 0);
  std::vector<unsigned char> pages(bytes / static_cast<std::size_t>(::sysconf(_SC_PAGESIZE)));
  EXPECT_EQ(::mincore(mapped, bytes, pages.data()), 0);
  ::munmap(mapped, bytes);
  ::close(descriptor);
  return std::ranges::count_if(pages, [](unsigned char page) { return (page & 1U) != 0; });
}

TEST(SystemDisk, synced_bulk_data_leaves_the_page_cache_and_stays_readable) {
  const Result<os::TemporaryFolder> folder = os::TemporaryFolder::make(::testing::TempDir());
  ASSERT_TRUE(folder.ok());
  const std::string bytes(bulk_bytes, 'x'), path = folder->path() + "/bulk", control_path = folder->path() + "/control";
  // Shows what this file system does with the hint; tmpfs ignores it.
  const os::File control = os::File::open(control_path, {os::Access::read_write, os::Create::or_truncate}).value;
  ASSERT_FALSE(control.write_at(0, bytes));
  ASSERT_FALSE(control.sync_data());
  os::drop_cached_pages(control, bulk_bytes);

  const Result<std::unique_ptr<File>> file = system_disk()->create(path);
  ASSERT_TRUE(file.ok());
  ASSERT_TRUE(write_all(**file, 0, bytes).ok());
  ASSERT_TRUE((*file)->sync().ok());
  // The kernel may keep a few pages that are busy.
  EXPECT_LE(cached_pages(path, bulk_bytes), cached_pages(control_path, bulk_bytes) + std::ptrdiff_t{512});
  std::string read(bulk_bytes, '\0');
  EXPECT_EQ(*(*file)->read(0, read), bulk_bytes);
  EXPECT_TRUE(read == bytes);
}
#endif

}  // namespace
}  // namespace varpulis::journal
