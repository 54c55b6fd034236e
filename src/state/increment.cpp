#include "state/increment.h"

#include <algorithm>
#include <array>
#include <bit>

#include <fmt/format.h>

#include "data/xxh3.h"

namespace varpulis::state {
namespace {

constexpr std::string_view seal_mark = "VARPULIS";
constexpr std::size_t seal_bytes = sizeof(std::uint64_t) + seal_mark.size();
constexpr std::size_t increment_tail_bytes = sizeof(IncrementTrailer) + seal_bytes;

Error corrupt_checkpoint(std::string_view why) {
  return {ErrorCode::invalid_data, fmt::format("the checkpoint is corrupt: {}. Hint: restore it from a backup", why)};
}

template <typename Plain>
std::string object_representation(const Plain& value) {
  const auto bytes = std::bit_cast<std::array<char, sizeof(Plain)>>(value);
  return {bytes.begin(), bytes.end()};
}

std::string seal_of(std::uint64_t checksum) { return object_representation(checksum).append(seal_mark); }

Result<std::uint64_t> hash_stored(const StoredBytes& bytes, std::string_view suffix,
                                  const std::function<void(std::string_view)>& visit) {
  XXH3_state_t hash{};
  XXH3_64bits_reset(&hash);
  const auto take = [&](std::string_view block) {
    XXH3_64bits_update(&hash, block.data(), block.size());
    if (visit) visit(block);
    return Result<void>();
  };
  VARPULIS_CHECK(for_each_block(bytes.blocks(), take));
  XXH3_64bits_update(&hash, suffix.data(), suffix.size());
  return std::uint64_t{XXH3_64bits_digest(&hash)};
}

void append_edit_number(std::string& to, std::uint64_t number) {
  for (; number >= 0x80U; number >>= 7U) to += static_cast<char>(number | 0x80U);
  to += static_cast<char>(number);
}

class EditReader {
 public:
  EditReader(StoredBytes edits, StoredBytes base, std::uint64_t state_bytes)
      : end_(edits.size), missing_(state_bytes), edits_(std::move(edits)), base_(std::move(base)) {}

  Result<std::string> operator()() {
    std::string block;
    block.reserve(std::min<std::uint64_t>(missing_, source_block_bytes));
    while (block.size() < source_block_bytes) {
      if (run_ == 0 && !is_literal_ && at_ == end_) {
        if (missing_ > 0) return corrupt_checkpoint(fmt::format("the increment lacks {} bytes", missing_));
        break;
      }
      if (run_ == 0 ? begin_run() : continue_run(block)) continue;
      VARPULIS_CHECK(edits_.status());
      VARPULIS_CHECK(base_.status());
      return corrupt_checkpoint(fmt::format("invalid edit at offset {} of the increment", at_));
    }
    return block;
  }

 private:
  bool get(std::uint64_t& number) {
    number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const std::string_view rest = edits_.at(at_++);
      if (rest.empty()) return false;
      const std::uint64_t byte = static_cast<unsigned char>(rest.front());
      number |= (byte & 0x7fU) << shift;
      if (byte < 0x80U) return true;
    }
    return false;
  }

  bool begin_run() {
    is_literal_ = !is_literal_;
    std::uint64_t jump = 0;
    if (!get(run_) || run_ > missing_ || (!is_literal_ && !get(jump))) return false;
    cursor_ += (jump & 1U) != 0 ? ~(jump >> 1U) : jump >> 1U;
    missing_ -= run_;
    return true;
  }

  bool continue_run(std::string& block) {
    const std::uint64_t wanted = std::min<std::uint64_t>(run_, source_block_bytes - block.size());
    const std::string_view bytes = (is_literal_ ? edits_.at(at_) : base_.at(cursor_)).substr(0, wanted);
    block += bytes;
    run_ -= bytes.size();
    cursor_ += bytes.size();
    if (is_literal_) at_ += bytes.size();
    return !bytes.empty();
  }

  std::uint64_t end_, missing_;
  PagedBytes edits_, base_;
  std::uint64_t at_ = increment_magic.size(), cursor_ = 0;
  std::uint64_t run_ = 0;  // bytes left of the current literal or copy
  bool is_literal_ = false;
};

}  // namespace

Result<std::uint64_t> verify_checksum(const StoredBytes& file, const std::function<void(std::string_view)>& visit) {
  if (file.size < seal_bytes) return corrupt_checkpoint("the data is truncated");
  const StoredBytes content{.size = file.size - seal_bytes, .read = file.read};
  VARPULIS_TRY(const std::uint64_t checksum, hash_stored(content, "", visit));
  VARPULIS_TRY(const std::string seal, file.slice(content.size, seal_bytes));
  if (seal != seal_of(checksum)) return corrupt_checkpoint("checksum mismatch");
  return checksum;
}

void append_edit(std::string& to, std::string_view literal, std::uint64_t copy_bytes, std::int64_t jump) {
  append_edit_number(to, literal.size());
  to += literal;
  append_edit_number(to, copy_bytes);
  const std::uint64_t doubled = static_cast<std::uint64_t>(jump) << 1U;
  append_edit_number(to, jump < 0 ? ~doubled : doubled);
}

Result<std::string> increment_ending(const StoredBytes& written, std::string_view note, IncrementTrailer trailer) {
  trailer.edits_end = written.size;
  const std::string ending = std::string(note).append(object_representation(trailer));
  VARPULIS_TRY(const std::uint64_t checksum, hash_stored(written, ending, nullptr));
  return ending + seal_of(checksum);
}

Result<std::optional<IncrementTrailer>> read_increment_trailer(const StoredBytes& file) {
  VARPULIS_TRY(const std::string header, file.slice(0, increment_magic.size()));
  if (header != increment_magic) return std::optional<IncrementTrailer>();
  if (file.size < header.size() + increment_tail_bytes) return corrupt_checkpoint("the increment is truncated");
  std::array<char, sizeof(IncrementTrailer)> bytes{};
  VARPULIS_CHECK(file.read(file.size - increment_tail_bytes, bytes));
  const auto trailer = std::bit_cast<IncrementTrailer>(bytes);
  if (trailer.edits_end < header.size() || trailer.edits_end > file.size - increment_tail_bytes)
    return corrupt_checkpoint(fmt::format("invalid offset {} in the increment", trailer.edits_end));
  return std::optional(trailer);
}

Result<std::string> read_increment_note(const StoredBytes& file, const IncrementTrailer& trailer) {
  return file.slice(trailer.edits_end, file.size - increment_tail_bytes - trailer.edits_end);
}

BlockSource apply_edits(StoredBytes written, StoredBytes base, std::uint64_t state_bytes) {
  return EditReader(std::move(written), std::move(base), state_bytes);
}

Result<BlockSource> merge_increment(StoredBytes increment, StoredBytes base) {
  VARPULIS_TRY(const std::optional<IncrementTrailer> trailer, read_increment_trailer(increment));
  if (!trailer) return corrupt_checkpoint("invalid header of the increment");
  VARPULIS_CHECK(verify_checksum(increment));
  VARPULIS_TRY(const std::uint64_t checksum, verify_checksum(base));
  if (checksum != trailer->base_checksum) return corrupt_checkpoint("the increment belongs to another full checkpoint");
  if (trailer->state_bytes > increment_growth_max * base.size)
    return corrupt_checkpoint(
        fmt::format("the increment claims {} bytes for a base of {}", trailer->state_bytes, base.size));
  increment.size = trailer->edits_end;
  return apply_edits(std::move(increment), std::move(base), trailer->state_bytes);
}

}  // namespace varpulis::state
