#pragma once
// The rows of Parquet, Arrow, Avro and Excel files as JSON messages, which the journal can replay without the file.
#include <set>

#include "catalog/lookup.h"
#include "input/reader.h"
#include "os/file.h"

namespace varpulis::connect {

/// How the `.from` operators of one path or prefix read tables.
class TableSubscription {
 public:
  static constexpr std::size_t front_bytes = 64U << 10U;

  /// The first one decides the options. Each adds its event type.
  void add(const catalog::ConnectorSettings& subscription);
  /// `front` has up to front_bytes of the file.
  [[nodiscard]] bool is_table(std::string_view front) const;

 private:
  friend class TableMessages;
  codec::ReaderOptions options_;
  std::vector<std::string> types_;
  bool detects_ = false;
};

class TableMessages {
 public:
  /// Both references outlive the result. `name` is the path or key.
  [[nodiscard]] static Result<std::unique_ptr<TableMessages>> open(const TableSubscription& subscription,
                                                                   const std::string& name, const os::File& file);
  TableMessages(const TableSubscription& subscription, std::unique_ptr<codec::EventReader> reader)
      : subscription_(subscription), reader_(std::move(reader)) {}

  /// Reads some rows, and appends messages for those behind the first `known` of the file. False: the end.
  [[nodiscard]] Result<bool> read(std::uint64_t known, std::vector<std::string>& messages);
  [[nodiscard]] std::uint64_t rows() const { return rows_; }
  /// For the user; each is returned once.
  [[nodiscard]] std::vector<std::string> take_notes() { return std::exchange(notes_, {}); }

 private:
  void append_row(const data::Rows& rows, std::size_t row, std::vector<std::string>& messages) const;
  void note_losses();

  const TableSubscription& subscription_;
  std::unique_ptr<codec::EventReader> reader_;
  data::Projection everything_ = data::Projection::all();
  data::EpochBuilder builder_{everything_};
  std::uint64_t rows_ = 0;
  std::set<std::string> topics_;
  std::vector<std::string> notes_;
};

}  // namespace varpulis::connect
