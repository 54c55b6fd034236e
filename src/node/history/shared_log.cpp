#include "node/history/shared_log.h"

#include <charconv>

#include <fmt/format.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "base/assert.h"
#include "base/out_of_memory.h"
#include "cluster/wire.h"

namespace varpulis::node {

auto members(cluster::Wire /*wire*/, cluster::A<SharedLog::Head> auto& of) {
  return std::tie(of.form, of.log, of.begins_empty, of.has_records, of.number, of.bytes, of.term, of.writes);
}

namespace {

constexpr std::size_t log_keys_at_once = 500;

/// Parts on their way to being records. What a writer has not finished is passed over.
class RecordJoiner {
 public:
  [[nodiscard]] Result<void> add(std::string_view part, std::uint64_t number) {
    if (part.starts_with('W') || part.starts_with('F')) begun_.emplace();
    if (!begun_ || part.empty()) {
      whole_until = number;
      return {};
    }
    begun_->append(part.substr(1));
    if (part.starts_with('F') || part.starts_with('M')) return {};
    VARPULIS_TRY(std::string record, unpacked_from_etcd(*begun_));
    begun_.reset();
    if (!record.empty()) records.push_back(std::move(record));
    whole_until = number;
    return {};
  }

  std::vector<std::string> records;
  std::uint64_t whole_until = 0;

