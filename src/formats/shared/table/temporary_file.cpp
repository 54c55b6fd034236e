#include "formats/shared/table/temporary_file.h"

namespace varpulis::codec {
namespace {

Error failure(std::string_view what, std::error_code error) {
  return Error(ErrorCode::io,
               fmt::format("cannot {} a temporary file: {}. Hint: free disk space, or set TMPDIR to another directory",
                           what, error.message()));
}

}  // namespace

Result<std::unique_ptr<TemporaryFile>> TemporaryFile::create(const std::string& directory) {
  auto [file, error] = os::File::temporary(directory);
  if (error) return failure("create", error).during("using temporary directory " + directory);
  return std::make_unique<TemporaryFile>(std::move(file));
}

Result<void> TemporaryFile::append(std::string_view bytes) {
  if (const std::error_code error = file_.write_at(size_, bytes)) return failure("write", error);
  size_ += bytes.size();
  return {};
}

Result<std::size_t> TemporaryFile::read(std::uint64_t offset, char* to, std::size_t count) const {
  const auto [done, error] = file_.read_at(offset, {to, count});
  if (error) return failure("read", error);
  return done;
}

}  // namespace varpulis::codec
