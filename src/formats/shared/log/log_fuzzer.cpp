// Logs, and input whose format is guessed: where the times are does not depend on how the input comes.
#include "formats/testing/check_any_chunks.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using varpulis::codec::lines_format;
  using varpulis::codec::testing::check_any_chunks;
  const std::string text(reinterpret_cast<const char*>(bytes), size);
  check_any_chunks(text, &lines_format());
  check_any_chunks(text, nullptr);
  check_any_chunks("2026-03-02T09:00:00Z ERROR " + text, &lines_format(), true);
  // Each line gets the prefix of a container log, by the size of what is before it.
  std::string container;
  for (std::size_t i = 0; i < size; ++i) {
    if (i == 0 || text[i - 1] == '\n')
      container += fmt::format("2026-03-02T09:00:00Z {} {} ", i % 2 == 0 ? "stdout" : "stderr", i % 3 == 1 ? 'P' : 'F');
    container += text[i];
  }
  check_any_chunks(container, varpulis::codec::testing::file_format("cri"));
  return 0;
}