 private:
  std::optional<std::string> begun_;
};

}  // namespace

SharedLog::SharedLog(cluster::KeyValues& keys, cluster::Scheduler& scheduler, std::string_view name)
    : keys_(keys), scheduler_(scheduler), prefix_(fmt::format("h/{}/", name)) {}

std::string SharedLog::key_from(std::uint64_t number) const { return fmt::format("{}log/{:020}", prefix_, number); }

SharedLog::Key SharedLog::key_in(std::string_view text) const {
  text.remove_prefix(prefix_.size() + std::string_view("log/").size());
  const auto take = [&text](auto& number) {
    const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
  };
  Key key;
  take(key.number);
  take(key.bytes);
  take(key.date);
  key.date *= ns_per_s;
  return key;
}

Result<std::vector<cluster::KeyValues::Row>> SharedLog::rows(const cluster::KeyValues::Range& range) {
  VARPULIS_TRY(cluster::KeyValues::Page page, keys_.read_and_wait(scheduler_, range));
  return std::move(page.rows);
}

Result<cluster::KeyValues::Row> SharedLog::get(std::string_view name) {
  VARPULIS_TRY(std::vector<cluster::KeyValues::Row> found, rows({.begin = prefix_ + std::string(name)}));
  return found.empty() ? cluster::KeyValues::Row() : std::move(found.front());
}

Result<void> SharedLog::set(std::string_view name, std::int64_t revision, std::optional<std::string> value) {
  const std::string key = prefix_ + std::string(name);
  return keys_.apply(scheduler_, {.conditions = {{.key = key, .revision = revision}},
                                  .operations = {{.key = key, .value = std::move(value)}}});
}

Result<SharedLog::Head> SharedLog::head() {
  VARPULIS_TRY(const cluster::KeyValues::Row row, get("head"));
  if (row.revision == 0) return Head();
  VARPULIS_TRY(Head found, cluster::wire_value<Head>(row.value));
  if (found.form > format) {
    return Error(ErrorCode::unsupported, fmt::format("{} in etcd has format version {}, but this coordinator supports "
                                                     "only up to {}. Hint: upgrade this coordinator",
                                                     prefix_, found.form, format));
  }
  found.revision = row.revision;
  return found;
}

Result<std::optional<std::int64_t>> SharedLog::write(Head& head, std::string_view part) {
  constexpr std::size_t key_bytes = 256;  // what a key costs etcd, about
  cluster::KeyValues::Transaction transaction{.conditions = {{.key = prefix_ + "head", .revision = head.revision}}};
  if (!part.empty()) {
    ++head.number;
    head.bytes += part.size() + key_bytes;
    transaction.operations.push_back(
        {.key = fmt::format("{}-{}-{}", key_from(head.number), head.bytes, scheduler_.date() / ns_per_s),
         .value = std::string(part)});
  }
  transaction.operations.push_back({.key = prefix_ + "head", .value = cluster::wire_bytes(head)});
  return keys_.write_and_wait(scheduler_, transaction);
}

std::vector<std::string> SharedLog::parts_of(std::string_view record) {
  const std::string packed = packed_for_etcd(record);
  std::vector<std::string> parts;
  for (std::size_t at = 0; at < packed.size(); at += part_bytes_max)
    parts.push_back("M" + packed.substr(at, part_bytes_max));
  parts.back().front() = 'L';
  parts.front().front() = parts.size() == 1 ? 'W' : 'F';
  return parts;
}

Result<std::vector<SharedLog::Key>> SharedLog::keys_after(std::uint64_t number, std::size_t keys_max) {
  VARPULIS_TRY(
      const std::vector<cluster::KeyValues::Row> found,
      rows({.begin = key_from(number + 1), .end = key_from(UINT64_MAX), .rows_max = keys_max, .lacks_values = true}));
  std::vector<Key> keys;
  keys.reserve(found.size());
  for (const cluster::KeyValues::Row& row : found) keys.push_back(key_in(row.key));
  return keys;
}

/// As many as etcd gives in good time.
Result<std::vector<cluster::KeyValues::Row>> SharedLog::parts_after(std::uint64_t number) {
  VARPULIS_TRY(const std::vector<Key> keys, keys_after(number, log_keys_at_once));
  if (keys.empty()) return std::vector<cluster::KeyValues::Row>();
  const auto end =
      std::ranges::find_if(keys, [&keys](const Key& each) { return each.bytes > keys.front().bytes + part_bytes_max; });
  return rows({.begin = key_from(number + 1), .end = key_from(std::prev(end)->number + 1)});
}

Result<bool> SharedLog::read(std::uint64_t after, std::uint64_t until, const Take& take) {
  RecordJoiner joiner;
  while (after < until) {
    VARPULIS_TRY(const std::vector<cluster::KeyValues::Row> parts, parts_after(after));
    if (parts.empty() || key_in(parts.front().key).number != after + 1) return false;
    for (const cluster::KeyValues::Row& part : parts) VARPULIS_CHECK(joiner.add(part.value, ++after));
    if (joiner.whole_until != 0)
      VARPULIS_CHECK(take(std::exchange(joiner.records, {}), std::exchange(joiner.whole_until, 0)));
  }
  return true;
}

Result<std::uint64_t> SharedLog::gone_until(const Head& head) {
  VARPULIS_TRY(const std::vector<Key> oldest, keys_after(0, 1));
  return oldest.empty() ? head.number : oldest.front().number - 1;
}

Result<void> SharedLog::trim(const std::function<bool(const Key& part)>& may_go) {
  for (std::size_t keys_max = 1;; keys_max = log_keys_at_once) {
    VARPULIS_TRY(const std::vector<Key> oldest, keys_after(0, keys_max));
    const auto kept = std::ranges::find_if_not(oldest, may_go);
    if (kept == oldest.begin()) return {};
    VARPULIS_CHECK(
        keys_.apply(scheduler_, {.operations = {{.key = key_from(0), .end = key_from(std::prev(kept)->number + 1)}}}));
    if (kept != oldest.end()) return {};
  }
}

std::string packed_for_etcd(std::string_view bytes) {
  std::string packed(::ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size = ::ZSTD_compress(packed.data(), packed.size(), bytes.data(), bytes.size(), 1);
  if (ZSTD_getErrorCode(size) == ZSTD_error_memory_allocation) allocation_failed();
  VARPULIS_ASSERT(::ZSTD_isError(size) == 0);
  packed.resize(size);
  return packed;
}

Result<std::string> unpacked_from_etcd(std::string_view packed) {
  constexpr std::uint64_t bytes_max = std::uint64_t{1} << 30U;  // the codes for errors are above it, too
  const std::uint64_t size = ::ZSTD_getFrameContentSize(packed.data(), packed.size());
  std::string bytes(size > bytes_max ? 0 : size, '\0');
  const std::size_t written = ::ZSTD_decompress(bytes.data(), bytes.size(), packed.data(), packed.size());
  if (ZSTD_getErrorCode(written) == ZSTD_error_memory_allocation) allocation_failed();
  if (size > bytes_max || written != size)
    return Error(ErrorCode::invalid_data,
                 "an alert or audit log record in etcd is corrupt. Hint: if the error persists, restore a backup into "
                 "a new cluster with `varpulis cluster restore`; without a backup, deploy the pipelines there again");
  return bytes;
}

Result<std::size_t> LogWriter::append(std::string_view record) {
  const std::vector<std::string> parts = SharedLog::parts_of(record);
  std::size_t bytes = 0;
  const MutexLock lock(mutex_);
  for (const std::string& part : parts) {
    VARPULIS_CHECK(append_part(part, record.empty()));
    bytes += part.size();
  }
  return bytes;
}

Result<void> LogWriter::append_part(const std::string& part, bool is_empty) {
  constexpr std::int64_t patience = 30 * ns_per_s, retry_pause = 100 * ns_per_ms;
  ++writes_;
  for (const std::int64_t end = scheduler_.now() + patience;; scheduler_.pause(retry_pause)) {
    const Result<bool> written = attempt(part, is_empty);
    if (written && *written) return {};
    if (head_ && head_->term > term_)
      return Error(ErrorCode::unavailable,
                   "another coordinator has become the leader. Hint: the coordinators recover automatically; if this "
                   "persists, check their connections with `varpulis cluster status`");
    if (!written && written.error().code() != ErrorCode::unavailable) return written.error();
    if (!goes_on_())
      return Error(ErrorCode::unavailable,
                   "this coordinator is no longer the leader. Hint: the coordinators recover automatically; if this "
                   "persists, check their connections with `varpulis cluster status`");
    if (scheduler_.now() > end)
      return written ? Error(ErrorCode::unavailable,
                             "a write to etcd timed out after repeated attempts. Hint: retry later; if this persists, "
                             "check etcd in `varpulis cluster status`")
                     : written.error();
  }
}

Result<bool> LogWriter::attempt(const std::string& part, bool is_empty) {
  if (!head_) { VARPULIS_TRY(head_, log_.head()); }
  if (head_->term > term_) return false;
  if (head_->term == term_ && head_->writes == writes_) return true;  // only the answer was lost
  SharedLog::Head next = *std::exchange(head_, std::nullopt);
  if (next.revision == 0) return false;  // the mirror founds it anew
  next.term = term_;
  next.writes = writes_;
  next.has_records = next.has_records || !is_empty;
  VARPULIS_TRY(const std::optional<std::int64_t> revision, log_.write(next, part));
  if (!revision) return false;
  next.revision = *revision;
  head_ = std::move(next);
  return true;
}

}  // namespace varpulis::node
