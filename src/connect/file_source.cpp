#include "connect/file_source.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <thread>

#include "base/mutex.h"
#include "catalog/split_port.h"
#include "connect/loaded_lookup.h"
#include "connect/matched_files.h"
#include "input/glob.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::milliseconds look_interval{100};

std::string_view path_of(const catalog::ConnectorSettings& subscription) {
  const std::string_view path = text_of(subscription, "path");
  return path.empty() ? text_of(subscription, "url") : path;
}

bool begins_at_end(const catalog::ConnectorSettings& subscription) { return text_of(subscription, "begin") == "end"; }

/// The furthest place of the same file of a tenant, from when its folder was elsewhere. Null: there is none.
const catalog::SourcePlace* place_before_restore(const std::vector<catalog::SourcePlace>& places,
                                                 const std::string& path) {
  const catalog::SourcePlace* found = nullptr;
  for (const catalog::SourcePlace& each : places) {
    const auto differs = std::mismatch(path.rbegin(), path.rend(), each.part.rbegin(), each.part.rend()).first;
    const std::string_view shared_end(differs.base(), path.end());
    if (shared_end.find(std::string(catalog::tenant_files_name) + "/") == std::string_view::npos) continue;
    if (found == nullptr || FollowedFile::offset_of(each.text) > FollowedFile::offset_of(found->text)) found = &each;
  }
  return found;
}

/// Follows files on a thread of its own.
class FileSource final : public catalog::Source {
 public:
  explicit FileSource(std::vector<FileSubscription> wanted) : wanted_(std::move(wanted)) {}
  ~FileSource() override {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port_ = &port;
    port.splits().expect_rounds();
    std::vector<FileSubscription> globs;
    std::set<std::string> paths;
    for (const FileSubscription& each : wanted_) {
      if (MatchedFiles::is_glob(each.path, places)) {
        globs.push_back(each);
      } else {
        paths.insert(each.path);
        VARPULIS_CHECK(begin(each, places));
      }
    }
    has_globs_ = !globs.empty();
    VARPULIS_CHECK(matched_.emplace(std::move(globs), std::move(paths), port).start(places));
    thread_ = std::thread([this] { follow(); });
    return {};
  }
  void resume() override {
    const MutexLock lock(mutex_);
    has_room_ = true;
    changed_.notify_all();
  }
  void confirm(std::uint64_t /*number*/) override {}  // the lines stay where they are

 private:
  Result<void> begin(const FileSubscription& wanted, const std::vector<catalog::SourcePlace>& places) {
    FileSplit& file = named_.emplace_back(wanted);
    VARPULIS_CHECK(file.check());
    const auto same = std::ranges::find(places, file.path(), &catalog::SourcePlace::part);
    const catalog::SourcePlace* place = same != places.end() ? &*same : nullptr;
    if (place == nullptr && !wanted.follows_links) place = place_before_restore(places, file.path());
    if (place != nullptr) file.resume(place->text);
    else VARPULIS_CHECK(file.begin(wanted.begins_at_end));
    port_->splits().set_state(file.path(), catalog::SplitState::behind);
    // A run that is killed early is to begin here, too, whatever the file is called by then.
    if (same == places.end()) static_cast<void>(port_->take({}, {.part = file.path(), .text = file.place()}));
    return {};
  }

  void follow() {
    for (std::int64_t idle_rounds = 0;; ++idle_rounds) {
      is_busy_ = has_paused_ = false;
      const Result<void> done = read_round(port_->splits().begin_round());
      if (is_stopped()) return;
      port_->splits().end_round(static_cast<bool>(done));
      if (!done) return port_->end(done.error());
      if (is_busy_) {
        idle_rounds = 0;
        continue;
      }
      const std::chrono::milliseconds paused_wait{1 + idle_rounds / 16};
      MutexLock lock(mutex_);
      changed_.wait_for(lock, has_paused_ ? std::min(paused_wait, look_interval) : look_interval,
                        [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; });
    }
  }

