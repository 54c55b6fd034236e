#pragma once
#include "connect/s3_download.h"
#include "connect/table_messages.h"

namespace varpulis::connect {

/// The lines or table rows of one object, as messages.
class S3ObjectReader {
 public:
  struct Options {
    const TableSubscription& tables;
    bool has_header;      // the first line names the columns
    std::uint64_t known;  // records to skip
  };
  /// `store`, `piece` and the subscription outlive it.
  S3ObjectReader(S3Store& store, PieceSize& piece, const S3Store::Object& object, const Options& options);
  ~S3ObjectReader();

  /// Appends the next messages, including those before an error, and notes for the user. False: the object has ended.
  [[nodiscard]] Result<bool> read(std::vector<std::string>& messages, std::vector<std::string>& notes);
  /// Read or skipped so far, without the header.
  [[nodiscard]] std::uint64_t records() const { return records_; }
  [[nodiscard]] bool is_table() const { return table_ != nullptr; }
  [[nodiscard]] S3Download& download() { return download_; }

 private:
  class Lines;
  struct Table;

  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<bool> read_lines(std::vector<std::string>& messages);

  std::string key_;
  Options options_;
  S3Download download_;
  std::unique_ptr<Lines> lines_;
  std::unique_ptr<Table> table_;
  std::optional<std::string> header_;
  std::uint64_t records_ = 0;
};

}  // namespace varpulis::connect
