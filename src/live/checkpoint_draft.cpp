#include "live/checkpoint_draft.h"

#include <filesystem>

#include "os/file_system.h"
#include "os/process.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

/// A state that does not fill the buffer is always saved in full.
constexpr std::size_t draft_buffer_bytes = std::size_t{1} << 20U;
/// An increment may take a quarter of the size of its base.
constexpr std::uint64_t increment_size_divisor = 4;

Result<std::uint64_t> next_checkpoint_number(const CheckpointFolder& folder) {
  VARPULIS_TRY(const std::vector<std::uint64_t> existing, folder.numbers());
  return existing.empty() ? std::uint64_t{1} : existing.back() + 1;
}

}  // namespace

/// A temporary file, named so that os::remove_unfinished() finds it after a crash.
class CheckpointDraft::Spool {
 public:
  explicit Spool(std::string target) : target_(std::move(target)) {}
  ~Spool() {
    std::ignore = file_->close();
    if (!path_.empty()) std::ignore = os::remove_file(path_);
  }
  Spool(const Spool&) = delete;
  Spool& operator=(const Spool&) = delete;

  Result<void> append(std::string_view more) {
    if (path_.empty()) VARPULIS_CHECK(outcome(create()));
    size_ += more.size();
    VARPULIS_CHECK(outcome(file_->write(more)));
    // One large flush at the end would delay the syncs of the journal, and so all requests.
    if (const std::uint64_t end = size_ - size_ % draft_buffer_bytes; end > flushed_) {
      file_->start_writeback(flushed_, end - flushed_);
      flushed_ = end;
    }
    return {};
  }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] state::StoredBytes bytes() const { return bytes_of_file(file_, size_, path_); }

  Result<void> rename_to(const std::string& path) {
    VARPULIS_CHECK(outcome(file_->sync()));
    VARPULIS_CHECK(outcome(file_->close()));
    VARPULIS_CHECK(outcome(os::rename_file(path_, path)));
    // If the sync fails, the destructor removes the file: recovery must not prefer it to a durable checkpoint.
    path_ = path;
    if (const std::error_code error = os::sync_parent_directory(path))
      return os::file_error("sync the directory of", path, error);
    path_.clear();
    return {};
  }

 private:
  std::error_code create() {
    for (std::uint64_t attempt = 0;; ++attempt) {
      std::string path = fmt::format("{}.{}-{}.new", target_, os::process_id(), attempt);
      auto [file, error] = os::File::open(path, {os::Access::read_write, os::Create::exclusive});
      if (error == std::errc::file_exists) continue;
      if (!error) path_ = std::move(path);
      *file_ = std::move(file);
      return error;
    }
  }
  [[nodiscard]] Result<void> outcome(std::error_code error) const {
    return error ? os::file_error("write", target_, error) : Result<void>();
  }

  const std::string target_;
  const std::shared_ptr<os::File> file_ = std::make_shared<os::File>();
  std::string path_;
  std::uint64_t size_ = 0, flushed_ = 0;
};

CheckpointDraft::CheckpointDraft(const CheckpointFolder& folder, std::uint64_t backlog_bytes)
    : folder_(folder), backlog_bytes_(backlog_bytes), writer_([this](std::string_view bytes) { write(bytes); }) {}

CheckpointDraft::~CheckpointDraft() = default;

void CheckpointDraft::write(std::string_view bytes) {
  while (status_ && !bytes.empty()) {
    const std::string_view part = bytes.substr(0, draft_buffer_bytes - buffer_.size());
    buffer_ += part;
    bytes.remove_prefix(part.size());
    if (buffer_.size() == draft_buffer_bytes) status_ = flush();
  }
}

Result<void> CheckpointDraft::begin() {
  std::error_code error;
  if (std::filesystem::create_directories(folder_.path(), error)) error = os::sync_directory(folder_.path() + "/..");
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot create {}: {}. Hint: a directory is required for the checkpoints, "
                                            "and it must be writable; choose another path",
                                            folder_.path(), error.message()));
  os::remove_unfinished(folder_.path());
  VARPULIS_TRY(number_, next_checkpoint_number(folder_));
  spool_ = std::make_unique<Spool>(folder_.path(number_));
  if (buffer_.size() == draft_buffer_bytes) base_ = usable_base();
  return base_ ? spool_->append(state::increment_magic) : Result<void>();
}

/// An unreadable or corrupt base is not an error: the full checkpoint that follows replaces it.
std::optional<CheckpointDraft::Base> CheckpointDraft::usable_base() const {
  const Result<std::uint64_t> number = folder_.base_of(number_ - 1);
  if (!number || number_ - *number >= CheckpointFolder::full_period) return std::nullopt;
  const Result<CheckpointFile> file = CheckpointFile::open(folder_.path(*number));
  if (!file || file->increment || backlog_bytes_ > file->bytes.size) return std::nullopt;
  Result<state::IncrementEncoder> encoder = state::IncrementEncoder::open(file->bytes);
  if (!encoder) return std::nullopt;
  return Base{.number = *number, .bytes = file->bytes, .encoder = std::move(*encoder)};
}

Result<void> CheckpointDraft::flush() {
  if (!spool_) VARPULIS_CHECK(begin());
  std::string edits;
  if (base_) {
    VARPULIS_TRY(edits, base_->encoder.encode(buffer_));
    if (spool_->size() + edits.size() > base_->bytes.size / increment_size_divisor ||
        state_bytes_ + buffer_.size() > base_->bytes.size * state::increment_growth_max)
      VARPULIS_CHECK(convert_to_full());
  }
  VARPULIS_CHECK(spool_->append(base_ ? edits : buffer_));
  state_bytes_ += buffer_.size();
  buffer_.clear();
  return {};
}

/// The engine serializes only once, so the bytes so far are recovered from their edits.
Result<void> CheckpointDraft::convert_to_full() {
  const std::unique_ptr<Spool> edits = std::exchange(spool_, std::make_unique<Spool>(folder_.path(number_)));
  const state::BlockSource source = state::apply_edits(edits->bytes(), base_->bytes, state_bytes_);
  base_.reset();
  return state::for_each_block(source, [this](std::string_view block) { return spool_->append(block); });
}

Result<void> CheckpointDraft::publish(std::string_view note) {
  VARPULIS_CHECK(flush());
  VARPULIS_TRY(const std::uint64_t number, next_checkpoint_number(folder_));
  // A checkpoint that was saved in between may have replaced the base. A state that has shrunk should release it.
  if (base_ && (number != number_ || state_bytes_ < base_->bytes.size / 2)) VARPULIS_CHECK(convert_to_full());
  if (base_) {
    const state::IncrementTrailer trailer{
        .state_bytes = state_bytes_, .base_number = base_->number, .base_checksum = base_->encoder.base_checksum()};
    VARPULIS_TRY(const std::string ending, state::increment_ending(spool_->bytes(), note, trailer));
    VARPULIS_CHECK(spool_->append(ending));
  }
  return spool_->rename_to(folder_.path(number));
}

Result<void> CheckpointDraft::commit(std::string_view note) {
  writer_.finish();
  if (status_) status_ = publish(note);
  spool_.reset();
  base_.reset();
  return status_;
}

}  // namespace varpulis::live
