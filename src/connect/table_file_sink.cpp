#include "connect/table_file_sink.h"

#include <algorithm>
#include <charconv>
#include <deque>
#include <filesystem>

#include "connect/file_sink.h"
#include "connect/loaded_lookup.h"
#include "connect/open_file.h"
#include "connect/rotation.h"
#include "formats/core_formats.h"
#include "formats/shared/table/staged_rows.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

/// When a segment is closed.
struct RollingPolicy {
  std::uint64_t bytes_max = std::uint64_t{128} << 20U;  // of staged rows
  std::int64_t period = 0;                              // of event time, in ns; 0: none
  bool at_checkpoints = false;

  static Result<RollingPolicy> of(const catalog::ConnectorSettings& settings) {
    if (settings.find("keep") != nullptr)
      return Error(ErrorCode::invalid_argument,
                   "`keep` is not supported for Parquet, Arrow and Avro files. Hint: remove `keep`, and delete old "
                   "files with another tool");
    const std::string_view rules = text_of(settings, "rotate");
    RollingPolicy policy{.at_checkpoints = rules.empty()};
    for (std::size_t begin = 0; begin < rules.size();) {
      const std::size_t end = rules.find(',', begin);
      const std::string_view rule = rules.substr(begin, end - begin);
      begin = rules.find_first_not_of(", ", end);
      if (rule == "minute") policy.period = ns_per_minute;
      else if (rule == "hour") policy.period = ns_per_hour;
      else if (rule == "day" || rule == "daily") policy.period = ns_per_day;
      else policy.bytes_max = rotation_bytes(rule);
      if (policy.bytes_max > 0) continue;
      return Error(
          ErrorCode::invalid_argument,
          fmt::format(
              R"(invalid `rotate` value "{}". Hint: use minute, hour, day, a size, or both, as in "hour, 100MB")",
              rules));
    }
    return policy;
  }

  [[nodiscard]] Result<std::int64_t> period_of(std::string_view line) const {
    if (period == 0) return std::int64_t{0};
    VARPULIS_TRY(const EventTime time, codec::staged_time(line));
    return time.ns / period - (time.ns % period < 0 ? 1 : 0);
  }
};

/// Parses `<prefix><number><suffix>`.
std::optional<std::uint64_t> number_between(std::string_view text, std::string_view prefix, std::string_view suffix) {
  if (!text.starts_with(prefix)) return std::nullopt;
  std::uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const std::from_chars_result parsed = std::from_chars(text.data() + prefix.size(), end, number);
  if (parsed.ec != std::errc() || std::string_view(parsed.ptr, end) != suffix) return std::nullopt;
  return number;
}

/// Those of the files in a directory, ascending.
Result<std::deque<std::uint64_t>> file_numbers(const std::filesystem::path& directory, std::string_view prefix,
                                               std::string_view suffix) {
  std::deque<std::uint64_t> numbers;
  std::error_code error;
  for (std::filesystem::directory_iterator each(directory, error), end; !error && each != end; each.increment(error)) {
    if (const auto number = number_between(each->path().filename().string(), prefix, suffix))
      numbers.push_back(*number);
  }
  if (error) return os::file_error("list", directory.string(), error);
  std::ranges::sort(numbers);
  return numbers;
}

class TableFileSink final : public catalog::Sink {
 public:
  TableFileSink(const std::filesystem::path& path, codec::TableFileFormat format, RollingPolicy policy,
                catalog::SinkHost host)
      : name_(path.string()),
        prefix_(path.stem().string() + "."),
        extension_(path.has_extension() ? path.extension().string()
                                        : std::string(format.descriptor->extensions.front())),
        directory_(path.has_parent_path() ? path.parent_path() : "."),
        staging_(directory_ / fmt::format(".{}{}.staging", path.stem().string(), extension_)),
        format_(format),
        policy_(policy),
        host_(std::move(host)) {}

