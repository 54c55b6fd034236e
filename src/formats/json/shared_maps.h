#pragma once
#include <array>
#include <functional>

#include "data/value.h"

namespace varpulis::codec {

/// Recent maps of one entry. Projection reduces most nested objects to one member, whose values often repeat.
class SharedMaps {
 public:
  [[nodiscard]] data::Value map_of(std::string_view name, data::Value value) {
    static constexpr std::size_t text_bytes_max = 64;
    const bool is_text = value.kind() == data::Kind::text;
    const bool may_repeat = is_text ? value.as_amount() == nullptr && value.as_text().size() <= text_bytes_max
                                    : value.kind() == data::Kind::integer || value.kind() == data::Kind::boolean;
    if (!may_repeat) return make(name, std::move(value));
    const std::uint64_t hash = is_text ? std::hash<std::string_view>()(value.as_text()) : value.bits();
    data::Value& slot = slots_[((hash + (name.size() << 32U)) * 0x9E3779B97F4A7C15U) >> (64 - slot_bits)];
    if (!slot.is_missing()) {
      const auto& [held_name, held] = slot.as_map().entries().front();
      if (held.kind() == value.kind() && (is_text ? held.as_text() == value.as_text() : held.bits() == value.bits()) &&
          held_name == name)
        return slot;
    }
    slot = make(name, std::move(value));
    return slot;
  }

 private:
  static constexpr unsigned slot_bits = 9;

  static data::Value make(std::string_view name, data::Value value) {
    data::Map map;
    map.set(name, std::move(value));
    return data::Value::map(std::move(map));
  }

  std::array<data::Value, std::size_t{1} << slot_bits> slots_;
};

}  // namespace varpulis::codec
