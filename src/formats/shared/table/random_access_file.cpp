#include "formats/shared/table/random_access_file.h"

#include <algorithm>

#include "data/xxh3.h"
#include "formats/shared/table/temporary_file.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

template <typename Read>
class RangeReader final : public RandomAccessFile {
 public:
  RangeReader(std::uint64_t bytes, Read reader) : RandomAccessFile(bytes), reader_(std::move(reader)) {}

 private:
  Result<void> read_range(std::uint64_t offset, std::span<char> into) const override { return reader_(offset, into); }

  Read reader_;
};

template <typename Read>
RandomAccessPtr range_reader(std::uint64_t size, Read read) {
  return std::make_shared<RangeReader<Read>>(size, std::move(read));
}

Result<void> read_unchanged(const os::File& file, const os::FileStatus& before, std::uint64_t offset,
                            std::span<char> into) {
  const auto [count, error] = file.read_at(offset, into);
  if (error) return os::file_error("read", "the file", error);
  const os::FileStatus now = file.status().value;
  if (count == into.size() && now.id == before.id && now.size == before.size && now.modified == before.modified)
    return {};
  return Error(ErrorCode::io,
               "the file was modified. Hint: wait until its writer has finished, then run the command again");
}

class SequentialSource final : public ByteSource {
 public:
  explicit SequentialSource(RandomAccessPtr file) : file_(std::move(file)) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    const std::size_t count = std::min<std::uint64_t>(size, file_->size() - offset_);
    VARPULIS_CHECK(file_->read(offset_, {to, count}));
    offset_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }
  [[nodiscard]] std::optional<std::uint64_t> size() const override { return file_->size(); }

 private:
  RandomAccessPtr file_;
  std::uint64_t offset_ = 0;
};

}  // namespace

Error corrupt_file(std::string_view fault) {
  return Error(ErrorCode::invalid_data,
               fmt::format("the file is corrupt or incomplete: {}. Hint: copy or export it again", fault));
}

Result<void> RandomAccessFile::check_range(std::uint64_t offset, std::uint64_t bytes) const {
  if (offset <= size_ && bytes <= size_ - offset) return {};
  return corrupt_file(fmt::format("{} bytes at offset {} exceed its size of {}", bytes, offset, size_));
}

Result<void> RandomAccessFile::read(std::uint64_t offset, std::span<char> into) const {
  VARPULIS_CHECK(check_range(offset, into.size()));
  return into.empty() ? Result<void>() : read_range(offset, into);
}

Result<std::string> RandomAccessFile::read(std::uint64_t offset, std::uint64_t bytes) const {
  VARPULIS_CHECK(check_range(offset, bytes));
  std::string result(bytes, '\0');
  VARPULIS_CHECK(read(offset, result));
  return result;
}

Result<std::string> RandomAccessFile::identity() const {
  const std::uint64_t bytes = std::min<std::uint64_t>(size_, 64U << 10U);
  VARPULIS_TRY(const std::string head, read(0, bytes));
  VARPULIS_TRY(const std::string tail, read(size_ - bytes, bytes));
  return fmt::format("{}-{:016x}{:016x}", size_, XXH3_64bits(head.data(), bytes), XXH3_64bits(tail.data(), bytes));
}

RandomAccessPtr random_access_to_path(std::string path) {
  const os::FileStatus status = os::status(path).value;
  return range_reader(status.size, [status, name = std::move(path)](std::uint64_t offset, std::span<char> into) {
    const auto [file, error] = os::File::open(name);
    return error ? os::file_error("open", name, error) : read_unchanged(file, status, offset, into);
  });
}

RandomAccessPtr random_access_to_file(const os::File& file) {
  const os::FileStatus status = file.status().value;
  return range_reader(status.size, [status, &file](std::uint64_t offset, std::span<char> into) {
    return read_unchanged(file, status, offset, into);
  });
}

RandomAccessPtr random_access_to_memory(std::string bytes) {
  const std::size_t size = bytes.size();
  return range_reader(size, [kept = std::move(bytes)](std::uint64_t offset, std::span<char> into) {
    kept.copy(into.data(), into.size(), offset);
    return Result<void>();
  });
}

Result<RandomAccessPtr> random_access_to_copy(ByteSource& source, const std::string& temporary_directory) {
  constexpr std::size_t in_memory_bytes_max = 16U << 20U;
  std::string bytes, piece(64U << 10U, '\0');
  std::shared_ptr<TemporaryFile> copy;
  for (std::size_t count = 1; count > 0;) {
    VARPULIS_TRY(count, source.read(piece.data(), piece.size()));
    bytes.append(piece, 0, count);
    if (!copy && bytes.size() > in_memory_bytes_max) { VARPULIS_TRY(copy, TemporaryFile::create(temporary_directory)); }
    if (copy) VARPULIS_CHECK(copy->append(std::exchange(bytes, {})));
  }
  if (!copy) return random_access_to_memory(std::move(bytes));
  return range_reader(copy->size(), [copy](std::uint64_t offset, std::span<char> into) -> Result<void> {
    VARPULIS_CHECK(copy->read(offset, into.data(), into.size()));
    return {};
  });
}

std::unique_ptr<ByteSource> sequential_source(RandomAccessPtr file) {
  return std::make_unique<SequentialSource>(std::move(file));
}

}  // namespace varpulis::codec