  /// Takes no lock yet, because during a reload the previous version's sink is still open.
  [[nodiscard]] Result<void> open() {
    if (!follows_links()) {
      const std::error_code error = os::File::open(directory_.string(), {.follows_links = false}).error;
      if (error) return not_open(directory_.string(), error);
    }
    if (!os::exists(staging_.string())) VARPULIS_CHECK(write_result(os::make_directory(staging_.string())));
    VARPULIS_CHECK(write_result(os::sync_parent_directory(staging_.string())));
    VARPULIS_TRY(lock_, open_staged((staging_ / "lock").string(), os::Create::if_missing));
    return {};
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    writer_->write(rows, begin, count, lines);
  }

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    VARPULIS_CHECK(load());
    for (std::string_view rest = records.lines; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n') + 1);
      rest.remove_prefix(line.size());
      VARPULIS_CHECK(add(line));
    }
    VARPULIS_CHECK(flush());
    taken_ += records.count;
    if (!has_checkpoints_) VARPULIS_CHECK(publish_until(rows_));
    return catalog::SinkAnswer{.taken = records.count};
  }

  Result<std::uint64_t> make_durable() override {
    if (file_.is_open()) VARPULIS_CHECK(write_result(file_.sync()));
    return taken_;
  }

  Result<std::string> place() override {
    VARPULIS_CHECK(load());
    has_checkpoints_ = true;
    if (policy_.at_checkpoints) VARPULIS_CHECK(roll());
    return fmt::format("{}{}", place_prefix, rows_);
  }

  Result<void> commit(std::string_view place) override {
    if (segments_.empty()) return {};
    if (place.empty()) VARPULIS_CHECK(roll());
    VARPULIS_TRY(const std::uint64_t rows, place.empty() ? Result<std::uint64_t>(rows_) : rows_at(place));
    return publish_until(rows);
  }

  Result<void> go_back(std::string_view place) override {
    VARPULIS_TRY(const std::uint64_t rows, rows_at(place));
    VARPULIS_CHECK(lock_segments());
    for (; segments_.size() > 1 && segments_.back() > rows; segments_.pop_back())
      VARPULIS_CHECK(write_result(os::remove_file(segment_path(segments_.back()))));
    VARPULIS_CHECK(open_last_segment(rows));
    if (rows_ < rows) {
      tell(
          fmt::format("the checkpoint counts {} rows for {}, but only {} were found; the other rows were written on "
                      "another host or have been deleted. Hint: they are not written again; look for them on the host "
                      "that previously ran the pipeline",
                      rows, name_, rows_));
      VARPULIS_CHECK(begin_segment(rows));
    } else if (rows_ > rows) {
      tell(fmt::format("{} rows after the checkpoint are already published as {}, and are not written again",
                       rows_ - rows, name_));
      rows_ = rows;
    }
    return publish_until(rows);
  }

  bool still_has(std::string_view place) override {
    const Result<std::uint64_t> rows = rows_at(place);
    return rows && load() && *rows <= rows_;
  }

 private:
  static constexpr std::string_view place_prefix = "rows ", segment_suffix = ".rows";

  /// Without go_back(), the input behind staged rows is not replayed, so all of them are kept.
  Result<void> load() {
    if (file_.is_open()) return {};
    VARPULIS_CHECK(lock_segments());
    return open_last_segment(UINT64_MAX);
  }

  Result<void> lock_segments() {
    if (lock_.try_lock(os::LockMode::exclusive) == std::errc::operation_would_block)
      return Error(ErrorCode::unavailable,
                   fmt::format("{} has another writer. Hint: use a separate path for each pipeline", name_));
    VARPULIS_TRY(segments_, file_numbers(staging_, "", segment_suffix));
    if (!segments_.empty()) return {};
    VARPULIS_TRY(const std::deque<std::uint64_t> published, file_numbers(directory_, prefix_, extension_));
    segments_.push_back(published.empty() ? 0 : published.back());
    return {};
  }

  /// Truncates it after row number `rows_max`, or after its last complete row.
  Result<void> open_last_segment(std::uint64_t rows_max) {
    const std::string path = segment_path(segments_.back());
    VARPULIS_TRY(file_, open_staged(path, os::Create::if_missing));
    VARPULIS_CHECK(write_result(os::sync_parent_directory(path)));
    rows_ = segments_.back();
    bytes_ = 0;
    period_ = INT64_MIN;
    const auto count = [&](std::string_view line) -> Result<void> {
      if (rows_ >= rows_max) return {};
      VARPULIS_TRY(const std::int64_t period, policy_.period_of(line));
      note_row(line.size() + 1, period);
      return {};
    };
    VARPULIS_CHECK(codec::staged_lines(file_, path)(count));
    return write_result(file_.truncate(bytes_));
  }

  void note_row(std::size_t bytes, std::int64_t period) {
    ++rows_;
    bytes_ += bytes;
    period_ = std::max(period_, period);
  }

  Result<void> add(std::string_view line) {
    if (rows_ < segments_.back()) {  // already published: see go_back()
      ++rows_;
      return {};
    }
    VARPULIS_TRY(const std::int64_t period, policy_.period_of(line));
    if (period > period_ || bytes_ + line.size() > policy_.bytes_max) VARPULIS_CHECK(roll());
    buffer_ += line;
    note_row(line.size(), period);
    return {};
  }

  Result<void> flush() { return write_result(file_.write(std::exchange(buffer_, {}))); }
  Result<void> roll() { return bytes_ == 0 ? Result<void>() : begin_segment(rows_); }

  Result<void> begin_segment(std::uint64_t rows_before) {
    VARPULIS_CHECK(flush());
    VARPULIS_CHECK(write_result(file_.sync()));
    segments_.push_back(rows_before);
    return open_last_segment(rows_before);
  }

  /// Idempotent: after a crash between the two steps, the same file is written again.
  Result<void> publish_until(std::uint64_t rows) {
    for (; segments_.size() > 1 && segments_[1] <= rows; segments_.pop_front()) {
      const std::string segment = segment_path(segments_.front());
      VARPULIS_CHECK(convert(segment, directory_ / fmt::format("{}{:015}{}", prefix_, segments_[1], extension_)));
      VARPULIS_CHECK(write_result(os::remove_file(segment)));
      VARPULIS_CHECK(write_result(os::sync_parent_directory(segment)));
    }
    return {};
  }

  Result<void> convert(const std::string& segment, const std::filesystem::path& to) const {
    VARPULIS_TRY(const os::File file, open_staged(segment, os::Create::never));
    const os::Attempt<os::FileStatus> status = file.status();
    if (status.value.size == 0) return write_result(status.error);
    Result<codec::TableLosses> lost = codec::write_table_file(codec::staged_lines(file, segment), format_,
                                                              (staging_ / "converting").string(), to.string());
    if (!lost) return std::move(lost).error().during(fmt::format("converting {}", segment));
    for (const std::string& note : lost->notes(to.string())) tell(note);
    return {};
  }

  Result<std::uint64_t> rows_at(std::string_view place) const {
    if (const std::optional<std::uint64_t> rows = number_between(place, place_prefix, "")) return *rows;
    return Error(ErrorCode::invalid_data,
                 fmt::format("cannot resume the table output {}: the checkpoint (position `{}`) was saved while its "
                             "file connector wrote another format, such as JSON Lines or CSV. Hint: undo the change of "
                             "that connector's `format`, or give the connector a new `path`",
                             name_, place));
  }

  Result<os::File> open_staged(const std::string& path, os::Create create) const {
    os::Attempt<os::File> file = os::File::open(
        path, {.access = os::Access::read_write, .create = create, .appends = true, .follows_links = follows_links()});
    if (file.error) return not_open(path, file.error);
    return std::move(file.value);
  }

  [[nodiscard]] std::string segment_path(std::uint64_t rows_before) const {
    return (staging_ / fmt::format("{}{}", rows_before, segment_suffix)).string();
  }
  [[nodiscard]] bool follows_links() const { return host_.permissions == nullptr; }
  [[nodiscard]] Error not_open(const std::string& path, std::error_code error) const {
    return {ErrorCode::io,
            fmt::format("cannot open {}: {}. Hint: check the path, and that its directory exists and is writable", path,
                        why_not_open(error, follows_links()))};
  }
  Result<void> write_result(std::error_code error) const {
    if (error) return os::file_error("write", name_, error);
    return {};
  }
  void tell(std::string_view text) const {
    if (host_.tell) host_.tell(text);
  }

  std::string name_, prefix_, extension_;
  std::filesystem::path directory_, staging_;
  codec::TableFileFormat format_;
  RollingPolicy policy_;
  catalog::SinkHost host_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_staging_writer();
  os::File lock_;
  bool has_checkpoints_ = false;
  std::uint64_t rows_ = 0;   // of all runs
  std::uint64_t taken_ = 0;  // of this run
  /// The number of rows before each segment. The last is open; it stays on disk to preserve the count.
  std::deque<std::uint64_t> segments_;

  // Of the open segment.
  os::File file_;
  std::string buffer_;
  std::uint64_t bytes_ = 0;
  std::int64_t period_ = INT64_MIN;
};

}  // namespace

