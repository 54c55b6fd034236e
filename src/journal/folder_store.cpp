#include "journal/folder_store.h"

#include "journal/disk.h"
#include "journal/owner_only.h"
#include "os/file_system.h"

namespace varpulis::journal {
namespace {

class FolderStore final : public ObjectStore {
 public:
  explicit FolderStore(std::string folder) : folder_(std::move(folder)) {
    while (folder_.size() > 1 && folder_.ends_with('/')) folder_.pop_back();
  }

  Result<void> write(const std::string& name, const Source& source) override {
    if (!os::exists(folder_)) {
      VARPULIS_CHECK(disk_->make_folder(folder_));
      VARPULIS_CHECK(disk_->sync_folder(folder_ + "/.."));
    }
    const std::string unfinished = place_of(name) + std::string(unfinished_suffix);
    if (Result<void> written = write_file_of(unfinished, source); !written) {
      static_cast<void>(disk_->remove(unfinished));
      return written;
    }
    VARPULIS_CHECK(disk_->rename(unfinished, place_of(name)));
    return disk_->sync_folder(folder_);
  }

  Result<void> read(const std::string& name, const Sink& sink) override {
    VARPULIS_TRY(const std::unique_ptr<File> file, open_to_read(place_of(name)));
    std::string bytes(std::size_t{1} << 20U, '\0');
    for (std::uint64_t at = 0;;) {
      VARPULIS_TRY(const std::size_t size, file->read(at, bytes));
      if (size == 0) return {};
      at += size;
      VARPULIS_CHECK(sink(std::string_view(bytes).substr(0, size)));
    }
  }

  Result<std::vector<std::string>> names() override { return disk_->list(folder_); }
  Result<void> remove(const std::string& name) override { return disk_->remove(place_of(name)); }
  void remove_if_empty() override { os::remove_empty_directory(folder_); }
  [[nodiscard]] std::string place_of(const std::string& name) const override {
    return fmt::format("{}/{}", folder_, name);
  }

 private:
  [[nodiscard]] Result<void> write_file_of(const std::string& path, const Source& source) {
    VARPULIS_TRY(const std::unique_ptr<File> file, disk_->create(path));
    // It has the texts of programs, with their passwords.
    VARPULIS_CHECK(ensure_owner_only(path));
    for (std::uint64_t at = 0;;) {
      VARPULIS_TRY(const std::string bytes, source());
      if (bytes.empty()) return file->sync();
      VARPULIS_CHECK(write_all(*file, at, bytes));
      at += bytes.size();
    }
  }

  std::string folder_;
  const std::unique_ptr<Disk> disk_ = system_disk();
};

}  // namespace

std::unique_ptr<ObjectStore> folder_store(std::string folder) {
  return std::make_unique<FolderStore>(std::move(folder));
}

}  // namespace varpulis::journal
