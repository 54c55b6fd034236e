#include "formats/arrow/flat_table.h"

#include <flatbuffers/flatbuffers.h>

#include "formats/shared/table/arrow_field.h"

namespace varpulis::formats::arrow {

struct FlatTable::Buffer {
  explicit Buffer(std::string_view from)
      : bytes(from.begin(), from.end()), verifier(bytes.data(), bytes.size()), budget(64 * bytes.size()) {}
  bool check(bool is_valid) {
    is_ok = is_ok && is_valid;
    return is_ok;
  }
  /// Offsets may share their target, so that a small buffer could unfold into a huge tree.
  bool spend(std::size_t size) { return check(std::exchange(budget, budget - size) >= size); }

  std::vector<std::uint8_t> bytes;
  flatbuffers::Verifier verifier;
  std::size_t budget;
  bool is_ok = true;
};

FlatTable FlatTable::root(std::string_view bytes) {
  FlatTable start;
  start.buffer_ = std::make_shared<Buffer>(bytes);
  return start.buffer_->check(!bytes.empty()) ? start.table_at(start.buffer_->bytes.data()) : start;
}

bool FlatTable::ok() const { return buffer_->is_ok; }

const std::uint8_t* FlatTable::address(int field) const {
  if (!exists()) return nullptr;
  return reinterpret_cast<const flatbuffers::Table*>(table_)->GetAddressOf(
      flatbuffers::FieldIndexToOffset(static_cast<flatbuffers::voffset_t>(field)));
}

const std::uint8_t* FlatTable::follow(const std::uint8_t* offset) const {
  if (offset == nullptr) return nullptr;
  const std::size_t distance = buffer_->verifier.VerifyOffset(static_cast<std::size_t>(offset - buffer_->bytes.data()));
  return buffer_->check(distance > 0) ? offset + distance : nullptr;
}

FlatTable FlatTable::table_at(const std::uint8_t* offset) const {
  FlatTable result = *this;
  result.table_ = follow(offset);
  if (result.exists() &&
      !buffer_->check(buffer_->verifier.VerifyTableStart(result.table_) && buffer_->verifier.EndTable()))
    result.table_ = nullptr;
  return result;
}

std::int64_t FlatTable::number(int field, std::size_t width, std::int64_t otherwise) const {
  const std::uint8_t* const at = address(field);
  return at != nullptr && buffer_->check(buffer_->verifier.VerifyFromPointer(at, width))
             ? codec::load_integer(at, width, 0)
             : otherwise;
}

std::string_view FlatTable::bytes(int field, std::size_t width) const {
  const std::uint8_t* const at = follow(address(field));
  if (at == nullptr || !buffer_->check(buffer_->verifier.VerifyVectorOrString(at, width))) return "";
  const std::size_t size = flatbuffers::ReadScalar<flatbuffers::uoffset_t>(at) * width;
  return {reinterpret_cast<const char*>(at) + sizeof(flatbuffers::uoffset_t), buffer_->spend(size) ? size : 0};
}

FlatTable FlatTable::table(int field) const { return table_at(address(field)); }

std::vector<FlatTable> FlatTable::tables(int field) const {
  const std::string_view offsets = bytes(field, sizeof(flatbuffers::uoffset_t));
  std::vector<FlatTable> result;
  for (std::size_t i = 0; i < offsets.size() && ok(); i += sizeof(flatbuffers::uoffset_t))
    result.push_back(table_at(reinterpret_cast<const std::uint8_t*>(&offsets[i])));
  return result;
}

}  // namespace varpulis::formats::arrow
