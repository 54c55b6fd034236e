#pragma once
// The keys of etcd, as far as coordinators need them. The simulator has another implementation.
#include <optional>
#include <string>
#include <vector>

#include "cluster/scheduler.h"
#include "cluster/wire.h"

namespace varpulis::cluster {

/// Any thread. Errors: `unavailable`, there was no answer, and a transaction may still be carried out, even after later
/// ones; any other one: it was refused, and never will be.
class KeyValues {
 public:
  struct Row {
    std::string key, value;
    std::int64_t revision = 0;  // of its last change
  };
  /// From `begin` up to the key before `end`; without that, `begin` alone.
  struct Range {
    std::string begin, end = {};
    std::size_t rows_max = 0;  // 0: all
    bool lacks_values = false;
  };
  struct Page {
    std::vector<Row> rows = {};  // by key
    bool has_more = false;
    std::int64_t revision = 0;  // of all keys, when it was read
  };

  struct Condition {
    std::string key;
    std::int64_t revision = 0;  // of its last change; 0: it is not there
  };
  struct Operation {
    std::string key;
    std::optional<std::string> value = {};  // none: it is removed
    std::string end = {};                   // of a range that is removed
  };
  /// All of it if all conditions hold, else nothing. No key is both written and removed, or written twice.
  struct Transaction {
    std::vector<Condition> conditions = {};
    std::vector<Operation> operations = {};
  };

  virtual ~KeyValues() = default;
  /// Sees every transaction that was answered before.
  virtual void read(const Range& range, Done<Page> done) = 0;
  /// Gives its revision; none: a condition does not hold.
  virtual void write(const Transaction& transaction, Done<std::optional<std::int64_t>> done) = 0;

  [[nodiscard]] Result<Page> read_and_wait(Scheduler& scheduler, const Range& range) {
    return scheduler.awaited<Page>([&](const auto& done) { read(range, done); });
  }
  [[nodiscard]] Result<std::optional<std::int64_t>> write_and_wait(Scheduler& scheduler,
                                                                   const Transaction& transaction) {
    return scheduler.awaited<std::optional<std::int64_t>>([&](const auto& done) { write(transaction, done); });
  }
  /// The same for a caller that need not know whether the conditions held.
  [[nodiscard]] Result<void> apply(Scheduler& scheduler, const Transaction& transaction) {
    VARPULIS_CHECK(write_and_wait(scheduler, transaction));
    return {};
  }
};

/// As wire_value(), of a record that begins with its `form`. Further errors: `version_mismatch`.
template <typename Record>
[[nodiscard]] Result<Record> etcd_value(std::string_view bytes) {
  VARPULIS_TRY(Record record, wire_value<Record>(bytes));
  if (record.form <= Record().form) return record;
  return Error(ErrorCode::version_mismatch, "the data in etcd was written by a newer release. Hint: upgrade this node");
}

/// All keys that begin with `prefix`, which ends in a slash.
[[nodiscard]] inline KeyValues::Range keys_below(const std::string& prefix) {
  return {.begin = prefix, .end = prefix.substr(0, prefix.size() - 1) + static_cast<char>('/' + 1)};
}

}  // namespace varpulis::cluster
