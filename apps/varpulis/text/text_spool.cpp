#include "apps/varpulis/text/text_spool.h"

#include "os/platform.h"

namespace varpulis::app {

void TextSpool::add(std::string_view text) {
  if (failed_) return;
  memory_ += text;
  if (memory_.size() > memory_bytes_max_) spill();
}

void TextSpool::spill() {
  if (!file_.is_open()) file_ = os::File::temporary(os::environment_value("TMPDIR").value_or("/tmp")).value;
  failed_ = static_cast<bool>(file_.write(memory_));
  memory_.clear();
}

Result<void> TextSpool::read(const std::function<void(std::string_view)>& take) {
  char buffer[64 * 1024];
  for (std::uint64_t offset = 0; file_.is_open() && !failed_; offset += sizeof buffer) {
    const auto [count, error] = file_.read_at(offset, buffer);
    if (error) failed_ = true;
    if (count == 0) break;
    take({buffer, count});
  }
  if (failed_)
    return Error(
        ErrorCode::io,
        "cannot write the temporary file that buffers outputs. Hint: free some space in TMPDIR, or use --json or -q");
  take(memory_);
  return {};
}

}  // namespace varpulis::app