  Result<void> read_round(bool is_survey) {
    const bool has_scanned = has_globs_ && scan_if_due(is_survey);
    for (FileSplit& file : named_) {
      if (is_paused(file.path())) continue;
      VARPULIS_CHECK(read(file, file.path(), [&] { return catalog::SourcePlace{file.path(), file.place()}; }));
    }
    std::set<std::string_view> draining;  // without a merge, a rotated log still has to precede its successor
    for (MatchedFiles::File& file : matched_->files()) {
      if (!has_scanned && !file.is_paused && !file.reader->is_behind()) continue;
      file.is_paused = is_paused(file.split) || draining.contains(file.first_path);
      if (file.is_paused) {
        port_->splits().set_state(file.split, catalog::SplitState::behind);
        continue;
      }
      VARPULIS_CHECK(read(*file.reader, file.split, [&] { return file.place(); }));
      if (!lines_.empty()) file.last_active = std::chrono::steady_clock::now();
      if (file.reader->has_more()) draining.insert(file.first_path);
    }
    matched_->close_finished();
    return {};
  }

  /// Scans take about a twentieth of the time, however many files there are.
  bool scan_if_due(bool is_survey) {
    const auto begin = std::chrono::steady_clock::now();
    if (begin < next_scan_ && !is_survey) return false;
    matched_->scan();
    const auto end = std::chrono::steady_clock::now();
    next_scan_ = std::min(end + (end - begin) * 20, end + std::chrono::seconds(2));
    return true;
  }

  bool is_paused(std::string_view split) {
    const bool is_paused = port_->splits().is_paused(split);
    has_paused_ = has_paused_ || is_paused;
    return is_paused;
  }

  template <typename Place>
  Result<void> read(FileSplit& file, std::string_view split, const Place& place) {
    wait_for_room();
    if (is_stopped()) return Error(ErrorCode::cancelled, "the source was stopped");
    std::vector<std::string> notes;
    VARPULIS_CHECK(file.read(lines_, notes));
    for (const std::string& note : notes) port_->tell(note);
    if (!lines_.empty()) {
      messages_.clear();
      for (const std::string_view line : lines_) messages_.push_back({.payload = line, .topic = file.path()});
      if (has_globs_) port_->splits().select(split);
      set_room(false);  // first, because resume() may be called before take() returns
      if (port_->take(messages_, place())) set_room(true);
    }
    is_busy_ = is_busy_ || !lines_.empty() || file.has_more();
    port_->splits().set_state(split, file.is_behind() ? catalog::SplitState::behind : catalog::SplitState::caught_up);
    return {};
  }

  void set_room(bool has_room) {
    const MutexLock lock(mutex_);
    has_room_ = has_room;
  }
  [[nodiscard]] bool is_stopped() {
    const MutexLock lock(mutex_);
    return is_stopped_;
  }
  void wait_for_room() {
    MutexLock lock(mutex_);
    changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return has_room_ || is_stopped_; });
  }

  const std::vector<FileSubscription> wanted_;
  catalog::SourcePort* port_ = nullptr;
  std::list<FileSplit> named_;
  std::optional<MatchedFiles> matched_;
  bool has_globs_ = false;
  std::chrono::steady_clock::time_point next_scan_;
  bool is_busy_ = false, has_paused_ = false;  // in this round
  std::vector<std::string_view> lines_;
  std::vector<catalog::SourceMessage> messages_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool has_room_ VARPULIS_GUARDED_BY(mutex_) = true;
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_file_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  std::vector<FileSubscription> wanted;
  for (const catalog::ConnectorSettings& each : subscriptions) {
    const std::string_view path = path_of(each);
    if (path.empty())
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("connector {}: missing parameter `path`. Hint: set it to the file to read", each.connector));
    if (std::ranges::find(wanted, path, &FileSubscription::path) == wanted.end())
      wanted.push_back({.path = std::string(path),
                        .begins_at_end = begins_at_end(each),
                        .follows_links = host.permissions == nullptr});
    std::ranges::find(wanted, path, &FileSubscription::path)->tables.add(each);
  }
  return std::unique_ptr<catalog::Source>(std::make_unique<FileSource>(std::move(wanted)));
}

bool is_file_of(const catalog::ConnectorSettings& subscription, std::string_view path) {
  const std::string wanted(path_of(subscription));
  return wanted == path ||
         (codec::has_wildcard(wanted) && codec::matches_glob(wanted, std::string(path)) && !os::exists(wanted));
}

}  // namespace varpulis::connect
