#include "cluster/storage/checkpoint_objects.h"

#include <deque>
#include <set>

#include "journal/frames.h"
#include "state/increment.h"

namespace varpulis::cluster {
namespace {

using hosting::PieceKind;

constexpr std::size_t object_frame_bytes = std::size_t{1} << 20U;
constexpr std::string_view object_prefix = "varpulis-checkpoint-";

using TakeFrame = std::function<Result<void>(PieceKind kind, std::string_view bytes)>;

Result<void> read_object_frames(journal::ObjectStore& store, const NamedCheckpoint& checkpoint, const TakeFrame& take) {
  journal::FrameReader frames;
  bool has_ended = checkpoint.is_none();
  const auto split = [&](std::string_view bytes) -> Result<void> {
    for (frames.add(bytes);;) {
      VARPULIS_TRY(const std::optional<journal::Frame> frame, frames.next());
      if (!frame) return {};
      const auto kind = static_cast<PieceKind>(frame->kind);
      if (kind == PieceKind::end) has_ended = true;
      else VARPULIS_CHECK(take(kind, frame->bytes));
    }
  };
  if (!has_ended) VARPULIS_CHECK(store.read(object_name(checkpoint), split));
  if (has_ended) return {};
  return Error(ErrorCode::invalid_data,
               "the checkpoint is truncated. Hint: restore the pipeline from another backup with `varpulis restore "
               "BACKUP --pipeline PIPELINE --replace`; without a backup, remove the pipeline and deploy it again, "
               "which loses its state");
}

Result<void> import_increment(journal::ObjectStore& store, const NamedCheckpoint& full, std::string_view increment,
                              hosting::StateImport& into) {
  std::string base;
  const auto collect = [&base](PieceKind kind, std::string_view bytes) {
    if (kind == PieceKind::checkpoint) base += bytes;
    return Result<void>();
  };
  if (Result<void> read = read_object_frames(store, full, collect); !read)
    return std::move(read).error().during("reading its base " + object_name(full));
  VARPULIS_TRY(const state::BlockSource merged,
               state::merge_increment(state::StoredBytes::of(increment), state::StoredBytes::of(base)));
  return state::for_each_block(merged,
                               [&into](std::string_view block) { return into.add(PieceKind::checkpoint, block); });
}

}  // namespace

/// Names sort as their checkpoints do.
std::string object_name(const NamedCheckpoint& checkpoint) {
  return fmt::format("{}{:019}-{:010}", object_prefix, checkpoint.generation, checkpoint.count);
}

Result<void> write_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                              const hosting::KeptCheckpoint& content) {
  std::deque<std::pair<PieceKind, state::StoredBytes>> parts{
      {PieceKind::memory, state::StoredBytes::of(content.memory)},
      {PieceKind::checkpoint, content.bytes},
      {PieceKind::letters, state::StoredBytes::of(content.letters)},
      {PieceKind::end, state::StoredBytes()}};
  std::uint64_t offset = 0;  // in the first part
  journal::FrameWriter writer;
  return store.write(object_name(checkpoint), [&]() -> Result<std::string> {
    std::string bytes;
    while (!parts.empty() && bytes.size() < object_frame_bytes) {
      const auto& [kind, part] = parts.front();
      VARPULIS_TRY(const std::string frame, part.slice(offset, object_frame_bytes));
      if (!frame.empty() || kind == PieceKind::end)
        VARPULIS_CHECK(writer.append(bytes, {.kind = static_cast<std::uint8_t>(kind), .bytes = frame}));
      offset += frame.size();
      if (offset < part.size) continue;
      parts.pop_front();
      offset = 0;
    }
    return bytes;
  });
}

Result<void> read_checkpoint(journal::ObjectStore& store, const NamedCheckpoint& checkpoint,
                             hosting::StateImport& into) {
  std::string letters;  // an import takes them behind the beginning of the journal
  std::string increment;
  const auto take = [&](PieceKind kind, std::string_view bytes) -> Result<void> {
    if (kind == PieceKind::letters) letters += bytes;
    else if (kind == PieceKind::checkpoint && checkpoint.base != 0) increment += bytes;
    else return into.add(kind, bytes);
    return {};
  };
  VARPULIS_CHECK(read_object_frames(store, checkpoint, take));
  if (checkpoint.base != 0) VARPULIS_CHECK(import_increment(store, checkpoint.full(), increment, into));
  VARPULIS_CHECK(into.add(PieceKind::journal, std::to_string(checkpoint.first_entry)));
  return letters.empty() ? Result<void>() : into.add(PieceKind::letters, letters);
}

Result<void> remove_old_checkpoints(journal::ObjectStore& store, const NamedCheckpoint& newest,
                                    const NamedCheckpoint& before) {
  Result<std::vector<std::string>> names = store.names();
  if (!names) return names.error().code() == ErrorCode::not_found ? Result<void>() : names.error();
  const std::set<std::string> needed{object_name(newest.full()), object_name(before), object_name(before.full())};
  for (const std::string& name : *names) {
    if (name.starts_with(object_prefix) && name < object_name(newest) && !needed.contains(name))
      VARPULIS_CHECK(store.remove(name));
  }
  return {};
}

}  // namespace varpulis::cluster