const codec::FormatDescriptor* table_sink_format(const catalog::ConnectorSettings& settings) {
  const std::string_view name = text_of(settings, "format");
  for (const codec::FormatDescriptor* const format : codec::or_core_formats(settings.formats).all()) {
    if (format->make_table_writer != nullptr && name == format->name) return format;
  }
  return nullptr;
}

Result<codec::TableFileFormat> table_file_format(const catalog::ConnectorSettings& settings) {
  return codec::TableFileFormat::of(table_sink_format(settings), text_of(settings, "timestamp_unit"),
                                    "`timestamp_unit`");
}

Result<void> check_table_file_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(RollingPolicy::of(settings));
  return {};
}

Result<std::unique_ptr<catalog::Sink>> open_table_file_sink(const catalog::ConnectorSettings& settings,
                                                            const catalog::SinkHost& host) {
  VARPULIS_TRY(const RollingPolicy policy, RollingPolicy::of(settings));
  std::filesystem::path path = path_of_sink(settings);
  VARPULIS_TRY(const codec::TableFileFormat format, table_file_format(settings));
  if (!path.has_filename() || os::status(path.string()).value.is_directory) path /= settings.connector;
  if (path.extension() == ".jsonl") path.replace_extension();  // of the default path
  auto sink = std::make_unique<TableFileSink>(path, format, policy, host);
  VARPULIS_CHECK(sink->open());
  return std::unique_ptr<catalog::Sink>(std::move(sink));
}

}  // namespace varpulis::connect
