#include "connect/file_sink.h"

#include <filesystem>

#include <deque>

#include "base/hinted_message.h"
#include "base/time.h"
#include "connect/csv_table.h"
#include "connect/file_contents.h"
#include "connect/file_position.h"
#include "connect/loaded_lookup.h"
#include "connect/open_file.h"
#include "connect/rotation.h"
#include "connect/row_format.h"
#include "connect/table_file_sink.h"
#include "os/file_system.h"
#include "os/path.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;
using catalog::SinkRecords;

os::Attempt<os::File> open_to_append(const std::string& path, bool follows_links) {
  return os::File::open(
      path,
      {.access = os::Access::write, .create = os::Create::if_missing, .appends = true, .follows_links = follows_links});
}

class FileSink final : public catalog::Sink {
 public:
  struct Options {
    std::string path;                    // as it is named to users
    std::string target;                  // the file that it leads to
    std::optional<RotationRules> rules;  // none: it is never put aside
    std::unique_ptr<codec::OutputWriter> writer;
    bool is_table = false;               // the lines of the writer become rows of a CSV file
    catalog::SinkHost host;
  };
  FileSink(Options options, os::File file) : options_(std::move(options)), files_(options_.target) {
    use(std::move(file));
  }

  /// Whether the rows of a table can go to this file. What was cut off when an earlier run ended may still be taken back.
  [[nodiscard]] Result<void> check_header() const {
    if (!options_.is_table || !readable_.is_open()) return {};
    const Result<std::string> begin = bytes_at(readable_, 0, csv_header_bytes_max);
    CsvRows rows;
    std::string_view text = begin ? std::string_view(*begin) : std::string_view();
    return !rows.next(text) || rows.cells().back() == CsvTable::more ? Result<void>() : no_table();
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    options_.writer->write(rows, begin, count, lines);
    if (!options_.rules) return;
    for (std::size_t i = 0; i < count; ++i) {
      const std::int64_t day = day_of(rows.time(begin + i));
      if (day <= encoded_day_) continue;
      encoded_day_ = day;
      new_days_.push_back({.record = encoded_ + i, .day = day});
    }
    encoded_ += count;
  }

  Result<SinkAnswer> write(const SinkRecords& records) override {
    if (options_.is_table) {
      VARPULIS_CHECK(append_to_table(records.lines, records.count));
    } else if (options_.rules) {
      VARPULIS_CHECK(append_in_turn(records.lines, records.count));
    } else {
      VARPULIS_CHECK(append(records.lines));
      records_ += records.count;
    }
    return SinkAnswer{.taken = records.count};
  }

  Result<std::uint64_t> make_durable() override {
    if (!is_regular_) return records_;
    if (const auto error = file_.sync()) return failed(error.message());
    if (!is_in_folder_) VARPULIS_CHECK(sync_name());
    return records_;
  }

  Result<std::string> place() override {
    if (!readable_.is_open()) return std::string();
    VARPULIS_TRY(FilePosition place, end_of_file());
    is_shared_ = is_shared_ || place.length > length_;
    length_ = place.length;  // shorter: it was emptied by a log rotation that copied it
    place.is_shared = is_shared_;
    const Result<std::uint64_t> hash = hash_before(readable_, place.length);
    if (!hash) return failed(hash.error().message());
    place.hash = *hash;
    if (options_.rules) {
      const std::vector<PutAside> aside = files_.list();
      place.is_rotated = true;
      place.day = day_;
      if (!aside.empty()) place.newest = aside.back();
      note_place(place.newest);
    }
    return place.text();
  }

