#include "data/value.h"

#include <new>

#include "data/amount.h"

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

/// What long texts, arrays and maps share. The count is atomic because outputs cross threads.
struct Value::Block {
  template <typename Content>
  struct With;

  /// Those of a plain text follow the block in the same allocation.
  [[nodiscard]] char* characters() { return reinterpret_cast<char*>(this + 1); }

  std::atomic<std::uint32_t> references{1};
  bool is_amount = false;  // it is part of an AmountBlock
  std::size_t text_size = 0;
};

template <typename Content>
struct Value::Block::With : Block {
  explicit With(Content from) : content(std::move(from)) {}
  Content content;
};

struct Value::AmountBlock : Block {
  AmountBlock(std::size_t size, Amount meant) : Block{.is_amount = true, .text_size = size}, amount(std::move(meant)) {}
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
    value.block_ = new (::operator new(sizeof(Block) + text.size())) Block{.text_size = text.size()};
    std::memcpy(value.block_->characters(), text.data(), text.size());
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
  if (block()->is_amount) return {static_cast<AmountBlock*>(block())->text(), block()->text_size};
  return {block()->characters(), block()->text_size};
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
  if (kind_ == Kind::text) return (block()->is_amount ? sizeof(AmountBlock) : sizeof(Block)) + as_text().size();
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

}  // namespace varpulis::data
