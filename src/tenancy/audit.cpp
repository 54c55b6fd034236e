#include "tenancy/audit.h"

#include <charconv>

#include "base/display_width.h"
#include "base/mutex.h"
#include "tenancy/lines_backwards.h"

namespace varpulis::tenancy {
namespace {

constexpr std::string_view name_begin = "audit-", name_end = ".jsonl";

std::optional<std::uint64_t> number_of(std::string_view text) {
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

/// The number of a file; nothing: it is none of ours.
std::optional<std::uint64_t> file_number(std::string_view name) {
  if (!name.starts_with(name_begin) || !name.ends_with(name_end) || name.size() <= name_begin.size() + name_end.size()) return std::nullopt;
  return number_of(name.substr(name_begin.size(), name.size() - name_begin.size() - name_end.size()));
}

bool fits(const AuditEntry& entry, const AuditFilter& filter) {
  return (filter.action.empty() || filter.action == entry.action) && (filter.actor.empty() || filter.actor == entry.actor) &&
         (filter.tenant.empty() || filter.tenant == entry.tenant);
}

}  // namespace

struct AuditLog::State {
  /// The file that entries go to.
  struct Newest {
    std::unique_ptr<journal::File> file;
    Mutex syncing;
    std::uint64_t synced VARPULIS_GUARDED_BY(syncing) = 0;    // bytes
    std::optional<Error> error VARPULIS_GUARDED_BY(syncing);  // of a sync: a later one proves nothing
  };

  journal::Disk& disk;
  std::string folder;
  AuditLimits limits;

  mutable Mutex guard;
  std::map<std::uint64_t, std::uint64_t> files VARPULIS_GUARDED_BY(guard);  // bytes by number
  std::shared_ptr<Newest> newest VARPULIS_GUARDED_BY(guard);                // null: the next entry begins a file
  bool wants_line_end VARPULIS_GUARDED_BY(guard) = false;                   // before the next entry
  bool wants_new_file VARPULIS_GUARDED_BY(guard) = false;                   // it is unknown what is in the newest one

  State(journal::Disk& on, std::string in, AuditLimits at_most) : disk(on), folder(std::move(in)), limits(at_most) {}

  [[nodiscard]] std::string path(std::uint64_t number) const { return fmt::format("{}/{}{:08}{}", folder, name_begin, number, name_end); }

  /// Goes on at the end of the newest file.
  Result<void> go_on() VARPULIS_REQUIRES(guard) {
    if (files.empty()) return {};
    auto& [number, bytes] = *files.rbegin();
    auto opened = std::make_shared<Newest>();
    VARPULIS_TRY(opened->file, disk.open(path(number)));
    VARPULIS_TRY(bytes, opened->file->size());
    // The previous process may not have finished its last line, or not synced it. Empty lines do no harm.
    wants_line_end = bytes > 0;
    newest = std::move(opened);
    return {};
  }

  Result<void> begin_file() VARPULIS_REQUIRES(guard) {
    const std::uint64_t number = files.empty() ? 1 : files.rbegin()->first + 1;
    auto created = std::make_shared<Newest>();
    // Until its name is on the disk, nothing in it is.
    newest.reset();
    wants_new_file = true;
    VARPULIS_TRY(created->file, disk.create(path(number)));
    files[number] = 0;
    VARPULIS_CHECK(disk.sync_folder(folder));
    newest = std::move(created);
    wants_line_end = wants_new_file = false;
    return {};
  }

  /// Removes the oldest files as long as there are too many bytes; how many went.
  std::size_t trim() VARPULIS_REQUIRES(guard) {
    std::uint64_t bytes = 0;
    for (const auto& [number, size] : files) bytes += size;
    std::size_t removed = 0;
    // The newest stays. What cannot be removed is tried again with the next file.
    while (bytes + limits.file_bytes_max > limits.bytes_max && files.size() > 1 && disk.remove(path(files.begin()->first)).ok()) {
      bytes -= files.begin()->second;
      files.erase(files.begin());
      ++removed;
    }
    return removed;
  }

  Result<void> write(std::string line) VARPULIS_REQUIRES(guard) {
    line += '\n';
    if (wants_line_end) line.insert(0, 1, '\n');
    std::uint64_t& bytes = files.rbegin()->second;
    const Result<void> written = journal::write_all(*newest->file, bytes, line);
    if (!written) {
      // Part of it may be there.
      newest.reset();
      return written;
    }
    bytes += line.size();
    wants_line_end = false;
    return {};
  }

