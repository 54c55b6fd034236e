#pragma once
#include "ops/correlations/timeline.h"
#include "ops/rows/derived_rows.h"

namespace varpulis::ops::correlations {

/// The order key and the flags that results get.
struct Occasion {
  std::uint32_t position = 0;
  std::int64_t deadline = INT64_MAX;
  std::uint8_t flags = 0;
};

/// Turns measurements into rows and match records.
class Results {
 public:
  Results(const Settings& settings, RootNumbers roots);

  void begin(Occasion occasion) { occasion_ = occasion; }
  [[nodiscard]] std::uint32_t position() const { return occasion_.position; }
  [[nodiscard]] bool satisfies(const data::Value& metric, const catalog::OperatorContext& context);
  void add(const Timeline& timeline, const data::Value& key, const Measurement& measured);
  void emit(catalog::OperatorContext& context, catalog::Emitter& out);
  /// A row with only a metric, at the current position.
  [[nodiscard]] data::Rows single_row(const data::Value& metric, const catalog::OperatorContext& context) const;

  void save(state::SnapshotWriter& to) const { roots_.save(to); }
  [[nodiscard]] Result<void> load(state::SnapshotReader& from) { return roots_.load(from); }

 private:
  struct Pending {
    Occasion occasion;
    std::int64_t time = 0;
    data::Value key, kept, metric;
    Excerpt excerpt;
  };
  [[nodiscard]] data::BatchPtr batch() const;
  [[nodiscard]] catalog::MatchRecord record(const data::Rows& rows, std::size_t i);

  const Settings& settings_;
  RootNumbers roots_;
  data::SchemaPtr metric_schema_;
  Occasion occasion_;
  std::vector<Pending> pending_;
  std::unordered_map<std::int64_t, bool> verdicts_;  // by metric; until emit(), after which variables may change
};

}  // namespace varpulis::ops::correlations
