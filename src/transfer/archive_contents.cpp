#include "transfer/archive_contents.h"

#include "hosting/transfer.h"
#include "os/path.h"

namespace varpulis::transfer {
namespace {

/// It stays in the folder that it is written to.
bool is_plain_path(std::string_view path) {
  const std::string closed = fmt::format("/{}/", path);
  return os::stays_inside(path) && std::ranges::none_of(std::array{"//", "/./"}, [&closed](const char* part) {
           return closed.find(part) != std::string::npos;
         });
}

bool index_file(const journal::Frame& frame, ArchiveContents& contents) {
  ArchiveContents::File& file = contents.files.emplace_back();
  const bool is_read = static_cast<ArchiveKind>(frame.kind) == ArchiveKind::audit_file
                           ? read_records(frame.bytes, file.path).ok()
                           : read_records(frame.bytes, file.tenant, file.path) && !file.tenant.empty();
  for (const tenancy::Model& model : contents.cluster.models) {
    if (model.tenant == file.tenant && model.file() == file.path) file.model = model.id;
  }
  return is_read && is_plain_path(file.path);
}

bool index_frame(const journal::Frame& frame, ArchiveContents& contents) {
  switch (static_cast<ArchiveKind>(frame.kind)) {
    case ArchiveKind::head: return read_records(frame.bytes, contents.head).ok();
    case ArchiveKind::cluster: return read_records(frame.bytes, contents.cluster).ok();
    case ArchiveKind::account: return read_records(frame.bytes, contents.accounts.emplace_back()).ok();
    case ArchiveKind::program: {
      ArchiveContents::Program& program = contents.programs.emplace_back();
      state::SnapshotReader from(frame.bytes);
      return read_records(from, program.record, program.versions) && read_trailing(from, program.record);
    }
    case ArchiveKind::file:
    case ArchiveKind::audit_file: return index_file(frame, contents);
    case ArchiveKind::file_bytes:
      if (contents.files.empty()) return false;
      contents.files.back().bytes += frame.bytes.size();
      if (const std::string& model = contents.files.back().model; !model.empty()) contents.models[model] += frame.bytes;
      return true;
    case ArchiveKind::alerts:
    case ArchiveKind::independent_tasks:
    case ArchiveKind::end: return true;
  }
  if (contents.programs.empty() || frame.kind == 0 || frame.kind > static_cast<std::uint8_t>(hosting::PieceKind::end))
    return false;
  contents.programs.back().bytes += frame.bytes.size();
  return true;
}

}  // namespace

Result<void> ArchiveContents::add(const journal::Frame& frame) {
  if (index_frame(frame, *this)) return {};
  return Error(
      ErrorCode::invalid_data,
      "the backup contains a record that this release cannot read. Hint: upgrade Varpulis, or use another backup");
}

const tenancy::Placement* ArchiveContents::placement_of(const Program& program) const {
  const auto found = std::ranges::find(cluster.placements, program.record.id, &tenancy::Placement::program);
  return found == cluster.placements.end() ? nullptr : &*found;
}

std::string ArchiveContents::omission_of(const Program& program) const {
  const tenancy::Placement* const placement = placement_of(program);
  if (placement == nullptr || (program.bytes > 0 && !placement->has_files)) return {};
  const char* const missing = program.bytes > 0 ? "files" : placement->has_files ? "state and the files" : "state";
  return fmt::format("the backup omits the {} that {} keeps on worker {}", missing, program.record.name,
                     placement->machine);
}

}  // namespace varpulis::transfer
