#include "state/keyed_items.h"

#include "base/assert.h"
#include "state/outline.h"

namespace varpulis::state {
namespace {

/// False for an ordinary writer.
bool add_piece(SnapshotWriter& to, Outline::Kind kind, std::uint64_t value = 0, TableKind table = TableKind::keyed) {
  if (to.outline() == nullptr) return false;
  const std::size_t at = to.bytes().size();
  to.outline()->pieces.push_back({.kind = kind, .table = table, .begin = at, .end = at, .value = value});
  return true;
}

Outline::Piece& current_table(Outline& outline) {
  VARPULIS_ASSERT(!outline.pieces.empty() && outline.pieces.back().kind == Outline::Kind::table);
  return outline.pieces.back();
}

class DiscardingSink final : public ByteSink {
 public:
  void write(std::string_view /*block*/) override {}
};

}  // namespace

void put_max(SnapshotWriter& to, std::int64_t value) {
  if (!add_piece(to, Outline::Kind::max_signed, static_cast<std::uint64_t>(value))) to.put(value);
}

void put_max(SnapshotWriter& to, std::uint64_t value) {
  if (!add_piece(to, Outline::Kind::max_unsigned, value)) to.put(value);
}

void put_max(SnapshotWriter& to, bool value) {
  if (!add_piece(to, Outline::Kind::max_bool, value ? 1 : 0)) to.put(value);
}

void put_share(SnapshotWriter& to, std::uint64_t value) {
  if (!add_piece(to, Outline::Kind::share, value)) to.put(value);
}

void put_serial_counter(SnapshotWriter& to, std::uint64_t counter, std::uint64_t flags) {
  if (!add_piece(to, Outline::Kind::serial_counter, flags)) to.put(counter | flags);
}

void begin_table(SnapshotWriter& to, TableKind kind, std::uint64_t records, std::uint64_t flags) {
  if (!add_piece(to, Outline::Kind::table, flags, kind)) return to.put(records | flags);
  current_table(*to.outline()).entries.reserve(records + 1);
  to.outline()->latest_table[kind] = to.outline()->pieces.size() - 1;
}

void put_nested_items(SnapshotWriter& to, const std::function<void(SnapshotWriter&)>& save) {
  if (add_piece(to, Outline::Kind::nested_begin)) {
    save(to);
    add_piece(to, Outline::Kind::nested_end);
    return;
  }
  DiscardingSink sink;
  SnapshotWriter measured(sink);
  save(measured);
  if (measured.size() == measured.bytes().size()) return to.put(measured.bytes());
  to.begin_string(measured.size());
  const std::uint64_t end = to.size() + measured.size();
  save(to);
  VARPULIS_ASSERT(to.size() == end);
}

bool in_any_shard(SnapshotWriter& to, bool condition) {
  Outline* const outline = to.outline();
  if (outline == nullptr) return condition;
  const std::size_t call = outline->choices.size();
  outline->choices.push_back(condition || (call < outline->forced.size() && outline->forced[call]));
  return outline->choices.back();
}

bool divides_whole(const SnapshotWriter& to) { return to.outline() != nullptr && to.outline()->is_whole; }

void Record::begin(const RecordOwner& owner) {
  Outline& outline = *to_.outline();
  Outline::Piece& piece = current_table(outline);
  VARPULIS_ASSERT(piece.end == to_.bytes().size());
  const bool has_key = piece.table == TableKind::keyed || piece.table == TableKind::slot_keys;
  const bool has_index = piece.table == TableKind::events || piece.table == TableKind::lists;
  piece.entries.push_back({.begin = piece.end,
                           .links_begin = outline.links.size(),
                           .id = has_index ? piece.entries.size() : owner.slot,
                           .order = owner.order,
                           .shard = has_key ? (*outline.router)(owner.key) : Outline::no_shard});
}

void Record::end() {
  Outline::Piece& piece = current_table(*to_.outline());
  piece.end = piece.entries.back().end = to_.bytes().size();
  piece.entries.back().links_end = to_.outline()->links.size();
}

void put_reference(SnapshotWriter& to, TableKind table, std::uint32_t number, unsigned shift, std::uint64_t flags) {
  Outline* const outline = to.outline();
  if (outline == nullptr) return to.put(std::uint64_t{number} << shift | flags);
  const std::size_t piece = outline->latest_table.at(table);
  outline->links.push_back({.at = to.bytes().size(), .table = piece, .flags = flags, .number = number, .shift = shift});
}

void put_serial(SnapshotWriter& to, std::uint64_t serial, MergeOrder order, std::string_view tie_break) {
  if (to.outline() == nullptr) return to.put(serial);
  std::vector<Outline::Serial>& serials = current_table(*to.outline()).serials;
  to.outline()->links.push_back({.at = to.bytes().size(), .number = static_cast<std::uint32_t>(serials.size())});
  serials.push_back({.value = serial, .order = order, .tie_break = std::string(tie_break)});
}

}  // namespace varpulis::state
