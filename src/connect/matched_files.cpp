#include "connect/matched_files.h"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "catalog/split_port.h"
#include "connect/open_file.h"
#include "input/glob.h"
#include "os/file_system.h"
#include "os/path.h"
#include "os/resources.h"

namespace varpulis::connect {
namespace {

// Stored offsets: `<glob> PATTERN` says that `begin` has been applied, and `<file> SLOT` holds "NUMBER PLACE\nPATH".
constexpr std::string_view glob_part_mark = "<glob> ", slot_part_mark = "<file> ";
/// A writer appends to a rotated log until it is told to reopen it.
constexpr std::chrono::seconds rotation_grace{5};

/// The paths that a stored path may have now, because a restore moves the folder of a tenant.
std::vector<std::string> paths_after_restore(const std::string& stored, const FileSubscription& glob) {
  std::vector<std::string> paths = {stored};
  if (glob.follows_links) return paths;
  const std::string folder = std::string(catalog::tenant_files_name) + "/";
  for (auto from = stored.find(folder); from != std::string::npos; from = stored.find(folder, from + 1)) {
    for (auto to = glob.path.find(folder); to != std::string::npos; to = glob.path.find(folder, to + 1))
      paths.push_back(glob.path.substr(0, to) + stored.substr(from));
  }
  std::ranges::stable_partition(paths, os::exists);
  return paths;
}

bool has_glob_begun(const FileSubscription& glob, const std::vector<catalog::SourcePlace>& places) {
  return std::ranges::any_of(places, [&](const catalog::SourcePlace& each) {
    return each.part.starts_with(glob_part_mark) &&
           std::ranges::count(paths_after_restore(each.part.substr(glob_part_mark.size()), glob), glob.path) > 0;
  });
}

/// The file with this number in the folder of `path`, or else the name that logrotate would give it.
std::string rotated_sibling(const std::string& path, std::uint64_t number) {
  const std::string folder = path.substr(0, os::name_offset(path));
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder + ".", error), end; !error && entry != end;
       entry.increment(error)) {
    std::string sibling = folder + entry->path().filename().string();
    if (os::status(sibling).value.id.number == number) return sibling;
  }
  return path + ".1";
}

Result<MatchedFiles::File> open_matched_file(const FileSubscription& glob, const std::string& path) {
  auto [file, error] = os::File::open(path, {.follows_links = glob.follows_links, .blocks = false});
  if (error) {
    return Error(os::is_missing(error) ? ErrorCode::not_found : ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: make the file readable, or exclude it from `path`", path,
                             why_not_open(error, glob.follows_links)));
  }
  const os::FileId id = file.status().value.id;
  return MatchedFiles::File{
      .reader = std::make_unique<FileSplit>(glob, path, std::move(file)), .id = id, .first_path = path};
}

std::string too_many_matches(const FileSubscription& glob, std::string_view consequence) {
  return fmt::format("{} exceeds the limit of {} files per connector{}. Hint: remove old files, or narrow the glob",
                     glob.path, MatchedFiles::files_max, consequence);
}

}  // namespace

catalog::SourcePlace MatchedFiles::File::place() const {
  return {.part = fmt::format("{}{}", slot_part_mark, slot),
          .text = fmt::format("{} {}\n{}", id.number, reader->place(), reader->path())};
}

bool MatchedFiles::is_glob(const std::string& path, const std::vector<catalog::SourcePlace>& places) {
  if (!codec::has_wildcard(os::with_slashes(path))) return false;
  if (has_glob_begun({.path = path}, places)) return true;
  const auto stored = std::ranges::find(places, path, &catalog::SourcePlace::part);
  return !os::exists(path) && (stored == places.end() || FollowedFile::offset_of(stored->text) == 0);
}

Result<void> MatchedFiles::start(const std::vector<catalog::SourcePlace>& places) {
  if (globs_.empty()) return {};
  for (const FileSubscription& glob : globs_) {
    // `**/..` would leave the folder to which a tenant is confined.
    if ((os::with_slashes(glob.path) + "/").find("/../", glob.path.find_first_of("*?")) == std::string::npos) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("glob {} has `..` after a wildcard. Hint: name the parent folder instead", glob.path));
  }
  static_cast<void>(os::raise_open_file_limit());
  VARPULIS_TRY(const Matches matches, list());
  VARPULIS_CHECK(resume_all(load(places), matches));
  for (const FileSubscription& glob : globs_) {
    if (!has_glob_begun(glob, places)) VARPULIS_CHECK(begin(glob, matches, places));
  }
  return {};
}

