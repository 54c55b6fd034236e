#include "journal/frames.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace varpulis::journal {
namespace {

std::vector<std::string> three_frames() {
  FrameWriter writer;
  std::vector<std::string> frames(3);
  EXPECT_TRUE(writer.append(frames[0], {.kind = 1, .bytes = "one"}));
  EXPECT_TRUE(writer.append(frames[1], {.kind = 2, .bytes = ""}));
  EXPECT_TRUE(writer.append(frames[2], {.kind = 200, .bytes = "three"}));
  return frames;
}

/// Ends with `!` for damage, and with `?` where more has to come.
std::string frames_in(std::string_view stream, std::size_t piece) {
  FrameReader reader;
  std::string found;
  for (; !stream.empty(); stream.remove_prefix(std::min(piece, stream.size()))) {
    reader.add(stream.substr(0, piece));
    for (;;) {
      const Result<std::optional<Frame>> frame = reader.next();
      if (!frame) return found + '!';
      if (!*frame) break;
      found += fmt::format("{}:{} ", (*frame)->kind, (*frame)->bytes);
    }
  }
  return reader.is_at_end() ? found : found + '?';
}

TEST(Frames, come_back_however_the_stream_is_cut) {
  const std::string stream = fmt::format("{}", fmt::join(three_frames(), ""));
  for (std::size_t piece = 1; piece <= stream.size(); ++piece)
    EXPECT_EQ(frames_in(stream, piece), "1:one 2: 200:three ");
}

TEST(Frames, show_each_bit_that_has_changed_and_one_that_is_missing) {
  const std::vector<std::string> frames = three_frames();
  const std::string stream = fmt::format("{}", fmt::join(frames, ""));
  for (std::size_t bit = 0; bit < 8 * stream.size(); ++bit) {
    std::string damaged = stream;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    const std::string found = frames_in(damaged, damaged.size());
    EXPECT_TRUE(found.ends_with('!') || found.ends_with('?')) << bit;
  }
  EXPECT_EQ(frames_in(frames[0] + frames[2], 100), "1:one !");
}

}  // namespace
}  // namespace varpulis::journal
