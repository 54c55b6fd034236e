#pragma once
// The bytes of one object, fetched in pieces: neither its size nor the speed of the network limits what can be read.
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "codec/byte_source.h"
#include "connect/s3_store.h"

namespace varpulis::connect {

/// How much to ask for at once: as much as comes in about a second.
class PieceSize {
 public:
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  void came(std::uint64_t bytes, std::chrono::steady_clock::duration time);
  void failed();
  /// Divides the largest size among concurrent downloads.
  void share_among(std::size_t downloads);

 private:
  std::uint64_t bytes_ = std::uint64_t{1} << 20U;
};

class S3Download {
 public:
  /// `store` and `piece` outlive it.
  S3Download(S3Store& store, PieceSize& piece, S3Store::Object object)
      : store_(store), piece_(piece), object_(std::move(object)) {}
  S3Download(const S3Download&) = delete;
  S3Download& operator=(const S3Download&) = delete;

  /// So little is at hand that a reader may have to wait for the store.
  [[nodiscard]] bool runs_low() const;
  /// Gets the next piece. False: failure() says why not, and it can be tried again.
  [[nodiscard]] bool fetch();
  /// Of the last fetch().
  [[nodiscard]] const std::optional<S3Store::Failure>& failure() const { return failure_; }
  /// Takes the bytes, and fetches by itself when there are none at hand. It must not outlive the download.
  [[nodiscard]] std::unique_ptr<codec::ByteSource> reader();

 private:
  class Reader;

  S3Store& store_;
  PieceSize& piece_;
  S3Store::Object object_;
  std::uint64_t fetched_ = 0;  // bytes
  std::string bytes_;          // the last ones of them
  std::size_t read_ = 0;       // of these
  bool is_whole_ = object_.size == 0;
  std::optional<S3Store::Failure> failure_;
};

}  // namespace varpulis::connect
