#include "connect/file_source.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <thread>

#include "base/mutex.h"
#include "catalog/split_port.h"
#include "connect/followed_file.h"
#include "connect/followed_table.h"
#include "connect/loaded_lookup.h"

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
  struct Wanted {
    std::string path;
    bool begins_at_end = false;
    TableSubscription tables = {};
  };
  FileSource(const std::vector<Wanted>& wanted, bool is_of_tenant) : is_of_tenant_(is_of_tenant) {
    for (const Wanted& each : wanted) {
      files_.push_back(std::make_unique<FollowedFile>(each.path, !is_of_tenant));
      tables_.push_back(std::make_unique<FollowedTable>(each.path, !is_of_tenant, each.tables));
      begins_at_end_.push_back(each.begins_at_end);
    }
  }
  ~FileSource() override {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    for (std::size_t i = 0; i < files_.size(); ++i) {
      VARPULIS_CHECK(files_[i]->check());
      const auto same = std::ranges::find(places, files_[i]->path(), &catalog::SourcePlace::part);
      const catalog::SourcePlace* place = same != places.end() ? &*same : nullptr;
      if (place == nullptr && is_of_tenant_) place = place_before_restore(places, files_[i]->path());
      VARPULIS_CHECK(begin(i, place));
      if (same != places.end()) continue;
      // A run that is killed early is to begin here, too, whatever the file is called by then.
      static_cast<void>(port.take({}, {.part = files_[i]->path(),
                                       .text = tables_[i]->is_detected() ? tables_[i]->place() : files_[i]->place()}));
    }
    port.splits().expect_rounds();
    for (const auto& file : files_) port.splits().set_state(file->path(), catalog::SplitState::behind);
    thread_ = std::thread([this, &port] { follow(port); });
    return {};
  }
  void resume() override {
    const MutexLock lock(mutex_);
    has_room_ = true;
    changed_.notify_all();
  }
  void confirm(std::uint64_t /*number*/) override {}  // the lines stay where they are

 private:
  Result<void> begin(std::size_t i, const catalog::SourcePlace* place) {
    if (place == nullptr && tables_[i]->detect()) return begins_at_end_[i] ? tables_[i]->skip() : Result<void>();
    if (place == nullptr) files_[i]->begin(begins_at_end_[i]);
    else if (!tables_[i]->go_on_from(place->text)) files_[i]->go_on_from(place->text);
    return {};
  }
  void hand_over(const std::vector<std::string_view>& lines, const catalog::SourcePlace& place,
                 catalog::SourcePort& port) {
    messages_.clear();
    for (const std::string_view line : lines) messages_.push_back({.payload = line, .topic = place.part});
    wait_for_room();
    if (is_stopped() || port.take(messages_, place)) return;
    const MutexLock lock(mutex_);
    has_room_ = false;
  }
  /// True: more rows follow.
  bool follow_table(std::size_t i, catalog::SourcePort& port) {
    std::vector<std::string> rows, notes;
    const bool has_more = tables_[i]->read(rows, notes);
    for (const std::string& note : notes) port.tell(note);
    if (!rows.empty())
      hand_over({rows.begin(), rows.end()}, {.part = files_[i]->path(), .text = tables_[i]->place()}, port);
    report(i, has_more || tables_[i]->is_settling(), port);
    return has_more;
  }
  void report(std::size_t i, bool is_behind, catalog::SourcePort& port) {
    if (is_stopped()) return;  // the last lines may not have been taken
    port.splits().set_state(files_[i]->path(),
                            is_behind ? catalog::SplitState::behind : catalog::SplitState::caught_up);
  }
  void follow(catalog::SourcePort& port) {
    std::vector<std::string_view> lines;
    std::vector<bool> is_missing(files_.size()), is_text(files_.size());
    for (std::int64_t idle_rounds = 0; !is_stopped(); ++idle_rounds) {
      bool came = false, has_paused = false;
      static_cast<void>(port.splits().begin_round());  // every round reports every file
      for (std::size_t i = 0; i < files_.size() && !is_stopped(); ++i) {
        if (port.splits().is_paused(files_[i]->path())) {
          has_paused = true;
          continue;
        }
        if (tables_[i]->is_detected()) {
          came = follow_table(i, port) || came;
          continue;
        }
        FollowedFile& file = *files_[i];
        const Result<FollowedFile::Found> found = file.read(lines);
        if (!found) return port.end(found.error());
        if (const std::string note = file.take_note(); !note.empty()) port.tell(note);
        const bool missing = *found == FollowedFile::Found::no_file;
        if (missing && !is_missing[i])
          port.tell(fmt::format("file {} does not exist yet; waiting for it to be created", file.path()));
        is_missing[i] = missing;
        // Checked after reading, so that a table that has just appeared is never taken for lines.
        const bool is_table = !is_text[i] && tables_[i]->detect();
        if (!is_table && !lines.empty()) {
          is_text[i] = true;
          hand_over(lines, {.part = file.path(), .text = file.place()}, port);
        }
        came = came || !lines.empty() || file.has_more();
        report(i, is_table || file.has_more(), port);
      }
      if (is_stopped()) return;
      port.splits().end_round(true);
      if (came) {
        idle_rounds = 0;
        continue;
      }
      const std::chrono::milliseconds paused_wait{1 + idle_rounds / 16};
      MutexLock lock(mutex_);
      changed_.wait_for(lock, has_paused ? std::min(paused_wait, look_interval) : look_interval,
                        [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; });
    }
  }
  [[nodiscard]] bool is_stopped() {
    const MutexLock lock(mutex_);
    return is_stopped_;
  }
  void wait_for_room() {
    MutexLock lock(mutex_);
    changed_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return has_room_ || is_stopped_; });
  }

  const bool is_of_tenant_;
  std::vector<std::unique_ptr<FollowedFile>> files_;
  std::vector<std::unique_ptr<FollowedTable>> tables_;  // for the same paths
  std::vector<catalog::SourceMessage> messages_;
  std::vector<bool> begins_at_end_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool has_room_ VARPULIS_GUARDED_BY(mutex_) = true;
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_file_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  std::vector<FileSource::Wanted> wanted;
  for (const catalog::ConnectorSettings& each : subscriptions) {
    const std::string_view path = path_of(each);
    if (path.empty())
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("connector {}: missing parameter `path`. Hint: set it to the file to read", each.connector));
    if (std::ranges::find(wanted, path, &FileSource::Wanted::path) == wanted.end()) wanted.push_back({.path = std::string(path), .begins_at_end = begins_at_end(each)});
    std::ranges::find(wanted, path, &FileSource::Wanted::path)->tables.add(each);
  }
  return std::unique_ptr<catalog::Source>(std::make_unique<FileSource>(wanted, host.permissions != nullptr));
}

bool is_file_of(const catalog::ConnectorSettings& subscription, std::string_view path) { return path_of(subscription) == path; }

}  // namespace varpulis::connect
