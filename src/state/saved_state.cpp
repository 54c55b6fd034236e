#include "state/saved_state.h"

#include <cstring>

#include <fmt/format.h>

#include "data/xxh3.h"
#include "state/snapshot.h"

namespace varpulis::state {
namespace {

constexpr std::string_view end_mark = "VARPULIS";
constexpr std::size_t trailer_bytes = 8 + 8 + end_mark.size();

std::string number_bytes(std::uint64_t number) {
  std::string bytes(sizeof number, '\0');
  std::memcpy(bytes.data(), &number, sizeof number);
  return bytes;
}

std::uint64_t number_at(std::string_view bytes, std::size_t at) {
  std::uint64_t number = 0;
  std::memcpy(&number, bytes.data() + at, sizeof number);
  return number;
}

Error damaged(std::string_view why) {
  return {ErrorCode::invalid_data, fmt::format("the saved state is corrupt: {}. Hint: restore it from a backup", why)};
}

Result<void> read_directory(std::string_view bytes,
                            const std::function<Result<void>(BlobName, std::uint64_t size)>& add) {
  SnapshotReader from(bytes);
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (std::uint64_t i = 0; i < count; ++i) {
    BlobName name;
    std::uint64_t version = 0, first_class = 0, end_class = 0, size = 0;
    VARPULIS_CHECK(from.get(name.stream));
    VARPULIS_CHECK(from.get(name.part));
    VARPULIS_CHECK(from.get(version));
    VARPULIS_CHECK(from.get(first_class));
    VARPULIS_CHECK(from.get(end_class));
    VARPULIS_CHECK(from.get(name.key));
    VARPULIS_CHECK(from.get(name.fingerprint));
    VARPULIS_CHECK(from.get(size));
    name.version = static_cast<std::uint32_t>(version);
    name.first_class = static_cast<std::uint32_t>(first_class);
    name.end_class = static_cast<std::uint32_t>(end_class);
    VARPULIS_CHECK(add(std::move(name), size));
  }
  return {};
}

}  // namespace

struct SavedStateWriter::Hash {
  XXH3_state_t state;
};

SavedStateWriter::SavedStateWriter(Write write) : write_(std::move(write)), hash_(std::make_unique<Hash>()) {
  XXH3_64bits_reset(&hash_->state);
  this->write(SavedState::magic);
}

SavedStateWriter::~SavedStateWriter() = default;

void SavedStateWriter::write(std::string_view bytes) {
  XXH3_64bits_update(&hash_->state, bytes.data(), bytes.size());
  offset_ += bytes.size();
  for (std::size_t at = 0; at < bytes.size(); at += block_bytes_max) write_(bytes.substr(at, block_bytes_max));
}

void SavedStateWriter::add(BlobName name, std::string_view bytes) {
  write(bytes);
  entries_.push_back({.name = std::move(name), .size = bytes.size()});
}

void SavedStateWriter::add_shards(std::vector<BlobName> names,
                                  const std::function<void(std::uint32_t, SnapshotWriter&)>& save) {
  class BlobSink final : public ByteSink {
   public:
    explicit BlobSink(SavedStateWriter& to) : to_(to) {}
    void write(std::string_view block) override { to_.write(block); }

   private:
    SavedStateWriter& to_;
  };
  BlobSink sink(*this);
  const std::uint64_t begin = offset_;
  for (std::uint32_t shard = 0; shard < names.size(); ++shard) {
    SnapshotWriter blob(sink);
    save(shard, blob);
    blob.flush();
    entries_.push_back({.name = std::move(names[shard]), .size = blob.size()});
  }
  if (offset_ == begin) entries_.resize(entries_.size() - names.size());
}

void SavedStateWriter::add(const SavedState& from) {
  for (const Blob& blob : from.blobs()) add(blob.name, blob.bytes);
}

Result<void> SavedStateWriter::add_copy(const std::function<Result<std::string>(const Write& write)>& copy) {
  std::uint64_t end = offset_;
  std::size_t header_left = SavedState::magic.size();
  const auto write_blobs = [&](std::string_view bytes) {
    const std::size_t skipped = std::min(header_left, bytes.size());
    header_left -= skipped;
    write(bytes.substr(skipped));
  };
  const auto add_entry = [&](BlobName name, std::uint64_t size) {
    end += size;
    entries_.push_back({.name = std::move(name), .size = size});
    return Result<void>();
  };
  VARPULIS_TRY(const std::string copied, copy(write_blobs));
  VARPULIS_CHECK(read_directory(copied, add_entry));
  if (end != offset_) return damaged(fmt::format("its copy has {} bytes instead of {}", offset_, end));
  return {};
}

std::string SavedStateWriter::directory() const {
  SnapshotWriter to;
  to.put(std::uint64_t{entries_.size()});
  for (const Entry& entry : entries_) {
    to.put(entry.name.stream);
    to.put(entry.name.part);
    to.put(std::uint64_t{entry.name.version});
    to.put(std::uint64_t{entry.name.first_class});
    to.put(std::uint64_t{entry.name.end_class});
    to.put(entry.name.key);
    to.put(entry.name.fingerprint);
    to.put(entry.size);
  }
  return to.take();
}

void SavedStateWriter::finish() {
  const std::uint64_t directory_offset = offset_;
  write(directory());
  write(number_bytes(directory_offset));
  write(number_bytes(XXH3_64bits_digest(&hash_->state)));
  write(end_mark);
}

Result<SavedState> SavedState::open(std::string_view bytes) {
  if (!bytes.starts_with(magic)) {
    if (!bytes.starts_with(any_magic)) return damaged("invalid header, or not a checkpoint file");
    return Error(ErrorCode::version_mismatch,
                 "the saved state was written by a newer release. Hint: upgrade Varpulis to read it");
  }
  if (bytes.size() < magic.size() + trailer_bytes || !bytes.ends_with(end_mark))
    return damaged("the data is truncated");
  const std::size_t trailer = bytes.size() - trailer_bytes;
  if (XXH3_64bits(bytes.data(), trailer + 8) != number_at(bytes, trailer + 8)) return damaged("checksum mismatch");
  const std::uint64_t directory = number_at(bytes, trailer);
  if (directory < magic.size() || directory > trailer) return damaged("invalid index offset");

  SavedState state;
  std::uint64_t offset = magic.size();
  const auto add = [&](BlobName name, std::uint64_t size) -> Result<void> {
    if (size > directory - offset)
      return damaged(fmt::format("{} of {} extends past the end of the data", name.part, name.stream));
    state.by_stream_[name.stream].push_back(static_cast<std::uint32_t>(state.blobs_.size()));
    state.blobs_.push_back({.name = std::move(name), .bytes = bytes.substr(offset, size)});
    offset += size;
    return {};
  };
  VARPULIS_CHECK(read_directory(bytes.substr(directory, trailer - directory), add));
  return state;
}

const std::vector<std::uint32_t>& SavedState::of_stream(std::string_view stream) const {
  static const std::vector<std::uint32_t> none;
  const auto found = by_stream_.find(std::string(stream));
  return found == by_stream_.end() ? none : found->second;
}

const Blob* SavedState::find(std::string_view stream, std::string_view part) const {
  for (const std::uint32_t number : of_stream(stream)) {
    if (blobs_[number].name.part == part) return &blobs_[number];
  }
  return nullptr;
}

}  // namespace varpulis::state
