#pragma once
// The files that match the globs of a `file` source. They are tracked by identity, so a renamed file keeps its offset.
#include <chrono>
#include <list>
#include <map>
#include <set>

#include "catalog/source.h"
#include "connect/file_split.h"

namespace varpulis::connect {

class MatchedFiles {
 public:
  static constexpr std::size_t files_max = 1'000;  // each holds a descriptor

  struct File {
    std::unique_ptr<FileSplit> reader;
    os::FileId id;
    std::string first_path;  // shared by the generations of a rotated log
    std::string split = {};
    std::size_t slot = 0;  // names its stored offset. Offsets cannot be deleted, so slots are reused
    std::chrono::steady_clock::time_point last_active = std::chrono::steady_clock::now();  // matched, or gave lines
    bool is_matched = true, is_finished = false, is_paused = false;

    [[nodiscard]] catalog::SourcePlace place() const;
  };

  /// False for the literal name of a file that exists or was read by an earlier run.
  [[nodiscard]] static bool is_glob(const std::string& path, const std::vector<catalog::SourcePlace>& places);

  /// `excluded` are the paths that the source follows by name.
  MatchedFiles(std::vector<FileSubscription> globs, std::set<std::string> excluded, catalog::SourcePort& port)
      : globs_(std::move(globs)), excluded_(std::move(excluded)), port_(port) {}

  [[nodiscard]] Result<void> start(const std::vector<catalog::SourcePlace>& places);
  /// Announces new files, follows renames, and finishes the files that no longer match.
  void scan();
  /// Closes the finished files that have been read.
  void close_finished();
  /// In the order of discovery.
  [[nodiscard]] std::list<File>& files() { return files_; }

 private:
  struct Match {
    const FileSubscription* glob;
    os::FileId id;
  };
  using Matches = std::map<std::string, Match>;
  struct Stored {
    const FileSubscription* glob;
    std::size_t slot;
    std::uint64_t number;  // of its FileId: device numbers change across reboots
    std::string place, path;
  };

  [[nodiscard]] Result<Matches> list();
  [[nodiscard]] std::vector<Stored> load(const std::vector<catalog::SourcePlace>& places);
  [[nodiscard]] Result<void> resume_all(std::vector<Stored> stored, const Matches& matches);
  [[nodiscard]] Result<bool> resume(const Stored& stored, const std::string& path, const Matches& matches);
  [[nodiscard]] Result<void> begin(const FileSubscription& glob, const Matches& matches,
                                   const std::vector<catalog::SourcePlace>& places);
  void follow_renames(Matches& matches);
  void admit(const std::string& path, const Match& match);
  [[nodiscard]] bool is_followed(const os::FileId& id) const;
  [[nodiscard]] std::size_t free_slot() const;
  void add(File file, std::size_t slot);
  void store(const File& file);
  void release(std::size_t slot);
  /// Reports a condition once for as long as each scan finds it.
  void warn(const std::string& text);

  const std::vector<FileSubscription> globs_;
  const std::set<std::string> excluded_;
  catalog::SourcePort& port_;
  std::list<File> files_;
  std::set<std::size_t> slots_;  // in use
  std::set<std::string> warnings_, last_warnings_;
};

}  // namespace varpulis::connect
