#pragma once
// Lookups: questions that `.enrich` asks a connector. The interface between the operator and connector types that answer.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "catalog/permissions.h"
#include "codec/format.h"
#include "data/value.h"

namespace varpulis::table {
class Table;
}

namespace varpulis::catalog {

/// A declared connector: `connector Crm = http(url: "...")`.
struct ConnectorSettings {
  std::string connector;  // declared name
  std::string type;       // connector type
  std::vector<std::pair<std::string, data::Value>> parameters;
  /// What `format` may name: Catalog::formats(). Null: only JSON, CSV and lines.
  const codec::FormatRegistry* formats = nullptr;
  /// Of a file that came with the program, in place of the one at `path`.
  std::shared_ptr<const std::string> content = nullptr;

  /// The parameter's value, or null.
  [[nodiscard]] const data::Value* find(std::string_view name) const {
    for (const auto& [known, value] : parameters) {
      if (known == name) return &value;
    }
    return nullptr;
  }
};

struct LookupAnswer {
  enum class Outcome : std::uint8_t { found, failed, timed_out };
  Outcome outcome = Outcome::failed;
  data::Map fields;              // found
  std::string cause;             // otherwise: why, in words
  std::int64_t latency_ms = 0;   // by the wall clock
};

/// Answers lookups. Belongs to one operator; the connection is made when it is needed.
class LookupSource {
 public:
  LookupSource() = default;
  LookupSource(const LookupSource&) = delete;
  LookupSource& operator=(const LookupSource&) = delete;
  virtual ~LookupSource() = default;
  /// Asks for all keys at once, as many of them at a time as the connector allows, and waits for all answers; none is asked twice.
  /// `keys` have values. A request that takes longer than `timeout_ns` has timed out.
  [[nodiscard]] virtual std::vector<LookupAnswer> request(std::span<const data::Value> keys, std::uint64_t timeout_ns) = 0;
};

/// A file as the rows of a `table`.
struct TableFile {
  std::shared_ptr<const table::Table> rows;
  std::shared_ptr<const std::string> content;
  std::vector<std::string> warnings;
};

/// How a connector type answers lookups.
struct LookupSupport {
  /// What is wrong with the declaration for lookups, beyond missing parameters. Does not connect.
  Result<void> (*check)(const ConnectorSettings& settings);
  /// Loads what the type needs of this installation. Does not connect.
  Result<void> (*load)();
  /// Requires check() and load().
  std::unique_ptr<LookupSource> (*open)(const ConnectorSettings& settings, const PermissionsPtr& permissions);
  std::string_view package;  // how to get what load() misses, in a few words
  /// Reads all rows by these key columns; without any, each line is a key. Null: the type has no tables.
  Result<TableFile> (*read_table)(const ConnectorSettings& settings, const PermissionsPtr& permissions,
                                  std::span<const std::string> key_columns) = nullptr;
};

/// Answers that were recorded, in place of the source that gave them.
class RecordedAnswers {
 public:
  RecordedAnswers() = default;
  RecordedAnswers(const RecordedAnswers&) = delete;
  RecordedAnswers& operator=(const RecordedAnswers&) = delete;
  virtual ~RecordedAnswers() = default;
  /// What a row at this position of the input got. Any thread.
  [[nodiscard]] virtual LookupAnswer find(std::size_t lookup, std::uint64_t position, const data::Value& key) const = 0;
};

/// Hears what rows get, for a recording.
class AnswerListener {
 public:
  AnswerListener() = default;
  AnswerListener(const AnswerListener&) = delete;
  AnswerListener& operator=(const AnswerListener&) = delete;
  virtual ~AnswerListener() = default;
  /// Any thread.
  virtual void answered(std::size_t lookup, std::uint64_t position, const data::Value& key, const LookupAnswer& answer) = 0;
};

/// A connector as an argument of an operator that asks it.
struct BoundLookup {
  const LookupSupport* support = nullptr;
  ConnectorSettings settings;
  PermissionsPtr permissions = nullptr;
  std::size_t number = 0;                                     // among those of the program
  std::shared_ptr<const RecordedAnswers> recorded = nullptr;  // gives all answers: no source is asked
  mutable AnswerListener* listener = nullptr;                 // set before the program takes events
};

}  // namespace varpulis::catalog
