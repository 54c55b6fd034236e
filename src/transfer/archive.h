#pragma once
// The form of a backup: the line `varpulis backup N`, with transfer_form as N, and frames (journal/frames.h).
//
//   head; cluster, unless it is of a single server; for each tenant: account, each program with the pieces of its
//   state, its alerts, each file with its bytes; if it has all tenants: an account without one, and the audit log; end
//
// Readers reject unknown kinds before they change anything, so a new kind needs no new N.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "journal/frames.h"
#include "journal/object_store.h"
#include "transfer/record_bytes.h"

namespace varpulis::transfer {

/// Below these stand the numbers of hosting::PieceKind. Records are as record_bytes.h writes them.
enum class ArchiveKind : std::uint8_t {
  head = 32,               // ArchiveHead
  account = 33,            // tenancy::Account
  program = 34,            // tenancy::Program, its earlier versions, and trailing_bytes()
  file = 35,               // the id of its tenant, and its path in that one's folder
  audit_file = 36,         // its name
  file_bytes = 37,         // the next ones of the last file
  cluster = 38,            // ClusterRecords
  alerts = 39,             // alerts::AlertBatch, in its own encoding
  independent_tasks = 40,  // empty; rejected by the releases that would take such tasks for source tasks
  end = 63,
};

struct ArchiveHead {
  std::string release;  // of the server
  std::int64_t created_at = 0;
  std::string own_tenant = {};  // the id of the server's
};
auto fields(tenancy::A<ArchiveHead> auto& of) { return std::tie(of.release, of.created_at, of.own_tenant); }

/// What only a cluster has. The bytes of a model are a file of its tenant.
struct ClusterRecords {
  std::string id;
  std::uint64_t next_program = 1;
  std::vector<tenancy::Machine> machines = {};
  std::vector<tenancy::Placement> placements = {};  // without their journal streams, which a restore chooses anew
  std::vector<tenancy::Group> groups = {};
  std::vector<tenancy::Connector> connectors = {};
  std::vector<tenancy::Model> models = {};
};
auto fields(tenancy::A<ClusterRecords> auto& of) {
  return std::tie(of.id, of.next_program, of.machines, of.placements, of.groups, of.connectors, of.models);
}

using FrameSink = std::function<Result<void>(const journal::Frame& frame)>;
/// Passes all bytes of an archive to the sink, from the start on each call.
using ArchiveInput = std::function<Result<void>(const journal::ObjectStore::Sink& sink)>;

[[nodiscard]] Result<void> read_archive(const ArchiveInput& input, const FrameSink& take);
[[nodiscard]] std::string archive_line();

/// Takes a backup however it was cut. Errors are sentences about "the backup".
class ArchiveReader {
 public:
  /// Passes on the frames that these bytes complete. Errors: damage, a newer format, or those of `take`.
  [[nodiscard]] Result<void> read(std::string_view bytes, const FrameSink& take);
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// Nothing more comes. Errors: it was cut off.
  [[nodiscard]] Result<void> check_end() const;

 private:
  [[nodiscard]] Result<bool> read_line();

  std::string line_;  // with all that has come, until it was read
  bool has_line_ = false, has_head_ = false, has_ended_ = false;
  journal::FrameReader frames_;
};

}  // namespace varpulis::transfer
