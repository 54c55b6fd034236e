#pragma once
// Produces the bytes of an archive on demand. Each pipeline is captured at one moment after the backup began, and the
// files of its tenant at a later one. Pipelines that routes connect are captured as a consistent cut.
#include <deque>

#include "hosting/transfer.h"
#include "journal/disk.h"
#include "tenancy/contents.h"
#include "transfer/archive.h"

namespace varpulis::transfer {

/// Supplies what is not in the directory. The functions may block.
struct ArchiveSource {
  struct Pipeline {
    std::shared_ptr<const tenancy::Program> record;                          // null: it was removed
    std::vector<tenancy::Version> versions;                                  // the earlier ones
    std::function<Result<std::optional<hosting::Piece>>()> state = nullptr;  // as StateExport::next(); null: none
    /// As StateExport::catch_up(); called once, and destroyed before `state` is read. `unavailable`: open it again.
    std::function<Result<void>()> catch_up = nullptr;
  };
  /// The result returns the next `alerts` frame of a tenant, or an empty string at the end.
  using OpenAlerts = std::function<std::function<Result<std::string>()>(const std::string& tenant)>;

  ArchiveHead head;
  std::string cluster = {};  // its id; empty: a single server
  /// Sets the state, and updates the records to match it. False: the pipeline is busy, retry later.
  std::function<Result<bool>(Pipeline& pipeline)> open_pipeline = nullptr;
  /// The ids of the members that have routes, receivers first. Null: every pipeline is captured separately.
  std::function<std::vector<std::string>(const tenancy::Group& group)> routed_pipelines = nullptr;
  std::function<Result<std::string>(const tenancy::Model& model)> read_model = nullptr;
  /// A directory with the files of a tenant, or for an empty tenant with the audit log. Empty: there is none.
  std::function<Result<std::string>(const std::string& tenant)> open_files = nullptr;
  OpenAlerts open_alerts = nullptr;  // must not block itself; null: the archive has no alerts
};

/// For one thread at a time, which may block.
class ArchiveWriter {
 public:
  /// Of one tenant with its sub-tenants, or of everything if `tenant` is empty. Copies what it needs of `records`.
  ArchiveWriter(ArchiveSource source, const tenancy::Contents& records, std::string_view tenant);
  ArchiveWriter(const ArchiveWriter&) = delete;
  ArchiveWriter& operator=(const ArchiveWriter&) = delete;

  /// A few megabytes at most. Empty: the archive has ended, a pipeline is busy, or `has_time` returned false.
  [[nodiscard]] Result<std::string> next(const std::function<bool()>& has_time);
  [[nodiscard]] bool has_ended() const { return steps_.empty(); }

 private:
  enum class Step : std::uint8_t { done, goes_on, waits };

  /// Pipelines that are captured together, in the order of the archive.
  using Cut = std::vector<ArchiveSource::Pipeline>;

  void add_frame(ArchiveKind kind, std::string bytes);
  void add_pipelines(const tenancy::Contents& records, const std::string& tenant);
  void add_cut(Cut pipelines);
  [[nodiscard]] Result<Step> capture(Cut& cut) const;
  void add_tenant(const tenancy::Contents& records, const std::string& tenant);
  [[nodiscard]] Result<Step> write(ArchiveKind kind, std::string_view bytes);
  [[nodiscard]] Result<Step> write_program(const ArchiveSource::Pipeline& pipeline);
  [[nodiscard]] Result<Step> write_state(ArchiveSource::Pipeline& pipeline);
  [[nodiscard]] Result<Step> write_model(const tenancy::Model& model);
  [[nodiscard]] Result<Step> find_files(const std::string& tenant);
  [[nodiscard]] Result<Step> write_files(const std::string& tenant);

  const ArchiveSource source_;
  std::deque<std::function<Result<Step>()>> steps_;
  journal::FrameWriter frames_;
  std::string bytes_ = archive_line();
  std::string folder_;
  std::vector<std::string> files_;  // that remain in folder_, the next one last
  std::unique_ptr<journal::File> file_;
  std::uint64_t file_at_ = 0, file_end_ = 0;
};

}  // namespace varpulis::transfer
