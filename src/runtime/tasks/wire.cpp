#include "runtime/tasks/wire.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "state/snapshot.h"

namespace varpulis::runtime {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr std::size_t varint_bytes_max = 10;
constexpr std::size_t text_padding = 64;  // kernels read whole vectors

char* put_varint(char* to, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7U) *to++ = static_cast<char>(number | 0x80U);
  *to++ = static_cast<char>(number);
  return to;
}

bool are_all_below(std::span<const std::uint32_t> numbers, std::size_t end) {
  std::uint32_t largest = 0;
  for (const std::uint32_t each : numbers) largest = std::max(largest, each);
  return numbers.empty() || largest < end;
}

}  // namespace

void WireWriter::varint(std::uint64_t number) {
  if (number < 0x80) return bytes_.push_back(static_cast<char>(number));
  char encoded[varint_bytes_max];
  bytes_.append(encoded, static_cast<std::size_t>(put_varint(encoded, number) - encoded));
}

void WireWriter::item(std::int64_t number) {
  varint((static_cast<std::uint64_t>(number) << 1U) ^ (number < 0 ? UINT64_MAX : 0));
}

void WireWriter::item(std::string_view text) {
  varint(text.size());
  bytes_ += text;
}

void WireWriter::item(const data::Value& value) {
  state::SnapshotWriter encoded;
  encoded.put(value);
  item(encoded.bytes());
}

void WireWriter::epoch(std::uint64_t first_position, std::uint32_t positions) {
  varint(first_position);
  varint(positions);
}

void WireWriter::item(const std::vector<catalog::TimeStep>& steps) {
  varint(steps.size());
  const std::size_t begin = bytes_.size();
  bytes_.resize(begin + steps.size() * 2 * varint_bytes_max);
  char* to = bytes_.data() + begin;
  catalog::TimeStep last;
  for (const catalog::TimeStep& step : steps) {
    to = put_varint(to, std::uint64_t{step.position - last.position} * 2 + (step.inferred ? 1 : 0));
    to = put_varint(to, static_cast<std::uint64_t>(step.time.ns) - static_cast<std::uint64_t>(last.time.ns));
    last = step;
  }
  bytes_.resize(static_cast<std::size_t>(to - bytes_.data()));
}

template <typename T>
void WireWriter::array(const data::Buffer<T>& elements, std::size_t count) {
  item(!elements.empty());
  if (!elements.empty()) bytes_.append(reinterpret_cast<const char*>(elements.data()), count * sizeof(T));
}

void WireWriter::bitmap(const data::Bitmap& bits, std::size_t count) {
  item(!bits.empty());
  if (!bits.empty()) bytes_.append(reinterpret_cast<const char*>(bits.words()), (count + 7) / 8);
}

void WireWriter::names(const std::vector<std::string>& all) {
  varint(all.size());
  for (const std::string& name : all) item(name);
}

void WireWriter::column(const data::Column& values, std::size_t count) {
  varint(static_cast<std::uint64_t>(values.kind));
  varint(static_cast<std::uint64_t>(values.numbers));
  bitmap(values.present, count);
  bitmap(values.nulls, count);
  if (values.kind == data::ColumnKind::boolean) {
    bitmap(values.truth, count);
  } else if (values.kind == data::ColumnKind::text) {
    for (std::size_t i = 0; i < count; ++i) item(values.texts[i].view());
  } else if (values.kind == data::ColumnKind::dynamic) {
    state::SnapshotWriter encoded;
    for (std::size_t i = 0; i < count; ++i) encoded.put(values.value(i));
    item(encoded.bytes());
  } else {
    array(values.words, count);
    if (values.kind == data::ColumnKind::number && values.numbers == data::Numbers::mixed)
      bitmap(values.integers, count);
  }
}

