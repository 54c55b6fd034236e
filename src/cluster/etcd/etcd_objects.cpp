#include "cluster/etcd/etcd_objects.h"

#include "data/fingerprint.h"

namespace varpulis::cluster {
namespace {

constexpr std::size_t object_piece_bytes = std::size_t{512} << 10U;
constexpr int object_attempts = 5;
constexpr std::int64_t object_retry_pause = 200 * ns_per_ms;

/// In `o/<room>/names/<name>`. The pieces behind the first are `o/<room>/pieces/<word>/<number>`.
struct ObjectEntry {
  std::uint64_t form = 1;
  std::string first = {};
  std::uint64_t pieces = 0;
  std::string word = {};  // follows from name and bytes
};
auto members(Wire /*wire*/, A<ObjectEntry> auto& of) { return std::tie(of.form, of.first, of.pieces, of.word); }

class EtcdObjects final : public journal::ObjectStore {
 public:
  EtcdObjects(KeyValues& keys, Scheduler& scheduler, const std::string& room)
      : keys_(keys), scheduler_(scheduler), names_("o/" + room + "/names/"), pieces_("o/" + room + "/pieces/") {}

  Result<void> write(const std::string& name, const Source& source) override {
    std::string bytes;
    for (;;) {
      VARPULIS_TRY(const std::string more, source());
      if (more.empty()) break;
      bytes += more;
    }
    ObjectEntry entry{.first = bytes.substr(0, object_piece_bytes), .word = data::fingerprint(name + '\0' + bytes)};
    for (std::size_t at = object_piece_bytes; at < bytes.size(); at += object_piece_bytes) {
      VARPULIS_CHECK(transact(
          {.operations = {{.key = piece_key(entry, entry.pieces++), .value = bytes.substr(at, object_piece_bytes)}}}));
    }
    return replace(name, wire_bytes(entry));
  }

  Result<void> read(const std::string& name, const Sink& sink) override {
    VARPULIS_TRY(const KeyValues::Page page, fetch({.begin = names_ + name}));
    if (page.rows.empty()) return Error(ErrorCode::not_found, fmt::format("{} does not exist", place_of(name)));
    VARPULIS_TRY(const ObjectEntry entry, etcd_value<ObjectEntry>(page.rows.front().value));
    VARPULIS_CHECK(sink(entry.first));
    for (std::uint64_t number = 0; number < entry.pieces; ++number) {
      VARPULIS_TRY(const KeyValues::Page piece, fetch({.begin = piece_key(entry, number)}));
      if (piece.rows.empty())
        return Error(ErrorCode::unavailable,
                     fmt::format("{} was replaced by another coordinator while being read. Hint: if a command failed, "
                                 "repeat it; elections are retried automatically",
                                 place_of(name)));
      VARPULIS_CHECK(sink(piece.rows.front().value));
    }
    return {};
  }

  Result<std::vector<std::string>> names() override {
    KeyValues::Range range = keys_below(names_);
    range.lacks_values = true;
    VARPULIS_TRY(const KeyValues::Page page, fetch(range));
    std::vector<std::string> all;
    all.reserve(page.rows.size());
    for (const KeyValues::Row& row : page.rows) all.push_back(row.key.substr(names_.size()));
    return all;
  }

  Result<void> remove(const std::string& name) override { return replace(name, std::nullopt); }
  [[nodiscard]] std::string place_of(const std::string& name) const override {
    return fmt::format("key {}{} in etcd", names_, name);
  }

 private:
  [[nodiscard]] std::string piece_key(const ObjectEntry& entry, std::uint64_t number) const {
    return fmt::format("{}{}/{}", pieces_, entry.word, number);
  }

  template <typename Value, typename Ask>
  Result<Value> attempted(const Ask& ask) {
    for (int attempt = 1;; ++attempt) {
      Result<Value> answer = scheduler_.awaited<Value>(ask);
      if (answer || answer.error().code() != ErrorCode::unavailable || attempt == object_attempts) return answer;
      scheduler_.pause(object_retry_pause);
    }
  }
  Result<KeyValues::Page> fetch(const KeyValues::Range& range) {
    return attempted<KeyValues::Page>([&](const auto& done) { keys_.read(range, done); });
  }
  Result<std::optional<std::int64_t>> transact(const KeyValues::Transaction& transaction) {
    return attempted<std::optional<std::int64_t>>([&](const auto& done) { keys_.write(transaction, done); });
  }

  /// With a condition, so that an attempt that arrives late does not undo a later one.
  Result<void> replace(const std::string& name, const std::optional<std::string>& value) {
    for (const std::string key = names_ + name;;) {
      VARPULIS_TRY(const KeyValues::Page page, fetch({.begin = key}));
      const KeyValues::Row* const before = page.rows.empty() ? nullptr : &page.rows.front();
      if (before == nullptr ? !value : before->value == value) return {};
      KeyValues::Transaction transaction{
          .conditions = {{.key = key, .revision = before == nullptr ? 0 : before->revision}},
          .operations = {{.key = key, .value = value}}};
      if (before != nullptr) {
        VARPULIS_TRY(const ObjectEntry old, etcd_value<ObjectEntry>(before->value));
        const KeyValues::Range pieces = keys_below(pieces_ + old.word + "/");
        transaction.operations.push_back({.key = pieces.begin, .end = pieces.end});
      }
      VARPULIS_TRY(const std::optional<std::int64_t> revision, transact(transaction));
      if (revision) return {};
    }
  }

  KeyValues& keys_;
  Scheduler& scheduler_;
  const std::string names_, pieces_;
};

}  // namespace

std::unique_ptr<journal::ObjectStore> etcd_objects(KeyValues& keys, Scheduler& scheduler, const std::string& room) {
  return std::make_unique<EtcdObjects>(keys, scheduler, room);
}

}  // namespace varpulis::cluster
