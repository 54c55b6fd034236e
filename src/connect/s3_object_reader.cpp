#include "connect/s3_object_reader.h"

#include <algorithm>
#include <filesystem>

#include "input/compression.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t records_at_once = 2'000, bytes_at_once = std::size_t{1} << 20U,
                      object_line_bytes_max = std::size_t{64} << 20U;

}  // namespace

/// The lines of an object.
class S3ObjectReader::Lines {
 public:
  explicit Lines(std::unique_ptr<codec::ByteSource> source) : source_(std::move(source)) {}
  /// False: there are no more.
  [[nodiscard]] Result<bool> next(std::string_view& line) {
    for (std::size_t searched = at_;;) {
      const std::size_t end = text_.find('\n', searched);
      if (end != std::string::npos || (is_over_ && at_ < text_.size())) {
        line = std::string_view(text_).substr(at_, std::min(end, text_.size()) - at_);
        at_ = std::min(end, text_.size() - 1) + 1;
        return true;
      }
      if (is_over_) return false;
      text_.erase(0, at_);
      at_ = 0;
      searched = text_.size();
      if (searched > object_line_bytes_max)
        return Error(ErrorCode::limit_exceeded,
                     fmt::format("a line exceeds the limit of {} MB. Hint: write one record per line",
                                 object_line_bytes_max >> 20U));
      constexpr std::size_t piece = std::size_t{256} << 10U;
      text_.resize(searched + piece);
      VARPULIS_TRY(const std::size_t size, source_->read(text_.data() + searched, piece));
      text_.resize(searched + size);
      is_over_ = size == 0;
    }
  }

 private:
  std::unique_ptr<codec::ByteSource> source_;
  std::string text_;
  std::size_t at_ = 0;
  bool is_over_ = false;
};

/// A table has its schema at the end, so the object is copied to a temporary file first.
struct S3ObjectReader::Table {
  std::unique_ptr<codec::ByteSource> rest;  // null: the copy is complete
  os::File copy = {};
  std::unique_ptr<TableMessages> rows = {};

  Result<void> copy_piece() {
    std::string piece(bytes_at_once, '\0');
    VARPULIS_TRY(const std::size_t size, rest->read(piece.data(), piece.size()));
    if (size == 0) rest.reset();
    std::error_code error;
    if (!copy.is_open()) {
      const std::string folder = std::filesystem::temp_directory_path(error).string();
      os::Attempt<os::File> created = error ? os::Attempt<os::File>{.error = error} : os::File::temporary(folder);
      copy = std::move(created.value);
      error = created.error;
    }
    if (!error) error = copy.write({piece.data(), size});
    if (!error) return {};
    return Error(ErrorCode::io,
                 fmt::format("cannot write a temporary copy: {}. Hint: set TMPDIR to a folder with free space",
                             error.message()));
  }
};

S3ObjectReader::S3ObjectReader(S3Store& store, PieceSize& piece, const S3Store::Object& object, const Options& options)
    : key_(object.key), options_(options), download_(store, piece, object) {}

S3ObjectReader::~S3ObjectReader() = default;

Result<void> S3ObjectReader::open() {
  VARPULIS_TRY(std::unique_ptr<codec::ByteSource> source, codec::decompressed(download_.reader()));
  std::string front(TableSubscription::front_bytes, '\0');
  constexpr std::size_t magic_bytes = 16;
  std::size_t size = 0;
  for (std::size_t count = 1; count > 0 && size < magic_bytes; size += count) {
    VARPULIS_TRY(count, source->read(front.data() + size, front.size() - size));
  }
  front.resize(size);
  source = codec::prefixed(front, std::move(source));
  if (options_.tables.is_table(front)) table_ = std::make_unique<Table>(Table{.rest = std::move(source)});
  else lines_ = std::make_unique<Lines>(std::move(source));
  return {};
}

Result<bool> S3ObjectReader::read_lines(std::vector<std::string>& messages) {
  for (std::size_t bytes = 0; messages.size() < records_at_once && bytes < bytes_at_once;) {
    std::string_view line;
    VARPULIS_TRY(const bool is_there, lines_->next(line));
    if (!is_there) return false;
    bytes += line.size() + 1;
    if (options_.has_header && !header_) header_ = line;
    else if (++records_ > options_.known && !line.empty())
      messages.push_back(header_ && !header_->empty() ? fmt::format("{}\n{}", *header_, line) : std::string(line));
  }
  return true;
}

Result<bool> S3ObjectReader::read(std::vector<std::string>& messages, std::vector<std::string>& notes) {
  if (!lines_ && !table_) VARPULIS_CHECK(open());
  if (lines_) return read_lines(messages);
  if (table_->rest) {
    VARPULIS_CHECK(table_->copy_piece());
    if (table_->rest) return true;
    VARPULIS_TRY(table_->rows, TableMessages::open(options_.tables, key_, table_->copy));
  }
  Result<bool> has_more = table_->rows->read(options_.known, messages);
  records_ = table_->rows->rows();
  for (std::string& note : table_->rows->take_notes()) notes.push_back(std::move(note));
  return has_more;
}

}  // namespace varpulis::connect
