#include "connect/s3_download.h"

#include <algorithm>

#include "connect/s3_store.h"

namespace varpulis::connect {
namespace {

constexpr std::uint64_t piece_bytes_min = 16U << 10U, piece_bytes_max = 16U << 20U;
constexpr std::size_t reserve_bytes = 2U << 20U;

}  // namespace

void PieceSize::came(std::uint64_t bytes, std::chrono::steady_clock::duration time) {
  if (bytes >= bytes_ && time < std::chrono::seconds(1)) bytes_ = std::min(bytes_ * 2, piece_bytes_max);
}

void PieceSize::failed() { bytes_ = std::max(bytes_ / 4, piece_bytes_min); }

void PieceSize::share_among(std::size_t downloads) {
  bytes_ = std::min<std::uint64_t>(bytes_, piece_bytes_max / downloads);
}

class S3Download::Reader final : public codec::ByteSource {
 public:
  explicit Reader(S3Download& download) : download_(download) {}

  Result<std::size_t> read(char* to, std::size_t size) override {
    if (!ready(0) && !download_.fetch()) return Error(ErrorCode::unavailable, download_.failure_->cause);
    const std::size_t count = download_.bytes_.copy(to, size, download_.read_);
    download_.read_ += count;
    return count;
  }
  bool ready(int /*wait_ms*/) override { return download_.is_whole_ || download_.read_ < download_.bytes_.size(); }

 private:
  S3Download& download_;
};

bool S3Download::runs_low() const { return !is_whole_ && bytes_.size() - read_ < reserve_bytes; }

bool S3Download::fetch() {
  const auto begin = std::chrono::steady_clock::now();
  const std::uint64_t size = std::min(piece_.bytes(), object_.size - fetched_);
  std::string piece;
  if (!store_.read(object_, fetched_, size, piece, failure_.emplace())) {
    if (failure_->kind == S3Store::Failure::Kind::other) piece_.failed();
    return false;
  }
  failure_.reset();
  piece_.came(piece.size(), std::chrono::steady_clock::now() - begin);
  bytes_.erase(0, std::exchange(read_, 0));
  bytes_ += piece;
  fetched_ += piece.size();
  is_whole_ = fetched_ >= object_.size;
  return true;
}

std::unique_ptr<codec::ByteSource> S3Download::reader() { return std::make_unique<Reader>(*this); }

}  // namespace varpulis::connect