void WireWriter::item(const data::Rows& rows) {
  const std::size_t count = rows.size();
  varint(count);
  if (count == 0) return;
  const data::Rows dense = data::compact(rows);
  array(dense.keys->position, count);
  array(dense.keys->time, count);
  array(dense.keys->list, count);
  array(dense.keys->deadline, count);
  array(dense.keys->root, count);
  array(dense.keys->flags, count);
  names(dense.batch->schema->names());
  for (const data::ColumnPtr& each : dense.batch->columns) column(*each, count);
  varint(dense.batch->shapes.size());
  for (const data::Shape& shape : dense.batch->shapes) {
    varint(shape.size());
    for (const std::uint32_t number : shape) varint(number);
  }
  if (!dense.batch->shapes.empty()) array(dense.batch->shape_of_row, count);
  item(dense.type ? std::string_view(*dense.type) : std::string_view());
  item(dense.types != nullptr);
  if (!dense.types) return;
  names(*dense.types->names);
  array(dense.types->of_row, count);
}

std::uint64_t WireReader::varint() {
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < std::min(rest_.size(), varint_bytes_max); ++i) {
    const auto byte = static_cast<std::uint8_t>(rest_[i]);
    number |= std::uint64_t{byte & 0x7fU} << (7 * i);
    if (byte >= 0x80) continue;
    rest_.remove_prefix(i + 1);
    return number;
  }
  require(false);
  return 0;
}

std::string_view WireReader::take(std::uint64_t size) {
  require(size <= rest_.size());
  const std::string_view taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  return taken;
}

std::size_t WireReader::count() {
  const std::uint64_t size = varint();
  require(size <= rest_.size() && size <= UINT32_MAX);
  return is_valid_ ? size : 0;
}

void WireReader::item(std::int64_t& number) {
  const std::uint64_t folded = varint();
  number = static_cast<std::int64_t>((folded >> 1U) ^ (folded % 2 == 0 ? 0 : UINT64_MAX));
}

void WireReader::item(data::Value& value) {
  state::SnapshotReader encoded(take(varint()));
  require(encoded.get(value).ok() && encoded.at_end());
}

void WireReader::epoch(std::uint64_t& first_position, std::uint32_t& positions) {
  item(first_position);
  item(positions);
  require(positions <= positions_max);
  first_position_ = first_position;
  positions_ = std::max<std::uint32_t>(positions, 1);  // the end of input has position 0
}

void WireReader::position(std::uint32_t& offset) {
  item(offset);
  require(offset < positions_);
}

void WireReader::item(std::vector<catalog::TimeStep>& steps) {
  steps.resize(count());
  std::uint64_t offset = 0, time = 0;
  for (catalog::TimeStep& step : steps) {
    const std::uint64_t head = varint();
    offset += head / 2;
    time += varint();
    require(offset < positions_);
    step = {.position = static_cast<std::uint32_t>(offset),
            .time = {static_cast<std::int64_t>(time)},
            .inferred = head % 2 != 0};
  }
}

template <typename T>
void WireReader::array(data::Buffer<T>& elements, std::size_t size) {
  if (varint() == 0) return;
  const std::string_view bytes = take(size * sizeof(T));
  if (bytes.empty()) return;
  elements.resize(size);
  std::memcpy(elements.data(), bytes.data(), bytes.size());
}

void WireReader::bitmap(data::Bitmap& bits, std::size_t size) {
  if (varint() == 0) return;
  const std::string_view bytes = take((size + 7) / 8);
  if (bytes.empty()) return;
  bits.assign(size, false);
  std::memcpy(bits.words(), bytes.data(), bytes.size());
  bits.clear_tail();
}

data::SchemaPtr WireReader::names() {
  const std::string_view from = rest_;
  std::vector<std::string_view> all(count());
  for (std::string_view& name : all) name = take(varint());
  if (!is_valid_) return std::make_shared<const data::Schema>();
  const std::string_view encoded = from.substr(0, from.size() - rest_.size());
  if (const auto found = known_.schemas.find(encoded); found != known_.schemas.end()) return found->second;
  if (known_.schemas.size() == WireNames::entries_max) known_.schemas.clear();
  auto schema = std::make_shared<const data::Schema>(std::vector<std::string>(all.begin(), all.end()));
  return known_.schemas.emplace(encoded, std::move(schema)).first->second;
}

