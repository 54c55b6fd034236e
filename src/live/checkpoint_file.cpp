#include "live/checkpoint_file.h"

#include <filesystem>

#include <fmt/format.h>

#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

constexpr std::uint64_t mapped_checkpoint_bytes_min = 1U << 20U;
/// Merging must leave space for the journal of other pipelines.
constexpr std::uint64_t merge_spare_bytes = 256U << 20U;

std::optional<os::File> merge_into_temporary_file(const CheckpointFile& checkpoint) {
  const std::string directory = std::filesystem::path(checkpoint.path).parent_path().string();
  const Result<state::BlockSource> blocks = checkpoint.merged();
  std::error_code unknown;
  const std::uint64_t free_bytes = std::filesystem::space(directory, unknown).available;
  if (!blocks || unknown || free_bytes < checkpoint.increment->state_bytes + merge_spare_bytes) return std::nullopt;
  os::File merged = os::File::temporary(directory).value;
  const auto append = [&](std::string_view block) {
    const std::error_code error = merged.write(block);
    return error ? os::file_error("write", directory, error) : Result<void>();
  };
  if (!state::for_each_block(*blocks, append)) return std::nullopt;
  return merged;
}

std::optional<os::File> open_large_full_checkpoint(const std::string& path) {
  if (!os::status(path).value.is_regular) return std::nullopt;
  const Result<CheckpointFile> checkpoint = CheckpointFile::open(path);
  if (!checkpoint) return std::nullopt;
  if (checkpoint->increment) return merge_into_temporary_file(*checkpoint);
  if (checkpoint->bytes.size < mapped_checkpoint_bytes_min) return std::nullopt;
  // Through a mapping, an unreadable sector would crash the process.
  if (!state::for_each_block(checkpoint->bytes.blocks(), [](std::string_view) { return Result<void>(); }))
    return std::nullopt;
  return os::File::open(path).value;
}

}  // namespace

state::StoredBytes bytes_of_file(std::shared_ptr<const os::File> file, std::uint64_t size, std::string path) {
  auto read = [from = std::move(file), name = std::move(path)](std::uint64_t offset,
                                                               std::span<char> into) -> Result<void> {
    const auto [count, error] = from->read_at(offset, into);
    if (error) return os::file_error("read", name, error);
    if (count == into.size()) return {};
    return Error(
        ErrorCode::io,
        fmt::format("{} was truncated while it was read. Hint: check whether another process changes this directory",
                    name));
  };
  return {.size = size, .read = std::move(read)};
}

Result<CheckpointFile> CheckpointFile::open(const std::string& path) {
  auto [file, error] = os::File::open(path);
  const os::Attempt<os::FileStatus> status = file.status();
  if (status.error) return os::file_error("read", path, error ? error : status.error);
  state::StoredBytes content = bytes_of_file(std::make_shared<os::File>(std::move(file)), status.value.size, path);
  VARPULIS_TRY(const std::optional<state::IncrementTrailer> trailer, state::read_increment_trailer(content));
  return CheckpointFile{.path = path, .bytes = std::move(content), .increment = trailer};
}

Result<state::BlockSource> CheckpointFile::merged() const {
  const std::string name = fmt::format("{}{}", checkpoint_prefix, increment->base_number);
  const Result<CheckpointFile> base = open(std::filesystem::path(path).replace_filename(name).string());
  if (base) return state::merge_increment(bytes, base->bytes);
  if (base.error().code() != ErrorCode::not_found) return base.error();
  return Error(ErrorCode::invalid_data, fmt::format("the incremental checkpoint needs {}, which is missing. Hint: copy "
                                                    "the whole directory, or restore it from a backup",
                                                    name));
}

std::shared_ptr<const MappedCheckpoint> MappedCheckpoint::open(const std::string& path) {
  std::optional<os::File> full = open_large_full_checkpoint(path);
  if (!full) return nullptr;
  const Result<os::MappedFile> mapped = os::MappedFile::of(std::move(*full), path);
  if (!mapped) return nullptr;
  std::shared_ptr<const MappedCheckpoint> opened;
  mapped->scan([&] {
    if (Result<state::SavedState> saved = state::SavedState::open(mapped->bytes()))
      opened = std::make_shared<MappedCheckpoint>(MappedCheckpoint{.file = *mapped, .parts = std::move(*saved)});
  });
  return opened;
}

Result<std::string> read_full_checkpoint(const std::string& path) {
  if (!os::status(path).value.is_regular) return os::read_file(path);
  VARPULIS_TRY(const CheckpointFile file, CheckpointFile::open(path));
  if (!file.increment) return file.bytes.slice(0, file.bytes.size);
  VARPULIS_TRY(const state::BlockSource source, file.merged());
  std::string whole;
  whole.reserve(file.increment->state_bytes);
  const auto append = [&whole](std::string_view block) {
    whole += block;
    return Result<void>();
  };
  VARPULIS_CHECK(state::for_each_block(source, append));
  return whole;
}

}  // namespace varpulis::live
