#include "state/redistribution.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include <fmt/format.h>

#include "base/assert.h"

namespace varpulis::state {
namespace {

/// Where a record is after resharding.
struct NewPlace {
  std::uint32_t shard = Outline::no_shard;
  std::uint64_t number = 0;
};

struct OldShard {
  Outline outline;
  std::string bytes;
  std::vector<std::vector<NewPlace>> places;  // by piece and Entry::id

  [[nodiscard]] std::string_view slice(std::size_t begin, std::size_t end) const {
    return std::string_view(bytes).substr(begin, end - begin);
  }
  /// The plain items before a piece, or after the last one.
  [[nodiscard]] std::string_view common_before(std::size_t piece) const {
    return slice(piece == 0 ? 0 : outline.pieces[piece - 1].end,
                 piece < outline.pieces.size() ? outline.pieces[piece].begin : bytes.size());
  }
  [[nodiscard]] std::span<const Outline::Link> links(const Outline::Entry& entry) const {
    return std::span(outline.links).subspan(entry.links_begin, entry.links_end - entry.links_begin);
  }
  [[nodiscard]] NewPlace place(std::size_t piece, std::size_t id) const {
    return id < places[piece].size() ? places[piece][id] : NewPlace();
  }
};

Error inconsistent_shards(std::string_view fault, std::size_t saved_shards) {
  return {ErrorCode::invalid_data, fmt::format("cannot redistribute the state among workers: {}. Hint: resume with the "
                                               "program and the number of workers or partitions ({}) that saved it",
                                               fault, saved_shards)};
}

template <typename Item>
void append_item(std::string& to, const Item& item) {
  SnapshotWriter writer;
  writer.put(item);
  to += writer.bytes();
}

/// Calls use(list, element) for all elements, by key_of(element) as far as that preserves the order of each list.
template <typename Element, typename KeyOf, typename Use>
void interleave(std::vector<std::span<Element>> lists, KeyOf key_of, Use use) {
  const auto later = [&](std::size_t a, std::size_t b) {
    return std::pair(key_of(lists[b].front()), b) < std::pair(key_of(lists[a].front()), a);
  };
  std::vector<std::size_t> heap;
  for (std::size_t list = 0; list < lists.size(); ++list) {
    if (!lists[list].empty()) heap.push_back(list);
  }
  std::ranges::make_heap(heap, later);
  while (!heap.empty()) {
    std::ranges::pop_heap(heap, later);
    std::span<Element>& rest = lists[heap.back()];
    use(heap.back(), rest.front());
    rest = rest.subspan(1);
    if (rest.empty()) heap.pop_back();
    else std::ranges::push_heap(heap, later);
  }
}

/// The first call of in_any_shard() with different results. Later calls may depend on it.
std::optional<std::size_t> first_disagreement(const std::vector<OldShard>& shards) {
  const std::vector<bool>& first = shards.front().outline.choices;
  for (std::size_t call = 0; call < first.size(); ++call) {
    for (const OldShard& shard : shards) {
      if (call < shard.outline.choices.size() && shard.outline.choices[call] != first[call]) return call;
    }
  }
  return std::nullopt;
}

std::vector<OldShard> save_in_one_layout(std::span<const ShardSaver> savers, const KeyRouter& router, bool is_whole) {
  std::vector<OldShard> shards(savers.size());
  for (std::vector<bool> forced;;) {
    for (std::size_t s = 0; s < shards.size(); ++s) {
      shards[s].outline = {.router = &router, .is_whole = is_whole, .forced = forced};
      SnapshotWriter writer(shards[s].outline);
      savers[s](writer);
      shards[s].bytes = writer.take();
      shards[s].places.resize(shards[s].outline.pieces.size());
    }
    const std::optional<std::size_t> call = first_disagreement(shards);
    if (!call) return shards;
    forced.resize(*call);
    forced.push_back(true);
  }
}

bool have_one_layout(const OldShard& a, const OldShard& b) {
  const auto shape = [](const Outline::Piece& piece) { return std::pair(piece.kind, piece.table); };
  if (!std::ranges::equal(a.outline.pieces, b.outline.pieces, {}, shape, shape)) return false;
  for (std::size_t piece = 0; piece <= a.outline.pieces.size(); ++piece) {
    if (a.common_before(piece) != b.common_before(piece)) return false;
  }
  return true;
}

/// Appends a copy of an event or list for another shard and returns its index.
std::uint32_t copy_record(Outline& outline, std::size_t table, std::uint32_t number, std::uint32_t shard) {
  std::vector<Outline::Entry>& entries = outline.pieces[table].entries;
  Outline::Entry copy = entries[number];
  copy.id = entries.size();
  copy.shard = shard;
  for (std::size_t link = std::exchange(copy.links_begin, outline.links.size()); link < copy.links_end; ++link)
    outline.links.push_back(outline.links[link]);
  copy.links_end = outline.links.size();
  entries.push_back(copy);
  return static_cast<std::uint32_t>(copy.id);
}

/// Events and lists follow the records that refer to them. References point backward, so one pass suffices. After a
/// change of a pattern's conditions, partial matches of several keys can share an event.
void assign_referenced(Outline& outline) {
  std::map<std::tuple<std::size_t, std::uint32_t, std::uint32_t>, std::uint32_t> copies;
  const auto follow = [&](Outline::Link link, std::uint32_t shard) {
    if (link.table == Outline::Link::to_serial || outline.pieces[link.table].table == TableKind::slot_keys) return link;
    std::uint32_t& owner = outline.pieces[link.table].entries.at(link.number).shard;
    if (owner == Outline::no_shard) owner = shard;
    if (owner == shard) return link;
    const auto [copy, is_new] = copies.try_emplace({link.table, link.number, shard});
    if (is_new) copy->second = copy_record(outline, link.table, link.number, shard);
    link.number = copy->second;
    return link;
  };
  for (std::size_t piece = outline.pieces.size(); piece-- > 0;) {
    for (const Outline::Entry& entry : outline.pieces[piece].entries) {
      if (entry.shard == Outline::no_shard) continue;
      for (std::size_t at = entry.links_begin; at < entry.links_end; ++at) {
        const Outline::Link followed = follow(outline.links[at], entry.shard);
        outline.links[at] = followed;
      }
    }
  }
}

class Splicer {
 public:
  Splicer(std::vector<OldShard> old, std::uint32_t shards) : old_(std::move(old)), out_(shards) {}

