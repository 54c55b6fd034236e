#include "codec/byte_source.h"

#include "os/file.h"

namespace varpulis::codec {
namespace {

class FileSource final : public ByteSource, PositionedReader {
 public:
  /// Reads the standard input if `owned` is not open.
  FileSource(os::File owned, std::string name) : owned_(std::move(owned)), name_(std::move(name)) {
    if (const os::FileStatus status = file().status().value; status.is_regular) size_ = status.size;
  }
  Result<std::size_t> read(char* to, std::size_t size) override {
    const auto [count, error] = file().read({to, size});
    if (error) return os::file_error("read", name_, error);
    return count;
  }
  bool ready(int wait_ms) override { return size_.has_value() || file().wait_readable(wait_ms); }
  [[nodiscard]] std::optional<std::uint64_t> size() const override { return size_; }
  /// Standard input may begin in the middle of a file.
  [[nodiscard]] const PositionedReader* positioned() const override {
    return size_ && owned_.is_open() ? this : nullptr;
  }
  Result<std::size_t> read_at(std::uint64_t offset, char* to, std::size_t size) const override {
    const auto [count, error] = owned_.read_at(offset, {to, size});
    if (error) return os::file_error("read", name_, error);
    return count;
  }

 private:
  [[nodiscard]] const os::File& file() const { return owned_.is_open() ? owned_ : os::standard_input(); }

  os::File owned_;
  std::string name_;
  std::optional<std::uint64_t> size_;  // of a regular file
};

class ReopeningSource final : public ByteSource {
 public:
  ReopeningSource(std::string path, const os::FileStatus& status) : path_(std::move(path)), status_(status) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    const os::Attempt<os::File> file = os::File::open(path_);
    if (file.error) return os::file_error("open", path_, file.error);
    if (file.value.status().value.id != status_.id)
      return Error(ErrorCode::io, fmt::format("{} was replaced while it was read. Hint: run the command again", path_));
    const auto [count, error] = file.value.read_at(offset_, {to, size});
    if (error) return os::file_error("read", path_, error);
    offset_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }
  [[nodiscard]] std::optional<std::uint64_t> size() const override { return status_.size; }

 private:
  std::string path_;
  os::FileStatus status_;
  std::uint64_t offset_ = 0;
};

class MemorySource final : public ByteSource {
 public:
  explicit MemorySource(std::string bytes) : bytes_(std::move(bytes)) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    const std::size_t count = std::min(size, bytes_.size() - done_);
    std::memcpy(to, bytes_.data() + done_, count);
    done_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }

 private:
  std::string bytes_;
  std::size_t done_ = 0;
};

/// The first bytes, already read, then the rest.
class PrefixedSource final : public ByteSource {
 public:
  PrefixedSource(std::string prefix, std::unique_ptr<ByteSource> rest)
      : prefix_(std::move(prefix)), rest_(std::move(rest)) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    if (done_ == prefix_.size()) return rest_->read(to, size);
    const std::size_t count = std::min(size, prefix_.size() - done_);
    std::memcpy(to, prefix_.data() + done_, count);
    done_ += count;
    if (done_ == prefix_.size()) {
      std::string().swap(prefix_);  // thousands of files may be open
      done_ = 0;
    }
    return count;
  }
  bool ready(int wait_ms) override { return done_ < prefix_.size() || rest_->ready(wait_ms); }
  [[nodiscard]] std::optional<std::uint64_t> size() const override { return rest_->size(); }
  [[nodiscard]] const PositionedReader* positioned() const override { return rest_->positioned(); }

 private:
  std::string prefix_;
  std::size_t done_ = 0;
  std::unique_ptr<ByteSource> rest_;
};

}  // namespace

Result<std::unique_ptr<ByteSource>> open_file(const std::string& path) {
  auto [file, error] = os::File::open(path);
  if (file.status().value.is_directory) error = std::make_error_code(std::errc::is_a_directory);
  if (error) return os::file_error("open", path, error);
  return std::unique_ptr<ByteSource>(std::make_unique<FileSource>(std::move(file), path));
}

Result<std::unique_ptr<ByteSource>> open_file_for_each_read(const std::string& path) {
  const auto [file, error] = os::File::open(path);
  if (error) return os::file_error("open", path, error);
  return std::unique_ptr<ByteSource>(std::make_unique<ReopeningSource>(path, file.status().value));
}

std::unique_ptr<ByteSource> standard_input() { return std::make_unique<FileSource>(os::File(), "<stdin>"); }

std::unique_ptr<ByteSource> memory_source(std::string bytes) {
  return std::make_unique<MemorySource>(std::move(bytes));
}

std::unique_ptr<ByteSource> prefixed(std::string bytes, std::unique_ptr<ByteSource> rest) {
  return std::make_unique<PrefixedSource>(std::move(bytes), std::move(rest));
}

}  // namespace varpulis::codec
