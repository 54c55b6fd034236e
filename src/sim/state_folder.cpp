#include "sim/state_folder.h"

namespace varpulis::sim {
namespace {

/// Those of a process that has died fail by themselves.
class WatchedFile final : public journal::File {
 public:
  WatchedFile(std::unique_ptr<File> file, StateFolder& folder, Process& process)
      : file_(std::move(file)), folder_(folder), process_(process) {}

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override { return file_->read(offset, into); }
  Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) override {
    VARPULIS_CHECK(reach(folder_, process_, false));  // its room was reserved
    return file_->write(offset, bytes);
  }
  Result<void> sync() override {
    VARPULIS_CHECK(reach(folder_, process_, false));
    return file_->sync();
  }
  Result<void> reserve(std::uint64_t bytes) override {
    VARPULIS_CHECK(reach(folder_, process_, true));
    return file_->reserve(bytes);
  }
  Result<std::uint64_t> size() override { return file_->size(); }

 private:
  const std::unique_ptr<File> file_;
  StateFolder& folder_;
  Process& process_;
};

class WatchedDisk final : public journal::Disk {
 public:
  WatchedDisk(StateFolder& folder, Process& process) : folder_(folder), process_(process), disk_(folder.journal) {}

  Result<std::unique_ptr<journal::File>> create(const std::string& path) override {
    VARPULIS_CHECK(use());
    return watched(disk_.create(path));
  }
  Result<std::unique_ptr<journal::File>> open(const std::string& path) override {
    VARPULIS_CHECK(use());
    return watched(disk_.open(path));
  }
  Result<void> rename(const std::string& from, const std::string& to) override {
    VARPULIS_CHECK(use());
    return disk_.rename(from, to);
  }
  Result<void> remove(const std::string& path) override {
    VARPULIS_CHECK(use());
    return disk_.remove(path);
  }
  Result<void> make_folder(const std::string& folder) override {
    VARPULIS_CHECK(use());
    return disk_.make_folder(folder);
  }
  Result<void> sync_folder(const std::string& folder) override {
    VARPULIS_CHECK(use());
    return disk_.sync_folder(folder);
  }
  Result<std::vector<std::string>> list(const std::string& folder) override {
    VARPULIS_CHECK(use());
    return disk_.list(folder);
  }
  Result<Locked> lock(const std::string& path) override {
    VARPULIS_CHECK(use());
    return disk_.lock(path);
  }
  Result<std::uint64_t> free_bytes(const std::string& folder) override {
    VARPULIS_CHECK(use());
    return folder_.is_full ? std::uint64_t{0} : disk_.free_bytes(folder);
  }

 private:
  [[nodiscard]] Result<void> use() { return reach(folder_, process_, false); }
  [[nodiscard]] Result<std::unique_ptr<journal::File>> watched(Result<std::unique_ptr<journal::File>> file) {
    if (!file) return file;
    return std::unique_ptr<journal::File>(std::make_unique<WatchedFile>(std::move(*file), folder_, process_));
  }

  StateFolder& folder_;
  Process& process_;
  Disk& disk_;
};

}  // namespace

Result<void> reach(StateFolder& folder, Process& process, bool writes) {
  if (!process.touch(Edge::disk)) return Error(ErrorCode::io, "the process has died");
  if (!writes || !folder.is_full) return {};
  process.world().count("writes refused by a full disk");
  return Error(ErrorCode::limit_exceeded, std::string(disk_is_full));
}

std::unique_ptr<journal::Disk> disk_of(StateFolder& folder, Process& process) {
  return std::make_unique<WatchedDisk>(folder, process);
}

}  // namespace varpulis::sim
