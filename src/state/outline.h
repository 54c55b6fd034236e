#pragma once
// What state/keyed_items.h records about one snapshot. These items are absent from the writer's bytes; offsets say where
// they belong.
#include <functional>
#include <map>
#include <vector>

#include "state/keyed_items.h"

namespace varpulis::state {

/// The new shard of a RecordOwner::key.
using KeyRouter = std::function<std::uint32_t(std::span<const data::Value> key)>;

struct Outline {
  static constexpr std::uint32_t no_shard = UINT32_MAX;

  /// A number within a record that resharding replaces.
  struct Link {
    static constexpr std::size_t to_serial = SIZE_MAX;
    std::size_t at = 0;
    std::size_t table = to_serial;  // index in `pieces`
    std::uint64_t flags = 0;
    std::uint32_t number = 0;  // Entry::id in that table, or the index in Piece::serials
    unsigned shift = 0;
  };
  struct Serial {
    std::uint64_t value = 0;
    MergeOrder order;
    std::string tie_break;
  };
  /// One Record.
  struct Entry {
    std::size_t begin = 0, end = 0;
    std::size_t links_begin = 0, links_end = 0;
    std::size_t id = 0;  // the slot, or the index of an event or list
    MergeOrder order = {};
    std::uint32_t shard = no_shard;
  };
  enum class Kind : std::uint8_t {
    max_signed,
    max_unsigned,
    max_bool,
    share,
    serial_counter,
    table,
    nested_begin,
    nested_end,
  };
  struct Piece {
    Kind kind = Kind::table;
    TableKind table = TableKind::keyed;
    std::size_t begin = 0, end = 0;
    std::uint64_t value = 0;  // of tables and serial counters: the flags
    std::vector<Entry> entries = {};
    std::vector<Serial> serials = {};
  };

  const KeyRouter* router = nullptr;
  bool is_whole = false;
  std::vector<bool> forced = {};   // by call of in_any_shard(): it is known to hold in some shard
  std::vector<bool> choices = {};  // the results of these calls
  std::vector<Piece> pieces = {};
  std::vector<Link> links = {};
  std::map<TableKind, std::size_t> latest_table = {};  // index in `pieces`
};

}  // namespace varpulis::state
