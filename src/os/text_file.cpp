#include "os/text_file.h"

#include <charconv>
#include <filesystem>

#include "os/file_system.h"
#include "os/path.h"
#include "os/process.h"

namespace varpulis::os {
namespace {

/// The path behind symbolic links. None: not a regular file, or a dangling link; those are written to, never replaced.
std::optional<std::string> replaceable(const std::string& path, const Attempt<FileStatus>& old) {
  if (old.error) return is_link(path) ? std::nullopt : std::optional(path);
  if (!old.value.is_regular) return std::nullopt;
  const std::string resolved = resolved_path(path);
  // What a link of /proc names is not always what is behind it.
  return !resolved.empty() && status(resolved).value.id == old.value.id ? std::optional(resolved) : std::nullopt;
}

/// A new file in the same folder, of an unused name. `path` is its name.
Attempt<File> new_file_beside(const std::string& target, Visibility visibility, std::string& path) {
  for (int number = 0;; ++number) {
    path = fmt::format("{}.{}-{}.new", target, process_id(), number);
    Attempt<File> opened = File::open(path, {Access::write, Create::exclusive, visibility});
    if (opened.error != std::errc::file_exists || number == 999) return opened;
  }
}

/// Small pieces go together.
std::error_code write_pieces(const File& file, const TextPieces& make) {
  static constexpr std::size_t buffer_bytes = 256 * 1024;
  std::string buffer;
  std::error_code error;
  const auto flush = [&] {
    if (!error) error = file.write(buffer);
    buffer.clear();
  };
  make([&](std::string_view piece) {
    if (buffer.size() + piece.size() > buffer_bytes) flush();
    if (piece.size() <= buffer_bytes) buffer += piece;
    else if (!error) error = file.write(piece);
  });
  flush();
  return error;
}

Result<void> write_in_place(const std::string& path, const TextPieces& text, Visibility visibility) {
  auto [file, error] = File::open(path, {Access::write, Create::or_truncate, visibility});
  if (!error) error = write_pieces(file, text);
  if (!error) error = file.sync_if_supported();
  return error ? file_error("write", path, error) : Result<void>();
}

}  // namespace

Attempt<std::string> File::read_to_end() const {
  std::string text;
  for (char block[64 * 1024];;) {
    const auto [count, error] = read(block);
    if (error) return {.error = error};
    if (count == 0) return {std::move(text)};
    text.append(block, count);
  }
}

Result<std::string> read_file(const std::string& path) {
  const Attempt<File> opened = path == "-" ? Attempt<File>() : File::open(path);
  if (opened.error) return file_error("read", path, opened.error);
  auto [text, error] = (path == "-" ? standard_input() : opened.value).read_to_end();
  if (error) return file_error("read", path, error);
  return std::move(text);
}

Result<void> write_file(const std::string& path, std::string_view text, Visibility visibility) {
  return write_file(path, [text](const auto& write) { write(text); }, visibility);
}

Result<void> write_file(const std::string& path, const TextPieces& text, Visibility visibility) {
  const Attempt<FileStatus> old = status(path);
  const std::optional<std::string> target = replaceable(path, old);
  if (!target) return write_in_place(path, text, visibility);
  std::string aside;
  auto [file, error] = new_file_beside(*target, visibility, aside);
  // A folder that takes no new files may still have this one.
  if (!old.error && is_denied(error)) return write_in_place(path, text, visibility);
  if (error) return file_error("write", path, error);
  if (!old.error && (file.copy_owner(old.value) || file.copy_permissions(old.value))) {
    remove_file(aside);
    return write_in_place(path, text, visibility);
  }
  error = write_pieces(file, text);
  if (!error) error = file.sync();
  file.close();
  if (!error) error = rename_file(aside, *target);
  if (error) {
    remove_file(aside);
    return file_error("write", path, error);
  }
  error = sync_parent_directory(*target);
  return error ? file_error("sync the directory of", path, error) : Result<void>();
}

void remove_unfinished(const std::string& folder) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.ends_with(".new")) continue;
    const std::size_t process_at = name.rfind('.', name.size() - 5) + 1;
    std::int32_t process = 0;
    const auto read = std::from_chars(name.data() + process_at, name.data() + name.size(), process);
    if (process > 0 && *read.ptr == '-' && !process_exists(process)) std::filesystem::remove(entry, error);
  }
}

Result<void> check_writable(const std::string& path) {
  const Attempt<FileStatus> old = status(path);
  if (old.value.is_directory) return file_error("write", path, std::make_error_code(std::errc::is_a_directory));
  std::error_code error;
  if (!old.error) {
    error = check_permission(path, Permission::write);
  } else if (std::string aside; replaceable(path, old)) {
    error = new_file_beside(path, Visibility::usual, aside).error;
    if (!error) error = remove_file(aside);
  }
  return error ? file_error("write", path, error) : Result<void>();
}

}  // namespace varpulis::os