  Result<void> write(const AuditEntry& entry) VARPULIS_REQUIRES(guard) {
    if (!newest && !wants_new_file) VARPULIS_CHECK(go_on());
    std::string line = to_json(entry);
    if (!newest || files.rbegin()->second + line.size() >= limits.file_bytes_max) {
      VARPULIS_CHECK(begin_file());
      if (const std::size_t removed = trim(); removed > 0) {
        VARPULIS_CHECK(
            write(to_json({.at = entry.at,
                           .actor = "varpulis",
                           .action = "audit_trim",
                           .target = folder,
                           .detail = fmt::format("removed the {} oldest files to keep the audit log within {} bytes",
                                                 removed, limits.bytes_max)})));
      }
    }
    return write(std::move(line));
  }
};

AuditLog::AuditLog(std::unique_ptr<State> state) : state_(std::move(state)) {}
AuditLog::~AuditLog() = default;

Result<std::unique_ptr<AuditLog>> AuditLog::open(journal::Disk& disk, std::string folder, AuditLimits limits) {
  VARPULIS_CHECK(disk.make_folder(folder));
  auto state = std::make_unique<State>(disk, std::move(folder), limits);
  VARPULIS_TRY(const std::vector<std::string> names, disk.list(state->folder));
  MutexLock lock(state->guard);
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> number = file_number(name);
    if (!number) continue;
    VARPULIS_TRY(const std::unique_ptr<journal::File> file, disk.open(state->path(*number)));
    VARPULIS_TRY(state->files[*number], file->size());
  }
  // A process that ended early has perhaps made the newest file without coming to this.
  VARPULIS_CHECK(disk.sync_folder(state->folder));
  VARPULIS_CHECK(state->go_on());
  lock.unlock();
  return std::unique_ptr<AuditLog>(new AuditLog(std::move(state)));
}

Result<void> AuditLog::add(const AuditEntry& entry) { return add_all({&entry, 1}); }

Result<void> AuditLog::add_all(std::span<const AuditEntry> entries) {
  if (entries.empty()) return {};
  std::shared_ptr<State::Newest> file;
  std::uint64_t end = 0;
  {
    const MutexLock lock(state_->guard);
    for (const AuditEntry& entry : entries) {
      VARPULIS_CHECK(state_->write(entry));
      if (file && file != state_->newest) VARPULIS_CHECK(file->file->sync());
      file = state_->newest;
    }
    end = state_->files.rbegin()->second;
  }
  const MutexLock syncing(file->syncing);
  if (file->error) return *file->error;
  if (file->synced >= end) return {};
  std::uint64_t written = end;
  {
    // What others have written since goes along.
    const MutexLock lock(state_->guard);
    if (state_->newest == file) written = state_->files.rbegin()->second;
  }
  if (const Result<void> done = file->file->sync(); !done) {
    file->error = done.error();
    const MutexLock lock(state_->guard);
    state_->newest.reset();
    state_->wants_new_file = true;
    return done;
  }
  file->synced = written;
  return {};
}

Result<AuditPage> AuditLog::read(const AuditFilter& filter, std::size_t entries_max, std::string_view from) const {
  std::map<std::uint64_t, std::uint64_t> files;
  {
    const MutexLock lock(state_->guard);
    files = state_->files;
  }
  if (!from.empty()) {
    const std::size_t dot = from.find('.');
    const std::optional<std::uint64_t> number = number_of(from.substr(0, dot));
    const std::optional<std::uint64_t> end = dot == std::string_view::npos ? std::nullopt : number_of(from.substr(dot + 1));
    if (!number || !end)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("invalid audit log cursor \"{}\". Hint: pass the `next` value "
                               "returned with the previous page",
                               one_line(from.substr(0, 64))));
    files.erase(files.upper_bound(*number), files.end());
    if (const auto last = files.find(*number); last != files.end()) last->second = std::min(last->second, *end);
  }
  AuditPage page;
  std::uint64_t bytes_left = read_bytes_max;
  for (auto at = files.rbegin(); at != files.rend(); ++at) {
    const auto& [number, size] = *at;
    if (size == 0) continue;
    Result<std::unique_ptr<journal::File>> file = state_->disk.open(state_->path(number));
    if (!file && file.error().code() == ErrorCode::not_found) break;  // removed since, as all older ones
    if (!file) return file.error();
    LinesBackwards lines(**file, size);
    for (;;) {
      const std::uint64_t end = lines.place();
      if (end == 0) break;
      if (page.entries.size() >= entries_max || bytes_left == 0) {
        page.next = fmt::format("{}.{}", number, end);
        return page;
      }
      VARPULIS_TRY(const std::string_view line, lines.next());
      bytes_left -= std::min(bytes_left, end - lines.place());
      if (line.empty()) continue;
      std::optional<AuditEntry> entry = audit_entry_of(line);
      if (!entry) ++page.unreadable;
      else if (fits(*entry, filter)) page.entries.push_back(std::move(*entry));
    }
  }
  return page;
}

}  // namespace varpulis::tenancy
