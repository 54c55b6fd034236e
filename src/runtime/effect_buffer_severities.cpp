// Makes the severity of an alert independent of the order of `.alert` and `.emit`. An alert and an output are paired
// only at one position, so the result does not depend on where epochs end.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "base/assert.h"
#include "catalog/alert_envelope.h"
#include "data/column_builder.h"
#include "runtime/effect_buffer.h"

namespace varpulis::runtime {

/// The outputs of some stages, indexed by the row that they stem from.
class EffectBuffer::EmittedRows {
 public:
  /// Stage, shard, position, deadline, root. Each shard numbers the roots of its results separately.
  using Key = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t, std::int64_t, std::uint64_t>;

  /// `chunks` outlives it.
  EmittedRows(const std::vector<Chunk>& chunks, const std::set<std::uint32_t>& stages) : chunks_(chunks) {
    for (std::size_t c = 0; c < chunks.size(); ++c) {
      const Chunk& chunk = chunks[c];
      if (chunk.kind != EffectKind::output || chunk.stages != nullptr || !stages.contains(chunk.stage)) continue;
      for (std::size_t i = 0; i < chunk.rows.size(); ++i)
        rows_.emplace_back(
            Key(chunk.stage, chunk.shard, chunk.rows.position(i), chunk.rows.deadline(i), chunk.rows.root(i)), c, i);
    }
    std::ranges::sort(rows_);
  }

  /// The field `severity` of the output that follows an alert of chunk `alerts`. Rows with equal keys are paired in
  /// order: this is the `nth`. None: the alert's row was emitted before it, or is not emitted.
  [[nodiscard]] std::optional<std::string> later_severity(const Key& key, std::size_t alerts, const std::string* type,
                                                          std::size_t nth) const {
    auto later = std::ranges::lower_bound(rows_, Row(key, alerts, 0));
    if (later == rows_.end() || std::get<0>(*later) != key) return std::nullopt;
    if (later != rows_.begin() && std::get<0>(later[-1]) == key) {
      // The branches of a fork share one operator number; there the type shows which `.emit` made the row.
      const Chunk& earlier = chunks_[std::get<1>(later[-1])];
      if (earlier.op < chunks_[alerts].op || earlier.rows.type.get() == type) return std::nullopt;
    }
    const std::size_t chunk = std::get<1>(*later);
    const auto end = std::ranges::lower_bound(rows_, Row(key, chunk + 1, 0));
    later += std::min(static_cast<std::ptrdiff_t>(nth), end - later - 1);
    return catalog::AlertSeverity::of(chunks_[chunk].rows, std::get<2>(*later)).field;
  }

 private:
  using Row = std::tuple<Key, std::size_t, std::size_t>;  // key, chunk, row

  const std::vector<Chunk>& chunks_;
  std::vector<Row> rows_;
};

void EffectBuffer::take_emitted_severities() {
  std::set<std::uint32_t> alerting, rated;  // stages; rated: some row of theirs has the field
  const auto has_field = [](const Raised& each) { return !each.origin.severity.field.empty(); };
  for (const Chunk& chunk : chunks_) {
    if (chunk.has_final_severities) continue;
    if (chunk.kind == EffectKind::alert) {
      alerting.insert(chunk.stage);
      if (std::ranges::any_of(chunk.alerts, has_field)) rated.insert(chunk.stage);
    } else if (chunk.kind == EffectKind::output && alerting.contains(chunk.stage)) {
      if (chunk.rows.batch->find(catalog::severity_field) != nullptr) rated.insert(chunk.stage);
    }
  }
  if (rated.empty()) return;
  const EmittedRows emitted(chunks_, rated);
  for (std::size_t c = 0; c < chunks_.size(); ++c) {
    Chunk& chunk = chunks_[c];
    if (chunk.kind != EffectKind::alert || !rated.contains(chunk.stage)) continue;
    std::map<EmittedRows::Key, std::size_t> seen;
    for (std::size_t i = 0; i < chunk.alerts.size(); ++i) {
      catalog::AlertOrigin& origin = chunk.alerts[i].origin;
      const EmittedRows::Key key(chunk.stage, chunk.shard, origin.position, chunk.lines[i].deadline, origin.root);
      if (std::optional<std::string> field = emitted.later_severity(key, c, chunk.alerts[i].type, seen[key]++))
        origin.severity.field = std::move(*field);
    }
    update_sent_severities(c);
  }
}

/// `.alert` writes to its sinks directly after its lines, one row for each of the last lines of their chunk.
void EffectBuffer::update_sent_severities(std::size_t alerts) {
  const std::vector<Raised>& raised = chunks_[alerts].alerts;
  for (std::size_t c = alerts + 1; c < chunks_.size() && chunks_[c].kind == EffectKind::write; ++c) {
    data::Rows& sent = chunks_[c].rows;
    if (!catalog::is_rated_alert_schema(sent.batch->schema)) continue;
    VARPULIS_ASSERT(sent.size() <= raised.size());
    data::ColumnBuilder severities;
    for (std::size_t i = 0; i < sent.size(); ++i)
      severities.text(i, raised[raised.size() - sent.size() + i].origin.severity.text());
    auto batch = std::make_shared<data::Batch>(*sent.batch);
    batch->columns.back() = severities.finish(sent.size());
    sent.batch = std::move(batch);
  }
}

}  // namespace varpulis::runtime