Result<MatchedFiles::Matches> MatchedFiles::list() {
  last_warnings_ = std::exchange(warnings_, {});
  Matches matches;
  for (const FileSubscription& glob : globs_) {
    std::vector<Error> unreadable;
    VARPULIS_TRY(const auto paths,
                 codec::files_of_glob(glob.path, {.follows_links = glob.follows_links, .unreadable = &unreadable}));
    for (const Error& error : unreadable)
      warn(fmt::format("{}. Hint: make it readable, or exclude it from `path`", error.message()));
    if (paths.empty()) warn(fmt::format("no file matches {} yet; waiting for one to be created", glob.path));
    for (const std::string& path : paths) {
      // Opening a forbidden link fails, and explains why.
      const bool is_forbidden = !glob.follows_links && os::is_link(path);
      if (!excluded_.contains(path))
        matches.emplace(path, Match{&glob, is_forbidden ? os::FileId() : os::status(path).value.id});
    }
  }
  return matches;
}

/// The offset of a file that no glob covers any more keeps its slot, in case the glob returns.
std::vector<MatchedFiles::Stored> MatchedFiles::load(const std::vector<catalog::SourcePlace>& places) {
  std::vector<Stored> all;
  for (const auto& [part, text] : places) {
    const std::size_t space = text.find(' '), line_end = text.find('\n', space);
    if (!part.starts_with(slot_part_mark) || line_end == std::string::npos) continue;
    Stored stored = {};
    std::from_chars(part.data() + slot_part_mark.size(), part.data() + part.size(), stored.slot);
    std::from_chars(text.data(), text.data() + space, stored.number);
    stored.place = text.substr(space + 1, line_end - space - 1);
    slots_.insert(stored.slot);
    for (const FileSubscription& glob : globs_) {
      for (const std::string& path : paths_after_restore(text.substr(line_end + 1), glob)) {
        if (stored.glob != nullptr || excluded_.contains(path) || !codec::matches_glob(glob.path, path)) continue;
        stored.glob = &glob;
        stored.path = path;
      }
    }
    if (stored.glob != nullptr) all.push_back(std::move(stored));
  }
  std::ranges::sort(all, {}, &Stored::path);
  return all;
}

Result<void> MatchedFiles::resume_all(std::vector<Stored> stored, const Matches& matches) {
  std::map<std::uint64_t, std::string> by_number;
  for (const auto& [path, match] : matches) by_number.emplace(match.id.number, path);
  // The most reliable clue comes first. A copied folder keeps only its paths.
  enum class Clue : std::uint8_t { number, path, sibling };
  for (const Clue clue : {Clue::number, Clue::path, Clue::sibling}) {
    for (Stored& each : std::exchange(stored, {})) {
      std::string path = clue == Clue::number ? by_number[each.number] : each.path;
      if (clue == Clue::sibling) path = rotated_sibling(each.path, each.number);
      VARPULIS_TRY(const bool is_resumed, resume(each, path, matches));
      if (!is_resumed) stored.push_back(std::move(each));
    }
  }
  for (const Stored& each : stored) {
    port_.tell(
        fmt::format("{} was deleted or replaced while the pipeline was stopped; any unread lines are lost", each.path));
    release(each.slot);
  }
  return {};
}

Result<bool> MatchedFiles::resume(const Stored& stored, const std::string& path, const Matches& matches) {
  const bool is_matched = matches.contains(path);
  Result<File> file = open_matched_file(*stored.glob, path);
  if (!file && is_matched && path == stored.path && file.error().code() == ErrorCode::io)
    return std::move(file).error();
  if (!file || is_followed(file->id) || excluded_.contains(path) || !file->reader->check()) return false;
  // File numbers are reused, so the content has to match as well.
  VARPULIS_CHECK(file->reader->begin(false));
  const bool is_table = file->reader->is_table();
  if (!file->reader->resume(stored.place)) return false;
  if (path != stored.path && (is_table != file->reader->is_table() || (is_table && !is_matched))) return false;
  // A file that was empty has no content to compare.
  const bool is_rotated = file->id.number == stored.number && path.starts_with(stored.path);
  if (!is_matched && !is_rotated && FollowedFile::offset_of(stored.place) == 0) return false;
  file->first_path = stored.path;
  if (!is_matched) file->reader->rename(stored.path);
  add(std::move(*file), stored.slot);
  return true;
}