std::shared_ptr<const std::string> WireReader::type_name() {
  const std::string_view name = take(varint());
  if (const auto found = known_.types.find(name); found != known_.types.end()) return found->second;
  if (known_.types.size() == WireNames::entries_max) known_.types.clear();
  return known_.types.emplace(name, std::make_shared<const std::string>(name)).first->second;
}

void WireReader::texts(data::Column& values) {
  std::size_t long_bytes = 0;
  values.texts.resize(values.rows);
  for (data::TextView& text : values.texts) {
    text = data::TextView(take(varint()));
    if (!text.is_inline()) long_bytes += text.size();
  }
  if (long_bytes == 0) return;
  auto owner = std::make_shared<std::string>(long_bytes + text_padding, '\0');
  char* to = owner->data();
  for (data::TextView& text : values.texts) {
    if (text.is_inline()) continue;
    std::ranges::copy(text.view(), to);
    text = data::TextView(std::string_view(to, text.size()));
    to += text.size();
  }
  values.owners.push_back(std::move(owner));
}

data::ColumnPtr WireReader::column(std::size_t size) {
  auto values = std::make_shared<data::Column>();
  const std::uint64_t kind = varint();
  const std::uint64_t numbers = varint();
  require(kind <= static_cast<std::uint64_t>(data::ColumnKind::dynamic) &&
          numbers <= static_cast<std::uint64_t>(data::Numbers::mixed));
  if (!is_valid_) return values;
  values->kind = static_cast<data::ColumnKind>(kind);
  values->numbers = static_cast<data::Numbers>(numbers);
  values->rows = static_cast<std::uint32_t>(size);
  bitmap(values->present, size);
  bitmap(values->nulls, size);
  if (values->kind == data::ColumnKind::boolean) {
    bitmap(values->truth, size);
    require(!values->truth.empty());
  } else if (values->kind == data::ColumnKind::text) {
    texts(*values);
  } else if (values->kind == data::ColumnKind::dynamic) {
    state::SnapshotReader encoded(take(varint()));
    for (std::size_t i = 0; i < size && is_valid_; ++i) require(encoded.get(values->values.emplace_back()).ok());
  } else {
    array(values->words, size);
    const bool is_mixed = values->kind == data::ColumnKind::number && values->numbers == data::Numbers::mixed;
    if (is_mixed) bitmap(values->integers, size);
    require(!values->words.empty() && is_mixed != values->integers.empty());
  }
  return values;
}

data::KeysPtr WireReader::keys(std::size_t size) {
  auto result = std::make_shared<data::Keys>();
  result->first_position = first_position_;
  array(result->position, size);
  array(result->time, size);
  array(result->list, size);
  array(result->deadline, size);
  array(result->root, size);
  array(result->flags, size);
  require(!result->position.empty() && !result->time.empty() && are_all_below(result->position, positions_));
  return result;
}

data::BatchPtr WireReader::batch(std::size_t size) {
  auto result = std::make_shared<data::Batch>();
  result->rows = static_cast<std::uint32_t>(size);
  result->schema = names();
  for (std::size_t c = 0; c < result->schema->size() && is_valid_; ++c) result->columns.push_back(column(size));
  result->shapes.resize(count());
  for (data::Shape& shape : result->shapes) {
    shape.resize(count());
    for (std::uint32_t& number : shape) item(number);
    require(are_all_below(shape, result->columns.size()));
  }
  if (!result->shapes.empty()) array(result->shape_of_row, size);
  require(are_all_below(result->shape_of_row, result->shapes.size()));
  return result;
}

void WireReader::item(data::Rows& rows) {
  rows = {};
  const std::size_t size = count();
  if (size == 0) return;
  rows.keys = keys(size);
  rows.batch = batch(size);
  rows.type = type_name();
  if (varint() != 0) {
    auto types = std::make_shared<data::RowTypes>();
    const data::SchemaPtr all = names();
    types->names = {all, &all->names()};
    array(types->of_row, size);
    require(!types->of_row.empty() && are_all_below(types->of_row, all->size()));
    rows.types = std::move(types);
  }
  if (is_valid_) rows.selection = data::Selection::all(size);
}

}  // namespace varpulis::runtime
