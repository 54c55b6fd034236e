#include "cluster/backup/legacy_backup.h"

#include "cluster/backup/cluster_archive.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {
namespace {

constexpr std::uint8_t legacy_end_frame = 2;

struct StateCopy {
  std::uint64_t form = 1;
  std::string memory, checkpoint, letters;  // all empty without a checkpoint
  std::uint64_t first_entry = 1;
  std::vector<std::string> entries;
};
auto members(Wire /*wire*/, A<StateCopy> auto& of) {
  return std::tie(of.form, of.memory, of.checkpoint, of.letters, of.first_entry, of.entries);
}

template <typename Value>
Result<Value> read_legacy_file(journal::ObjectStore& store, const std::string& name) {
  journal::FrameReader frames;
  std::string bytes;
  bool has_ended = false;
  Result<void> read = store.read(name, [&](std::string_view more) -> Result<void> {
    for (frames.add(more);;) {
      VARPULIS_TRY(const std::optional<journal::Frame> frame, frames.next());
      if (!frame) return {};
      has_ended = frame->kind == legacy_end_frame;
      bytes += frame->bytes;
    }
  });
  if (read && !has_ended) read = Error(ErrorCode::invalid_data, "the data is truncated. Hint: use another backup");
  Result<Value> value = read ? wire_value<Value>(bytes) : read.error();
  if (value && value->form > Value().form)
    value = Error(ErrorCode::version_mismatch, "the data was written by a newer release. Hint: upgrade Varpulis");
  if (value) return value;
  return Error(value.error().code(),
               fmt::format("cannot read {} from the backup: {}", store.place_of(name), value.error().message()));
}

Result<std::deque<hosting::Piece>> read_legacy_state(journal::ObjectStore& store, const tenancy::Placement& placement) {
  using hosting::PieceKind;
  VARPULIS_TRY(StateCopy state, read_legacy_file<StateCopy>(store, "state-" + placement.id));
  std::deque<hosting::Piece> pieces;
  const auto add = [&pieces](PieceKind kind, const std::string& bytes) {
    constexpr std::size_t chunk_bytes = std::size_t{256} << 10U;
    for (std::size_t at = 0; at < bytes.size(); at += chunk_bytes)
      pieces.push_back({.kind = kind, .bytes = bytes.substr(at, chunk_bytes)});
  };
  add(PieceKind::identity, hosting::identity_for(placement.program));
  add(PieceKind::memory, state.memory);
  add(PieceKind::checkpoint, state.checkpoint);
  add(PieceKind::journal, std::to_string(state.first_entry));
  add(PieceKind::letters, state.letters);
  for (std::string& entry : state.entries) pieces.push_back({.kind = PieceKind::entry, .bytes = std::move(entry)});
  pieces.push_back({.kind = PieceKind::end});
  return pieces;
}

}  // namespace

Result<void> read_legacy_backup(journal::ObjectStore& store, const journal::ObjectStore::Sink& sink) {
  VARPULIS_TRY(const ClusterCopy copy, read_legacy_file<ClusterCopy>(store, legacy_backup_name));
  VARPULIS_TRY(const auto archive, archive_of(copy, {}, std::bind_front(&read_legacy_state, std::ref(store))));
  for (;;) {
    VARPULIS_TRY(const std::string bytes, archive());
    if (bytes.empty()) return {};
    VARPULIS_CHECK(sink(bytes));
  }
}

}  // namespace varpulis::cluster