  Result<void> go_back(std::string_view text) override {
    const std::optional<FilePosition> place = FilePosition::read(text);
    if (!place) {
      return refused(fmt::format("the saved file position `{}` is corrupt or from a newer release", text),
                     "use the release that wrote the checkpoint");
    }
    if (!readable_.is_open()) return refused("the file is not readable", "grant read permission");
    if (place->is_rotated) VARPULIS_CHECK(bring_back(*place));
    VARPULIS_TRY(const FilePosition end, end_of_file());
    if (end.length < place->length) {
      return refused(fmt::format("the file shrank from {} to {} bytes", place->length, end.length),
                     "restore the original file");
    }
    const Result<std::uint64_t> hash = hash_before(readable_, place->length);
    if (!hash || *hash != place->hash) return refused("the file was replaced", "restore the original file");
    if (end.length == place->length) return {};
    VARPULIS_CHECK(check_alone(*place));
    VARPULIS_CHECK(check_own(readable_, place->length));
    if (const auto error = file_.truncate(place->length)) return refused(error.message());
    file_.try_lock(os::LockMode::shared);
    length_ = place->length;
    if (!place->is_rotated) day_ = last_day_of(length_);
    return {};
  }

  bool still_has(std::string_view text) override {
    const std::optional<FilePosition> place = FilePosition::read(text);
    if (!place || !readable_.is_open()) return false;
    const std::vector<PutAside> later = put_aside_since(*place);
    const os::File aside = later.empty() ? os::File() : open_to_read(files_.path_of(later.front()));
    if (!aside.is_open() && length_ < place->length) return false;
    const Result<std::uint64_t> hash = hash_before(aside.is_open() ? aside : readable_, place->length);
    return hash && *hash == place->hash;
  }

 private:
  [[nodiscard]] bool follows_links() const { return options_.host.permissions == nullptr; }
  [[nodiscard]] os::File open_to_read(const std::string& path) const {
    return os::File::open(path, {.follows_links = follows_links()}).value;
  }

  [[nodiscard]] Error no_table() const {
    return failed(
        fmt::format("the existing file is not a CSV output of this pipeline, whose last column "
                    "would be `{}`. Hint: move the file, or change `path`",
                    CsvTable::more));
  }

  /// Before something is appended to a table: which columns it has.
  [[nodiscard]] Result<void> find_columns() {
    if (!is_regular_) return {};
    // Another process may have copied its rows and emptied it.
    if (const auto [status, error] = file_.status(); !error) length_ = std::min(length_, status.size);
    if (has_columns_ || length_ == 0) return {};
    if (!readable_.is_open())
      return failed(
          "the file is not empty and its CSV header is not readable. Hint: grant read permission, or change `path`");
    const Result<std::string> begin = bytes_at(readable_, 0, csv_header_bytes_max);
    has_columns_ = begin && table_.go_on_with(*begin);
    return has_columns_ ? Result<void>() : no_table();
  }

  /// From here on rows go there.
  void use(os::File file) {
    file_ = std::move(file);
    const os::FileStatus status = file_.status().value;
    is_regular_ = status.is_regular;
    length_ = status.size;
    readable_ = is_regular_ ? open_to_read(options_.path) : os::File();
    // Tells processes that would cut the file back that this sink writes to it. Where a file system has no locks, they
    // are not told.
    if (is_regular_) file_.try_lock(os::LockMode::shared);
    if (options_.rules) day_ = last_day_of(length_);
    has_columns_ = false;
  }
  [[nodiscard]] std::int64_t last_day_of(std::uint64_t length) const {
    return options_.is_table ? last_day_of_csv(readable_, length) : last_day_of_json(readable_, length);
  }

  [[nodiscard]] Result<void> append(std::string_view bytes) {
    if (const auto error = file_.write(bytes))
      return failed(error == std::errc::broken_pipe
                        ? "the reader closed the pipe. Hint: restart the reading process, then the pipeline"
                        : error.message());
    length_ += bytes.size();
    return {};
  }

  /// Before the next row is appended: where its day is a new one the file may have to go.
  [[nodiscard]] Result<void> begin_day() {
    if (new_days_.empty() || new_days_.front().record != records_) return {};
    const std::int64_t day = new_days_.front().day;
    new_days_.pop_front();
    if (options_.rules->by_day && length_ > 0 && day_ != no_day && day > day_) VARPULIS_CHECK(put_aside());
    day_ = std::max(day_, day);
    return {};
  }

