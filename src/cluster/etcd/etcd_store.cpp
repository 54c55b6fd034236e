#include "cluster/etcd/etcd_store.h"

#include "cluster/etcd/row_parts.h"

namespace varpulis::cluster {
namespace {

using Operations = std::vector<KeyValues::Operation>;

constexpr std::int64_t etcd_retry_pause = 50 * ns_per_ms;
constexpr std::size_t page_rows_first = 16, page_parts_first = 4, page_rows_max = 20'000,
                      page_bytes = std::size_t{4} << 20U;

Error superseded() {
  return {ErrorCode::unavailable,
          "this coordinator is no longer the leader, and the change may or may not have been committed. Hint: check "
          "whether the change took "
          "effect before you retry"};
}

std::string staged_key(std::uint64_t number) { return fmt::format("{}{}", staged_prefix, number); }

class EtcdStore final : public tenancy::Store {
 public:
  EtcdStore(KeyValues& keys, Scheduler& scheduler, EtcdStoreOptions options)
      : keys_(keys), scheduler_(scheduler), options_(std::move(options)) {}

  /// Gives its number.
  [[nodiscard]] Result<std::uint64_t> begin_term() {
    for (std::uint64_t attempt = 0;; ++attempt) {
      VARPULIS_TRY(stored_, read_head());
      ++stored_.head.term;
      stored_.head.process = options_.process;
      stored_.head.count = attempt;
      VARPULIS_TRY(const bool is_written, try_commit({}, stored_.head.staged));
      if (is_written) break;
      if (!pause()) return superseded();
    }
    if (stored_.head.staged > 0) {
      VARPULIS_TRY(const RowChanges rows, read_staged());
      VARPULIS_CHECK(unstage(rows));
    }
    return stored_.head.term;
  }

  /// The pages fit together if the head is the same at their end, and need no revision that could be compacted meanwhile.
  [[nodiscard]] Result<tenancy::Contents> read() override {
    std::vector<tenancy::Change> changes;
    std::vector<KeyValues::Row> parts;
    const auto add = [&](KeyValues::Row& row) -> Result<void> {
      if (row.key.starts_with(parts_prefix)) {
        parts.push_back(std::move(row));
      } else if (row.key != head_key && !row.key.starts_with(staged_prefix)) {
        VARPULIS_TRY(tenancy::Change change, writer_.change_of(row));
        changes.push_back(std::move(change));
      }
      return {};
    };
    // A page that is sized for ordinary rows would contain all parts at once.
    const KeyValues::Range all = keys_below(std::string(directory_prefix));
    VARPULIS_CHECK(read_rows({.begin = all.begin, .end = std::string(parts_prefix), .rows_max = page_rows_first}, add));
    VARPULIS_CHECK(read_rows({.begin = std::string(parts_prefix), .end = all.end, .rows_max = page_parts_first}, add));
    VARPULIS_TRY(const StoredHead now, read_head());
    if (now.revision != stored_.revision) return superseded();
    for (KeyValues::Row& row : parts_.join(std::exchange(parts, {}))) VARPULIS_CHECK(add(row));
    return contents_of(std::move(changes));
  }

  /// Even after a refusal an earlier attempt may arrive, so every failure ends the term: the next one reads what is there.
  [[nodiscard]] Result<void> write(const std::vector<tenancy::Change>& changes) override {
    if (broken_) return *broken_;
    const RowChanges rows = parts_.split(writer_.rows_of(changes));
    const Result<void> written = rows.empty() ? Result<void>() : write_rows(rows);
    if (written) return {};
    broken_ = Error(ErrorCode::unavailable, written.error().message());
    if (options_.deposed) options_.deposed();
    return *broken_;
  }

 private:
  struct StoredHead {
    Head head;
    std::int64_t revision = 0;
  };

  /// Between two attempts. False: there is no further one.
  [[nodiscard]] bool pause() {
    if (options_.goes_on()) scheduler_.pause(etcd_retry_pause);
    return options_.goes_on();
  }

  [[nodiscard]] Result<KeyValues::Page> read_page(KeyValues::Range range) {
    // Large rows may be why there was no answer in time.
    for (;; range.rows_max -= range.rows_max / 2) {
      Result<KeyValues::Page> page = keys_.read_and_wait(scheduler_, range);
      if (page || page.error().code() != ErrorCode::unavailable || !pause()) return page;
    }
  }

  [[nodiscard]] Result<void> read_rows(KeyValues::Range range,
                                       const std::function<Result<void>(KeyValues::Row&)>& use) {
    for (bool has_more = true; has_more;) {
      VARPULIS_TRY(KeyValues::Page page, read_page(range));
      has_more = page.has_more && !page.rows.empty();
      if (has_more) range.begin = page.rows.back().key + '\0';
      std::size_t bytes = 1;
      for (KeyValues::Row& row : page.rows) {
        bytes += row.key.size() + row.value.size();
        VARPULIS_CHECK(use(row));
      }
      range.rows_max = std::clamp<std::size_t>(page.rows.size() * page_bytes / bytes, 1, page_rows_max);
    }
    return {};
  }