  Result<std::vector<std::string>> run() {
    for (OldShard& old : old_) {
      if (!have_one_layout(old, old_.front()))
        return inconsistent_shards("the workers saved it in different layouts", old_.size());
      assign_referenced(old.outline);
      for (const Outline::Piece& piece : old.outline.pieces) serials_ += piece.serials.size();
    }
    for (std::size_t piece = 0;; ++piece) {
      for (std::string& out : out_) out += old_.front().common_before(piece);
      if (piece == old_.front().outline.pieces.size()) return std::move(out_);
      VARPULIS_CHECK(write_piece(piece));
    }
  }

 private:
  struct Selected {
    const OldShard* from = nullptr;
    const Outline::Entry* entry = nullptr;
  };
  using Selection = std::vector<std::vector<Selected>>;  // the records of each new shard

  Result<void> write_piece(std::size_t piece) {
    const Outline::Piece& first = old_.front().outline.pieces[piece];
    switch (first.kind) {
      case Outline::Kind::max_signed: write_max<std::int64_t>(piece); break;
      case Outline::Kind::max_unsigned: write_max<std::uint64_t>(piece); break;
      case Outline::Kind::max_bool: write_max<bool>(piece); break;
      case Outline::Kind::share: write_shares(piece); break;
      case Outline::Kind::serial_counter:
        for (std::string& out : out_) append_item(out, (serials_ + 1) | first.value);
        break;
      case Outline::Kind::nested_begin: outer_.emplace_back(out_.size()).swap(out_); break;
      case Outline::Kind::nested_end:
        for (std::size_t shard = 0; shard < out_.size(); ++shard) append_item(outer_.back()[shard], out_[shard]);
        out_ = std::move(outer_.back());
        outer_.pop_back();
        break;
      case Outline::Kind::table: return write_table(piece);
    }
    return {};
  }

  template <typename Number>
  void write_max(std::size_t piece) {
    auto greatest = static_cast<Number>(old_.front().outline.pieces[piece].value);
    for (const OldShard& old : old_)
      greatest = std::max(greatest, static_cast<Number>(old.outline.pieces[piece].value));
    for (std::string& out : out_) append_item(out, greatest);
  }

  void write_shares(std::size_t piece) {
    std::uint64_t sum = 0;
    for (const OldShard& old : old_) sum += old.outline.pieces[piece].value;
    for (std::size_t shard = 0; shard < out_.size(); ++shard)
      append_item(out_[shard], std::uint64_t{(sum + shard) / out_.size()});
  }

  Result<void> write_table(std::size_t piece) {
    const Outline::Piece& first = old_.front().outline.pieces[piece];
    if (first.table == TableKind::slot_keys) slot_keys_ = piece;
    if ((first.table == TableKind::all_slots || first.table == TableKind::some_slots) && !slot_keys_)
      return inconsistent_shards("its windows have no keys", old_.size());
    renumber_serials(piece);
    const Selection selection = first.table == TableKind::all_slots ? select_slots(piece) : select(piece, first.table);
    for (std::size_t shard = 0; shard < out_.size(); ++shard) {
      append_item(out_[shard], std::uint64_t{selection[shard].size()} | first.value);
      for (const Selected& record : selection[shard]) {
        if (record.entry == nullptr) return inconsistent_shards("a key has no window", old_.size());
        write_record(piece, *record.from, *record.entry, out_[shard]);
      }
    }
    return {};
  }

