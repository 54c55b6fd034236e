#include "os/memory.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "os/processors.h"

namespace varpulis::os {
namespace {

class MachineMemory : public ::testing::Test {
 public:
  MachineMemory() { EXPECT_NE(::mkdtemp(root_.data()), nullptr); }
  ~MachineMemory() override { std::filesystem::remove_all(root_); }
  void write(const std::string& path, std::string_view text) const {
    std::filesystem::create_directories(std::filesystem::path(root_ + path).parent_path());
    std::ofstream(root_ + path) << text;
  }

  std::string root_ = (std::filesystem::temp_directory_path() / "varpulis-XXXXXX").string();
};

TEST_F(MachineMemory, is_the_smallest_limit_of_the_groups_above) {
  EXPECT_GT(memory_limit(root_), 7'000'000U);
  write("/proc/self/cgroup", "0::/system.slice/varpulis.service\n");
  write("/sys/fs/cgroup/system.slice/varpulis.service/memory.max", "max\n");
  write("/sys/fs/cgroup/system.slice/memory.max", "7000000\n");
  EXPECT_EQ(memory_limit(root_), 7'000'000U);
  write("/sys/fs/cgroup/system.slice/varpulis.service/memory.high", "6000000\n");
  EXPECT_EQ(memory_limit(root_), 6'000'000U);
}

TEST_F(MachineMemory, is_found_in_a_container_that_sees_its_group_alone) {
  write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/abc\n4:memory:/docker/abc\n0::/\n");
  write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "5000000\n");
  EXPECT_EQ(memory_limit(root_), 5'000'000U);
}

TEST_F(MachineMemory, the_groups_limit_the_processors_too) {
  const std::size_t all = available_processors(root_);
  write("/proc/self/cgroup", "0::/pods/one\n");
  write("/sys/fs/cgroup/pods/one/cpu.max", "max 100000\n");
  EXPECT_EQ(available_processors(root_), all);
  write("/sys/fs/cgroup/pods/one/memory.max", "200000000\n");
  EXPECT_EQ(available_processors(root_), 1U);
  write("/sys/fs/cgroup/pods/one/memory.max", "max\n");
  write("/sys/fs/cgroup/pods/cpu.max", "150000 100000\n");
  EXPECT_EQ(available_processors(root_), std::min<std::size_t>(all, 2));
  write("/sys/fs/cgroup/pods/cpu.max", "20000 100000\n");
  EXPECT_EQ(available_processors(root_), 1U);

  write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/abc\n");
  write("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
  write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
  EXPECT_EQ(available_processors(root_), all);
  write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "100000\n");
  EXPECT_EQ(available_processors(root_), 1U);
}

}  // namespace
}  // namespace varpulis::os