  [[nodiscard]] Result<StoredHead> read_head() {
    VARPULIS_TRY(const KeyValues::Page page, read_page({.begin = std::string(head_key)}));
    if (page.rows.empty()) return StoredHead();
    VARPULIS_TRY(Head head, etcd_value<Head>(page.rows.front().value));
    return StoredHead{.head = std::move(head), .revision = page.rows.front().revision};
  }

  /// One transaction, with the next head. False: another coordinator has written.
  [[nodiscard]] Result<bool> try_commit(Operations operations, std::uint64_t staged) {
    Head next = stored_.head;
    ++next.count;
    next.staged = staged;
    operations.push_back({.key = std::string(head_key), .value = wire_bytes(next)});
    const KeyValues::Transaction transaction{
        .conditions = {{.key = std::string(head_key), .revision = stored_.revision}},
        .operations = std::move(operations)};
    // The same one again: by its condition etcd carries it out once at most, however late an attempt arrives.
    for (;;) {
      const auto written = keys_.write_and_wait(scheduler_, transaction);
      if (written && *written) return stored_ = {.head = std::move(next), .revision = **written}, true;
      if (written) break;
      if (written.error().code() != ErrorCode::unavailable) return written.error();
      if (!pause()) return superseded();
    }
    Result<StoredHead> now = read_head();
    if (!now) return superseded();
    if (now->head.process != next.process || now->head.count != next.count) return false;
    stored_ = std::move(*now);
    return true;
  }

  [[nodiscard]] Result<void> commit(Operations operations, std::uint64_t staged) {
    VARPULIS_TRY(const bool is_written, try_commit(std::move(operations), staged));
    return is_written ? Result<void>() : superseded();
  }

  /// As many of them as one transaction takes, and one at least.
  [[nodiscard]] Operations portion(RowChanges::const_iterator& next, RowChanges::const_iterator end) const {
    Operations operations;
    // One operation is the head's.
    for (std::size_t bytes = 0; next != end && operations.size() + 1 < options_.operations_max; ++next) {
      bytes += next->first.size() + (next->second ? next->second->size() : 0);
      if (bytes > options_.bytes_max && !operations.empty()) break;
      operations.push_back({.key = next->first, .value = next->second});
    }
    return operations;
  }

  /// What one transaction cannot take is staged in pieces. It counts with the last of them, and whoever finds it so
  /// finishes it.
  [[nodiscard]] Result<void> write_rows(const RowChanges& rows) {
    auto next = rows.begin();
    if (Operations all = portion(next, rows.end()); next == rows.end()) return commit(std::move(all), 0);
    const std::string bytes = wire_bytes(rows);
    const std::uint64_t pieces = (bytes.size() + options_.bytes_max - 1) / options_.bytes_max;
    for (std::uint64_t number = 0; number < pieces; ++number) {
      VARPULIS_CHECK(
          commit({{.key = staged_key(number), .value = bytes.substr(number * options_.bytes_max, options_.bytes_max)}},
                 number + 1 == pieces ? pieces : 0));
    }
    return unstage(rows);
  }

  [[nodiscard]] Result<void> unstage(const RowChanges& rows) {
    for (auto next = rows.begin(); next != rows.end();)
      VARPULIS_CHECK(commit(portion(next, rows.end()), stored_.head.staged));
    const KeyValues::Range staged = keys_below(std::string(staged_prefix));
    return commit({{.key = staged.begin, .end = staged.end}}, 0);
  }

  [[nodiscard]] Result<RowChanges> read_staged() {
    std::string bytes;
    for (std::uint64_t number = 0; number < stored_.head.staged; ++number) {
      VARPULIS_TRY(const KeyValues::Page page, read_page({.begin = staged_key(number)}));
      // The coordinator of a later term has finished it.
      if (page.rows.empty()) return superseded();
      bytes += page.rows.front().value;
    }
    return wire_value<RowChanges>(bytes);
  }

  KeyValues& keys_;
  Scheduler& scheduler_;
  const EtcdStoreOptions options_;
  StoredHead stored_;
  RowWriter writer_;
  RowParts parts_;
  std::optional<Error> broken_;
};

}  // namespace

Result<OpenedStore> open_etcd_store(KeyValues& keys, Scheduler& scheduler, EtcdStoreOptions options) {
  auto store = std::make_unique<EtcdStore>(keys, scheduler, std::move(options));
  VARPULIS_TRY(const std::uint64_t term, store->begin_term());
  return OpenedStore{.store = std::move(store), .term = term};
}

bool TermWatch::is_over(std::int64_t now) {
  if (now < due_) return *is_over_;
  due_ = now + ns_per_s;
  keys_.read({.begin = std::string(head_key)}, [term = term_, is_over = is_over_](const Result<KeyValues::Page>& page) {
    if (!page || page->rows.empty()) return;
    if (const Result<Head> head = wire_value<Head>(page->rows.front().value); head && head->term > term)
      *is_over = true;
  });
  return *is_over_;
}

}  // namespace varpulis::cluster
