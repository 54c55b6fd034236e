#include "live/checkpoint_file.h"

#include <filesystem>

#include <fmt/format.h>

#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::live {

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
