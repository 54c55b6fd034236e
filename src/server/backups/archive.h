#pragma once
// The form of a backup: the line `varpulis backup N`, with transfer_form as N, and frames (journal/frames.h).
//
//   head; then for each tenant: account, each of its programs with the pieces of its state, each of its files with its
//   bytes; the files of the audit log; end
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "journal/frames.h"

namespace varpulis::server {

/// Below these stand the numbers of hosting::PieceKind. Records are as record_bytes.h writes them.
enum class ArchiveKind : std::uint8_t {
  head = 32,        // ArchiveHead
  account = 33,     // tenancy::Account
  program = 34,     // tenancy::Program, and its earlier versions
  file = 35,        // the id of its tenant, and its path in that one's folder
  audit_file = 36,  // its name
  file_bytes = 37,  // the next ones of the last file
  end = 63,
};

struct ArchiveHead {
  std::string release;  // of the server
  std::int64_t created_at = 0;
  std::string own_tenant;  // the id of the server's

  [[nodiscard]] std::string bytes() const;
};

[[nodiscard]] std::string archive_line();

/// Takes a backup however it was cut. Errors are sentences about "the backup".
class ArchiveReader {
 public:
  void add(std::string_view bytes);
  /// None: more has to come first, or it has ended. The bytes live until the next add(). Errors: it is damaged, is none,
  /// or has a later form.
  [[nodiscard]] Result<std::optional<journal::Frame>> next();
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// Nothing more comes. Errors: it was cut off.
  [[nodiscard]] Result<void> check_end() const;
  /// Behind its first frame.
  [[nodiscard]] const ArchiveHead& head() const { return *head_; }

 private:
  [[nodiscard]] Result<bool> read_line();

  std::string line_;  // with all that has come, until it was read
  bool has_line_ = false, has_ended_ = false;
  journal::FrameReader frames_;
  std::optional<ArchiveHead> head_;
};

}  // namespace varpulis::server
