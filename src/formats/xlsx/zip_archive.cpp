#include "formats/xlsx/zip_archive.h"

#include <minizip/unzip.h>

#include <algorithm>
#include <cerrno>

#include "base/out_of_memory.h"

namespace varpulis::formats::xlsx {
namespace {

class ZipMember final : public codec::ByteSource {
 public:
  explicit ZipMember(codec::RandomAccessPtr file) : file_(std::move(file)) {}
  ~ZipMember() override { unzClose(archive_); }

  Result<void> open(const std::string& name) {
    constexpr int ignoring_case = 2;
    constexpr std::uint64_t zip_ratio_max = 200, zip_ratio_bytes_min = 16U << 20U;
    zlib_filefunc64_def functions = callbacks();
    errno = 0;
    archive_ = unzOpen2_64("", &functions);
    if (archive_ == nullptr) return failure("it is not a ZIP archive");
    if (unzLocateFile(archive_, name.c_str(), ignoring_case) != UNZ_OK)
      return error_.value_or(
          Error(ErrorCode::not_found, fmt::format("the archive has no {}. Hint: save the workbook as .xlsx", name)));
    unz_file_info64 member{};
    if (unzGetCurrentFileInfo64(archive_, &member, nullptr, 0, nullptr, 0, nullptr, 0) != UNZ_OK ||
        unzOpenCurrentFile(archive_) != UNZ_OK)
      return failure("cannot open " + name);
    const std::uint64_t stored = std::min<std::uint64_t>(member.compressed_size, file_->size());
    if (member.uncompressed_size <= std::max(zip_ratio_bytes_min, stored * zip_ratio_max)) return {};
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format("{} expands from {} to {} bytes, which exceeds the limit of {} times. Hint: save the sheet as CSV",
                    name, stored, member.uncompressed_size, zip_ratio_max));
  }

  Result<std::size_t> read(char* to, std::size_t size) override {
    errno = 0;
    const int count = unzReadCurrentFile(archive_, to, static_cast<unsigned>(size));
    if (count < 0 || (count == 0 && unzCloseCurrentFile(archive_) != UNZ_OK))
      return failure("a part of the workbook is damaged");
    return static_cast<std::size_t>(count);
  }
  bool ready(int /*wait_ms*/) override { return true; }

 private:
  [[nodiscard]] Error failure(std::string_view fault) const {
    if (errno == ENOMEM) allocation_failed();  // minizip has no error code for it
    return error_.value_or(codec::corrupt_file(fault));
  }
  static ZipMember& of(void* self) { return *static_cast<ZipMember*>(self); }

  zlib_filefunc64_def callbacks() {
    return {
        .zopen64_file = [](void* self, const void*, int) { return self; },
        .zread_file = [](void* self, void*, void* to,
                         uLong size) { return static_cast<uLong>(of(self).read_stored(static_cast<char*>(to), size)); },
        .zwrite_file = nullptr,
        .ztell64_file = [](void* self, void*) -> ZPOS64_T { return of(self).offset_; },
        .zseek64_file = [](void* self, void*, ZPOS64_T offset,
                           int origin) { return of(self).seek(offset, origin) ? 0L : -1L; },
        .zclose_file = [](void*, void*) { return 0; },
        .zerror_file = [](void*, void*) { return 1; },  // asked only after a short read
        .opaque = this};
  }

  bool seek(std::uint64_t offset, int origin) {
    if (origin != ZLIB_FILEFUNC_SEEK_SET) offset += origin == ZLIB_FILEFUNC_SEEK_END ? file_->size() : offset_;
    offset_ = std::min(offset, file_->size());
    return offset_ == offset;
  }

  /// Buffered, because minizip reads headers byte by byte.
  std::size_t read_stored(char* to, std::uint64_t size) {
    constexpr std::uint64_t zip_window_bytes = 64U << 10U;
    if (offset_ < window_offset_ || offset_ + size > window_offset_ + window_.size()) {
      window_offset_ = offset_;
      window_.resize(std::min(std::max(size, zip_window_bytes), file_->size() - offset_));
      if (const Result<void> filled = file_->read(offset_, window_); !filled) error_ = filled.error();
    }
    const std::size_t count = error_ ? 0 : window_.copy(to, size, offset_ - window_offset_);
    offset_ += count;
    return count;
  }

  codec::RandomAccessPtr file_;
  unzFile archive_ = nullptr;
  std::uint64_t offset_ = 0, window_offset_ = 0;
  std::string window_;
  std::optional<Error> error_;
};

}  // namespace

Result<std::unique_ptr<codec::ByteSource>> open_zip_member(codec::RandomAccessPtr archive, const std::string& name) {
  auto member = std::make_unique<ZipMember>(std::move(archive));
  VARPULIS_CHECK(member->open(name));
  return std::unique_ptr<codec::ByteSource>(std::move(member));
}

}  // namespace varpulis::formats::xlsx
