#include "alerts/alert_transfer.h"

#include "alerts/alert_states.h"
#include "cluster/calls.h"
#include "hosting/alert_cache.h"

namespace varpulis::alerts {
namespace {

/// Adds what AlertTable::find() omits.
Result<void> complete_for_export(Statements& sql, const std::string& tenant, StoredAlert& stored) {
  using Row = std::tuple<std::string, std::string, std::int64_t, std::string>;
  VARPULIS_TRY(const auto rows,
               sql.select<Row>(
                   "SELECT fingerprint, words, iif(expires_at > 0, max(expires_at - stored_at, 1), 0), connector "
                   "FROM alerts a JOIN states s USING (tenant, number) JOIN alert_groups g ON g.id = s.grp "
                   "LEFT JOIN sent ON sent.grp = g.id AND sent.number = a.number WHERE a.tenant = ? AND a.number = ?",
                   tenant, stored.number));
  hosting::Alert& alert = stored.alert;
  for (const Row& row : rows) {
    std::string connector;
    std::tie(alert.fingerprint, alert.values, alert.resolve_after, connector) = row;
    if (!connector.empty()) alert.trackers.push_back(std::move(connector));
  }
  return {};
}

Result<void> import_alert(AlertTable& table, const std::string& tenant, const StoredAlert& stored) {
  const hosting::Alert& alert = stored.alert;
  VARPULIS_TRY(
      std::int64_t number,
      table.sql().integer(
          "SELECT number FROM alerts a INDEXED BY alerts_of_program CROSS JOIN states USING (tenant, number) "
          "WHERE program = ?1 AND a.time = ?2 AND fingerprint = ?3 AND tenant = ?4 AND (?5 = 0 OR position IN (0, ?5))",
          stored.program, alert.time, alert.fingerprint, tenant, alert.position));
  const std::string group = hosting::alert_group_id(stored.program, alert.rule, alert.key);
  if (number == 0) {
    // The pipeline may already have raised newer alerts, whose timeout must not be shortened.
    VARPULIS_TRY(const std::int64_t expires_at,
                 table.sql().integer("SELECT expires_at FROM alert_groups WHERE name = ?", group));
    table.skip_to(tenant, stored.number);
    VARPULIS_CHECK(table.add(tenant, {.program = stored.program, .list = {alert}}, stored.version, stored.stored_at));
    VARPULIS_CHECK(table.sql().run("UPDATE alert_groups SET expires_at = ?1 WHERE name = ?2 AND expires_at < ?1",
                                   expires_at, group));
    number = table.last_number(tenant);
  }
  Transition step{.tenant = tenant, .action = stored.acknowledged, .group = group, .first = number, .last = number};
  if (step.action.at != 0) VARPULIS_CHECK(table.advance(step));
  step.to = AlertState::resolved;
  step.action = stored.resolved;
  return step.action.at != 0 ? table.advance(step) : Result<void>();
}

}  // namespace

Result<AlertBatch> export_batch(AlertTable& table, const ExportQuery& query) {
  constexpr std::uint64_t alerts_max = 2'000, bytes_max = std::uint64_t{1} << 20U;
  AlertBatch batch{.tenant = query.tenant, .through = std::min(query.through, table.last_number(query.tenant))};
  VARPULIS_TRY(
      const auto numbers,
      table.sql().select<std::int64_t>(
          "SELECT number FROM states WHERE tenant = ?1 AND number > ?2 AND number <= ?3 AND (number > ?4 OR "
          "coalesce(resolution, acknowledgment) IN (SELECT id FROM actions WHERE tenant = ?1 AND at >= ?5)) "
          "AND (?6 = '' OR ?6 = (SELECT program FROM alert_groups WHERE id = grp)) ORDER BY number LIMIT ?7",
          query.tenant, query.after, batch.through, query.copied, query.copied_at, query.program, alerts_max + 1));
  std::uint64_t bytes = 0;
  for (const std::int64_t number : numbers) {
    if (batch.alerts.size() == alerts_max || bytes >= bytes_max) {
      batch.next = number - 1;
      return batch;
    }
    VARPULIS_TRY(std::optional<StoredAlert> stored, table.find(query.tenant, number));
    if (!stored) continue;
    VARPULIS_CHECK(complete_for_export(table.sql(), query.tenant, *stored));
    bytes += stored->alert.bytes() + stored->acknowledged.comment.size() + stored->resolved.comment.size();
    batch.alerts.push_back(std::move(*stored));
  }
  VARPULIS_TRY(batch.silences, table.silences(query.tenant));
  return batch;
}

Result<void> import_batch(AlertTable& table, const AlertBatch& batch) {
  for (const StoredAlert& stored : batch.alerts) VARPULIS_CHECK(import_alert(table, batch.tenant, stored));
  for (hosting::Silence silence : batch.silences) {
    silence.tenant = batch.tenant;
    VARPULIS_CHECK(table.add_silence(silence));
  }
  return {};
}

std::string encode_batch(const AlertBatch& batch) { return cluster::wire_bytes(batch); }

Result<AlertBatch> decode_batch(std::string_view bytes) {
  Result<AlertBatch> batch = cluster::wire_value<AlertBatch>(bytes);
  if (batch) return batch;
  return Error(ErrorCode::invalid_data,
               "a batch of stored alerts is corrupt or truncated. Hint: repeat the move, or use another backup");
}

std::function<Result<std::string>()> encoded_batches(BatchSource source, std::string tenant) {
  return [read = std::move(source), query = ExportQuery{.tenant = std::move(tenant)},
          has_ended = false]() mutable -> Result<std::string> {
    if (has_ended) return std::string();
    VARPULIS_TRY(const AlertBatch batch, read(query));
    query.after = batch.next;
    query.through = batch.through;
    has_ended = batch.next == 0;
    return batch.empty() ? std::string() : encode_batch(batch);
  };
}

}  // namespace varpulis::alerts
