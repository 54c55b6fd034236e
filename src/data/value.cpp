#include "data/value.h"

#include <new>

#include "data/amount.h"
#include "data/value_size.h"

namespace varpulis::data {

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::missing: return "missing";
    case Kind::null: return "null";
    case Kind::boolean: return "bool";
    case Kind::integer: return "int";
    case Kind::real: return "float";
    case Kind::text: return "string";
    case Kind::timestamp: return "timestamp";
    case Kind::duration: return "duration";
    case Kind::array: return "array";
    case Kind::map: return "map";
  }
  return "unknown";
}

const Value* Map::find(std::string_view key) const {
  for (const Entry& entry : entries_) {
    if (entry.first == key) return &entry.second;
  }
  return nullptr;
}

void Map::set(std::string_view key, Value value) {
  for (Entry& entry : entries_) {
    if (entry.first == key) {
      entry.second = std::move(value);
      return;
    }
  }
  entries_.emplace_back(std::string(key), std::move(value));
}

/// Every array and map in a Value is one of these.
template <typename Content>
struct SizedContent : Content {
  static constexpr unsigned depth_bits = 16;

  explicit SizedContent(Content from) : Content(std::move(from)) {}
  [[nodiscard]] static const SizedContent& of(const Content& content) {
    return static_cast<const SizedContent&>(content);
  }
  /// No bytes: not measured yet.
  [[nodiscard]] ValueSize stored_size() const {
    const std::uint64_t word = packed_size.load(std::memory_order_relaxed);
    return {word >> depth_bits, word & ValueSize::depth_max};
  }
  void store_size(ValueSize size) const {
    packed_size.store(size.bytes << depth_bits | size.depth, std::memory_order_relaxed);
  }

  mutable std::atomic<std::uint64_t> packed_size{0};  // threads that race store the same number
};

namespace {

void add_sizes(ValueSize& size, const Array& array) {
  for (const Value& element : array) size.add_element(element.kind() < Kind::text ? ValueSize() : size_of(element));
}

void add_sizes(ValueSize& size, const Map& map) {
  for (const auto& [key, value] : map.entries()) size.add_entry(key, size_of(value));
}

template <typename Content>
ValueSize size_of_content(const Content& content) {
  const auto& sized = SizedContent<Content>::of(content);
  if (const ValueSize stored = sized.stored_size(); stored.bytes != 0) return stored;
  ValueSize size = ValueSize::of_empty_container();
  add_sizes(size, content);
  sized.store_size(size);
  return size;
}

template <typename Content>
std::uint64_t estimated_bytes_of_content(const Content& content) {
  return std::max<std::uint64_t>(SizedContent<Content>::of(content).stored_size().bytes,
                                 content.size() * sizeof(Value));
}

}  // namespace

/// What long texts, arrays and maps share. The count is atomic because outputs cross threads.
struct Value::Block {
  struct Text;
  template <typename Content>
  struct With;

  std::atomic<std::uint32_t> references{1};
  bool is_amount = false;  // it is part of an AmountBlock
};

struct Value::Block::Text : Block {
  explicit Text(std::size_t size) : text_size(size) {}
  /// Those of a plain text follow the block in the same allocation.
  [[nodiscard]] char* characters() { return reinterpret_cast<char*>(this + 1); }
  std::size_t text_size;
};

template <typename Content>
struct Value::Block::With : Block {
  explicit With(Content from) : content(std::move(from)) {}
  SizedContent<Content> content;
};

struct Value::AmountBlock : Block::Text {
  AmountBlock(std::size_t size, Amount meant) : Text(size), amount(std::move(meant)) { is_amount = true; }
  [[nodiscard]] char* text() { return reinterpret_cast<char*>(this + 1); }
  Amount amount;
};

void Value::retain() const noexcept { block()->references.fetch_add(1, std::memory_order_relaxed); }

