#include "base/assert.h"
#include "vpl/attached_files.h"

namespace varpulis::vpl {
namespace {

void check_attached_files(std::string_view text) {
  const AttachedFiles attached(text);
  VARPULIS_ASSERT(text.starts_with(attached.program()));
  for (const auto& [path, file] : attached.files) {
    if (const Result<std::string> content = attached.content_of(path)) VARPULIS_ASSERT(content->size() == file.size());
  }
  std::string extended = attached.text();
  AttachedFiles::append(extended, "added.csv", text);
  const AttachedFiles again(extended);
  VARPULIS_ASSERT(again.program() == attached.program());
  VARPULIS_ASSERT(again.content_of("added.csv").value() == text);
}

}  // namespace
}  // namespace varpulis::vpl

/// The input serves as a program with files, and as the content of one more.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::vpl::check_attached_files({reinterpret_cast<const char*>(bytes), size});
  return 0;
}
