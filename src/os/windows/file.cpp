#include "os/file.h"

#include <algorithm>

#include "os/file_system.h"
#include "os/path.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

constexpr std::size_t transfer_bytes_max = 16 << 20;
constexpr DWORD ctrl_c_delay_ms = 50;
constexpr std::uint64_t end_of_file = UINT64_MAX;  // as the offset of a write
/// Locks are mandatory, so ours cover a byte that no file has.
constexpr std::uint64_t lock_offset = std::uint64_t{1} << 62U;

OVERLAPPED at_offset(std::uint64_t offset) {
  OVERLAPPED place{};
  place.Offset = static_cast<DWORD>(offset);
  place.OffsetHigh = static_cast<DWORD>(offset >> 32U);
  return place;
}

bool is_open_pipe(HANDLE file) {
  return ::GetFileType(file) == FILE_TYPE_PIPE && ::PeekNamedPipe(file, nullptr, 0, nullptr, nullptr, nullptr);
}

bool is_read_in_background(const OpenFile& file) {
  if (file.type != FILE_TYPE_PIPE || &file != &native(standard_input())) return file.is_console;
  static const bool cannot_peek = !is_open_pipe(file.handle) && last_error() != std::errc::broken_pipe;
  return cannot_peek;
}

std::error_code write_fully(HANDLE file, std::optional<std::uint64_t> offset, std::string_view bytes) {
  for (DWORD count = 0; !bytes.empty(); bytes.remove_prefix(count)) {
    OVERLAPPED place = at_offset(offset.value_or(0));
    const auto size = static_cast<DWORD>(std::min(bytes.size(), transfer_bytes_max));
    if (!::WriteFile(file, bytes.data(), size, &count, offset ? &place : nullptr)) return last_error();
    if (count == 0) return std::make_error_code(std::errc::io_error);
    if (offset && *offset != end_of_file) *offset += count;
  }
  return {};
}

Attempt<File> open_with_flags(const std::string& path, const OpenOptions& options, DWORD flags) {
  constexpr DWORD by_access[] = {GENERIC_READ, GENERIC_WRITE | FILE_READ_ATTRIBUTES, GENERIC_READ | GENERIC_WRITE};
  constexpr DWORD by_create[] = {OPEN_EXISTING, OPEN_ALWAYS, CREATE_ALWAYS, CREATE_NEW};
  const std::wstring name = native_path(path);
  HANDLE handle = ::CreateFileW(name.c_str(), by_access[static_cast<int>(options.access)], share_all,
                                options.visibility == Visibility::owner_only ? private_attributes() : nullptr,
                                by_create[static_cast<int>(options.create)], flags, nullptr);
  if (handle == INVALID_HANDLE_VALUE) {
    const std::error_code error = last_error();
    const bool is_directory = options.access != Access::read && is_denied(error) && status(path).value.is_directory;
    return {.error = is_directory ? std::make_error_code(std::errc::is_a_directory) : error};
  }
  File file = adopt(handle);
  if (OpenFile& state = native(file); state.type == FILE_TYPE_DISK) {
    state.appends = options.appends;
    state.position = 0;
  }
  return {std::move(file)};
}

/// Anonymous pipes cannot be waited for.
bool poll_pipe(HANDLE pipe, int timeout_ms) {
  constexpr int eager_attempts = 100;  // a sleep lasts up to 16 ms, which would throttle a busy writer
  const ULONGLONG begin = ::GetTickCount64();
  for (int attempt = 0;; attempt = std::min(attempt + 1, eager_attempts)) {
    DWORD available = 0;
    if (!::PeekNamedPipe(pipe, nullptr, 0, nullptr, &available, nullptr) || available > 0) return true;
    if (timeout_ms < 0 ? stop_requested.load() : ::GetTickCount64() - begin >= static_cast<ULONGLONG>(timeout_ms))
      return false;
    ::Sleep(attempt < eager_attempts ? 0 : 2);
  }
}

std::error_code lock_file(const File& file, DWORD flags) {
  file.unlock();  // a lock conflicts with those of its own handle
  OVERLAPPED place = at_offset(lock_offset);
  return error_unless(::LockFileEx(native(file).handle, flags, 0, 1, 0, &place));
}

template <DWORD Number>
const File& standard_stream() {
  static const File* const never_closed = new File(adopt(::GetStdHandle(Number)));
  return *never_closed;
}

}  // namespace

Attempt<std::size_t> read_once(HANDLE file, std::optional<std::uint64_t> offset, std::span<char> into) {
  OVERLAPPED place = at_offset(offset.value_or(0));
  const auto size = static_cast<DWORD>(std::min(into.size(), transfer_bytes_max));
  DWORD count = 0;
  while (::ReadFile(file, into.data(), size, &count, offset ? &place : nullptr)) {
    // An empty write to a pipe is not its end.
    if (count > 0 || size == 0 || !is_open_pipe(file)) return {count};
  }
  const DWORD code = ::GetLastError();
  if (code == ERROR_HANDLE_EOF || code == ERROR_BROKEN_PIPE || code == ERROR_MORE_DATA) return {count};
  if (status_of_handle(file).value.is_directory) return {.error = std::make_error_code(std::errc::is_a_directory)};
  return {.error = windows_error(code)};
}

OpenFile& native(const File& file) {
  static OpenFile closed;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the portable handle type is an integer
  return file.is_open() ? *reinterpret_cast<OpenFile*>(file.handle()) : closed;
}