  /// The same for rows that become lines of a table.
  [[nodiscard]] Result<void> append_to_table(std::string_view rest, std::uint64_t count) {
    VARPULIS_CHECK(find_columns());
    std::string text;  // for the file that is open
    for (; count > 0; --count, ++records_) {
      if (!new_days_.empty() && new_days_.front().record == records_) {
        VARPULIS_CHECK(append(std::exchange(text, {})));
        VARPULIS_CHECK(begin_day());
      }
      const std::string_view row = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(row.size() + 1);
      const std::uint64_t bytes_max = options_.rules ? options_.rules->bytes_max : 0;
      std::string line;
      if (length_ + text.size() > 0) {
        table_.append(row, line);
        if (bytes_max > 0 && length_ + text.size() + line.size() > bytes_max) {
          VARPULIS_CHECK(append(std::exchange(text, {})));
          VARPULIS_CHECK(put_aside());
        }
      }
      if (length_ + text.size() == 0) {
        line.clear();
        table_.begin_with(row);
        has_columns_ = true;
        table_.append_header(line);
        table_.append(row, line);
      }
      text += line;
    }
    return append(text);
  }

  /// Appends as many rows at a time as belong in one file.
  [[nodiscard]] Result<void> append_in_turn(std::string_view rest, std::uint64_t count) {
    while (count > 0) {
      VARPULIS_CHECK(begin_day());
      const std::uint64_t most = new_days_.empty() ? count : std::min(count, new_days_.front().record - records_);
      const std::uint64_t bytes_max = options_.rules->bytes_max;
      std::size_t bytes = 0, taken = 0;
      for (; taken < most; ++taken) {
        const std::size_t end = rest.find('\n', bytes) + 1;
        if (bytes_max > 0 && length_ + bytes > 0 && length_ + end > bytes_max) break;
        bytes = end;
      }
      if (taken == 0) {
        VARPULIS_CHECK(put_aside());
        continue;
      }
      VARPULIS_CHECK(append(rest.substr(0, bytes)));
      rest.remove_prefix(bytes);
      records_ += taken;
      count -= taken;
    }
    return {};
  }

  /// Renames the file and begins a new one. After a kill in between, the next run finds no file of that name, and makes
  /// it.
  [[nodiscard]] Result<void> put_aside() {
    const os::FileStatus own = file_.status().value;
    const std::string& path = files_.current();
    const bool is_there = os::status(path).value.id == own.id;
    if (is_there && file_.try_lock(os::LockMode::exclusive) == std::errc::operation_would_block) {
      options_.rules = RotationRules();
      if (options_.host.tell)
        options_.host.tell(
            fmt::format("rotation of {} is now disabled because the file has other writers. Hint: use a "
                        "separate file for each pipeline",
                        options_.path));
      return {};
    }
    if (const auto error = file_.sync()) return failed(error.message());
    if (day_ == no_day) day_ = std::max<std::int64_t>(last_day_of(length_), 0);
    const auto error =
        is_there ? os::rename_file(path, files_.path_of(files_.next(day_text(day_)))) : std::error_code();
    if (error) return failed("rotation failed: " + error.message());
    VARPULIS_CHECK(begin_file(own));
    if (at_places_.empty()) remove_old(nullptr);
    return {};
  }

  [[nodiscard]] Result<void> begin_file(const os::FileStatus& previous) {
    auto [next, error] = open_to_append(files_.current(), follows_links());
    if (error) return failed(why_not_open(error, follows_links()));
    // The file may belong to an external log rotation, so this is no reason to stop.
    if (const std::error_code denied = next.copy_permissions(previous); denied && options_.host.tell)
      options_.host.tell(
          fmt::format("cannot give {} the permissions of the rotated file: {}. Hint: check the owner "
                      "and permissions of the new file",
                      options_.path, denied.message()));
    const std::int64_t day = day_;
    use(std::move(next));
    day_ = std::max(day, day_);
    return sync_name();
  }

