#include "cluster/storage/checkpoint_objects.h"

#include <deque>

#include "journal/frames.h"

namespace varpulis::cluster {
namespace {

using hosting::PieceKind;

constexpr std::size_t object_frame_bytes = std::size_t{1} << 20U;
constexpr std::string_view object_prefix = "varpulis-checkpoint-";

}  // namespace

/// Names sort as their checkpoints do.
std::string object_name(const NamedCheckpoint& checkpoint) {
  return fmt::format("{}{:019}-{:010}", object_prefix, checkpoint.generation, checkpoint.count);
}

Result<void> write_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                              const hosting::KeptCheckpoint& content) {
  std::deque<journal::Frame> frames;
  const auto add = [&frames](PieceKind kind, std::string_view bytes) {
    for (; !bytes.empty(); bytes.remove_prefix(frames.back().bytes.size()))
      frames.push_back({.kind = static_cast<std::uint8_t>(kind), .bytes = bytes.substr(0, object_frame_bytes)});
  };
  add(PieceKind::memory, content.memory);
  add(PieceKind::checkpoint, content.bytes);
  add(PieceKind::letters, content.letters);
  frames.push_back({.kind = static_cast<std::uint8_t>(PieceKind::end), .bytes = {}});
  journal::FrameWriter writer;
  return store.write(object_name(checkpoint), [&]() -> Result<std::string> {
    std::string bytes;
    for (; !frames.empty() && bytes.size() < object_frame_bytes; frames.pop_front())
      VARPULIS_CHECK(writer.append(bytes, frames.front()));
    return bytes;
  });
}

Result<void> read_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                             hosting::StateImport& into) {
  journal::FrameReader frames;
  std::string letters;  // an import takes them behind the beginning of the journal
  bool has_ended = checkpoint.is_none();
  const auto take = [&](std::string_view bytes) -> Result<void> {
    for (frames.add(bytes);;) {
      VARPULIS_TRY(const std::optional<journal::Frame> frame, frames.next());
      if (!frame) return {};
      const auto kind = static_cast<PieceKind>(frame->kind);
      if (kind == PieceKind::end) has_ended = true;
      else if (kind == PieceKind::letters) letters += frame->bytes;
      else VARPULIS_CHECK(into.add(kind, frame->bytes));
    }
  };
  if (!has_ended) VARPULIS_CHECK(store.read(object_name(checkpoint), take));
  if (!has_ended)
    return Error(ErrorCode::invalid_data,
                 "the checkpoint is truncated. Hint: restore the pipeline from another backup with `varpulis restore "
                 "BACKUP --pipeline PIPELINE --replace`; without a backup, remove the pipeline and deploy it again, "
                 "which loses its state");
  VARPULIS_CHECK(into.add(PieceKind::journal, std::to_string(checkpoint.first_entry)));
  return letters.empty() ? Result<void>() : into.add(PieceKind::letters, letters);
}

Result<void> remove_old_checkpoints(journal::ObjectStore& store, const NamedCheckpoint& newest,
                                    const NamedCheckpoint& before) {
  Result<std::vector<std::string>> names = store.names();
  if (!names) return names.error().code() == ErrorCode::not_found ? Result<void>() : names.error();
  for (const std::string& name : *names) {
    if (name.starts_with(object_prefix) && name < object_name(newest) && name != object_name(before))
      VARPULIS_CHECK(store.remove(name));
  }
  return {};
}

}  // namespace varpulis::cluster
