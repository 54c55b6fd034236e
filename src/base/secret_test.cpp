#include "base/secret.h"

#include <array>
#include <optional>
#include <ostream>

#include <fcntl.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

namespace varpulis {
namespace {

template <typename T>
concept Streamable = requires(std::ostream& out, const T& value) { out << value; };

static_assert(Streamable<std::string> && !Streamable<Secret>);
static_assert(fmt::is_formattable<std::string>::value && !fmt::is_formattable<Secret>::value);
static_assert(!std::is_constructible_v<std::string, Secret> && !std::is_convertible_v<Secret, std::string_view>);

/// Reads this process's memory through the kernel, which is also valid after it was freed.
bool has_marker_at(std::uintptr_t address) {
  std::array<char, 8> bytes{};
  const int memory = ::open("/proc/self/mem", O_RDONLY | O_CLOEXEC);
  EXPECT_EQ(::pread(memory, bytes.data(), bytes.size(), static_cast<off_t>(address)), 8);
  ::close(memory);
  return std::string_view(bytes.data(), bytes.size()) == "ssssssss";
}

/// Allocators overwrite the start of a freed block themselves.
std::uintptr_t middle_of(const Secret& secret) {
  return reinterpret_cast<std::uintptr_t>(secret.reveal().data()) + secret.reveal().size() / 2;
}

TEST(SecretInMemory, is_zeroized_when_destroyed) {
  std::optional<Secret> value(std::string(200, 's'));
  const std::uintptr_t address = middle_of(*value);
  ASSERT_TRUE(has_marker_at(address));
  value.reset();
  EXPECT_FALSE(has_marker_at(address));
}

TEST(SecretInMemory, is_zeroized_when_assigned) {
  Secret value(std::string(200, 's'));
  const std::uintptr_t address = middle_of(value);
  value = Secret("next");
  EXPECT_FALSE(has_marker_at(address));
  EXPECT_EQ(value.reveal(), "next");
}

TEST(SecretInMemory, zeroizes_the_whole_buffer_of_a_moved_string) {
  for (const std::size_t size : {12U, 200U}) {
    std::string source(size, 's');
    source.resize(2);
    const std::uintptr_t address = reinterpret_cast<std::uintptr_t>(source.data()) + 3;
    ASSERT_TRUE(has_marker_at(address));
    EXPECT_EQ(Secret(std::move(source)).reveal(), "ss");
    EXPECT_FALSE(has_marker_at(address));
  }
}

TEST(SecretInMemory, matches_only_the_same_bytes) {
  EXPECT_TRUE(Secret("key").matches("key"));
  for (const std::string_view other : {"", "ke", "kez", "keykey"}) EXPECT_FALSE(Secret("key").matches(other)) << other;
  EXPECT_TRUE(Secret().matches(""));
  EXPECT_FALSE(Secret().matches("key"));
}

}  // namespace
}  // namespace varpulis