// Not inlined: GCC would take the release of one of several references for a use after free.
[[gnu::noinline]] void Value::drop() noexcept {
  // The only owner needs no atomic decrement, because no other thread can add a reference.
  std::atomic<std::uint32_t>& references = block()->references;
  if (references.load(std::memory_order_acquire) != 1 && references.fetch_sub(1, std::memory_order_acq_rel) != 1)
    return;
  if (block()->is_amount) static_cast<AmountBlock*>(block())->~AmountBlock();
  if (kind_ == Kind::array) delete static_cast<Block::With<Array>*>(block());
  else if (kind_ == Kind::map) delete static_cast<Block::With<Map>*>(block());
  else ::operator delete(block());
}

Value Value::amount(std::string_view text, Amount amount) {
  Value value;
  value.kind_ = Kind::text;
  auto* const made =
      new (::operator new(sizeof(AmountBlock) + text.size())) AmountBlock(text.size(), std::move(amount));
  text.copy(made->text(), text.size());
  value.block_ = made;
  value.size_ = on_heap;
  return value;
}

const Amount* Value::amount_of_block() const {
  return block()->is_amount ? &static_cast<const AmountBlock*>(block())->amount : nullptr;
}

Value Value::text(std::string_view text) {
  Value value;
  value.kind_ = Kind::text;
  if (text.size() <= inline_max) {
    if (!text.empty()) std::memcpy(value.inline_text(), text.data(), text.size());
    value.size_ = static_cast<std::uint8_t>(text.size());
  } else {
    auto* const made = new (::operator new(sizeof(Block::Text) + text.size())) Block::Text(text.size());
    std::memcpy(made->characters(), text.data(), text.size());
    value.block_ = made;
    value.size_ = on_heap;
  }
  return value;
}

Value Value::array(Array elements) {
  Value value;
  value.kind_ = Kind::array;
  value.block_ = new Block::With<Array>(std::move(elements));
  value.size_ = on_heap;
  return value;
}

Value Value::map(Map map) {
  Value value;
  value.kind_ = Kind::map;
  value.block_ = new Block::With<Map>(std::move(map));
  value.size_ = on_heap;
  return value;
}

std::string_view Value::as_text() const {
  VARPULIS_DCHECK(kind_ == Kind::text);
  if (size_ != on_heap) return {inline_text(), size_};
  auto* const text = static_cast<Block::Text*>(block());
  return {text->is_amount ? static_cast<AmountBlock*>(text)->text() : text->characters(), text->text_size};
}

const Array& Value::as_array() const {
  VARPULIS_DCHECK(kind_ == Kind::array);
  return static_cast<const Block::With<Array>*>(block())->content;
}

const Map& Value::as_map() const {
  VARPULIS_DCHECK(kind_ == Kind::map);
  return static_cast<const Block::With<Map>*>(block())->content;
}

std::size_t Value::heap_bytes() const {
  if (!is_shared()) return 0;
  if (kind_ == Kind::text) return (block()->is_amount ? sizeof(AmountBlock) : sizeof(Block::Text)) + as_text().size();
  if (kind_ == Kind::array) {
    std::size_t bytes = sizeof(Block::With<Array>);
    for (const Value& element : as_array()) bytes += sizeof(Value) + element.heap_bytes();
    return bytes;
  }
  std::size_t bytes = sizeof(Block::With<Map>);
  for (const auto& [key, value] : as_map().entries()) {
    bytes += sizeof(Map::Entry) + key.capacity() + value.heap_bytes();
  }
  return bytes;
}

ValueSize size_of(const Value& value) {
  switch (value.kind()) {
    case Kind::text: return ValueSize::of_text(value.as_text().size());
    case Kind::array: return size_of_content(value.as_array());
    case Kind::map: return size_of_content(value.as_map());
    default: return {};
  }
}

std::uint64_t estimated_bytes(const Value& value) {
  switch (value.kind()) {
    case Kind::text: return value.as_text().size();
    case Kind::array: return estimated_bytes_of_content(value.as_array());
    case Kind::map: return estimated_bytes_of_content(value.as_map());
    default: return 0;
  }
}

Value array_of_size(Array elements, ValueSize size) {
  Value array = Value::array(std::move(elements));
  SizedContent<Array>::of(array.as_array()).store_size(size);
  return array;
}

}  // namespace varpulis::data
