#include "formats/shared/text/line_marks.h"

#include <gtest/gtest.h>

#include "codec/input.h"
#include "codec/testing/chance.h"

namespace varpulis::codec {
namespace {

TEST(LineMarks, are_found_by_every_instruction_set) {
  testing::Chance chance(7);
  for (std::size_t size = 0; size < 400; ++size) {
    std::string text;
    for (std::size_t i = 0; i < size; ++i) text += "\"\":\n:a"[chance.below(chance.one_in(2) ? 6 : 4)];
    std::vector<std::uint32_t> json;
    for (std::uint32_t i = 0; i < size; ++i) {
      if (text[i] == '\n' || (text[i] == '"' && i + 1 < size && text[i + 1] == ':')) json.push_back(i);
    }
    const std::string padded = text + "\n" + std::string(Input::padding, '\0');
    std::vector<std::uint32_t> marks(line_marks_max(size));
    marks.resize(find_json_marks({padded.data(), size}, marks.data()));
    ASSERT_EQ(marks, json) << text;
  }
}

}  // namespace
}  // namespace varpulis::codec