  [[nodiscard]] Result<void> sync_name() {
    if (const auto error = os::sync_parent_directory(options_.path))
      return failed("the sync of its directory failed: " + error.message());
    is_in_folder_ = true;
    return {};
  }

  /// Those that were put aside after the place.
  [[nodiscard]] std::vector<PutAside> put_aside_since(const FilePosition& place) const {
    std::vector<PutAside> files;
    if (place.is_rotated) files = files_.list();
    std::erase_if(files, [&](const PutAside& file) { return place.newest && file <= *place.newest; });
    return files;
  }

  /// The file in which the place is gets its name again, and those that came after it go. After a kill meanwhile, the
  /// next run does the rest.
  [[nodiscard]] Result<void> bring_back(const FilePosition& place) {
    const std::vector<PutAside> later = put_aside_since(place);
    if (!later.empty()) {
      VARPULIS_CHECK(check_alone(place));
      for (std::size_t i = 0; i < later.size(); ++i) {
        const std::string path = files_.path_of(later[i]);
        const os::File file = open_to_read(path);
        if (!later[i].behind.empty() || !file.is_open())
          return refused(fmt::format("{} has since been rotated and modified", path), "restore the original file");
        if (i == 0) {
          const Result<std::uint64_t> hash = hash_before(file, place.length);
          if (!hash || *hash != place.hash)
            return refused(fmt::format("{} was replaced", path), "restore the original file");
        }
        VARPULIS_CHECK(check_own(file, i == 0 ? place.length : 0));
      }
      VARPULIS_CHECK(check_own(readable_, 0));
      for (std::size_t i = later.size() - 1; i > 0; --i) {
        if (const auto error = os::remove_file(files_.path_of(later[i]))) return refused(error.message());
      }
      if (const auto error = os::rename_file(files_.path_of(later.front()), files_.current()))
        return refused(error.message());
      VARPULIS_CHECK(begin_file(os::status(files_.current()).value));
    }
    day_ = encoded_day_ = place.day;
    return {};
  }

  /// A checkpoint is about to be saved. One of the newest may want files back that were put aside after it.
  void note_place(const std::optional<PutAside>& newest) {
    static constexpr std::size_t checkpoints = 3;
    at_places_.push_back(newest);
    if (at_places_.size() > checkpoints) at_places_.pop_front();
    if (at_places_.size() == checkpoints && at_places_.front()) remove_old(&*at_places_.front());
  }
  /// Removes the oldest files while there are too many, up to the last one that may go; null: all may.
  void remove_old(const PutAside* last) {
    const std::vector<PutAside> files = files_.list();
    const std::size_t keep = options_.rules->keep;
    for (std::size_t i = 0; keep > 0 && i + keep < files.size() && (last == nullptr || files[i] <= *last); ++i)
      os::remove_file(files_.path_of(files[i]));
  }

  [[nodiscard]] Error failed(std::string_view why) const {
    return Error(ErrorCode::io,
                 with_default_hint(fmt::format("cannot write {}: {}", options_.path, why),
                                   "check disk space, file size limits and permissions, then restart the pipeline"));
  }
  [[nodiscard]] Error refused(std::string_view why, std::string_view remedy = {}) const {
    return Error(ErrorCode::invalid_data,
                 fmt::format("cannot roll back {} to the last checkpoint: {}. Hint: {}{}start with empty state in "
                             "another `--state-dir` or `--checkpoint-dir`",
                             options_.path, why, remedy, remedy.empty() ? "" : ", or "));
  }
  [[nodiscard]] Result<FilePosition> end_of_file() const {
    const auto [status, error] = file_.status();
    if (error) return failed(error.message());
    return FilePosition{.length = status.size};
  }
  /// Whether no other sink writes to the file. A lock for it is held afterwards.
  [[nodiscard]] Result<void> check_alone(const FilePosition& place) {
    const bool is_in_use = file_.try_lock(os::LockMode::exclusive) == std::errc::operation_would_block;
    if (is_in_use || place.is_shared)
      return refused("the file has other writers",
                     "remove the newer rows manually and use a separate file for each "
                     "pipeline");
    return {};
  }
  /// Whether all lines from `begin` on are rows of this sink; the last one may be cut off.
  [[nodiscard]] Result<void> check_own(const os::File& file, std::uint64_t begin) const {
    const auto line = options_.is_table ? foreign_csv_line(file, begin) : foreign_json_line(file, begin);
    if (!line) return refused(line.error().message());
    return *line ? refused_line(**line) : Result<void>();
  }
  [[nodiscard]] Error refused_line(std::string_view line) const {
    return refused(line.empty() ? "the file contains an empty line that this pipeline did not write"
                                : fmt::format("the file contains a line that this pipeline did not write, `{}`", line),
                   "move that line to another file");
  }
  struct NewDay {
    std::uint64_t record;  // the first one of the day
    std::int64_t day;
  };

