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

class WatchedLetters final : public letters::Letters {
 public:
  WatchedLetters(StateFolder& folder, Process& process, std::string program)
      : Letters(program), folder_(folder), process_(process), program_(std::move(program)) {}

  Result<std::string> scan(const std::function<void(std::string_view line)>& visit) const override {
    if (process_.is_dead()) return reach(folder_, process_, false).error();
    const std::string_view text = file().text, whole = text.substr(0, text.rfind('\n') + 1);
    for (const std::string_view line : letters::lines_of(whole)) visit(line);
    return std::string(text.substr(whole.size()));
  }
  Result<void> append(std::string_view lines) const override {
    if (lines.empty()) return {};
    VARPULIS_CHECK(reach(folder_, process_, true));
    std::string& text = file().text;
    text.append(text.empty() || text.ends_with('\n') ? "" : "\n").append(lines);
    return {};
  }
  Result<void> sync() const override {
    VARPULIS_CHECK(reach(folder_, process_, false));
    file().synced = file().text.size();
    return {};
  }
  Result<std::uint64_t> remove_lines(const LineTest& goes) const override {
    VARPULIS_CHECK(reach(folder_, process_, false));
    std::uint64_t removed = 0;
    std::string kept;
    for (const std::string_view line : letters::lines_of(file().text)) {
      if (goes(line)) ++removed;
      else kept.append(line).push_back('\n');
    }
    if (removed > 0) file() = {.text = kept, .synced = kept.size()};
    return removed;
  }
  [[nodiscard]] std::uint64_t bytes() const override { return file().text.size(); }

 private:
  [[nodiscard]] StateFolder::LetterFile& file() const { return folder_.letters[program_]; }

  StateFolder& folder_;
  Process& process_;
  const std::string program_;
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

std::unique_ptr<letters::Letters> letters_of(StateFolder& folder, Process& process, std::string program) {
  return std::make_unique<WatchedLetters>(folder, process, std::move(program));
}

void lose_power(StateFolder& folder, World& world) {
  folder.journal.lose_power();
  for (auto& [program, file] : folder.letters)
    file.text.resize(file.synced += world.below(file.text.size() - file.synced + 1));
}

}  // namespace varpulis::sim