File adopt(HANDLE handle) {
  auto* const state = new OpenFile{.handle = handle, .type = ::GetFileType(handle)};
  DWORD mode = 0;
  state->is_console = state->type == FILE_TYPE_CHAR && ::GetConsoleMode(handle, &mode);
  return File(File::Handle{reinterpret_cast<std::intptr_t>(state)});
}

// Allocating is safe in a crash handler here: the heap's lock is recursive.
Attempt<File> File::open(const std::string& path, const OpenOptions& options) {
  if (!options.follows_links && passes_link(path)) return {.error = windows_error(stopped_on_link)};
  return open_with_flags(path, options, options.access == Access::read ? FILE_FLAG_BACKUP_SEMANTICS : 0);
}

Attempt<File> File::temporary(const std::string& directory) {
  return open_with_flags(temporary_path(directory), {Access::read_write, Create::exclusive, Visibility::owner_only},
                         FILE_ATTRIBUTE_TEMPORARY | FILE_FLAG_DELETE_ON_CLOSE);
}

std::error_code File::close() {
  if (!is_open()) return {};
  const std::unique_ptr<OpenFile> state(&native(*this));
  handle_ = Handle::none;
  return error_unless(::CloseHandle(state->handle));
}

Attempt<FileStatus> File::status() const { return status_of_handle(native(*this).handle); }

bool File::wait_readable(int timeout_ms) const {
  const OpenFile& state = native(*this);
  if (is_read_in_background(state)) return wait_for_background_input(state, timeout_ms);
  return state.type != FILE_TYPE_PIPE || poll_pipe(state.handle, timeout_ms);
}

Attempt<std::size_t> File::read(std::span<char> into) const {
  OpenFile& state = native(*this);
  const Attempt<std::size_t> count =
      is_read_in_background(state) ? read_background_input(state, into) : read_once(state.handle, state.position, into);
  // Ctrl-C also ends the writer of the pipe. Our handler needs time to start, or the input would count as complete.
  if (count.value == 0 && state.type == FILE_TYPE_PIPE && this == &standard_input()) ::Sleep(ctrl_c_delay_ms);
  if (state.position) *state.position += count.value;
  return count;
}

Attempt<std::size_t> File::read_at(std::uint64_t offset, std::span<char> into) const {
  const OpenFile& state = native(*this);
  if (is_open() && state.type != FILE_TYPE_DISK) return {.error = std::make_error_code(std::errc::invalid_seek)};
  std::size_t done = 0;
  while (done < into.size()) {
    const auto [count, error] = read_once(state.handle, offset + done, into.subspan(done));
    if (error) return {.error = error};
    if (count == 0) break;
    done += count;
  }
  return {done};
}

std::error_code File::write(std::string_view bytes) const {
  OpenFile& state = native(*this);
  if (state.is_console) return write_console(state.handle, bytes);
  if (state.appends) return write_fully(state.handle, end_of_file, bytes);
  const std::error_code error = write_fully(state.handle, state.position, bytes);
  if (!error && state.position) *state.position += bytes.size();
  return error;
}

std::error_code File::write_at(std::uint64_t offset, std::string_view bytes) const {
  return write_fully(native(*this).handle, offset, bytes);
}

std::error_code File::truncate(std::uint64_t size) const {
  FILE_END_OF_FILE_INFO end{};
  end.EndOfFile.QuadPart = static_cast<LONGLONG>(size);
  return error_unless(::SetFileInformationByHandle(native(*this).handle, FileEndOfFileInfo, &end, sizeof end));
}

// Extending a file that is not sparse allocates its space.
std::error_code File::reserve(std::uint64_t size) const {
  const auto [current, error] = status();
  return error || current.size >= size ? error : truncate(size);
}

std::error_code File::sync() const {
  HANDLE file = native(*this).handle;
  const std::error_code direct = error_unless(::FlushFileBuffers(file));
  if (direct != std::errc::permission_denied) return direct;
  // Flushing requires write access. For a directory that is the right to add a subdirectory, which we may lack.
  auto [writable, error] = open_existing(path_of_handle(file), FILE_APPEND_DATA);
  if (!error) error = error_unless(::FlushFileBuffers(writable.get()));
  return is_denied(error) && status().value.is_directory ? windows_error(ERROR_NOT_SUPPORTED) : error;
}

std::error_code File::sync_data() const { return sync(); }

// Flushing a pipe would wait for its reader.
std::error_code File::sync_if_supported() const {
  return is_open() && native(*this).type != FILE_TYPE_DISK ? std::error_code() : sync();
}

void File::start_writeback(std::uint64_t /*offset*/, std::size_t /*size*/) const {}

std::error_code File::try_lock(LockMode mode) const {
  return lock_file(*this, LOCKFILE_FAIL_IMMEDIATELY | (mode == LockMode::exclusive ? LOCKFILE_EXCLUSIVE_LOCK : 0));
}

bool File::lock_as(const std::string& path) const {
  if (native(*this).type != FILE_TYPE_DISK) return true;
  std::ignore = lock_file(*this, LOCKFILE_EXCLUSIVE_LOCK);
  const auto [locked, error] = status();
  return error || locked.id == os::status(path).value.id;
}

void File::unlock() const {
  OVERLAPPED place = at_offset(lock_offset);
  ::UnlockFileEx(native(*this).handle, 0, 1, 0, &place);
}

const File& standard_input() { return standard_stream<STD_INPUT_HANDLE>(); }
const File& standard_output() { return standard_stream<STD_OUTPUT_HANDLE>(); }
const File& standard_error() { return standard_stream<STD_ERROR_HANDLE>(); }

}  // namespace varpulis::os