Result<void> MatchedFiles::begin(const FileSubscription& glob, const Matches& matches,
                                 const std::vector<catalog::SourcePlace>& places) {
  if (matches.size() > files_max) return Error(ErrorCode::limit_exceeded, too_many_matches(glob, ""));
  for (const auto& [path, match] : matches) {
    if (match.glob != &glob) continue;
    Result<File> file = open_matched_file(glob, path);
    if (!file || is_followed(file->id)) continue;  // scan() reports the error and retries
    // An earlier version of the program may have named the file.
    const auto named = std::ranges::find(places, path, &catalog::SourcePlace::part);
    if (named != places.end()) file->reader->resume(named->text);
    else VARPULIS_CHECK(file->reader->begin(glob.begins_at_end));
    add(std::move(*file), free_slot());
  }
  static_cast<void>(port_.take({}, {.part = std::string(glob_part_mark) + glob.path, .text = "1"}));
  return {};
}

void MatchedFiles::scan() {
  Result<Matches> matches = list();
  if (!matches) return warn(matches.error().message());
  follow_renames(*matches);
  for (const auto& [path, match] : *matches) admit(path, match);
  const auto now = std::chrono::steady_clock::now();
  for (File& file : files_) {
    if (file.is_matched) file.is_finished = false;
    if (file.is_matched || file.is_paused || file.reader->is_behind() || now - file.last_active < rotation_grace)
      continue;
    file.is_finished = true;
    file.reader->finish();
  }
}

/// Leaves the matches that are new.
void MatchedFiles::follow_renames(Matches& matches) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<std::string>> paths_by_id;
  for (const auto& [path, match] : matches) paths_by_id[{match.id.device, match.id.number}].push_back(path);
  const auto now = std::chrono::steady_clock::now();
  for (File& file : files_) {
    const std::vector<std::string>& paths = paths_by_id[{file.id.device, file.id.number}];
    if (std::exchange(file.is_matched, !paths.empty())) file.last_active = now;
    for (const std::string& path : paths) matches.erase(path);
    if (paths.empty() || std::ranges::count(paths, file.reader->path()) > 0) continue;
    file.reader->rename(paths.front());
    store(file);
  }
}

void MatchedFiles::admit(const std::string& path, const Match& match) {
  const auto replaced_table = std::ranges::find_if(files_, [&](const File& each) {
    return !each.is_matched && each.reader->is_table() && each.reader->path() == path;
  });
  if (replaced_table == files_.end() && files_.size() >= files_max)
    return warn(too_many_matches(*match.glob, ", so further files are not read yet"));
  Result<File> file = open_matched_file(*match.glob, path);
  if (!file && file.error().code() != ErrorCode::not_found) warn(file.error().message());
  if (!file || is_followed(file->id)) return;
  if (replaced_table == files_.end()) return add(std::move(*file), free_slot());
  if (replaced_table->reader->has_more()) return;
  // A table is read again only if its content has changed.
  file->reader->resume(replaced_table->reader->place());
  file->split = replaced_table->split;
  file->slot = replaced_table->slot;
  *replaced_table = std::move(*file);
  store(*replaced_table);
}

void MatchedFiles::close_finished() {
  files_.remove_if([this](const File& file) {
    if (!file.is_finished || file.is_paused || file.reader->is_behind()) return false;
    release(file.slot);
    port_.splits().set_state(file.split, catalog::SplitState::closed);
    return true;
  });
}

bool MatchedFiles::is_followed(const os::FileId& id) const { return std::ranges::count(files_, id, &File::id) > 0; }

std::size_t MatchedFiles::free_slot() const {
  std::size_t slot = 0;
  while (slots_.contains(slot)) ++slot;
  return slot;
}

void MatchedFiles::add(File file, std::size_t slot) {
  slots_.insert(file.slot = slot);
  file.split = file.first_path;
  if (std::ranges::count(files_, file.split, &File::split) > 0) file.split += fmt::format(" #{}", slot);
  port_.splits().set_state(file.split, catalog::SplitState::behind);
  store(files_.emplace_back(std::move(file)));
}

void MatchedFiles::store(const File& file) {
  static_cast<void>(port_.take({}, file.place()));  // backpressure applies to the next lines
}

void MatchedFiles::release(std::size_t slot) {
  slots_.erase(slot);
  static_cast<void>(port_.take({}, {.part = fmt::format("{}{}", slot_part_mark, slot), .text = "-"}));
}

void MatchedFiles::warn(const std::string& text) {
  if (warnings_.insert(text).second && !last_warnings_.contains(text)) port_.tell(text);
}

}  // namespace varpulis::connect