  /// Slots without a key, and events and lists without a reference, hold nothing and are omitted.
  Selection select(std::size_t piece, TableKind kind) {
    std::vector<std::span<const Outline::Entry>> tables;
    tables.reserve(old_.size());
    for (const OldShard& old : old_) tables.emplace_back(old.outline.pieces[piece].entries);
    Selection selection(out_.size());
    const auto add = [&](std::size_t source, const Outline::Entry& entry) {
      OldShard& old = old_[source];
      const std::uint32_t shard = kind == TableKind::some_slots ? old.place(*slot_keys_, entry.id).shard : entry.shard;
      if (shard == Outline::no_shard) return;
      if (entry.id >= old.places[piece].size()) old.places[piece].resize(entry.id + 1);
      old.places[piece][entry.id] = {.shard = shard, .number = selection[shard].size()};
      selection[shard].push_back({.from = &old, .entry = &entry});
    };
    interleave(std::move(tables), [](const Outline::Entry& entry) { return entry.order; }, add);
    return selection;
  }

  [[nodiscard]] Selection select_slots(std::size_t piece) const {
    Selected unused;
    const std::vector<Outline::Entry>& first = old_.front().outline.pieces[piece].entries;
    if (!first.empty() && first.back().id == RecordOwner::unused_slot)
      unused = {.from = &old_.front(), .entry = &first.back()};
    Selection selection(out_.size());
    for (const OldShard& old : old_) {
      for (const Outline::Entry& entry : old.outline.pieces[piece].entries) {
        const NewPlace place = old.place(*slot_keys_, entry.id);
        if (place.shard == Outline::no_shard) continue;
        std::vector<Selected>& slots = selection[place.shard];
        if (place.number >= slots.size()) slots.resize(place.number + 1, unused);
        slots[place.number] = {.from = &old, .entry = &entry};
      }
    }
    return selection;
  }

  /// Equal serials of one old shard stay equal.
  void renumber_serials(std::size_t piece) {
    std::vector<std::vector<Outline::Serial*>> sorted(old_.size());
    for (std::size_t source = 0; source < old_.size(); ++source) {
      for (Outline::Serial& serial : old_[source].outline.pieces[piece].serials) sorted[source].push_back(&serial);
      std::ranges::stable_sort(sorted[source], {}, &Outline::Serial::value);
    }
    std::uint64_t count = 0;
    std::vector<std::optional<std::uint64_t>> last_old(old_.size());
    std::vector<std::uint64_t> last_new(old_.size());
    interleave(
        std::vector<std::span<Outline::Serial*>>(sorted.begin(), sorted.end()),
        [](const Outline::Serial* serial) { return std::tie(serial->order, serial->tie_break); },
        [&](std::size_t source, Outline::Serial* serial) {
          if (std::exchange(last_old[source], serial->value) != serial->value) last_new[source] = ++count;
          serial->value = last_new[source];
        });
  }

  static void write_record(std::size_t piece, const OldShard& old, const Outline::Entry& entry, std::string& out) {
    std::size_t at = entry.begin;
    for (const Outline::Link& link : old.links(entry)) {
      out += old.slice(std::exchange(at, link.at), link.at);
      const std::uint64_t number = link.table == Outline::Link::to_serial
                                       ? old.outline.pieces[piece].serials[link.number].value
                                       : old.place(link.table, link.number).number;
      append_item(out, number << link.shift | link.flags);
    }
    out += old.slice(at, entry.end);
  }

  std::vector<OldShard> old_;
  std::vector<std::string> out_;                 // by new shard
  std::vector<std::vector<std::string>> outer_;  // `out_` of the snapshots around a nested one
  std::optional<std::size_t> slot_keys_;         // the latest such piece
  std::uint64_t serials_ = 0;
};

}  // namespace

Result<std::vector<std::string>> redistribute(std::span<const ShardSaver> old_shards, const KeyRouter& router,
                                              std::uint32_t shards) {
  return Splicer(save_in_one_layout(old_shards, router, old_shards.size() == 1), shards).run();
}

std::string renumbered(const ShardSaver& shard) {
  const KeyRouter router = [](std::span<const data::Value>) { return 0U; };
  Result<std::vector<std::string>> spliced = Splicer(save_in_one_layout({&shard, 1}, router, false), 1).run();
  VARPULIS_ASSERT(spliced);  // only several shards can disagree
  return std::move(spliced->front());
}

}  // namespace varpulis::state