  Options options_;
  RotatedFiles files_;
  os::File file_;
  os::File readable_;  // the same file; none where it cannot be read, or not again
  bool is_regular_ = false, is_in_folder_ = false;
  bool is_shared_ = false;     // others write to it, too
  std::uint64_t length_ = 0;   // of the file, as long as it has no other writer
  std::uint64_t records_ = 0;  // written

  // Of a table.
  CsvTable table_;
  bool has_columns_ = false;  // of the file that is open

  // Of a file that is put aside now and then.
  std::int64_t day_ = no_day;          // of the newest row in the file
  std::uint64_t encoded_ = 0;          // records
  std::int64_t encoded_day_ = no_day;  // of the newest one
  std::deque<NewDay> new_days_;        // that are encoded and not written
  std::deque<std::optional<PutAside>> at_places_;  // the newest file that was put aside before each of the last checkpoints; empty: there are none
};

}  // namespace

std::string path_of_sink(const catalog::ConnectorSettings& settings) {
  for (const std::string_view parameter : {"path", "url"}) {
    if (const std::string_view path = text_of(settings, parameter); !path.empty()) return std::string(path);
  }
  return settings.connector + ".jsonl";
}

std::string target_of_file(const catalog::ConnectorSettings& settings) {
  const std::string path = path_of_sink(settings);
  std::error_code error;
  const std::filesystem::path found = std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
  return os::with_slashes(error ? path : found.string());
}

Result<void> check_file_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_TRY(const codec::TableFileFormat table, table_file_format(settings));
  if (table.descriptor != nullptr) return check_table_file_sink(settings);
  VARPULIS_CHECK(RotationRules::of(settings));
  VARPULIS_CHECK(line_writer(settings));
  return {};
}

Result<std::unique_ptr<catalog::Sink>> open_file_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  std::string path = path_of_sink(settings);
  if (table_sink_format(settings) != nullptr) return open_table_file_sink(settings, host);
  VARPULIS_TRY(const std::optional<RotationRules> rules, RotationRules::of(settings));
  VARPULIS_TRY(std::unique_ptr<codec::OutputWriter> writer, line_writer(settings));
  const bool follows_links = host.permissions == nullptr;
  auto [file, error] = open_to_append(path, follows_links);
  if (error) {
    return Error(
        ErrorCode::io,
        fmt::format(
            "cannot open {} for connector {}: {}. Hint: check that the directory exists and that the file is writable",
            path, settings.connector, why_not_open(error, follows_links)));
  }
  if (rules && !file.status().value.is_regular)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("connector {}: cannot rotate {} because it is not a regular file. Hint: remove `rotate`",
                             settings.connector, path));
  FileSink::Options options{.path = std::move(path), .target = target_of_file(settings), .rules = rules, .writer = std::move(writer), .is_table = is_csv(settings), .host = host};
  auto sink = std::make_unique<FileSink>(std::move(options), std::move(file));
  VARPULIS_CHECK(sink->check_header());
  return std::unique_ptr<catalog::Sink>(std::move(sink));
}

}  // namespace varpulis::connect
