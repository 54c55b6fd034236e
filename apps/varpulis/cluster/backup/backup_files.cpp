#include "apps/varpulis/cluster/backup/backup_files.h"

#include "apps/varpulis/backup/backup_store.h"
#include "cluster/wire.h"
#include "journal/frames.h"

namespace varpulis::app {
namespace {

constexpr const char* cluster_file = "cluster";
constexpr std::uint8_t frame_of_value = 1, frame_of_end = 2;
constexpr std::size_t value_frame_bytes = std::size_t{1} << 20U;

std::string state_file(const std::string& state) { return "state-" + state; }

}  // namespace

Result<ClusterBackupFiles> ClusterBackupFiles::open(const std::string& place, const std::string& s3_url,
                                                    const std::atomic<bool>& interrupted) {
  VARPULIS_TRY(std::unique_ptr<ObjectStore> store, open_object_store(place, s3_url, backup_retry(interrupted)));
  return ClusterBackupFiles(std::move(store));
}

Result<void> ClusterBackupFiles::check_free() {
  const Result<void> read = store_->read(cluster_file, [](std::string_view /*bytes*/) { return Result<void>(); });
  if (!read) return read.error().code() == ErrorCode::not_found ? Result<void>() : read;
  return Error(ErrorCode::already_exists, fmt::format("there is a backup already ({}): name a new folder for each one",
                                                      store_->place_of(cluster_file)));
}

Result<void> ClusterBackupFiles::write_value(const std::string& name, std::string_view bytes) {
  journal::FrameWriter writer;
  bool has_ended = false;
  return store_->write(name, [&]() -> Result<std::string> {
    std::string frame;
    if (has_ended) return frame;
    const std::string_view part = bytes.substr(0, value_frame_bytes);
    bytes.remove_prefix(part.size());
    has_ended = part.empty();
    VARPULIS_CHECK(writer.append(frame, {.kind = has_ended ? frame_of_end : frame_of_value, .bytes = part}));
    return frame;
  });
}

template <typename Value>
Result<Value> ClusterBackupFiles::read_value(const std::string& name) {
  journal::FrameReader frames;
  std::string bytes;
  bool has_ended = false;
  Result<void> read = store_->read(name, [&](std::string_view more) -> Result<void> {
    for (frames.add(more);;) {
      VARPULIS_TRY(const std::optional<journal::Frame> frame, frames.next());
      if (!frame) return {};
      has_ended = frame->kind == frame_of_end;
      bytes += frame->bytes;
    }
  });
  if (read && !has_ended) read = Error(ErrorCode::invalid_data, "it lacks its end");
  Result<Value> value = read ? cluster::wire_value<Value>(bytes) : read.error();
  if (value && value->form > Value().form)
    value = Error(ErrorCode::version_mismatch, "a later release has written it: install that one");
  if (value) return value;
  return Error(value.error().code(),
               fmt::format("{} of the backup cannot be read: {}", store_->place_of(name), value.error().message()));
}

Result<void> ClusterBackupFiles::write(const std::string& state, const cluster::StateCopy& copy) {
  return write_value(state_file(state), cluster::wire_bytes(copy));
}

Result<void> ClusterBackupFiles::finish(const cluster::ClusterCopy& copy) {
  return write_value(cluster_file, cluster::wire_bytes(copy));
}

Result<cluster::ClusterCopy> ClusterBackupFiles::read_cluster() {
  Result<cluster::ClusterCopy> copy = read_value<cluster::ClusterCopy>(cluster_file);
  if (copy || copy.error().code() != ErrorCode::not_found) return copy;
  return Error(ErrorCode::not_found,
               fmt::format("there is no {}: that is no backup of a cluster, or one that was not finished",
                           store_->place_of(cluster_file)));
}

Result<cluster::StateCopy> ClusterBackupFiles::read_state(const std::string& state) {
  return read_value<cluster::StateCopy>(state_file(state));
}

}  // namespace varpulis::app
